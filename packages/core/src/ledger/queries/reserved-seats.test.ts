import { expect, it } from 'vitest';
import type { PolicyRule } from '../../policy/document.ts';
import { usableSeatsVersion } from '../contract/ledger-versions.ts';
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
const listedIn = ({ ledger }: LedgerFixture, countMax = Infinity) =>
  ledger.pools().map((pool) => ledger.reservations?.(pool, countMax).map(({ name, count }) => `${name} ${count}`));

it('shows free seats as reserved until their subjects take them', () => {
  const fixture = reserving([{ name: 'cad', count: 5 }], { zoe: 4, ann: 1 });
  expect(fixture.pool('cad')).toMatchObject({ inUse: 0, free: 5, reserved: 5 });
  fixture.client('zoe', { user: 'zoe' }).take('cad', { count: 3 });
  fixture.client('ann', { user: 'ann' }).take('cad');
  expect(fixture.pool('cad')).toMatchObject({ free: 1, reserved: 1 });
  expect(listedIn(fixture)).toEqual([['zoe 1']]);
});

it('counts a reservation once for all versions, in the highest ones', () => {
  const versions = ['1', '2', '3'].map((version) => ({ name: 'cad', version, count: 2 }));
  expect(listedIn(reserving(versions, { zoe: 1, ann: 2 }))).toEqual([[], ['ann 1'], ['zoe 1', 'ann 1']]);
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

it('counts all reservations, and lists as many as are asked for', () => {
  const fixture = reserving([{ name: 'cad', count: 9 }], { ann: 1, bob: 1, cy: 1, dan: 2, eve: 1 });
  for (const user of ['bob', 'cy']) fixture.client(user, { user }).take('cad');
  expect([reservedIn(fixture), listedIn(fixture, 2)]).toEqual([[4], [['ann 1', 'dan 2']]]);
});

it('counts the use of a reservation for every feature in each feature separately', () => {
  const fixture = reserving(
    ['cad', 'cam'].map((name) => ({ name, count: 9 })),
    { ann: 1, bob: 2 },
  );
  fixture.client('ann', { user: 'ann' }).take('cam');
  expect(listedIn(fixture)).toEqual([['ann 1', 'bob 2'], ['bob 2']]);
});

it.each([
  [1, [undefined, undefined]],
  [2, [undefined, true]],
  [3, [undefined, true]],
  [4, [true, true]],
])('with %i reserved seats, shows two versions of two seats as fully reserved: %j', (zoe, expected) => {
  const versions = ['1', '2'].map((version) => ({ name: 'cad', version, count: 2 }));
  const { ledger } = reserving(versions, { zoe });
  expect(ledger.pools().map(({ isFullyReserved }) => isFullyReserved)).toEqual(expected);
});

it('lists no reservations for a version that is not licensed', () => {
  const { ledger } = reserving([{ name: 'cad', count: 2 }], { zoe: 1 });
  expect(ledger.reservations?.({ feature: 'cad', version: '9.0' }, 5)).toEqual([]);
});
