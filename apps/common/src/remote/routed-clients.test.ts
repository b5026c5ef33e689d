import { once } from 'node:events';
import { HostedRoute, ProxyFallbackDialer } from '@lic/client/internal';
import { type Connection, silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { FakeServer } from '@lic/support/fake-server';
import { tcp } from '@lic/transport-tcp';
import { expect, it, onTestFinished } from 'vitest';
import { makeCertificate } from '../keys/certificate.ts';
import { clientOfServers, clientOfSources } from './routed-clients.ts';

const refusal = JSON.stringify({ t: 'error', code: 'ACCESS_REFUSED', message: 'Refused.', retryable: true });

const access = { id: 'label.id', secret: 'a'.repeat(43) };

async function listen(onConnection: (connection: Connection) => void) {
  const certificate = await makeCertificate(['127.0.0.1'], runtime.now());
  const transport = tcp({ tls: { listen: certificate } })({ runtime, logger: silentLogger });
  const listener = await transport.listen('tls://127.0.0.1:0', { onConnection });
  onTestFinished(() => listener.close());
  return listener;
}

/** A listener that refuses each hello, as hosted seats do, and reports it as an event. */
async function refusingServer() {
  const hellos = new EventTarget();
  const { address } = await listen((connection) =>
    connection.onFrame((frame) => {
      hellos.dispatchEvent(new CustomEvent('hello', { detail: JSON.parse(String(frame)) }));
      connection.send(refusal);
    }),
  );
  return { address, firstHello: once(hellos, 'hello').then(([event]) => event.detail) };
}

/** The options of a client of hosted seats, whose service names the customer's own server when it is asked. */
function movingFrom(hosted: string, own: string) {
  const ways = new ProxyFallbackDialer(undefined);
  const route = new HostedRoute({ addresses: [hosted], access }, { ways, lookUp: async () => ({ addresses: [own] }) });
  const identity = { user: 'ann', host: 'desk' };
  return { route, servers: [hosted], access, transports: ways.over([tcp()]), insecure: true as const, identity };
}

it.each([
  ['lic book', clientOfServers],
  ['lic run', clientOfSources],
])("the client of %s goes to the customer's own servers after a move", { tags: 'slow' }, async (_command, create) => {
  const hosted = await refusingServer();
  const own = await refusingServer();
  const options = movingFrom(hosted.address, own.address);
  await using client = create(options);
  client.checkout('compare').catch(() => {});
  expect(await hosted.firstHello).toHaveProperty('access');
  expect(await own.firstHello).not.toHaveProperty('access');
});

it('a client with a lost seat follows a move, although the old server refuses nothing', { tags: 'slow' }, async () => {
  const server = await FakeServer.create({ features: [{ name: 'compare', version: '12.0', count: 1 }] });
  server.options = { ...server.options, lie: { leaseMs: 200 } };
  let isDown = false;
  const hosted = await listen((connection) => (isDown ? connection.abort() : server.serve(connection)));
  const own = await refusingServer();
  const options = movingFrom(hosted.address, own.address);
  await using client = clientOfServers(options);
  await client.checkout('compare');
  isDown = true;
  server.cut();
  expect(await own.firstHello).not.toHaveProperty('access');
});
