import { gunzipSync } from 'node:zlib';
import { type HttpExchange, silentLogger } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import type { ApiBackend } from '@lic/protocol/api';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { httpApi } from './http-api.ts';
import { httpLimits } from './limits.ts';

// Tests that need remote addresses or virtual time. The tests of `lic serve` use a real server.

const reportWith = (...inUse: number[]): StatusReport => ({
  ...{ quorum: true, stale: false, degraded: false, inControl: 1, term: 1, open: true, sessions: 0, grantsCut: false },
  ...{ licenseHash: null, licenseTime: null, stateHash: null, hashIndex: null, servers: [], grants: [], notices: [] },
  pools: inUse.map((used, n) => ({ feature: `f${n}`, version: '1', count: 9, inUse: used, free: 9 - used, queued: 0 })),
});

function setUp() {
  const world = createVirtualWorld({ seed: 1 });
  const server = { report: reportWith(0, 0), reports: 0, secrets: 0, unread: 0 };
  const backend: ApiBackend = {
    health: async () => ({ server: 'a', state: 'standby', isHealthy: true, isReady: true }),
    addresses: () => ['tls://a:7411', 'wss://a:7412', 'ws://a:7412', 'wss://b:443', 'ws://c:7412'],
    rightOfPage: () => 'read',
    async access(_address, secret) {
      if (secret !== undefined) server.secrets++;
      return {
        caller: { name: null, role: null, seesNames: false, server: 'a' },
        isValid: () => true,
        async status() {
          server.reports++;
          return server.report;
        },
        run: () => Promise.reject(new Error('a bug in /secret/path')),
      };
    },
    countUnread(bytes) {
      server.unread += bytes;
      return () => {
        server.unread -= bytes;
      };
    },
  };
  const options = { version: '1', metrics: async () => 'up 1\n', assets: { '/': { type: 'text/html', text: '<p>ä' } } };
  const handle = httpApi(options)({ runtime: world.runtime('a'), logger: silentLogger, backend });
  const ask = (target: string, request: Partial<HttpExchange> = {}) => {
    const gone = new AbortController();
    const headers: Record<string, string> = {};
    const client = { status: 0, headers, body: Buffer.alloc(0), isReading: true, resume() {}, gone };
    gone.signal.addEventListener('abort', () => client.resume());
    handle({
      ...{ target, method: 'GET', address: '192.0.2.1', isEncrypted: false, headers: {}, signal: gone.signal },
      readBody: async () => new Uint8Array(),
      begin: (status, fields) => void Object.assign(client, { status, headers: fields }),
      write: (bytes) =>
        new Promise((resolve) => {
          client.body = Buffer.concat([client.body, bytes]);
          client.resume = resolve;
          if (client.isReading) resolve();
        }),
      end() {},
      abort: () => gone.abort(),
      ...request,
    });
    return client;
  };
  const answer = async (...request: Parameters<typeof ask>) => {
    const client = ask(...request);
    await world.run({ forMs: 1 });
    return client;
  };
  return { world, server, ask, answer };
}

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

it('streams what changes, and the whole state to a reader who has missed something', async () => {
  const { world, server, ask } = setUp();
  const [quick, slow] = [ask('/api/v1/events'), ask('/api/v1/events')];
  slow.isReading = false;
  await world.run({ forMs: 500 });
  for (const report of [reportWith(1, 0), reportWith(1, 0), reportWith(1, 2), reportWith(1), reportWith(3)]) {
    server.report = report;
    await world.run({ forMs: httpLimits.eventEveryMs });
  }
  slow.resume();
  await world.run({ forMs: 1 });
  expect(eventsIn(quick)).toEqual(['status f0=0 f1=0', 'change f0=1', 'change f1=2', 'status f0=1', 'change f0=3']);
  expect(quick.body.toString()).toContain('\n:\n');
  expect(eventsIn(slow)).toEqual(['status f0=0 f1=0', 'status f0=3']);
});

it('gives codes to the notices of an older server', async () => {
  const { server, answer } = setUp();
  server.report = { ...reportWith(), quorum: false };
  expect((await answer('/api/v1/events')).body.toString()).toContain('"code":"NO_QUORUM"');
});

it('an address that opens streams and never reads has its share, costs one report, and is disconnected', async () => {
  const { world, server, ask, answer } = setUp();
  const streams = Array.from({ length: httpLimits.open.perKeyMax }, () => ask('/api/v1/events'));
  for (const stream of streams) stream.isReading = false;
  expect(await answer('/health')).toMatchObject({ status: 429, headers: { connection: 'close' } });
  expect(await answer('/health', { address: '192.0.2.2' })).toMatchObject({ status: 200 });
  expect(server.unread).toBe(streams.reduce((sum, { body }) => sum + body.length, 0));
  await world.run({ forMs: httpLimits.pieceMsMax });
  expect(streams.every(({ gone }) => gone.signal.aborted)).toBe(true);
  expect(server).toMatchObject({ reports: 1, unread: 0 });
  expect(await answer('/health')).toMatchObject({ status: 200 });
});
