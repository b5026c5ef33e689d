import { type Connection, type DialOptions, LicError, type Transport } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { dialAddress, probeFirst } from './address-visits.ts';

it.each([
  ['a running server has lost a large message', ['stalls', 'opens', 'stalls'], 'lost'],
  ['a paused server has lost none', ['stalls', 'stalls'], undefined],
  ['a server whose pause then ends has lost none', ['stalls', 'opens', 'opens'], undefined],
  ['the proxy of a paused server has lost none', ['stalls', 'is rejected'], undefined],
])('a TLS handshake that stalls at %s', async (_, dials, largeMessage) => {
  const world = createVirtualWorld({ seed: 1 });
  const hangUp = new LicError('HANDSHAKE_CLOSED', 'socket hang up');
  const transport: Transport = {
    schemes: ['ws', 'wss'],
    withTls: { ws: 'wss' },
    listen: () => Promise.reject(new Error('not needed')),
    dial: (_address, { onAccepted, signal }: DialOptions = {}) =>
      new Promise((resolve, reject) => {
        onAccepted?.();
        signal?.addEventListener('abort', () => reject(new Error('aborted')));
        const dial = dials.shift();
        if (dial === 'opens') resolve({ close() {} } as Connection);
        if (dial === 'is rejected') reject(hangUp);
      }),
  };
  const peers = { self: 'a', probePath: () => Promise.reject(hangUp) };
  const parts = { runtime: world.runtime('a'), peers, transports: [transport], signal: new AbortController().signal };
  const visits = probeFirst(parts, 'b', [dialAddress(parts, 'wss://lic2:7412')]);
  await world.run({ forMs: 10_000 });
  const [visit] = await visits;
  expect([visit?.failure?.reason, visit?.reading?.largeMessage]).toEqual(['silent', largeMessage]);
});
