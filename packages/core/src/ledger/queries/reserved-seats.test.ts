import { expect, it } from 'vitest';
import type { PolicyRule } from '../../policy/document.ts';
import { usableSeatsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { LedgerFixture, type TestFeature } from '../testing/ledger-fixture.ts';

/** A ledger whose policy reserves seats of every feature for these users. */
function reserving(
  features: readonly TestFeature[],
  seats: Readonly<Record<string, number>>,
  open = {},
): LedgerFixture {
  const fixture = new LedgerFixture(features, open);
  const rules = Object.entries(seats).map(
    ([name, count], at): PolicyRule => ({ line: at + 1, feature: '*', kind: 'reserve', by: 'user', name, count }),
  );
  fixture.run({ kind: 'policy', text: 'policy: 1', document: { groups: {}, hostGroups: {}, rules } });
  return fixture;
}

const reservedIn = ({ ledger }: LedgerFixture) => ledger.pools().map(({ reserved = 0 }) => reserved);

it('shows free seats as reserved until their subjects take them', () => {
  const fixture = reserving([{ name: 'cad', count: 5 }], { zoe: 4, ann: 1 });
  expect(fixture.pool('cad')).toMatchObject({ inUse: 0, free: 5, reserved: 5 });
  fixture.client('zoe', { user: 'zoe' }).take('cad', { count: 3 });
  fixture.client('ann', { user: 'ann' }).take('cad');
  expect(fixture.pool('cad')).toMatchObject({
    free: 1,
    reserved: 1,
    reservations: [{ by: 'user', name: 'zoe', count: 1 }],
  });
});

it('counts a reservation once for all versions, in the highest ones', () => {
  const versions = ['1', '2', '3'].map((version) => ({ name: 'cad', version, count: 2 }));
  const pools = reserving(versions, { zoe: 1, ann: 2 }).ledger.pools();
  expect(pools.map(({ reservations }) => reservations?.map(({ name, count }) => `${name} ${count}`))).toEqual([
    undefined,
    ['ann 1'],
    ['zoe 1', 'ann 1'],
  ]);
});

it.each([
  [usableSeatsVersion, [0, 3]],
  [usableSeatsVersion - 1, [1, 2]],
])('under ledger version %d, shows seats of two versions with an overdraft as %j', (ledgerVersion, reserved) => {
  const features = ['1', '2'].map((version) => ({ name: 'cad', version, count: 2, overdraft: 1 }));
  expect(reservedIn(reserving(features, { zoe: 3 }, { ledgerVersion }))).toEqual(reserved);
});

it.each([0, 2, 4, 9])('leaves others exactly the seats that are not shown as reserved, with %i reserved', (zoe) => {
  const features = ['1', '2'].map((version) => ({ name: 'cad', version, count: 2, overdraft: 1 }));
  const fixture = reserving(features, { zoe });
  const shown = reservedIn(fixture).reduce((sum, seats) => sum + seats);
  const stranger = fixture.client('eve');
  let taken = 0;
  while (stranger.checkout('cad').kind === 'granted') taken++;
  expect(taken).toBe(6 - shown);
  expect(reservedIn(fixture).reduce((sum, seats) => sum + seats)).toBe(shown);
});

it.each([usableSeatsVersion - 1, usableSeatsVersion])(
  'reserves nothing where nobody competes (version %d)',
  (ledgerVersion) => {
    const features: TestFeature[] = [
      { name: 'view', count: 'uncounted' },
      { name: 'render', count: 9, metered: 'month' },
      { name: 'sketch', count: 9, named: { changesMax: 1, per: 'month' } },
      { name: 'old', count: 9, expiresAt: '2020-01-01' },
    ];
    expect(reservedIn(reserving(features, { zoe: 2 }, { ledgerVersion }))).toEqual([0, 0, 0, 0]);
  },
);

it('counts all reservations, and lists a limited number', () => {
  const count = ledgerLimits.reservationsListedMax + 1;
  const seats = Object.fromEntries(Array.from({ length: count }, (_, at) => [`user-${at}`, 1]));
  const pool = reserving([{ name: 'cad', count }], seats).pool('cad');
  expect([pool?.reserved, pool?.reservations?.length]).toEqual([count, count - 1]);
});
