import { once } from 'node:events';
import { createClient } from '@lic/client';
import { HostedWays } from '@lic/client/internal';
import { createClient as createNodeClient } from '@lic/client/node';
import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { tcp } from '@lic/transport-tcp';
import { expect, it, onTestFinished } from 'vitest';
import { makeCertificate } from '../keys/certificate.ts';
import { FollowedRoute, followRoute } from './followed-route.ts';

const refusal = JSON.stringify({ t: 'error', code: 'ACCESS_REFUSED', message: 'Refused.', retryable: true });

/** A listener that refuses each hello, as hosted seats do, and reports it as an event. */
async function refusingServer() {
  const certificate = await makeCertificate(['127.0.0.1'], runtime.now());
  const hellos = new EventTarget();
  const listener = await tcp({ tls: { listen: certificate } })({ runtime, logger: silentLogger }).listen(
    'tls://127.0.0.1:0',
    {
      onConnection: (connection) =>
        connection.onFrame((frame) => {
          hellos.dispatchEvent(new CustomEvent('hello', { detail: JSON.parse(String(frame)) }));
          connection.send(refusal);
        }),
    },
  );
  onTestFinished(() => listener.close());
  return { address: listener.address, firstHello: once(hellos, 'hello').then(([event]) => event.detail) };
}

it.each([
  ['lic book', createClient],
  ['lic run', createNodeClient],
])("the client of %s goes to the customer's own servers after a move", { tags: 'slow' }, async (_command, create) => {
  const hosted = await refusingServer();
  const own = await refusingServer();
  const ways = new HostedWays(undefined);
  const first = { addresses: [hosted.address], access: { id: 'label.id', secret: 'a'.repeat(43) } };
  const route = new FollowedRoute(first, ways, async () => ({ addresses: [own.address] }));
  const identity = { user: 'ann', host: 'desk' };
  const options = { ...route.present, transports: ways.over([tcp()]), insecure: true as const, identity };
  await using client = followRoute(create(options), options);
  client.checkout('compare').catch(() => {});
  expect(await hosted.firstHello).toHaveProperty('access');
  expect(await own.firstHello).not.toHaveProperty('access');
});
