import { featureStartMs, type LicenseFeature } from '@lic/core';
import { featureGraceEndMs } from '@lic/core/internal';
import { describe, expect, it } from 'vitest';
import type { Order } from '../input/order.ts';
import { compare, licensesIn, products, SampleOffice } from '../testing/sample-office.ts';

// The office's day is 2026-01-11. In UTC+14, 1 March begins at this time.
const earliest = '2026-02-28T10:00:00Z';
const justBefore = '2026-02-28T09:59:59Z';
const lastSecond = '2026-02-28T23:59:59Z';
const midnight = '2026-03-01T00:00:00Z';

const catalog = {
  ...products,
  plot: [{ name: 'plot', version: '1' }],
  newer: [{ ...compare, version: '13' }],
  bundle: [{ name: 'bundle', version: '1', suite: [{ name: 'compare', version: '12.0' }] }],
  daily: [{ name: 'scan', version: '1', count: 50, metered: 'day' }],
  monthly: [{ name: 'scan', version: '1', count: 50, metered: 'month' }],
  yearly: [{ name: 'scan', version: '1', count: 50, metered: 'year' }],
  stock: [{ name: 'scan', version: '1', count: 50, metered: 'once' }],
} as const;

type File = Parameters<typeof licensesIn>[0];
const entriesOf = (file: File): LicenseFeature[] => licensesIn(file).flatMap(({ features }) => features);

/** The seats or units of all features together, at each of some instants. */
function totalsAt(file: File, ...instants: string[]): number[] {
  return instants.map(Date.parse).map((ms) =>
    entriesOf(file)
      .filter((one) => featureStartMs(one) <= ms && ms < featureGraceEndMs(one))
      .reduce((sum, { count }) => sum + Number(count), 0),
  );
}

async function office(): Promise<SampleOffice> {
  const sample = await SampleOffice.make();
  await sample.sell(catalog);
  return sample;
}

function period(sold: Record<string, number>, from: string, until: string): Partial<Order> {
  return { reference: `in-${from}`, period: { type: 'paid', products: sold, from, until } };
}

describe('seats begin when their first day begins in UTC+14', () => {
  it.each([
    ['compare', 4],
    ['named', 4],
    ['bundle', 4],
    ['daily', 200],
  ])('in a first sale of %s', async (product, total) => {
    await using sample = await office();
    const file = await sample.first({ [product]: 4 }, { start: '2026-03-01' });
    expect(totalsAt(file, justBefore, earliest, midnight)).toEqual([0, total, total]);
  });

  it('in a first period, and after a gap', async () => {
    await using sample = await office();
    await sample.first({ plot: 1 }, { for: 'permanent' });
    const first = await sample.issue(period({ compare: 3 }, '2026-01-20', '2026-02-19'));
    expect(totalsAt(first, '2026-01-19T09:59:59Z', '2026-01-19T10:00:00Z')).toEqual([1, 4]);
    const second = await sample.issue(period({ compare: 5 }, '2026-03-01', '2026-03-31'));
    expect(totalsAt(second, justBefore, earliest, midnight)).toEqual([1, 6, 6]);
  });

  it('in a renewal of a license that has lapsed', async () => {
    await using sample = await office();
    await sample.first({ compare: 2 }, { for: '10d' });
    sample.today = '2026-02-28';
    const file = await sample.issue({ renew: '1y', start: '2026-03-01' });
    expect(totalsAt(file, justBefore, earliest)).toEqual([0, 2]);
  });

  it.each(['2026-02-01', '2026-02-28', '2026-03-01'])('and an order on %s keeps their license', async (today) => {
    await using sample = await office();
    const [first] = licensesIn(await sample.first({ compare: 4 }, { start: '2026-03-01' }));
    sample.today = today;
    expect(licensesIn(await sample.issue({ add: { plot: 1 }, for: '2y' }))).toContainEqual(first);
  });

  it('and a stock of units has begun by then, with one counter permanently', async () => {
    await using sample = await office();
    const first = await sample.first({ stock: 1 }, { start: '2026-03-01' });
    expect(totalsAt(first, '2026-02-27T23:59:59Z', earliest)).toEqual([0, 50]);
    sample.today = '2026-03-05';
    const next = await sample.issue({ add: { stock: 1 } });
    expect(entriesOf(next)).toMatchObject([{ count: 100, startsAt: entriesOf(first)[0]?.startsAt }]);
  });
});

describe('what follows another period begins at midnight in UTC', () => {
  const changes: [string, Record<string, number>, Record<string, number>][] = [
    ['more seats', { compare: 2 }, { compare: 5 }],
    ['more named seats', { named: 2 }, { named: 5 }],
    ['a newer version', { compare: 2 }, { compare: 0, newer: 5 }],
    ['a suite', { compare: 2 }, { compare: 0, bundle: 5 }],
    ['another feature', { compare: 2 }, { compare: 0, plot: 5 }],
    ['one more feature', { compare: 2 }, { compare: 2, plot: 3 }],
  ];

  it.each(changes)('a renewal with %s', async (_, before, after) => {
    await using sample = await office();
    await sample.first(before, { for: '2026-02-28' });
    const file = await sample.issue({ renew: '1y', products: after }, { confirmed: true });
    expect(totalsAt(file, earliest, lastSecond, midnight)).toEqual([2, 2, 5]);
  });

  it.each(changes)('a period with %s, also if it arrives first', async (_, before, after) => {
    await using sample = await office();
    await sample.first({ stock: 1 }, { for: 'permanent' });
    const paid = Object.fromEntries(Object.entries(after).filter(([, quantity]) => quantity > 0));
    await sample.issue(period(paid, '2026-03-01', '2026-03-31'));
    const file = await sample.issue(period(before, '2026-02-01', '2026-02-28'));
    expect(totalsAt(file, earliest, lastSecond, midnight)).toEqual([52, 52, 55]);
  });

  it('seats that follow a grace period', async () => {
    await using sample = await office();
    await sample.first({ graceful: 2 }, { for: '2026-02-14' });
    const file = await sample.issue({ add: { graceful: 5 }, start: '2026-03-01', for: '1y' }, { confirmed: true });
    expect(totalsAt(file, earliest, lastSecond, midnight)).toEqual([2, 2, 5]);
  });
});

it.each([
  ['monthly', '2026-03-01', '2026-03-01'],
  ['monthly', '2026-03-02', '2026-03-01T10:00:00Z'],
  ['yearly', '2027-01-01', '2027-01-01'],
  ['yearly', '2026-03-01', earliest],
])('%s units from %s get no units of the period before', async (product, start, startsAt) => {
  await using sample = await office();
  expect(entriesOf(await sample.first({ [product]: 1 }, { start }))).toMatchObject([{ startsAt }]);
});

it('an order that fills a gap is not warned of the hours that nobody had paid for', async () => {
  await using sample = await office();
  await sample.first({ compare: 5 }, { start: '2026-03-01' });
  const file = await sample.issue({ add: { compare: 2 }, start: '2026-02-01', for: '2026-02-28' });
  expect(totalsAt(file, lastSecond, midnight)).toEqual([2, 5]);
});
