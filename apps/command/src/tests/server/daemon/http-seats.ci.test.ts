import { createHash, randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { adminKeyOf } from '@lic/core/internal';
import { dayMs } from '@lic/runtime/internal/durations';
import { LiveSettings } from '@lic/server/src/daemon/live-settings.ts';
import { spawnSync } from '@lic/support/children';
import { askHttp, type HttpRequest } from '@lic/support/http-client';
import { outputOf } from '@lic/support/shell';
import { until as eventually } from '@lic/support/waiting';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import * as z from 'zod';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';

const pool = (name: string, count: number, terms: object = { leaseSeconds: 60 }) => ({
  ...{ name, version: '12.0', count },
  ...terms,
});
const features = [
  pool('compare', 2, { leaseSeconds: 60, reclaim: 'disconnect', borrow: { longestSeconds: 172_800, countMax: 2 } }),
  pool('merge', 1),
  pool('scarce', 1, { leaseSeconds: 10 }),
  pool('plenty', 100),
  pool('plenty', 100, { version: '13.0', leaseSeconds: 60 }),
  pool('ending', 1, {
    leaseSeconds: 60,
    expiresAt: new Date(Date.now() + 2 * dayMs).toISOString().slice(0, 10),
    borrow: { longestSeconds: 864_000, countMax: 1 },
  }),
  // It has the default lease.
  pool('brief', 1, {}),
  pool('render', 100, { metered: 'once' }),
];

const limits = { sessionsPerAddress: 8 };

let triad: InProcessTriad;
let control: string;
let standby: string;
let paths: Record<string, { post: { responses: { 200: { content: { 'application/json': { schema: object } } } } } }>;

beforeAll(async () => {
  triad = await InProcessTriad.start(features, { lease: '1s', allowShortLeases: true, limits });
  const { servers, inControl } = await triad.status();
  const urlOf = (isInControl: boolean) => {
    const { addresses = [] } = servers.find(({ rank }) => (rank === inControl) === isInControl) ?? {};
    return addresses.find((address) => address.startsWith('ws'))?.replace(/^wss?/, 'http') ?? '';
  };
  [control, standby] = [urlOf(true), urlOf(false)];
  ({ paths } = (await askHttp(`${control}/api/v1/openapi.json`)).body);
});
afterAll(() => triad[Symbol.asyncDispose]());

/** Also validates each response against the OpenAPI document. */
async function post(verb: string, body: object, url = standby, asking: HttpRequest = {}) {
  const answer = await askHttp(`${url}/api/v1/${verb}`, { body, ...asking });
  const { schema } = paths[`/api/v1/${verb}`]!.post.responses[200].content['application/json'];
  if (answer.status === 200) expect(z.fromJSONSchema({ ...schema }).safeParse(answer.body).error).toBeUndefined();
  return answer;
}

/** A request with a new key, which is checked in after the test. */
function newRequest(feature: string, fields: object = {}) {
  const key = randomUUID();
  onTestFinished(async () => expect(await post('checkin', { key })).toMatchObject({ status: 200 }));
  return { key, user: 'ann', host: 'desk', feature, ...fields };
}

/** Appoints a viewer, and returns the secret once the standby knows it. */
async function viewerToken(): Promise<string> {
  const token = randomUUID();
  const { server } = (await askHttp(`${control}/health`)).body;
  const { adminToken } = await LiveSettings.read(await triad.config(server));
  const body = { name: 'vera', role: 'viewer', key: (await adminKeyOf(token)).publicKey };
  expect(await askHttp(`${control}/api/v1/admin/adminAdd`, { token: adminToken, body })).toMatchObject({ status: 200 });
  await eventually('the viewer at the standby', async () =>
    (await askHttp(`${standby}/api/v1/me`, { token })).status === 200 ? true : undefined,
  );
  return token;
}

const inUse = async (feature: string) => (await triad.status()).pools.find((one) => one.feature === feature)?.inUse;
const until = (feature: string, wanted: { inUse?: number; queued?: number }) =>
  triad.until(JSON.stringify(wanted), ({ pools }) =>
    pools.some(
      (one) => one.feature === feature && one.inUse === (wanted.inUse ?? 1) && one.queued === (wanted.queued ?? 0),
    ),
  );

it('grants several features once, however often and wherever it is asked, until the checkin', async () => {
  const request = newRequest('compare', { count: 3, countMin: 1, more: [{ feature: 'merge' }] });
  const { key } = request;
  const copies = await Promise.all([control, standby, standby].map((url) => post('checkout', request, url)));
  const { body } = copies[0]!;
  expect(body).toMatchObject({ leaseMs: 60_000, grants: [{ feature: 'compare', count: 2 }, { feature: 'merge' }] });
  copies.push(await post('renew', { key }, control), await post('renew', { key }), await post('checkout', request));
  expect(copies.map((copy) => copy.body)).toEqual(copies.map(() => body));
  expect([await inUse('compare'), await inUse('merge')]).toEqual([2, 1]);
  expect((await post('checkout', { ...request, more: undefined })).body.code).toBe('REFUSED');

  expect((await post('checkin', { key })).body.grants).toHaveLength(2);
  expect((await post('checkin', { key })).body).toEqual({ grants: [] });
  for (const late of [await post('checkout', request), await post('renew', { key })])
    expect(late).toMatchObject({ status: 410, body: { code: 'ENDED', details: { reason: 'sessionEnded' } } });
  expect([await inUse('compare'), await inUse('merge')]).toEqual([0, 0]);
});

/** A session with one seat, and the body with which a web page would end it. */
async function openSession() {
  const request = newRequest('merge');
  await post('checkout', request);
  const derive = (purpose: string, bytes: number): string =>
    createHash('sha256').update(`lic-http-1\n${purpose}\n${request.key}`).digest().toString('base64url', 0, bytes);
  const session = derive('session', 16);
  return { session, secret: derive('secret', 32), epoch: 1, request: session, attempt: 1, seq: 2 };
}

it.each([0, 1, 32])('ends the session of a web page whose last %i requests were lost', async (lost) => {
  const fields = await openSession();
  const body = { ...fields, seq: fields.seq + lost };
  expect(await post('goodbye', body)).toMatchObject({ status: 200 });
  expect(await inUse('merge')).toBe(0);
  expect(await post('goodbye', body)).toMatchObject({ status: 200 });
});

it.each([
  ['a wrong secret', { secret: 'A'.repeat(43) }, 'REFUSED'],
  ['an epoch that the session never had', { epoch: 9 }, 'SUPERSEDED'],
  ['too many lost requests', { seq: 35 }, 'REFUSED'],
  ['the number of an earlier request', { seq: 1 }, 'REFUSED'],
  ['no sequence number', { seq: undefined }, 'BAD_MESSAGE'],
])('ends no session for a goodbye with %s', async (_, change, code) => {
  expect((await post('goodbye', { ...(await openSession()), ...change })).body).toMatchObject({ code });
  expect(await inUse('merge')).toBe(1);
});

it('denies with code and rule, by the license and by the policy, and masks other holders', async () => {
  await post('checkout', newRequest('merge', { user: 'holly' }));
  const holders = [{ user: '***' }];
  expect(await post('checkout', newRequest('compare', { more: [{ feature: 'merge' }] }))).toMatchObject({
    status: 409,
    body: { code: 'NO_SEATS', details: { feature: 'merge', holders, rule: { where: 'features[merge].count' } } },
  });
  const policy = triad.folder.at('policy.yaml');
  const apply = async (text: string) => {
    await writeFile(policy, text);
    expect(await triad.lic('policy', 'apply', policy)).toMatchObject({ code: 0 });
  };
  await apply('{ policy: 1, features: { compare: { exclude: [{ address: 127.0.0.1 }] } } }');
  onTestFinished(() => apply('{ policy: 1 }'));
  for (const url of [control, standby])
    expect((await post('checkout', newRequest('compare'), url)).body).toMatchObject({
      code: 'EXCLUDED',
      details: { rule: { source: 'policy' } },
    });
});

it('shows the names in a denial only to a caller with a token, also through a standby', async () => {
  await post('checkout', newRequest('merge', { user: 'bob', host: 'bobs-laptop' }));
  const policy = triad.folder.at('policy.yaml');
  const rules = 'compare: { reserve: [{ group: design, count: 2 }] }, plenty: { include: [{ user: carol }] }';
  await writeFile(policy, `{ policy: 1, groups: { design: [carol] }, features: { ${rules} } }`);
  expect(await triad.lic('policy', 'apply', policy)).toMatchObject({ code: 0 });
  onTestFinished(async () => {
    await writeFile(policy, '{ policy: 1 }');
    await triad.lic('policy', 'apply', policy);
  });
  const token = await viewerToken();
  for (const url of [control, standby])
    for (const [feature, code, name] of [
      ['merge', 'NO_SEATS', 'bobs-laptop'],
      ['compare', 'RESERVED', 'design'],
      ['plenty', 'NOT_INCLUDED', 'carol'],
    ] as const) {
      const ask = async (asking: HttpRequest) =>
        (await post('checkout', newRequest(feature, { user: 'bob' }), url, asking)).body;
      const [plain, full] = [await ask({}), await ask({ token })];
      expect([plain.code, full.code]).toEqual([code, code]);
      expect(JSON.stringify(plain)).not.toContain(name);
      expect(JSON.stringify(full)).toContain(name);
    }
  for (const path of ['denials', 'grants', 'queue', 'status'])
    expect(JSON.stringify((await askHttp(`${standby}/api/v1/${path}`)).body)).not.toMatch(/bob|design|carol/);
});

it('renews nothing once a part is revoked, and keeps its seat until the checkin', async () => {
  const request = newRequest('compare', { more: [{ feature: 'merge' }] });
  const { key } = request;
  await triad.lic('revoke', (await post('checkout', request)).body.grants[1].id, '--reason', 'needed elsewhere');
  const ended = { status: 410, body: { details: { reason: 'revoked', note: 'needed elsewhere' } } };
  expect(await post('checkout', request)).toMatchObject(ended);
  expect(await post('renew', { key })).toMatchObject(ended);
  expect(await inUse('merge')).toBe(1);
  await post('checkin', { key });
  expect([await inUse('compare'), await inUse('merge')]).toEqual([0, 0]);
});

it('reclaims the seat of a caller that stops renewing, whose checkin then frees the rest', async () => {
  const request = newRequest('merge', { more: [{ feature: 'brief' }] });
  expect((await post('checkout', request)).body.leaseMs).toBe(1_000);
  await until('brief', { inUse: 0 });
  expect(await post('renew', { key: request.key })).toMatchObject({ body: { details: { reason: 'reclaimed' } } });
  expect((await post('checkin', { key: request.key })).body.grants).toHaveLength(1);
  expect(await inUse('merge')).toBe(0);
});

it('serves a queue in order, also between two requests of a waiting caller', async () => {
  await using holder = triad.client('holly');
  const held = await holder.checkout('scarce');
  const [first, second] = [newRequest('scarce', { waitMs: 600_000 }), newRequest('scarce', { waitMs: 600_000 })];
  const queued = post('checkout', first);
  await until('scarce', { queued: 1 });
  const behind = post('checkout', second, control);
  await until('scarce', { queued: 2 });
  expect(await queued).toMatchObject({ status: 429, body: { code: 'QUEUED', details: { position: 1 } } });
  await held.checkin();
  expect(await behind).toMatchObject({ status: 429 });
  expect(await post('checkout', first)).toMatchObject({ status: 200 });

  expect((await post('checkout', newRequest('scarce', { waitMs: 1 }))).body.code).toBe('WAIT_OVER');
  const next = post('checkout', second);
  await post('checkin', { key: first.key });
  expect(await next).toMatchObject({ status: 200, body: { leaseMs: 10_000 } });
});

it('borrows once under a key, into a file that products open', async () => {
  const request = newRequest('compare', { host: hostname(), ends: { inMs: 60_000 } });
  const { body } = await post('borrow', request);
  expect((await post('borrow', request, control)).body.borrow).toEqual(body.borrow);
  expect(await triad.status()).toMatchObject({ grants: [{ state: 'borrowed' }] });
  const file = triad.folder.at('ann.borrow');
  await writeFile(file, JSON.stringify(body));
  expect(await triad.lic('borrow', '--file', file)).toMatchObject({ code: 0 });
  await post('return', { key: request.key });
  expect((await post('borrow', request)).body.code).toBe('REFUSED');
  expect(await inUse('compare')).toBe(0);
  expect((await post('borrow', newRequest('merge', { ends: { inMs: 1_000 } }))).body.code).toBe('BORROW_NOT_LICENSED');
});

it('uses units once under a key, and gives them back under it', async () => {
  const request = newRequest('render', { count: 60 });
  const copies = await Promise.all([control, standby, standby].map((url) => post('consume', request, url)));
  expect(copies.map(({ body }) => body.left)).toEqual([40, 40, 40]);
  expect(await post('consume', newRequest('render', { count: 60 }))).toMatchObject({
    status: 409,
    body: { code: 'USED_UP' },
  });
  await post('return', { key: request.key });
  expect(await inUse('render')).toBe(0);
});

it("counts each checkout against its address's sessions, and neither a repeat nor a consumption", async () => {
  await triad.until('earlier sessions have ended', ({ sessions }) => sessions === 0);
  expect(await post('consume', newRequest('render'))).toMatchObject({ status: 200 });
  const requests = Array.from({ length: limits.sessionsPerAddress }, () => newRequest('plenty'));
  for (const request of requests) expect(await post('checkout', request)).toMatchObject({ status: 200 });
  expect(await post('checkout', newRequest('plenty'))).toMatchObject({ status: 429, body: { code: 'BUSY' } });
  expect(await post('checkout', requests[0]!)).toMatchObject({ status: 200 });
});

it('serves the web pages that `origins` lets connect, and checks a token that is sent', async () => {
  const from = async (origin: string) =>
    (await post('checkout', newRequest('compare'), standby, { headers: { origin } })).status;
  const headers = { origin: 'https://elsewhere.example.com' };
  for (const verb of ['checkout', 'consume', 'borrow'] as const)
    expect((await post(verb, newRequest('compare'), standby, { headers })).body.code).toBe('ORIGIN_REFUSED');
  const own = { host: 'localhost:9000', origin: 'http://localhost:9000' };
  expect((await post('checkout', newRequest('compare'), standby, { headers: own })).status).toBe(200);
  for (const name of InProcessTriad.names) await triad.reread(name, { origins: ['https://app.example.com'] });
  expect([await from('https://elsewhere.example.com'), await from('null')]).toEqual([403, 403]);
  expect(await from('https://app.example.com')).toBe(200);
  expect((await post('checkout', newRequest('merge'), standby, { token: 'wrong' })).status).toBe(401);
});

it.each([
  [{ key: 'k'.repeat(21) }, 'key'],
  [{ user: undefined }, 'user'],
  [{ more: [{ feature: 'merge', count: 0 }] }, 'more.0.count'],
  [{ seq: 2 }, ''],
])('refuses a checkout with %j', async (fields, path) => {
  expect(await post('checkout', newRequest('compare', fields))).toMatchObject({
    status: 400,
    body: { details: { path } },
  });
});

it('runs the examples of docs/reference/http.md', async ({ skip }) => {
  skip(spawnSync('which', ['curl', 'openssl']).status !== 0, 'needs curl and openssl');
  const page = readFileSync(new URL('../../../../../../docs/reference/http.md', import.meta.url), 'utf8');
  const block = (kind: string) => new RegExp(`\`\`\`${kind}\n(.*?)\`\`\``, 's').exec(page)?.[1] ?? '';
  const script = (block('sh seats') + block('sh borrow')).replace('http://127.0.0.1:7412', standby);
  const printed = (await outputOf(['bash', '-ec', script], triad.folder.path)).trimEnd().split('\n');
  const withoutNumbers = (line = '') => line.trim().replaceAll(/"g\d+"|\d{13}/g, '');
  expect(withoutNumbers(printed.at(-5))).toBe(withoutNumbers(block('json seats')));
  expect(printed.slice(-4).map((line) => JSON.parse(line))).toMatchObject([
    { grants: { length: 2 } },
    {},
    {},
    { count: 5 },
  ]);
  expect(await inUse('compare')).toBe(0);
});

const keyReused = { status: 422, body: { code: 'REFUSED', retryable: false, details: { reason: 'KEY_REUSED' } } };

// Last: it stops the leader.
it('refuses a key that was used for another request, and repeats the same one, also after a failover', async () => {
  const others = [{ count: 1 }, { count: 3 }, { version: '13.0' }, { feature: 'merge' }];
  const people = [{ user: 'bob' }, { host: 'laptop' }];
  const cases = [
    ['checkout', newRequest('plenty', { count: 2 }), [...others, ...people, { more: [{ feature: 'merge' }] }]],
    [
      'checkout',
      newRequest('merge', { more: [{ feature: 'plenty' }] }),
      [{ more: [{ feature: 'plenty', count: 2 }] }, ...people],
    ],
    [
      'borrow',
      newRequest('compare', { count: 2, ends: { inMs: dayMs } }),
      [...others, ...people, { ends: { inMs: 2 * dayMs } }],
    ],
    // The license shortens this borrow.
    ['borrow', newRequest('ending', { ends: { inMs: 9 * dayMs } }), [{ ends: { atMs: Date.now() + 600_000 } }]],
    ['consume', newRequest('render', { count: 2 }), others],
  ] as const;
  const heldBy = async (verb: string, request: object) => {
    const { status, body } = await post(verb, request);
    expect(status).toBe(200);
    return body.grants ?? body.borrow ?? body;
  };
  const held: unknown[] = [];
  for (const [verb, request] of cases) held.push(await heldBy(verb, request));
  const check = async (): Promise<void> => {
    for (const [at, [verb, request, changes]] of cases.entries()) {
      for (const change of changes)
        expect(await post(verb, { ...request, ...change }), `${verb} ${JSON.stringify(change)}`).toMatchObject(
          keyReused,
        );
      expect(await heldBy(verb, request)).toEqual(held[at]);
    }
  };
  await check();
  expect(await post('renew', { key: cases[0][1].key })).toMatchObject({ status: 200 });
  const { inControl } = await triad.status();
  await triad.stop(`lic${inControl}`);
  await eventually('another server serves', async () => {
    const { status } = await post('renew', { key: cases[0][1].key });
    return status === 200 ? true : undefined;
  });
  await check();
});
