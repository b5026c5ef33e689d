import { LedgerFixture } from '@lic/core/internal/testing';
import { expect, it } from 'vitest';
import { offeredLeases, rivalLeases } from './offered-leases.ts';

const settings = { leaseMs: 60_000, drift: 0.2, marginMs: 1_000, allowShortLeases: false };
const features = [{ name: 'cad', count: 1 }];

it.each([
  ['the same settings', {}, undefined, 0],
  ['a larger margin', { marginMs: 9_000 }, undefined, 81_000],
  ['a longer lease that it has shortened to the same', { leaseMs: 600_000 }, settings, 721_000],
])('waits for the seats of a rival with %s', (_, formed, changed, waitMsMin) => {
  const own = new LedgerFixture(features, { settings });
  const rival = new LedgerFixture(features, { settings: { ...settings, ...formed } });
  if (changed !== undefined) rival.run({ kind: 'configure', settings: changed });
  expect(rivalLeases(own.ledger, { leases: offeredLeases(rival.ledger) })).toMatchObject({ waitMsMin });
});

it.each([
  [
    'more seats, and another feature',
    [
      { name: 'cad', count: 9 },
      { name: 'plot', count: 1 },
    ],
    0,
  ],
  ['a lease for one feature', [{ name: 'cad', count: 1, leaseSeconds: 600 }], 721_000],
])('waits for the seats of a rival whose license has %s', (_, licensed, waitMsMin) => {
  const own = new LedgerFixture(features, { settings });
  const rival = new LedgerFixture(licensed, { settings });
  expect(rivalLeases(own.ledger, { leases: offeredLeases(rival.ledger) })).toMatchObject({ waitMsMin });
});
