import { usageSchema } from '@lic/protocol/internal/api';
import { hourMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { msAt, Story, timeAt } from '../testing/records.ts';
import { CapacityReport } from './capacity-report.ts';
import type { SummaryQuery } from './usage-reader.ts';

function figures({ records }: Story, query: Partial<SummaryQuery> = {}) {
  const report = new CapacityReport({ nowMs: msAt(72), ...query });
  for (const record of records) report.take(record);
  const result = report.end();
  expect(usageSchema.parse(result)).toEqual(result);
  return result;
}

const hoursBy = <Key extends string>(key: Key, rows: readonly (Record<Key, string> & { seatMs: number })[]) =>
  Object.fromEntries(rows.map((row) => [row[key], row.seatMs / hourMs]));
const tokens = (count: number) => ({ takes: { feature: 'credits', version: '1', count } });
const credits = {
  name: 'credits',
  count: 10,
  tokens: [4, 6].map((price, at) => ({ name: ['mesh', 'solve'][at]!, version: '1', tokens: price })),
};

it("gives a feature of a token pool its own share, with the pool's state beside it", () => {
  const story = new Story()
    .license(0, credits)
    .hold([1, 3], 'ann', 'mesh', tokens(4))
    .hold([2, 9], 'bob', 'solve', tokens(6))
    .deny(2.5, 'cy', 'mesh');
  const { features, pools, users } = figures(story, { feature: 'mesh' });
  const pool = { feature: 'credits', peak: 10, fullMs: hourMs, seatMs: 50 * hourMs };
  expect(features).toMatchObject([
    { ...pool, kind: 'tokens', users: 2, peopleShort: 1, demand: 14 },
    { feature: 'mesh', kind: 'covered', licensed: 2, peak: 1, seatMs: 8 * hourMs, fullMs: hourMs, pool },
  ]);
  expect(features[1]?.periods?.[0]).toMatchObject({ seatMs: 8 * hourMs, fullMs: hourMs, denied: 1 });
  expect(pools).toMatchObject([{ ...pool, denied: 1 }]);
  expect(users).toMatchObject([{ user: 'ann', pool: 'credits', seatMs: 8 * hourMs, heldMs: 2 * hourMs }]);
});

it('counts the owners of named seats, those who did not use theirs, and refusals', () => {
  const seat = (user: string, from?: string) => ({ feature: 'cad', version: '1', user, from });
  const story = new Story()
    .license(0, { name: 'cad', count: 2, named: { changesMax: 1, per: 'month' } })
    .add(1, 'seatNamed', seat('ann'))
    .add(1, 'seatNamed', seat('bob'))
    .add(2, 'seatNamed', seat('cy', 'bob'))
    .hold([30, 34], 'ann', 'cad', { share: 'g1' })
    .hold([32, 36], 'ann', 'cad', { share: 'g1', kinds: ['borrowed', 'borrowEnded'] })
    .deny(31, 'dan', 'cad', { code: 'NOT_NAMED', times: 10 });
  const { features, users } = figures(story, { from: '2026-10-21' });
  expect(features).toMatchObject([
    { kind: 'named', named: { owners: 2, idleOwners: ['cy'] }, denied: { capacity: { times: 10, people: 1 } } },
  ]);
  expect(users).toMatchObject([{ user: 'ann', grants: 2, seatMs: 6 * hourMs, heldMs: 8 * hourMs }]);
});

it('begins the units anew with a new pack, and after a period that ended without the feature', () => {
  const used = { feature: 'pages', version: '1', count: 9, left: 0, user: 'ann', host: 'desk' };
  const pack = (startsAt: string) => ({ name: 'pages', count: 9, metered: 'once' as const, startsAt });
  const bought = new Story()
    .license(0, pack(timeAt(0)))
    .add(1, 'consumed', used)
    .license(2, pack(timeAt(2)));
  expect(figures(bought).features).toMatchObject([{ fullMs: hourMs }]);

  const daily = { name: 'pages', count: 9, metered: 'day' as const };
  const dropped = new Story().license(0, daily).add(1, 'consumed', used).license(2, { name: 'cad', count: 1 });
  expect(figures(dropped.license(30, daily), { feature: 'pages' }).features).toMatchObject([{ fullMs: hourMs }]);
});

it('lists unused features of every kind, but none that had lapsed before the period', () => {
  const story = new Story().license(
    0,
    { name: 'plain', count: 3 },
    { name: 'site', count: 'uncounted' },
    { name: 'render', count: 50, metered: 'month' },
    { name: 'office', count: 2, suite: [{ name: 'draw', version: '1' }] },
    { name: 'old', count: 2, expiresAt: '2026-10-20' },
    { name: 'late', count: 2, expiresAt: '2026-10-20', graceDays: 9 },
  );
  const { features, pools, units } = figures(story, { from: '2026-10-21' });
  expect(features.map(({ feature, kind, licensed, inGrace }) => [feature, kind, licensed, inGrace])).toEqual([
    ['draw', 'covered', 2, undefined],
    ['late', 'floating', 2, true],
    ['office', 'suite', 2, undefined],
    ['plain', 'floating', 3, undefined],
    ['render', 'metered', 50, undefined],
    ['site', 'uncounted', null, undefined],
  ]);
  expect([pools.length, units]).toEqual([4, [{ feature: 'render', version: '1', used: 0 }]]);
});

it('follows the licensed count through a purchase and an expiry, also between records', () => {
  const story = new Story()
    .license(0, { name: 'cad', count: 1 })
    .hold([12, 60], 'ann', 'cad')
    .license(36, { name: 'cad', count: 14, expiresAt: '2026-10-22' });
  const [cad] = figures(story, { feature: 'cad', nowMs: msAt(80) }).features;
  expect(cad).toMatchObject({ licensed: 0, fullMs: 24 * hourMs });
  expect(cad?.counts).toEqual([1, 14, 0].map((licensed, at) => ({ from: timeAt(36 * at), licensed })));
  expect(cad?.periods?.map(({ licensed }) => licensed)).toEqual([1, 14, 14, 0]);
  expect(figures(story, { to: '2026-10-22' }).features).toMatchObject([{ licensed: 14 }]);
});

it('splits shared seats, and charges lingering to the feature, user and project that returned the seat', () => {
  const office = { takes: { feature: 'office', version: '1', count: 1 }, share: 'g1' };
  const story = new Story()
    .license(0, { name: 'office', count: 2, suite: ['draw', 'write'].map((name) => ({ name, version: '1' })) })
    .hold([0, 4], 'ann', 'draw', office)
    .hold([2, 6], 'bob', 'write', { ...office, grant: 'last', project: 'bridge' })
    .hold([6, 7], 'bob', 'office', { grant: 'last', kinds: ['lingering', 'lingered'] });
  const { features, users, projects } = figures(story);
  expect(hoursBy('feature', features)).toEqual({ office: 7, draw: 3, write: 4 });
  expect(hoursBy('user', users)).toEqual({ ann: 3, bob: 4 });
  expect(hoursBy('project', projects)).toEqual({ '': 3, bridge: 4 });
});

it('makes thirds of a millisecond add up', () => {
  const story = new Story();
  for (const user of ['ann', 'bob', 'cy']) story.hold([0, 1 / 3_600], user, 'cad', { share: 'g1' });
  expect(figures(story).users.map(({ seatMs }) => seatMs)).toEqual([334, 333, 333]);
});

it('splits use among the groups of the time, and selects by group or user', () => {
  const story = new Story()
    .add(0, 'policy', { text: 'policy: 1\nignoreCase: true\ngroups: { civil: [ann], steel: [ann, bob] }' })
    .hold([0, 10], 'Ann', 'cad')
    .hold([0, 10], 'bob', 'cad')
    .add(4, 'policy', { text: 'policy: 1\ngroups: { civil: [bob] }' });
  expect(hoursBy('group', figures(story).groups)).toEqual({ civil: 8, steel: 6, '': 6 });
  const civil = figures(story, { group: 'civil' });
  expect(hoursBy('user', civil.users)).toEqual({ Ann: 2, bob: 6 });
  expect(civil).toMatchObject({ features: [{ seatMs: 8 * hourMs, peak: 2 }], pools: [{ seatMs: 20 * hourMs }] });
  expect(hoursBy('group', figures(story, { user: 'bob' }).groups)).toEqual({ civil: 6, steel: 4 });
});

it('counts a denial for one version, and tells capacity from policy', () => {
  const story = new Story()
    .license(0, { name: 'cad', count: 1 }, { name: 'cad', version: '2.0', count: 1 })
    .deny(1, 'ann', 'cad')
    .deny(1, 'bob', 'cad', { version: '2', times: 3 })
    .deny(1, 'cy', 'cad', { code: 'EXCLUDED' })
    .deny(1, 'cy', 'typo', { code: 'UNKNOWN_FEATURE' });
  const { features, pools, denials } = figures(story);
  expect(pools.map(({ denied }) => denied)).toEqual([1, 3]);
  expect(features.map(({ denied }) => denied.policy.times)).toEqual([1, 0]);
  expect(denials.map(({ cause, times }) => `${times} ${cause}`)).toEqual(['4 capacity', '1 policy', '1 other']);
});

it('counts units by license period, and how long they were used up', () => {
  const story = new Story().license(0, { name: 'render', count: 10, metered: 'day' });
  for (const [hour, count, left] of [
    [1, 4, 6],
    [20, 6, 0],
    [30, 3, 7],
  ] as const)
    story.add(hour, 'consumed', { feature: 'render', version: '1', count, user: 'ann', host: 'desk', left });
  const { features, groups } = figures(story);
  expect(features).toMatchObject([
    { peak: 10, fullMs: 4 * hourMs, seatMs: 0, users: 1, units: { used: 13, per: 'day' } },
  ]);
  expect(groups).toMatchObject([{ group: '', units: 13 }]);
});

it('finds the levels that sufficed for 95 % and 99 % of the busy time', () => {
  const story = new Story().hold([0, 50], 'ann', 'cad').hold([1, 3.5], 'bob', 'cad').hold([1, 1.25], 'cy', 'cad');
  expect(figures(story).features).toMatchObject([{ peak: 3, level95: 1, level99: 2, busyMs: 50 * hourMs }]);
});

it('skips a record that was changed and lacks a field', () => {
  const story = new Story().hold([0, 1], 'ann', 'cad').add(2, 'denied', { feature: 'cad' });
  expect(figures(story)).toMatchObject({ skipped: 1, denials: [], users: [{ user: 'ann' }] });
});
