import { rm } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { CapacityReport } from '../queries/capacity-report.ts';
import type { SummaryQuery } from '../queries/usage-reader.ts';
import { createMask } from '../records/mask.ts';
import { advise } from '../renewal/advise.ts';
import { msAt, Story } from '../testing/records.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { directoryReader } from './directory-reader.ts';

const hourOf = (time: string): number => (Date.parse(`${time}Z`) - msAt(0)) / 3_600_000;
const nowMs = Date.parse('2027-02-01');
const [november, december, january] = [
  { from: '2026-11-01', to: '2026-11-30' },
  { from: '2026-12-01', to: '2026-12-31' },
  { from: '2027-01-01', to: '2027-01-31' },
] as const;

/** Answers from the summaries, and checks that one pass over the records gives the same. */
async function reportsOf(story: Story) {
  const pathOf = await temporaryDirectory();
  const files = await story.write(pathOf);
  const reader = directoryReader(pathOf());
  const summary = async (query: Partial<SummaryQuery>) => {
    const whole = { per: 'month', nowMs, ...query } as SummaryQuery;
    const report = new CapacityReport(whole);
    for (const record of story.records) report.take(record);
    const figures = report.end();
    const usage = await reader.summary(whole);
    expect(usage).toEqual(query.user === undefined ? advise(figures, report.pricedPast) : figures);
    return usage;
  };
  const amounts = async (...periods: readonly Partial<SummaryQuery>[]) => {
    const found = [];
    for (const period of periods) found.push(((await summary(period)).costs?.cents ?? Number.NaN) / 100);
    return found;
  };
  return { summary, amounts, reader, files };
}

function pricedStory(...policies: readonly (readonly [time: string, prices: string, currency?: string])[]): Story {
  const story = new Story().license(0, { name: 'cad', count: 1 }, { name: 'pages', count: 1000, metered: 'month' });
  for (const [time, prices, currency = 'EUR'] of policies) {
    const list = prices === '' ? '' : `prices: { currency: ${currency}, features: { ${prices} } }`;
    story.add(hourOf(time), 'policy', { text: `policy: 1\ngroups: { a: [ann], b: [bob] }\n${list}` });
  }
  return story.deny(hourOf('2027-01-31T12:00'), 'cem', 'other');
}

const consume = (story: Story, time: string, user: string, count: number): Story =>
  story.add(hourOf(time), 'consumed', { feature: 'pages', version: '1', count, user, host: 'desk', left: 1 });

describe('costs', () => {
  const first = ['2026-10-21T09:00', 'cad: { perMonth: 300 }'] as const;

  it('use the price of each time, and advice uses the newest', async () => {
    const { amounts, summary } = await reportsOf(pricedStory(first, ['2026-12-16T12:00', 'cad: { perMonth: 600 }']));
    expect(await amounts(november, december, january)).toEqual([300, 450, 600]);
    const { features } = await summary({ from: november.from, to: january.to });
    expect(features.find(({ feature }) => feature === 'cad')?.advice?.centsPerYear).toBe(-720_000);
  });

  it('of each payer use the price at which its units were consumed', async () => {
    const story = pricedStory(
      ['2026-10-21T09:00', 'pages: { perUnit: 1 }'],
      ['2026-12-10T12:05', 'pages: { perUnit: 2 }'],
    );
    consume(story, '2026-11-10T10:00', 'ann', 7);
    consume(story, '2026-12-10T12:01', 'ann', 10);
    consume(story, '2026-12-10T12:09', 'bob', 15);
    const refund = { feature: 'pages', version: '1', count: 3, user: 'ann', since: '2026-12-10T12:01:00.000Z' };
    story.add(hourOf('2026-12-10T12:06'), 'unconsumed', refund);
    const { amounts, summary } = await reportsOf(story);
    expect(await amounts(november, december)).toEqual([7, 37]);
    expect((await summary(december)).costs?.groups).toMatchObject([
      { name: 'b', cents: 3000 },
      { name: 'a', cents: 700 },
    ]);
  });

  it('from before the first price use that price', async () => {
    const story = pricedStory(
      ['2027-01-01T00:00', 'cad: { perMonth: 300 }'],
      ['2027-01-30T00:00', 'cad: { perMonth: 9 }'],
    );
    expect(await (await reportsOf(story)).amounts(november)).toEqual([300]);
  });

  it.each([
    ['a correction', ['cad: { perMonth: 30, from: 2026-12-01 }'], [300, 30, 30]],
    ['a correction of the first price', ['cad: { perMonth: 30, from: 2020-01-01 }'], [30, 30, 30]],
    [
      'a correction whose day is dropped',
      ['cad: { perMonth: 30, from: 2026-12-01 }', 'cad: { perMonth: 30 }'],
      [300, 30, 30],
    ],
    [
      'a correction whose day is corrected',
      ['cad: { perMonth: 30, from: 2026-11-01 }', 'cad: { perMonth: 30, from: 2027-01-01 }'],
      [300, 300, 30],
    ],
    ['an announcement', ['cad: { perMonth: 30, from: 2027-03-01 }'], [300, 300, 300]],
    ['a price of one version', ['cad: { perMonth: 300 }, cad 1: { perMonth: 30, from: 2027-01-01 }'], [300, 300, 30]],
  ])('follow %s', async (_, later, expected) => {
    const story = pricedStory(first, ...later.map((prices, at) => [`2027-01-2${at}T09:00`, prices] as const));
    expect(await (await reportsOf(story)).amounts(november, december, january)).toEqual(expected);
  });

  it('stay when the prices are removed, or get another currency', async () => {
    const removed = await reportsOf(pricedStory(first, ['2026-12-01T00:00', '']));
    expect(await removed.amounts(november, january)).toEqual([300, Number.NaN]);
    const { summary } = await reportsOf(pricedStory(first, ['2026-12-16T00:00', 'cad: { perMonth: 400 }', 'USD']));
    expect((await summary(november)).costs).toMatchObject({ currency: 'EUR', cents: 30_000 });
    expect((await summary(december)).costs).toMatchObject({ currency: 'USD', cents: 40_000 });
  });

  it('stay when retention deletes the record of their price', async () => {
    const story = pricedStory(first, ['2026-12-01T00:00', 'cad: { perMonth: 600 }']);
    const { reader, files } = await reportsOf(story.deny(hourOf('2026-10-30T12:00'), 'cem', 'other'));
    await reader.prepare({});
    for (const file of files.slice(0, 2)) await rm(file);
    expect((await reader.summary({ ...november, nowMs })).costs?.cents).toBe(30_000);
  });

  /** The costs on a server that has only the files that retention has left, as after a resync or a restore. */
  async function costsWithoutSummaries(later: string) {
    const story = pricedStory(first, ['2026-12-16T00:00', later]).deny(hourOf('2026-10-30T12:00'), 'cem', 'other');
    story.license(hourOf('2026-10-31T00:00'), { name: 'cad', count: 1 });
    const { reader, files } = await reportsOf(story);
    for (const file of files.slice(0, 2)) await rm(file);
    return Promise.all(
      [november, december, january].map(async (period) => (await reader.summary({ ...period, nowMs })).costs),
    );
  }

  it('leave a feature unpriced in periods whose price is lost', async () => {
    const unpriced = { cents: 0, unpriced: [{ feature: 'cad' }] };
    expect(await costsWithoutSummaries('cad: { perMonth: 600 }')).toMatchObject([
      unpriced,
      unpriced,
      { cents: 60_000 },
    ]);
  });

  it('use a price with a day in place of a lost one', async () => {
    const costs = await costsWithoutSummaries('cad: { perMonth: 600, from: 2026-12-01 }');
    expect(costs.map((one) => one?.cents)).toEqual([0, 60_000, 60_000]);
  });
});

it('spellings with a listed domain are one user', async () => {
  const story = new Story()
    .license(0, { name: 'cad', count: 5 })
    .add(0, 'policy', { text: 'policy: 1\ndomains: [EXAMPLE]' })
    .hold([1, 2], 'ann', 'cad')
    .hold([30, 32], 'EXAMPLE\\ann', 'cad')
    .hold([60, 64], 'LAPTOP\\ann', 'cad');
  const { users } = await (await reportsOf(story)).summary({});
  expect(Object.fromEntries(users.map(({ user, seatMs }) => [user, seatMs / 3_600_000]))).toEqual({
    ann: 3,
    'LAPTOP\\ann': 4,
  });
  const masked = story.records.map(createMask('secret'));
  expect(new Set(masked.flatMap((record) => ('user' in record ? record.user : []))).size).toBe(2);
});

describe('names that differ only in case', () => {
  const story = (policy: string) =>
    new Story()
      .license(0, { name: 'cad', count: 5 })
      .add(0, 'policy', { text: `policy: 1\ngroups: { a: [ann] }\n${policy}` })
      .hold([1, 2], 'Ann', 'cad')
      .hold([3, 4], 'Bob', 'cad')
      .hold([30, 32], 'ann', 'cad')
      .hold([60, 64], 'ANN', 'cad');
  const hoursOf = (rows: readonly { user?: string; group?: string; seatMs: number }[]) =>
    Object.fromEntries(rows.map(({ user, group, seatMs }) => [user ?? group, seatMs / 3_600_000]));

  it('are one user in figures, filters, groups and histories', async () => {
    const { summary, reader } = await reportsOf(story(''));
    const { users, groups, features } = await summary({});
    expect([hoursOf(users), hoursOf(groups), features[0]?.users]).toEqual([{ ann: 7, Bob: 1 }, { a: 7, '': 1 }, 2]);
    expect(hoursOf((await summary({ user: 'aNN' })).users)).toEqual({ ann: 7 });
    expect(await reader.userHistory({ user: 'Ann', nowMs })).toMatchObject({ total: 3 });
  });

  it('are two users in all periods once a policy keeps case', async () => {
    const { summary, reader } = await reportsOf(
      story('').add(100, 'policy', { text: 'policy: 1\nignoreCase: false' }).deny(130, 'ann', 'cad'),
    );
    expect(hoursOf((await summary({ to: '2026-10-22' })).users)).toEqual({ Ann: 1, Bob: 1, ann: 2, ANN: 4 });
    expect(await reader.userHistory({ user: 'Ann', nowMs })).toMatchObject({ total: 1 });
  });

  it.each([
    ['', 2],
    ['ignoreCase: false', 4],
  ])('under the policy %j have %i pseudonyms', (policy, count) => {
    const masked = story(policy).records.map(createMask('secret'));
    expect(new Set(masked.flatMap((record) => ('user' in record ? record.user : []))).size).toBe(count);
  });
});
