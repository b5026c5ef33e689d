import { usageSchema } from '@lic/protocol/internal/api';
import { hourMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { CapacityReport } from '../queries/capacity-report.ts';
import type { SummaryQuery } from '../queries/usage-reader.ts';
import { msAt, Story, timeAt } from '../testing/records.ts';
import { advise } from './advise.ts';

/** Until 18 November, so many people work for eight hours each day. */
function month(people: number, ...features: Parameters<Story['license']>[1][]): Story {
  const story = new Story().license(0, ...features);
  for (let day = 0; day < 30; day++)
    for (let user = 0; user < people; user++) story.hold([24 * day + 8, 24 * day + 16], `user${user}`, 'cad');
  return story;
}

function advised({ records }: Story, query: Partial<SummaryQuery> = {}) {
  const report = new CapacityReport({ nowMs: msAt(30 * 24), ...query });
  for (const record of records) report.take(record);
  const price = { line: 1, feature: 'cad', amount: 365, per: 'year' } as const;
  return usageSchema.parse(advise(report.end(), { currency: 'EUR', features: [price] })).features ?? [];
}

it('keeps the overdraft, and buys nothing for one denial, however often the user asks again', () => {
  const story = month(3, { name: 'cad', count: 1, overdraft: 2 }).deny(9, 'cy', 'cad');
  expect(advised(story.deny(9.5, 'cy', 'cad', { times: 50 }))).toMatchObject([
    { advice: { action: 'keep', reason: 'RARELY_SHORT' }, sizing: { requests: 91, present: { short: 1, denied: 51 } } },
  ]);
});

it('buys nothing for one busy hour of a month that narrowly misses the target', { tags: 'slow' }, () => {
  const story = month(20, { name: 'cad', count: 20 });
  for (let user = 0; user < 13; user++) story.deny(9, `late${user}`, 'cad');
  expect(advised(story)).toMatchObject([{ advice: { action: 'keep' }, sizing: { present: { servedPercent: 97.87 } } }]);
  expect(advised(story, { target: 99.9 })[0]?.advice?.action).toBe('buy');
});

it('reduces to the need and a margin, and not into the overdraft', () => {
  const [cad] = advised(month(3, { name: 'cad', count: 9, overdraft: 2 }));
  expect(cad?.advice?.text).toContain('requires 3 seats; 1 more allows for busier weeks. With 4 seats, no one');
});

it('keeps the seats that are held throughout the period', () => {
  const story = month(0, { name: 'cad', count: 9 }).hold([1], 'daemon', 'cad', { count: 6 });
  expect(advised(story, { from: timeAt(2) })[0]?.advice?.recommended).toBe(6);
});

it('buys for the chosen target, with the gain and its price, but not from a few days', () => {
  const story = month(2, { name: 'cad', count: 2 });
  for (let day = 0; day < 30; day += 5)
    story
      .add(24 * day + 14, 'queued', { place: 'q', user: 'cy', feature: 'cad', count: 1, host: 'desk', until: '' })
      .hold([24 * day + 16, 24 * day + 17], 'cy', 'cad', { place: 'q' });
  expect(advised(story)[0]?.advice).toMatchObject({
    ...{ reason: 'SHORT', change: 2, due: '2026-11-18', evidenceDays: 30 },
    gain: { people: 1, waitedMs: 12 * hourMs, centsPerPerson: 73_000, centsPerHour: 500 },
  });
  expect(advised(story, { target: 90 })[0]?.advice?.action).toBe('keep');
  expect(advised(story, { to: timeAt(27 * 24) })[0]?.advice).toMatchObject({ action: 'none', reason: 'TOO_SHORT' });
});

it('sorts by the day of the decision, renews what has expired, and knows use before the period', () => {
  const story = month(
    1,
    { name: 'ageless', count: 1 },
    { name: 'bim', count: 1, expiresAt: '2026-12-31' },
    { name: 'cad', count: 1, expiresAt: '2026-11-10', graceDays: 30 },
  ).hold([1, 2], 'ann', 'bim');
  expect(advised(story, { from: timeAt(24) })).toMatchObject([
    { feature: 'cad', advice: { action: 'keep', decision: 'renew', due: '2026-11-10' } },
    { feature: 'bim', lastUsedAt: timeAt(2), advice: { decision: 'cancel', due: '2026-12-31' } },
    { feature: 'ageless', advice: { text: 'Not used in 29 days.' } },
  ]);
});
