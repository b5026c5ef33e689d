import { expect, it } from 'vitest';
import { parseLoads } from './loads.ts';

it('parses loads from the command line, and keeps their predefined goals', () => {
  expect(parseLoads('tls:1201,tls:2000')).toEqual([
    { scheme: 'tls', clients: 1_201 },
    { scheme: 'tls', clients: 2_000, checkoutSecondsMax: 0.5 },
  ]);
});

it.each(['', 'tls', 'udp:5', 'tls:0', 'tls:many', 'tcp:1:2'])('refuses "%s"', (text) => {
  expect(() => parseLoads(text)).toThrow('is not a valid load');
});
