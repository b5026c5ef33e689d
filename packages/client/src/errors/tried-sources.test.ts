import { expect, test } from 'vitest';
import { withTriedSources } from './tried-sources.ts';

test('a message lists the sources that were tried, by their path if they have one', () => {
  const sources = [
    { kind: 'file', path: '/etc/acme.lic', code: 'EXPIRED' },
    { kind: 'server', code: 'NO_SERVER' },
  ];
  expect(withTriedSources('No seat.', sources)).toBe('No seat. Tried: /etc/acme.lic (EXPIRED), server (NO_SERVER).');
  expect(withTriedSources('No seat.', undefined)).toBe('No seat.');
});
