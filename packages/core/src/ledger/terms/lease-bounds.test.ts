import { expect, it } from 'vitest';
import { LedgerFixture, testSettings } from '../testing/ledger-fixture.ts';

const lenient = { leaseMs: 1000, drift: 0.5, marginMs: 9000, allowShortLeases: true };

it.each([
  ['first', lenient, testSettings],
  ['second', testSettings, lenient],
])('covers the holds of two replaced settings, of which the %s allow short leases', (_, settings, next) => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }], { settings });
  fixture.run({ kind: 'configure', settings: next });
  fixture.run({ kind: 'configure', settings: { ...testSettings, leaseMs: 10_000 } });
  expect(fixture.ledger.earlierSettings()).toEqual({
    leaseMs: 60_000,
    drift: 0.5,
    marginMs: 9000,
    allowShortLeases: false,
  });
  expect(fixture.ledger.longestHoldMs()).toBe(99_000);
});
