import { type HttpExchange, silentLogger } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import type { ApiAccess, ApiBackend, Caller } from '@lic/protocol/api';
import { rightOfPage } from '@lic/protocol/internal/api';
import { createVirtualWorld } from '@lic/testkit';
import { httpApi } from './http-api.ts';

/** A report with pools of which so many seats are in use. */
export const reportWith = (...inUse: number[]): StatusReport => ({
  ...{ quorum: true, stale: false, degraded: false, inControl: 1, term: 1, open: true, sessions: 0, grantsCut: false },
  ...{
    licenseHash: null,
    licenseTime: null,
    stateHash: null,
    hashIndex: null,
    servers: [],
    grants: [],
    notices: [],
    noticeDetails: [],
  },
  pools: inUse.map((used, n) => ({ feature: `f${n}`, version: '1', count: 9, inUse: used, free: 9 - used, queued: 0 })),
});

/** The plug-in on virtual time, with a backend whose answers the test sets. */
export function setUp(accept?: ApiBackend['accept']) {
  const world = createVirtualWorld({ seed: 1 });
  const run: ApiAccess['run'] = () => Promise.reject(new Error('a bug in /secret/path'));
  const server = { report: reportWith(0, 0), reports: 0, secrets: 0, unread: 0, run, role: null as Caller['role'] };
  const open = new Set<object>();
  const backend: ApiBackend = {
    health: async () => ({ server: 'a', state: 'standby', isHealthy: true, isReady: true }),
    addresses: () => ['tls://a:7411', 'wss://a:7412', 'ws://a:7412', 'wss://b:443', 'ws://c:7412'],
    rightOfPage: (origin, requested) => rightOfPage({ origin, requested }, { origins: ['https://app.example.com'] }),
    ...(accept && { accept }),
    release: (request) => void open.delete(request),
    async access(_address, secret, _tlsName, request) {
      if (request !== undefined) open.add(request);
      if (secret !== undefined) server.secrets++;
      return {
        caller: { name: null, role: server.role, seesNames: false, server: 'a' },
        isValid: () => true,
        async status() {
          server.reports++;
          return server.report;
        },
        run: (request) => server.run(request),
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
  return { world, server, open, ask, answer };
}
