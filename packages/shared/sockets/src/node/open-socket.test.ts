import { createServer, isIP, type LookupFunction } from 'node:net';
import { runtime } from '@lic/runtime';
import { expect, it } from 'vitest';
import { dialWithin } from './dial-within.ts';
import { openSocket } from './open-socket.ts';

/** A resolver that knows these addresses for every name. */
const knowing =
  (...addresses: readonly string[]): LookupFunction =>
  (_host, _options, callback) =>
    callback(
      null,
      addresses.map((address) => ({ address, family: isIP(address) })),
    );

/**
 * Dials a name that resolves to `addresses`, of which only `listening` accepts. Returns the address that was reached.
 */
async function dial(listening: string, ...addresses: readonly string[]): Promise<string | undefined> {
  const server = createServer((socket) => socket.end());
  await new Promise<void>((resolve) => server.listen(0, listening, resolve));
  const { port } = server.address() as { readonly port: number };
  const address = { scheme: 'tcp', host: 'lic.example.com', port };
  try {
    const bounds = { dialMsMax: 10_000, handshakesMsMax: 10_000, signal: undefined, onAccepted: undefined };
    const socket = await dialWithin({ address, runtime, ...bounds }, (signal, onAccepted) =>
      openSocket({ address, runtime, signal, lookup: knowing(...addresses), onAccepted }),
    );
    const { remoteAddress } = socket;
    socket.destroy();
    return remoteAddress;
  } finally {
    await new Promise((resolve) => server.close(resolve));
  }
}

it('connects to any address of a name that answers, however earlier ones failed', async () => {
  expect(await dial('127.0.0.1', '127.0.0.2', '127.0.0.3', '127.0.0.1')).toBe('127.0.0.1');
});

it('tries both families', async () => {
  expect(await dial('::1', '127.0.0.1', '127.0.0.2', '::1')).toBe('::1');
  expect(await dial('127.0.0.1', '::1', '127.0.0.1')).toBe('127.0.0.1');
});

it('reports that the connection was refused if every address refuses', async () => {
  await expect(dial('127.0.0.1', '127.0.0.2', '127.0.0.3')).rejects.toMatchObject({ code: 'DIAL_REFUSED' });
});

it('reports a name that has no address', async () => {
  await expect(dial('127.0.0.1')).rejects.toMatchObject({ code: 'DIAL_FAILED' });
});

it('dials for a transport that knows nothing of accepted connections', async () => {
  const server = createServer((socket) => socket.end());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = { scheme: 'tcp', host: '127.0.0.1', port: (server.address() as { readonly port: number }).port };
  const bounds = { address, runtime, dialMsMax: 10_000, signal: undefined };
  const socket = await dialWithin(bounds, (signal) => openSocket({ address, runtime, signal }));
  expect(socket.remotePort).toBe(address.port);
  socket.destroy();
  await new Promise((resolve) => server.close(resolve));
});
