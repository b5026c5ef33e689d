import { type DialOptions, LicError, type Transport } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { dialAddress, probeFirst } from './address-visits.ts';

const address = 'wss://lic2:7412';

it.each([
  ['a running server has lost a large message', 'answers', { reading: { largeMessage: 'lost' } }],
  ['a paused server has not', 'is silent', { failure: { reason: 'silent' } }],
])('a TLS handshake that stalls at %s', async (_, withoutTls, visit) => {
  const world = createVirtualWorld({ seed: 1 });
  const transport: Transport = {
    schemes: ['ws', 'wss'],
    withTls: { ws: 'wss' },
    listen: () => Promise.reject(new Error('not needed')),
    dial: (to, { onAccepted, signal }: DialOptions = {}) =>
      new Promise((_resolve, reject) => {
        onAccepted?.();
        signal?.addEventListener('abort', () => reject(new Error('aborted')));
        if (to === 'ws://lic2:7412' && withoutTls === 'answers') reject(new LicError('DIAL_FAILED', 'socket hang up'));
      }),
  };
  const peers = { self: 'a', probePath: () => Promise.resolve(undefined) };
  const parts = { runtime: world.runtime('a'), peers, transports: [transport], signal: new AbortController().signal };
  const visits = probeFirst(parts, 'b', [dialAddress(parts, address)]);
  await world.run({ forMs: 10_000 });
  expect(await visits).toMatchObject([visit]);
});
