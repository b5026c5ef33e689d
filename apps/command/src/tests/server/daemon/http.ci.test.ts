import { readFile } from 'node:fs/promises';
import { connectTo, createClient } from '@lic/client';
import type { AdminRole } from '@lic/core';
import { adminKeyOf } from '@lic/core/internal';
import { adminRequestSchema, isPublicVerb, isSignInRequest, protocolLimits, roleFor } from '@lic/protocol/internal';
import { seatVerbs, verbResults } from '@lic/protocol/internal/api';
import { askHttp, type HttpRequest, listenTo } from '@lic/support/http-client';
import { until } from '@lic/support/waiting';
import { ws } from '@lic/transport-ws';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import * as z from 'zod';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';

async function start(overrides: object = {}) {
  const features = ['compare', 'merge'].map((name) => ({ name, version: '12.0', count: 1 }));
  const triad = await InProcessTriad.start(features, overrides, { isSingle: true });
  const { vendorKey, folder: directory } = triad;
  const live = triad.live(1);
  const url = `http://127.0.0.1:${triad.port(1) + 1}`;
  await until('it is ready', async () => (await askHttp(`${url}/ready?control`)).body.ok || undefined);
  const [address, access] = [url.replace('http', 'ws'), { vendorKey, transports: [ws()] }];
  const clients: AsyncDisposable[] = [];
  return {
    ...{ url, live, directory, token: live.adminToken },
    ask: (path: string, asking?: HttpRequest) => askHttp(`${url}/api/v1/${path}`, asking),
    connect: () => connectTo(address, access),
    client(user: string) {
      const client = createClient({
        ...access,
        servers: [address],
        identity: { user, host: 'desk', project: 'bridge' },
      });
      clients.unshift(client);
      return client;
    },
    async [Symbol.asyncDispose]() {
      for (const client of clients) await client[Symbol.asyncDispose]();
      await triad[Symbol.asyncDispose]();
    },
  };
}

let served: Awaited<ReturnType<typeof start>>;
const ask: typeof served.ask = (path, asking) => served.ask(path, asking);
const read = async (path: string) => (await ask(path, { token: 'vera' })).body;

/** The secret is the name. */
async function appoint(name: string, role: AdminRole): Promise<void> {
  const body = { name, role, key: (await adminKeyOf(name)).publicKey };
  expect(await ask('admin/adminAdd', { token: served.token, body })).toMatchObject({ status: 200 });
}

/** Starts the server of the tests. One user holds the seat, one waits for it, and one is denied by the policy. */
async function serveUsers(): Promise<void> {
  served = await start();
  await appoint('vera', 'viewer');
  await appoint('otto', 'operator');
  await appoint('hanna', 'helpdesk');
  const body = { text: '{ policy: 1, features: { compare: { exclude: [{ user: dennis }] } } }' };
  expect(await ask('admin/policyApply', { token: served.token, body })).toMatchObject({ status: 200 });
  await served.client('=holly').checkout('compare');
  await expect(served.client('dennis').checkout('compare')).rejects.toMatchObject({ code: 'EXCLUDED' });
  served
    .client('walter')
    .checkout('compare', { wait: 600_000 })
    .catch(() => {});
  await until('somebody waits', async () => (await read('queue')).rows[0]);
}
beforeAll(serveUsers);
afterAll(() => served[Symbol.asyncDispose]());

/** Gives the current test a server of its own, because it changes what other tests read. */
async function useOwnServer(): Promise<void> {
  const shared = served;
  onTestFinished(async () => {
    await served[Symbol.asyncDispose]();
    served = shared;
  });
  await serveUsers();
}

it('answers as its OpenAPI document says, and the reference has every path', async () => {
  const { paths } = await read('openapi.json');
  const page = await readFile(new URL('../../../../../../docs/reference/http.md', import.meta.url), 'utf8');
  for (const { shape } of adminRequestSchema.options)
    expect(paths).toHaveProperty([`/api/v1/admin/${shape.verb.value}`]);
  for (const verb of Object.keys(seatVerbs)) expect(paths).toHaveProperty([`/api/v1/${verb}`]);
  const required: Record<string, string> = {
    '/api/v1/statement': `?month=${new Date().toISOString().slice(0, 7)}`,
    '/api/v1/usage/curve': '?feature=compare',
    '/api/v1/usage/estimate': '?feature=compare&more=1',
    '/api/v1/usage/user': '?user=ann',
  };
  for (const path of Object.keys(paths).filter((one) => 'get' in paths[one])) {
    expect(page).toContain(`\`${path}\``);
    const schema = paths[path].get.responses[200].content['application/json']?.schema;
    if (schema === undefined) continue;
    const { status, body } = await askHttp(served.url + path + (required[path] ?? ''), { token: 'vera' });
    expect([path, status, z.fromJSONSchema(schema).safeParse(body).error]).toEqual([path, 200, undefined]);
  }
});

it.each([
  ['time', {}],
  ['admins', {}],
  ['names', {}],
  ['usage', {}],
  ['policyShow', {}],
  ['policyCheck', { text: '{ policy: 1, features: { compare: { exclude: [{ user: walter }] } } }' }],
  ['policyExplain', { user: 'dennis', feature: 'compare' }],
  ['explain', { user: 'dennis', host: 'desk', feature: 'compare', count: 1 }],
  ['explain', { user: 'ann', host: 'desk', feature: 'merge', count: 1 }],
])('answers %s with exactly the fields that its OpenAPI document names', async (verb, fields) => {
  const path = `/api/v1/admin/${verb}`;
  const { schema } = (await read('openapi.json')).paths[path].post.responses[200].content['application/json'];
  const { status, body } = await askHttp(served.url + path, { token: 'vera', body: fields });
  expect([status, z.fromJSONSchema(schema).safeParse(body).error]).toEqual([200, undefined]);
  expect(verbResults[verb as keyof typeof verbResults].parse(body.result)).toEqual(body.result);
});

it('reads a pasted policy and a number as the commands do', async () => {
  const text = 'policy: 1\rfeatures:\r\u00a0\u00a0compare: { max: [{ user: ann, count: 1.000 }] }';
  const { body } = await served.ask('admin/policyCheck', { token: 'vera', body: { text } });
  expect(body.result.warnings).toMatchObject([{ line: 3 }]);
  expect((await served.ask('grants?limit=1.000', { token: 'vera' })).status).toBe(400);
});

it('shows a viewer who holds, who waits, who was denied by which rule, and the use', async () => {
  expect((await read('grants?q=HOLLY@desk')).rows).toMatchObject([{ user: '=holly', feature: 'compare' }]);
  expect(await read('grants?feature=merge')).toEqual({ rows: [], total: 0 });
  expect((await read('queue?feature=compare')).rows).toMatchObject([{ user: 'walter', position: 1 }]);
  const rule = { source: 'policy', text: expect.stringContaining('dennis') };
  expect((await read('denials')).rows).toMatchObject([{ user: 'dennis', code: 'EXCLUDED', rule }]);
  expect((await read('history?feature=compare&feature=none')).pools[0].peaks.at(-1)).toBe(1);
  expect(await read('usage?feature=compare')).toMatchObject({
    pools: [{ peak: 1 }],
    projects: [{ project: 'bridge' }],
  });
  expect((await read('usage?feature=compare&per=year')).pools[0].periods.at(-1).period).toMatch(/^\d{4}$/);
  expect(await read('usage.csv?table=users')).toMatch(/feature,user,.*\r\ncompare,'=holly,1,1,/);
});

it('finds users who hold, wait, were denied, or are only in the usage record', async () => {
  await useOwnServer();
  const client = served.client('paula');
  await (await client.checkout('merge')).checkin();
  const { rows } = await read('users?sort=-user');
  expect(rows.map(({ user }: { user: string }) => user)).toEqual(['walter', 'paula', 'dennis', '=holly']);
  expect(await read('users?user==holly')).toEqual({
    rows: [{ user: '=holly', groups: [], hosts: ['desk'], seats: 1, named: [] }],
    total: 1,
  });
  expect((await read('users?q=PAUL')).rows).toMatchObject([{ user: 'paula', seats: 0 }]);
  expect((await ask('users')).body).toEqual({ rows: [], total: 0 });
});

it('shows no name to other callers, not even through a search', async () => {
  const names = /holly|walter|dennis|desk|"session"/;
  await using wire = await served.connect();
  for (const verb of ['grants', 'queue', 'denials'] as const) {
    const { body } = await ask(verb);
    expect(body.total).toBe(1);
    expect(JSON.stringify(body)).not.toMatch(names);
    for (const guess of ['q=desk', 'user==holly', 'user=walter', 'user=dennis'])
      expect((await ask(`${verb}?${guess}`)).body.total).toBe(0);
    expect((await wire.admin({ verb })).result).toEqual(body);
  }
  expect(JSON.stringify((await ask('status')).body)).not.toMatch(names);
  for (const path of ['usage', 'usage.csv', 'acts']) expect((await ask(path)).status).toBe(401);
  await expect(wire.admin({ verb: 'acts' })).rejects.toMatchObject({ details: { code: 'UNAUTHORIZED' } });
});

it('lets each role send exactly its verbs, and read exactly its paths', async () => {
  const verbs = adminRequestSchema.options
    .map(({ shape }) => shape.verb.value)
    .filter((verb) => !isSignInRequest({ verb }));
  const paths = Object.entries<{ get?: { security: object[] } }>((await read('openapi.json')).paths)
    .filter(([, { get }]) => get?.security.every((one) => 'bearer' in one))
    .map(([path]) => path.replace('/api/v1/', ''));
  const upTo = (...roles: AdminRole[]) => verbs.filter((verb) => roles.includes(roleFor(verb)));
  // The unknown field is refused only once the role is accepted, so nothing is carried out.
  const accepted = async (targets: readonly string[], token?: string, body?: object) => {
    const found: string[] = [];
    for (const target of targets) {
      const { status } = await ask(body ? `admin/${target}` : `${target}?unknown=1`, { token, body });
      expect([target, status]).toEqual([target, expect.toBeOneOf([400, token ? 403 : 401])]);
      if (status === 400) found.push(target);
    }
    return found.sort();
  };
  expect(paths).toEqual(expect.arrayContaining(['usage.csv', 'acts', 'groups', 'licenses/files']));
  for (const [token, allowed, readable] of [
    [undefined, [], []],
    [
      'hanna',
      [...verbs.filter(isPublicVerb), 'names', 'revoke', 'remove', 'name', 'signOut', 'userKeys', 'userRemove'],
      [],
    ],
    ['vera', upTo('viewer'), paths],
    ['otto', upTo('viewer', 'operator'), paths],
    [served.token, verbs, paths],
  ] as const) {
    expect(await accepted(verbs, token, { unknown: 1 })).toEqual([...allowed].sort());
    expect(await accepted(paths, token)).toEqual([...readable].sort());
  }
});

it('shows the help desk who holds seats, but nothing of the policy or the usage record', async () => {
  await useOwnServer();
  await (await served.client('paula').checkout('merge')).checkin();
  const text =
    '{ policy: 1, groups: { design: ["=holly", idle] }, features: { compare: { exclude: [{ user: dennis }] } } }';
  await ask('admin/policyApply', { token: served.token, body: { text } });
  const asHanna = async (path: string) => (await ask(path, { token: 'hanna' })).body;
  expect(await asHanna('me')).toMatchObject({ name: 'hanna', role: 'helpdesk', seesNames: true });
  expect(JSON.stringify(await asHanna('status'))).toContain('=holly');
  for (const path of ['grants', 'users']) {
    expect(JSON.stringify(await read(path))).toContain('design');
    expect(JSON.stringify(await asHanna(path))).toContain('=holly');
    expect(JSON.stringify(await asHanna(path))).not.toMatch(/design|"idle",|paula/);
  }
  expect(await asHanna('grants?group=design')).toMatchObject({ total: 0 });
});

it('takes a sign-in only with a new secret, from its own pages, and of a limited size', async () => {
  const token = 'n'.repeat(43);
  const start = async (request: HttpRequest) => (await ask('admin/signInStart', { body: {}, ...request })).body;
  expect(await start({ token })).toMatchObject({ details: { reason: 'SIGN_IN_NOT_CONFIGURED' } });
  expect(await start({ token: 'guessable' })).toMatchObject({ code: 'UNAUTHORIZED' });
  expect(await start({ token, headers: { origin: 'https://elsewhere.test' } })).toMatchObject({
    code: 'ORIGIN_REFUSED',
  });
  const finish = async (chars: number) =>
    (await ask('admin/signInFinish', { token, body: { flow: { ticket: 'x'.repeat(chars) } } })).body;
  expect(await finish(protocolLimits.signInCharsMax + 1)).toMatchObject({ code: 'BAD_MESSAGE' });
  expect(await finish(2 * protocolLimits.signInCharsMax)).toMatchObject({ code: 'BODY_TOO_LARGE' });
});

it('revokes a grant, and records who did it', async () => {
  await useOwnServer();
  await served.client('rita').checkout('merge');
  expect(await read('acts?q=revoke')).toMatchObject({ total: 0 });
  const body = { grants: [(await read('grants?q=rita')).rows[0].id], reason: 'needed elsewhere' };
  expect(await ask('admin/revoke', { token: 'otto', body })).toMatchObject({
    body: { result: { grants: body.grants } },
  });
  expect((await read('acts?limit=2')).rows).toMatchObject([{ by: 'otto', verb: 'revoke' }, { verb: 'policyApply' }]);
});

it("ends a stream when its reader's role expires", async () => {
  await appoint('guest', 'viewer');
  using events = await listenTo(`${served.url}/api/v1/events`, { token: 'guest' });
  expect(await events.until('pools')).toMatchObject({ quorum: true });
  await ask('admin/adminRemove', { token: served.token, body: { name: 'guest' } });
  expect(await events.until('retryable')).toMatchObject({ code: 'ENDED' });
  expect((await ask('events', { token: 'guest' })).status).toBe(401);
});

it('accepts tokens only from its own and listed origins, and refuses all others unless "*" is listed', async () => {
  const [page, other] = ['https://app.example.com', 'https://elsewhere.example.com'];
  const from = async (origin: string) => {
    const answers = [await ask('me', { headers: { origin } }), await ask('me', { headers: { origin }, token: 'vera' })];
    return [...answers.map(({ status }) => status), answers[0]?.headers['access-control-allow-origin']];
  };
  expect(await from(page)).toEqual([403, 403, undefined]);
  served.live.origins = ['*', page];
  onTestFinished(() => {
    served.live.origins = undefined;
  });
  expect(await from(other)).toEqual([200, 403, other]);
  served.live.origins = [page];
  expect(await from(other)).toEqual([403, 403, undefined]);
  for (const origin of [page, served.url, served.url.replace('127.0.0.1', 'localhost')])
    expect(await from(origin)).toEqual([200, 200, origin]);
});

it.each([
  ['nothing', 404, 'Unknown path', undefined],
  ['admin/drain', 405, 'takes POST', undefined],
  ['grants?limit=1001', 400, '"limit"', undefined],
  ['grants?sort=colour', 400, '"sort"', undefined],
  ['grants?sort=user&after=0-1', 400, 'use "offset"', undefined],
  ['grants?offset=x', 400, '"offset"', undefined],
  ['grants?owner=ann', 400, 'unknown parameter', undefined],
  ['usage?lists=feature', 400, 'Parameter "lists"', undefined],
  ['usage?zone=Mars', 400, 'not a time zone', undefined],
  ['usage?from=2026-02-30', 400, 'expected a date', undefined],
  ['usage?from=2026-02-03&to=2026-02-01', 400, 'is earlier than the start', undefined],
  ['usage.csv?table=heat', 400, '"feature"', undefined],
  ['admin/revoke', 400, 'The body is not valid. It is not JSON. See /api/v1/openapi.json', '{'],
  ['admin/transfer', 400, 'expected an object', 'null'],
  ['admin/time', 400, 'name', { verb: 'adminRemove', name: 'vera' }],
  ['admin/revoke', 400, 'parts', '['.repeat(100_000)],
  ['admin/revoke', 413, 'exceeds', ' '.repeat(protocolLimits.messageBytesMax + 1)],
  ['admin/revoke', 422, 'No such grant', { grants: ['g999'], reason: 'none' }],
])('refuses %s with %i: %s', async (path, status, text, body) => {
  expect(await ask(path, { token: 'otto', body })).toMatchObject({
    status,
    body: { message: expect.stringContaining(text) },
  });
});

it('reads a chunked body within the limit of one with a length', async () => {
  const post = (bytes: number) =>
    ask('admin/revoke', {
      token: 'otto',
      headers: { 'transfer-encoding': 'chunked' },
      body: JSON.stringify({ grants: ['g999'], reason: 'none' }).padStart(bytes),
    });
  expect((await post(protocolLimits.messageBytesMax)).body.message).toContain('No such grant');
  expect(await post(protocolLimits.messageBytesMax + 1)).toMatchObject({ status: 413 });
});

it('reads a reload that is longer than other bodies', async () => {
  const license = await readFile(served.directory.at('license.json'), 'utf8');
  const body = JSON.stringify({ license, dryRun: true }).padEnd(protocolLimits.reloadBytesMax);
  expect(await ask('admin/reload', { token: served.token, body })).toMatchObject({ status: 200 });
});

it('with `public: names` everybody sees who holds a seat, and no more', async () => {
  await using open = await start({ public: 'names' });
  await open.client('holly').checkout('compare');
  expect((await open.ask('grants?q=holly')).body.rows).toMatchObject([{ user: 'holly' }]);
  expect((await open.ask('usage')).status).toBe(401);
});

it('rate-limits an address that guesses tokens, but serves its valid tokens', async () => {
  await using guessed = await start();
  for (let n = 0; n <= 10; n++) expect((await guessed.ask('me', { token: `guess ${n}` })).status).toBe(401);
  const more = Array.from({ length: 40 }, async (_, n) => {
    expect((await guessed.ask('me', { token: `more ${n}` })).status).toBe(429);
  });
  await Promise.any(more);
  const body = { name: 'ann', role: 'viewer', key: (await adminKeyOf('ann')).publicKey };
  expect(await guessed.ask('admin/adminAdd', { token: guessed.token, body })).toMatchObject({ status: 200 });
  expect(await guessed.ask('me', { token: 'ann' })).toMatchObject({ status: 200, body: { role: 'viewer' } });
  expect((await guessed.ask('status', { token: 'ann' })).body.notices.join()).toContain(
    'from 127.0.0.1 used an invalid',
  );
});
