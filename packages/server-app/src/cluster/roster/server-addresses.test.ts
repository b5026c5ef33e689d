import { LicError, type Transport } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import type { PeerCalls } from '../peers/peer-calls.ts';
import type { Listening } from './listening.ts';
import { ServerAddresses } from './server-addresses.ts';

const transports = [{ withTls: { tcp: 'tls' } }, { withTls: { ws: 'wss' } }, {}] as unknown as Transport[];
const written = ['tcp://lic2:7411', 'ws://lic2:7412'];
const withTls = ['tls://lic2:7411', 'wss://lic2:7412'];
const other = { id: 'other', name: 'secondary', rank: 2, addresses: written };

/** A server with these listeners, linked to a peer that reports `answer`. */
async function serverOn(listen: readonly string[], acceptsPlain: boolean, answer?: Listening | Error) {
  const addresses = new ServerAddresses('self', transports, { listen, acceptsPlain });
  let linked = (): void => {};
  let changes = 0;
  const calls: PeerCalls = {
    handle: () => {},
    call: async () => {
      if (answer instanceof Error) throw answer;
      return answer as never;
    },
  };
  const peers = {
    peers: () => [other.id],
    bootIdOf: () => (answer === undefined ? null : 'boot'),
    onChange: (listener: () => void) => {
      linked = listener;
    },
  };
  const world = createVirtualWorld({ seed: 1 });
  addresses.follow({ runtime: world.runtime('self'), peers, calls, onChange: () => changes++ });
  linked();
  await world.settle();
  expect(changes).toBe(answer === undefined ? 0 : 1);
  return { forClients: addresses.forClients(other).addresses, dialled: addresses.forPeers(other).addresses };
}

const plainListen = ['tcp://0.0.0.0:7411', 'ws://0.0.0.0:7412'];
const tlsListen = ['tls://0.0.0.0:7411', 'wss://0.0.0.0:7412'];
const unknownMethod = new LicError('METHOD_UNKNOWN', 'A server without TLS transports does not say how it listens.');

it('leaves addresses as they are written where no server has TLS', async () => {
  const all = { forClients: written, dialled: written };
  expect(await serverOn(plainListen, false)).toEqual(all);
  expect(await serverOn(plainListen, false, { encrypted: [], acceptsPlain: false })).toEqual(all);
  expect(await serverOn(plainListen, false, unknownMethod)).toEqual(all);
});

it('lists TLS addresses first for a server that accepts both, and only those for a TLS-only server', async () => {
  const both = await serverOn(plainListen, false, { encrypted: ['tcp', 'ws'], acceptsPlain: true });
  expect(both.forClients).toEqual([...withTls, ...written]);
  const strict = await serverOn(tlsListen, true, { encrypted: ['tcp', 'ws'], acceptsPlain: false });
  expect(strict.forClients).toEqual(withTls);
  const half = await serverOn(plainListen, false, { encrypted: ['ws'], acceptsPlain: false });
  expect(half.forClients).toEqual(['tcp://lic2:7411', 'wss://lic2:7412']);
});

it('knows the addresses of a server without TLS, and also dials it with TLS, since it may switch at any time', async () => {
  const { forClients, dialled } = await serverOn(tlsListen, true, unknownMethod);
  expect(forClients).toEqual(written);
  expect(dialled).toEqual([...written, ...withTls]);
});

it('assumes TLS only for an unreached server if this server accepts only TLS', async () => {
  expect(await serverOn(tlsListen, true)).toEqual({ forClients: written, dialled: [...written, ...withTls] });
  expect(await serverOn(tlsListen, false)).toEqual({ forClients: withTls, dialled: [...withTls, ...written] });
});
