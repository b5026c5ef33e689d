import { type Price, sha256Hex } from '@lic/core';
import type { Usage } from '@lic/protocol/api';
import { expect, it } from 'vitest';
import { summaryCsv } from '../csv/summary-csv.ts';
import { featureRow, november, summaryWith } from '../testing/feature-rows.ts';
import { advise } from './advise.ts';

const price = (feature: string, amount: number, per: Price['per'] = 'month'): Price => ({
  line: 1,
  feature,
  amount,
  per,
});
const advised = (usage: Partial<Usage>, ...features: Price[]) =>
  advise(summaryWith(usage), { currency: 'EUR', features });
const share = (name: string, feature: string, seatMs: number, more = {}) => ({
  ...{ group: name, project: name, feature, seatMs, grants: 1, users: 1 },
  ...more,
});
const sum = (rows: readonly { readonly cents: number }[]) => rows.reduce((total, { cents }) => total + cents, 0);

it('splits the seats up to the peak by use, and leaves the others to nobody', () => {
  const groups = ['a', 'b', ''].map((name) => share(name, 'cad', 5));
  const features = [featureRow({ peak: 4 }), featureRow({ feature: 'idle' }), featureRow({ feature: 'free' })];
  const usage = advised({ features, groups }, price('cad', 1_200, 'year'), price('idle', 10));
  expect(usage.costs).toMatchObject({
    cents: 110_000,
    unusedCents: 70_000,
    groups: [
      { name: '', cents: 13_334 },
      { name: 'a', cents: 13_333 },
      { name: 'b', cents: 13_333 },
    ],
    projects: [{ name: '', cents: 40_000 }],
    unpriced: [{ feature: 'free' }],
  });
  expect(summaryCsv(usage, 'groupCosts').split('\r\n').slice(1, -1)).toEqual([
    ',cad,used,133.34,EUR',
    'a,cad,used,133.33,EUR',
    'b,cad,used,133.33,EUR',
    ',cad,unused,600,EUR',
    ',idle,unused,100,EUR',
  ]);
});

it('charges the count of each day, and a calendar month of the zone as one month', () => {
  const counts = [
    { from: november.from, licensed: 4 },
    { from: '2026-11-16T00:00:00.000Z', licensed: 14 },
  ];
  expect(advised({ features: [featureRow({ licensed: 14, counts })] }, price('cad', 100)).costs?.cents).toBe(90_000);
  // Berlin's October has 31 days and an hour.
  const october = { from: '2026-09-30T22:00:00.000Z', to: '2026-10-31T23:00:00.000Z', zone: 'Europe/Berlin' };
  const features = [featureRow({ counts: [{ from: october.from, licensed: 10 }] })];
  expect(advised({ ...october, features }, price('cad', 100)).costs?.cents).toBe(100_000);
});

it('charges tokens by the use of what they serve, units as used, and an uncounted feature once', () => {
  const features = [
    featureRow({ feature: 'credits', kind: 'tokens', peak: 10 }),
    featureRow({ feature: 'solve', kind: 'covered', peak: 2 }),
    featureRow({ feature: 'pages', kind: 'metered', peak: 300, units: { used: 300 } }),
    featureRow({ feature: 'view', kind: 'uncounted', licensed: null, peak: 50 }),
  ];
  const projects = [
    share('a', 'solve', 3, { pool: 'credits' }),
    share('b', 'mesh', 1, { pool: 'credits' }),
    share('a', 'pages', 0, { units: 100, grants: 0 }),
    share('b', 'pages', 0, { units: 200, grants: 0 }),
    share('b', 'view', 9),
  ];
  const prices = [price('credits', 4), price('solve', 999), price('pages', 0.005, 'unit'), price('view', 7)];
  expect(advised({ features, projects }, ...prices).costs).toMatchObject({
    cents: 4_850,
    unusedCents: 0,
    projects: [
      { name: 'a', cents: 3_050 },
      { name: 'b', cents: 1_800 },
    ],
  });
});

it('charges one feature of a token pool only its share', () => {
  const pool = {
    feature: 'credits',
    version: '1',
    kind: 'tokens',
    licensed: 10,
    peak: 5,
    fullMs: 0,
    seatMs: 400,
  } as const;
  const features = [featureRow(pool), featureRow({ feature: 'solve', kind: 'covered', pool: { ...pool, price: 1 } })];
  const projects = [share('a', 'solve', 100, { pool: 'credits' })];
  expect(advised({ features, projects }, price('credits', 8)).costs).toMatchObject({ cents: 1_000, unusedCents: 0 });
});

it('adds up to the cent, for random prices and shares', { tags: 'slow' }, () => {
  let seed = 0;
  const below = (limit: number) => Number.parseInt(sha256Hex(`${seed++}`).slice(0, 8), 16) % limit;
  for (let round = 0; round < 100; round++) {
    const names = Array.from({ length: 1 + below(5) }, (_, n) => `f${n}`);
    const shares = () =>
      names.flatMap((name) => Array.from({ length: below(9) }, (_, n) => share(`${n}`, name, below(1e9))));
    const { costs } = advised(
      {
        to: new Date(Date.parse(november.from) + below(4e9)).toISOString(),
        features: names.map((feature) => featureRow({ feature, licensed: 1 + below(50), peak: below(60) })),
        groups: shares(),
        projects: shares(),
      },
      ...names.map((name) => price(name, below(1e7) / 1_000, 'year')),
    );
    const { cents, unusedCents, features, groups, projects } = costs!;
    expect([sum(features), sum(groups) + unusedCents, sum(projects) + unusedCents]).toEqual([cents, cents, cents]);
    expect(groups.flatMap((group) => group.features).every((one) => Number.isInteger(one.cents))).toBe(true);
  }
});
