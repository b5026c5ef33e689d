import { readdirSync, readFileSync, statSync } from 'node:fs';
import { ed25519Scheme } from '@lic/core';
import { execFileAsync } from '@lic/support/children';
import { askHttp, type HttpRequest } from '@lic/support/http-client';
import { type LicProcess, lic } from '@lic/support/lic-process';
import { inRepository } from '@lic/support/repository';
import { Shop } from '@lic/vendor';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import * as z from 'zod';
import { activation, ServedOffice, vendorKey } from './served-office.ts';

let served: ServedOffice;
let service: LicProcess;
let metricsUrl: string;
beforeAll(async () => {
  served = await ServedOffice.make();
  service = await served.start('--metrics-listen', '127.0.0.1:0');
  metricsUrl = (await service.line('The metrics are at')).replace(/.* /, '');
});
afterAll(() => served[Symbol.asyncDispose]());

/** The headers of a proxy on the service's machine. */
const from = (address: string) => ({ headers: { 'x-forwarded-for': address } });

async function outcomeOf(path: string, request?: HttpRequest): Promise<string> {
  const { status, body } = await served.ask(path, request);
  return `${status} ${body.error?.code ?? 'OK'}`;
}

it('activates 100 machines simultaneously from one address beside a clerk, and writes nothing for refreshes', {
  tags: 'long',
  timeout: 120_000,
}, async () => {
  const key = await served.sell('hundred', { machines: 100 });
  const clerk = served.lic('issue hundred --renew 1y');
  const answers = await Promise.all(Array.from({ length: 101 }, (_, machine) => served.activate(key, machine)));
  expect(answers.flatMap(({ body }) => body.error?.code ?? [])).toEqual(['NO_PLACES']);
  expect(await clerk).toMatchObject({ code: 0 });

  const times = () =>
    readdirSync(served.folder.path, { recursive: true, encoding: 'utf8' }).map(
      (name) => `${name} ${statSync(served.folder.at(name)).ctimeMs}`,
    );
  const before = times();
  const tokens = answers.flatMap(({ body }): string => body.token ?? []);
  const refreshed = await Promise.all(tokens.map((token) => served.refresh(token)));
  expect(refreshed.filter(({ status }) => status === 200)).toHaveLength(100);
  expect(times()).toEqual(before);
});

it('refuses a guesser, whatever address it claims, and serves the others behind the same proxy', async () => {
  const key = await served.sell('guessed');
  const outcomes = new Set<string>();
  const guess = (claim: number) =>
    outcomeOf('/v1/activate', { body: activation('A'.repeat(25), 1), ...from(`10.0.0.${claim}, 192.0.2.1`) });
  for (let round = 0; round < 40 && outcomes.size < 2; round++)
    for (const outcome of await Promise.all(Array.from({ length: 50 }, (_, at) => guess(at)))) outcomes.add(outcome);
  expect([...outcomes]).toEqual(['400 LICENSE_KEY_INVALID', '429 BUSY']);
  expect(await outcomeOf('/v1/activate', { body: activation(key, 1), ...from('192.0.2.2') })).toBe('200 OK');
}, 120_000);

it.each<[string, string, HttpRequest]>([
  ['404 NOT_FOUND', '/office.secret', {}],
  ['405 METHOD_NOT_ALLOWED', '/v1/activate', {}],
  ['405 METHOD_NOT_ALLOWED', '/', { method: 'TRACE' }],
  ['200 OK', '/health?x', { method: 'HEAD' }],
  ['400 LICENSE_KEY_INVALID', '/v1/activate', { body: activation('ABCDE', 1) }],
  ['400 REQUEST_INVALID', '/v1/activate', { body: '{"key":' }],
  ['400 REQUEST_INVALID', '/v1/activate', { body: `{"key":${'['.repeat(30_000)}${']'.repeat(30_000)}}` }],
  ['200 OK', '/v1/vendor', { body: '{}'.padEnd(65_536) }],
  ['413 BODY_TOO_LARGE', '/v1/vendor', { body: '{}'.padEnd(65_537) }],
  [
    '413 BODY_TOO_LARGE',
    '/v1/vendor',
    { body: '{}'.padEnd(1e6), headers: { connection: 'keep-alive', 'transfer-encoding': 'chunked' } },
  ],
  ['401 UNAUTHORIZED', '/v1/orders', { body: {} }],
  ['403 FORBIDDEN', '/metrics', from('192.0.2.3')],
  ['403 FORBIDDEN', '/metrics', {}],
])('answers %s at %s', async (outcome, path, request) => {
  expect(await outcomeOf(path, request)).toBe(outcome);
});

it('blames the caller for any value in any field', async () => {
  const token = await new Shop(served.office).newToken();
  const body = activation(await served.sell('fields'), 1);
  const bodies = {
    '/v1/activate': body,
    '/v1/refresh': { token: 'x', vendorKeys: body.vendorKeys },
    '/v1/orders': { type: 'sale', reference: '1', products: { studio: 1 }, for: '1y', machines: 1, licensee: 'X' },
  };
  const values = fc.sample(fc.oneof(fc.jsonValue(), fc.string({ unit: 'binary' }), fc.nat()), { numRuns: 15, seed: 1 });
  for (const [path, valid] of Object.entries(bodies))
    for (const field of Object.keys(valid))
      for (const [at, value] of values.entries()) {
        const changed = { ...valid, ...('type' in valid && { customer: `${field}-${at}` }), [field]: value };
        const outcome = await outcomeOf(path, { body: changed, token, ...from('192.0.2.4') });
        expect(outcome, JSON.stringify(changed)).toMatch(/^[24]/);
      }
});

it('answers as its OpenAPI document says, and the reference names each path and metric', async () => {
  const { paths } = (await served.ask('/openapi.json')).body;
  const { requestBody, responses } = paths['/v1/activate'].post;
  const [request, answer] = [requestBody, responses[200]].map(({ content }) =>
    z.fromJSONSchema(content['application/json'].schema),
  );
  const body = activation(await served.sell('described'), 1);
  const record: unknown = (await served.ask('/v1/activate', { body })).body;
  const checks = [request?.safeParse(body), answer?.safeParse(record), answer?.safeParse({})];
  expect(checks.map((check) => check?.success)).toEqual([true, true, false]);

  await served.ask('/v1/deactivate', { body: { token: 'x' } });
  const metrics: string = (await askHttp(metricsUrl)).body;
  expect(metrics).toContain('\nlic_office_requests_total{path="/v1/deactivate",code="LICENSE_KEY_UNKNOWN"} 1\n');
  const page = readFileSync(inRepository('docs/reference/office-service.md'), 'utf8');
  const names = [...Object.keys(paths), ...(metrics.match(/^lic_\w+/gm) ?? [])];
  expect(names.filter((name) => !page.includes(`${name}\``))).toEqual([]);
});

it("takes only the latest shop token, and stops refreshes once a clerk accepts the shop's refund", async () => {
  const old = await new Shop(served.office).newToken();
  const token = (await served.lic('office shop-token')).stdout.trim();
  const sale = { type: 'sale', customer: 'web', reference: '1', products: { studio: 1 }, for: '1y', machines: 1 };
  const stored = readFileSync(served.folder.at('office/shop/token.sha256'), 'utf8').trim();
  for (const wrong of [old, stored])
    expect(await outcomeOf('/v1/orders', { body: sale, token: wrong })).toBe('401 UNAUTHORIZED');
  const { key } = (await served.ask('/v1/orders', { body: sale, token })).body;
  const record = (await served.activate(key, 1)).body;
  await served.ask('/v1/orders', { body: { type: 'refund', customer: 'web', reference: '2', of: '1' }, token });
  expect((await askHttp(metricsUrl)).body).toContain('\nlic_office_waiting_orders 1\n');
  expect((await served.refresh(record.token)).status).toBe(200);
  expect((await served.lic('office orders web --accept 2')).stdout).toBe('The order is recorded.\n');
  expect((await served.refresh(record.token)).body.error.code).toBe('SALE_ENDED');
  await service.line('an order is waiting');
  for (const secret of [token, key, record.token]) expect(service.lines.join()).not.toContain(secret);
});

it("signs a shop's renewal for a customer with servers, whose refund needs the clerk's key", async () => {
  const servers = [{ address: 'tls://lic1.example.com:7411', key: (await ed25519Scheme.generate()).publicKey }];
  await served.office.issue(
    { customer: 'site', requests: [{ licRequest: 1, servers }], bindHosts: false, products: { studio: 5 }, for: '1y' },
    { signer: vendorKey.privateKeyPem },
  );
  const token = await new Shop(served.office).newToken();
  const post = (order: object) => served.ask('/v1/orders', { body: { customer: 'site', ...order }, token });
  await post({ type: 'renewal', reference: '1', until: '2060-01-31' });
  expect((await served.office.lastFile('site')).text).toContain('2060-01-31');
  await post({ type: 'refund', reference: '2', of: '1' });
  expect((await served.lic('office orders site --accept 2')).stderr).toContain("the vendor's key");
  const accepted = await served.lic(`office orders site --accept 2 -k ${served.folder.at('vendor.key')}`);
  expect(accepted).toMatchObject({ code: 0 });
  expect((await served.office.lastFile('site')).text).not.toContain('2060-01-31');
});

it('runs the commands of examples/shop/README.md', async () => {
  const [, script] = /```sh\n(.*?)```/s.exec(readFileSync(inRepository('examples/shop/README.md'), 'utf8')) ?? [];
  const env = { ...process.env, OFFICE_URL: served.url, LIC_OFFICE: served.folder.at('office') };
  const options = { cwd: inRepository('examples/shop'), env };
  const { stdout } = await execFileAsync('sh', ['-ec', `lic() { node '${lic}' "$@"; }\n${script}`], options);
  expect(stdout).toContain(`your license key is ${await served.sales.key('sub_1')}\n`);
  expect(stdout).toContain('sub_1 in_2-refund: refund');
  expect(stdout).toContain('The order is recorded.');
  expect(await served.sales.sale('sub_1')).toMatchObject({ places: 2, hasEnded: false });
});

it('is unhealthy while the catalog is damaged, and tells only its log why', async () => {
  await served.writeCatalog({ unreleasedProduct: 1 });
  const { status, body } = await served.ask('/health');
  await served.writeCatalog();
  expect([status, body.error.code]).toEqual([503, 'ACTIVATION_UNAVAILABLE']);
  expect(JSON.stringify(body)).not.toContain('unreleasedProduct');
  await service.line('unreleasedProduct');
  expect(await outcomeOf('/health')).toBe('200 OK');
});
