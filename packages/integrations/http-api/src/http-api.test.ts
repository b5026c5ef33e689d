import { gunzipSync } from 'node:zlib';
import type { HttpExchange } from '@lic/interfaces';
import { bodyTooLarge } from '@lic/interfaces/internal';
import { limits } from '@lic/overload';
import type { StatusReport } from '@lic/protocol';
import { expect, it } from 'vitest';
import { reportWith, setUp } from './plug-in.test.fixture.ts';
import { httpTiming } from './timing.ts';

// Tests that need remote addresses or virtual time. The tests of `lic serve` use a real server.

const eventsIn = ({ body }: { readonly body: Buffer }): string[] =>
  [...body.toString().matchAll(/^event: (\w+)\ndata: (.*)/gm)].map(([, name, data = '']) => {
    const { pools }: StatusReport = JSON.parse(data);
    return `${name} ${pools.map(({ feature, inUse }) => `${feature}=${inUse}`).join(' ')}`;
  });

it.each([
  ['192.0.2.1', false, 403],
  ['::12', false, 403],
  ['192.0.2.1', true, 200],
  ['127.0.0.1', false, 200],
  ['::1', false, 200],
])('a token from %s, with TLS: %s, is answered with %i', async (address, isEncrypted, status) => {
  const { server, answer } = setUp();
  const headers = { authorization: 'Bearer secret', 'x-forwarded-for': '127.0.0.1', 'x-forwarded-proto': 'https' };
  expect(await answer('/metrics', { address, isEncrypted, headers })).toMatchObject({ status });
  expect(server.secrets).toBe(status === 200 ? 1 : 0);
  const me = await answer('/api/v1/me', { address, isEncrypted });
  expect(JSON.parse(me.body.toString())).toMatchObject({ maySendToken: status === 200 });
});

it.each([
  ['localhost:7412', 200],
  ['rebound.example.com:7412', 403],
])('a token of a page without TLS at %s is answered with %i', async (host, status) => {
  const headers = { authorization: 'Bearer secret', host, origin: `http://${host}` };
  expect(await setUp().answer('/api/v1/me', { address: '127.0.0.1', headers })).toMatchObject({ status });
});

it.each([
  ['127.0.0.1', false, false, 403],
  ['192.0.2.1', true, false, 403],
  ['192.0.2.1', true, true, 200],
])(
  'a forwarded token from %s (TLS: %s, all the way: %s) gets %i',
  async (address, isEncrypted, isConfidential, status) => {
    const headers = { authorization: 'Bearer secret' };
    expect(await setUp().answer('/metrics', { address, isEncrypted, isConfidential, headers })).toMatchObject({
      status,
    });
  },
);

it.each([
  ['/ready?control', {}, 503],
  ['/ready', {}, 200],
  ['/health', {}, 200],
  ['/', {}, 200],
  ['/api/v1/status', {}, 405],
  ['/redy', {}, 404],
  ['/api/v1/status', { origin: 'https://app.example.com' }, 204],
])('a standby answers OPTIONS %s %j with %i', async (target, headers, status) => {
  expect(await setUp().answer(target, { method: 'OPTIONS', headers })).toMatchObject({ status });
});

it.each<[string, Partial<HttpExchange>, number]>([
  ['/', {}, 403],
  ['/metrics', {}, 403],
  ['/api/v1/status', {}, 403],
  ['/api/v1/events', {}, 403],
  ['/health', {}, 200],
  ['/ready?control', {}, 503],
  ['/', { method: 'OPTIONS' }, 200],
  ['/health', { headers: { host: 'alias:7412', origin: 'http://other' } }, 403],
  ['/metrics', { isEncrypted: true }, 200],
  ['/metrics', { isConfidential: false }, 200],
  ['/metrics', { headers: { host: 'alias:7412', 'x-forwarded-for': '192.0.2.2' } }, 403],
])('at an alias, %s %j is answered with %i', async (target, request, status) => {
  expect(await setUp().answer(target, { headers: { host: 'alias:7412' }, ...request })).toMatchObject({ status });
});

it("does not show the servers' addresses in a probe's answer at an alias", async () => {
  const { headers } = await setUp().answer('/health', { headers: { host: 'alias:7412' } });
  expect(headers['content-security-policy']).toMatch(/connect-src 'self'$/);
});

it('serves a page compressed, once, and lets it reach only the servers', async () => {
  const { answer } = setUp();
  const { body, headers } = await answer('/', { isEncrypted: true, headers: { 'accept-encoding': 'br, gzip' } });
  expect(gunzipSync(body).toString()).toBe('<p>ä');
  const policy = /^default-src 'none'; script-src 'self';.*; connect-src 'self' https:\/\/a:7412 https:\/\/b$/;
  expect(headers['content-security-policy']).toMatch(policy);
  expect((await answer('/', { headers: { 'accept-encoding': 'gzip;q=0' } })).body.toString()).toBe('<p>ä');
  expect(await answer('/', { headers: { 'if-none-match': headers['etag'] ?? '' } })).toMatchObject({ status: 304 });
});

it('gives a page without TLS the plain origin of a port that takes both', async () => {
  const { body } = await setUp().answer('/api/v1/me');
  expect(JSON.parse(body.toString())).toMatchObject({ origins: ['http://a:7412', 'https://b', 'http://c:7412'] });
});

it('hides the text of an internal error, and refuses malformed requests', async () => {
  const { answer } = setUp();
  const { status, body } = await answer('/api/v1/grants');
  expect([status, body.includes('secret')]).toEqual([500, false]);
  expect(await answer('/', { method: 'TRACE' })).toMatchObject({ status: 400 });
  expect(await answer('*')).toMatchObject({ status: 400 });
});

it('counts a body without a length as unread while it grows', async () => {
  const { server, answer } = setUp();
  server.role = 'admin';
  const counted: number[] = [];
  const { status } = await answer('/api/v1/admin/revoke', {
    ...{ method: 'POST', address: '::1', headers: { authorization: 'Bearer secret' } },
    async readBody({ bytesMax = 0, onGrow } = {}) {
      for (const bytes of [10, 20]) {
        onGrow?.(bytes);
        counted.push(server.unread);
      }
      throw bodyTooLarge(bytesMax);
    },
  });
  expect([status, counted, server.unread]).toEqual([413, [10, 20], 0]);
});

it('streams what changes, and the whole state to a reader who has missed something', async () => {
  const { world, server, ask } = setUp();
  const [quick, slow] = [ask('/api/v1/events'), ask('/api/v1/events')];
  slow.isReading = false;
  await world.run({ forMs: 500 });
  for (const report of [reportWith(1, 0), reportWith(1, 0), reportWith(1, 2), reportWith(1), reportWith(3)]) {
    server.report = report;
    await world.run({ forMs: httpTiming.eventEveryMs });
  }
  slow.resume();
  await world.run({ forMs: 1 });
  expect(eventsIn(quick)).toEqual(['status f0=0 f1=0', 'change f0=1', 'change f1=2', 'status f0=1', 'change f0=3']);
  expect(quick.body.toString()).toContain('\n:\n');
  expect(eventsIn(slow)).toEqual(['status f0=0 f1=0', 'status f0=3']);
});

it('streams the passing of license time once a minute, since each event makes a console read its lists', async () => {
  const { world, server, ask } = setUp();
  const reportAt = (time: string) => ({ ...reportWith(0), licenseTime: `2026-01-01T${time}.000Z` });
  server.report = reportAt('08:00:57');
  const stream = ask('/api/v1/events');
  await world.run({ forMs: 500 });
  for (const time of ['08:00:58', '08:00:59', '08:01:00', '08:01:01']) {
    server.report = reportAt(time);
    await world.run({ forMs: httpTiming.eventEveryMs });
  }
  expect(eventsIn(stream)).toEqual(['status f0=0', 'change ']);
});

it('an address that opens streams and never reads stays within its limit, costs one report, and is disconnected', {
  tags: 'slow',
}, async () => {
  const { world, server, ask, answer } = setUp();
  const streams = Array.from({ length: limits.http.open.perKeyMax }, () => ask('/api/v1/events'));
  for (const stream of streams) stream.isReading = false;
  expect(await answer('/metrics')).toMatchObject({ status: 429, headers: { connection: 'close' } });
  expect(await answer('/health')).toMatchObject({ status: 200 });
  expect(await answer('/metrics', { address: '192.0.2.2' })).toMatchObject({ status: 200 });
  expect(server.unread).toBe(streams.reduce((sum, { body }) => sum + body.length, 0));
  await world.run({ forMs: limits.http.pieceMsMax });
  expect(streams.every(({ gone }) => gone.signal.aborted)).toBe(true);
  expect(server).toMatchObject({ reports: 1, unread: 0 });
  expect(await answer('/metrics')).toMatchObject({ status: 200 });
});

it.each([
  ['whole', Number.POSITIVE_INFINITY, 'a\r\nb\r\nc\r\n', false],
  ['and is aborted short of its length if a page fails', 2, 'a\r\n', true],
])('a CSV table is streamed %s', async (_, failing, body, isAborted) => {
  const { server, world, ask } = setUp();
  const pages = ['a', 'b', 'c'];
  let asked = 0;
  server.role = 'viewer';
  server.run = async () => {
    if (++asked === failing) throw new Error('the reader is gone');
    const next = asked < pages.length ? `1-${'0'.repeat(16)}-${asked}` : undefined;
    return { message: '', result: { csv: `${pages[asked - 1]}\r\n`, rows: 2, bytes: 9, next } };
  };
  const client = ask('/api/v1/usage.csv?table=users', { address: '::1', headers: { authorization: 'Bearer secret' } });
  await world.run({ forMs: 100 });
  expect(client).toMatchObject({ status: 200, headers: { 'content-length': '9' } });
  expect(body).toContain(client.body.toString());
  expect([client.body.length === 9, client.gone.signal.aborted]).toEqual([!isAborted, isAborted]);
});

it('releases a request when it is answered, has failed, or has lost its reader', async () => {
  const { world, open, answer } = setUp();
  const stream = await answer('/api/v1/events');
  await answer('/api/v1/status');
  await answer('/api/v1/grants');
  expect(open.size).toBe(1);
  stream.gone.abort();
  await world.run({ forMs: 2 * httpTiming.eventEveryMs });
  expect(open.size).toBe(0);
});
