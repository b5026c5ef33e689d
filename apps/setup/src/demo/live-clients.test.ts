import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { LiveClients } from './live-clients.ts';

const vendorKey = 'ed25519:KXhgiZHz0vuNJ5XogoeRhYWEZ2rY0uR6nEIma-5HS-Y';
const job = { user: 'ann', host: 'ws-1', project: 'atlas', feature: 'compare', count: 1, waitMs: 0 };
const demand = { feature: 'compare', users: [], holders: 1, load: 1, counts: [1], isFixed: false };

// A client that stayed open kept `lic triad --demo` alive after its servers had stopped.
it.each([
  ['a job', [{ job, demand, entropy: new Uint8Array() }]],
  ['a single attempt', []],
])('closes the client of %s whose checkout is in flight, and opens no more', async (_, running) => {
  // The clients' timeouts must not end the checkout.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  await using silent = createServer((socket) => socket.on('error', () => {}).resume()).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  const clients = new LiveClients({ vendorKey, running }, [
    `tcp://127.0.0.1:${(silent.address() as AddressInfo).port}`,
  ]);
  const started = clients.start();
  const [socket] = await once(silent, 'connection');
  const disconnected = new Promise((resolve) => socket.once('close', resolve));
  const connectedAgain = vi.fn();
  silent.on('connection', connectedAgain);

  await clients.close();
  await Promise.all([started, disconnected]);
  expect(connectedAgain).not.toHaveBeenCalled();
});
