import { appendFile } from 'node:fs/promises';
import { usageFileName } from '@lic/core/internal';
import { expect, it } from 'vitest';
import { summaryRowsMax } from '../queries/summary-pages.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { directoryReader } from './directory-reader.ts';

const [minuteMs, hourMs] = [60_000, 3_600_000];
/** Of October 2026, UTC. The 25th is a Sunday, on which Berlin sets its clocks back. */
const time = (text: string): string => `2026-10-${text.replace(' ', 'T')}:00.000Z`;
const nowMs = Date.parse(time('27 12:00'));

const seats = { feature: 'compare', version: '1', count: 1, host: 'desk', seats: 3 };
const takes = (at: string, user: string, inUse: number, more = {}) => ({
  kind: 'granted',
  at: time(at),
  ...seats,
  grant: user,
  user,
  inUse,
  ...more,
});
const ends = (at: string, user: string, inUse: number, since: string) =>
  takes(at, user, inUse, { kind: 'ended', since: time(since) });

async function readerOf(records: readonly { readonly at: string }[], tail = '') {
  const pathOf = await temporaryDirectory();
  const lines = records.map((record, n) => ({ n: n + 1, ...record, hash: '' }));
  let file = '';
  for (const day of new Set(lines.map(({ at }) => at.slice(0, 10)))) {
    const ofDay = lines.filter(({ at }) => at.startsWith(day));
    file = pathOf(usageFileName(ofDay[0]?.n ?? 0, Date.parse(day)));
    await appendFile(file, ofDay.map((line) => `${JSON.stringify(line)}\n`).join(''));
  }
  await appendFile(file, tail);
  return directoryReader(pathOf());
}

const denial = { kind: 'denied', at: time('26 08:25'), feature: 'compare', user: 'dan', code: 'NO_SEATS', times: 2 };
const excluded = { ...denial, code: 'EXCLUDED' };
const week = [
  takes('20 10:00', 'ann', 1, { project: 'bridge' }),
  takes('26 08:00', 'bob', 2, { project: 'bridge' }),
  takes('26 08:20', 'cy', 3),
  denial,
  excluded,
  ends('26 08:30', 'bob', 2, '26 08:00'),
  ends('26 09:00', 'cy', 1, '26 08:20'),
];

it('summarizes by the days and hours of a zone, with seats that were taken before the period', async () => {
  const reader = await readerOf(week);
  const query = { from: '2026-10-25', to: '2026-10-26', feature: 'compare', zone: 'Europe/Berlin', nowMs };
  const { from, to, pools, projects } = await reader.summary(query);
  expect([from, to]).toEqual([time('24 22:00'), time('26 23:00')]);
  expect(pools[0]?.periods).toMatchObject([
    { period: '2026-10-25', peak: 1, seatMs: 25 * hourMs, fullMs: 0, denied: 0 },
    { period: '2026-10-26', peak: 3, peakAt: time('26 08:20'), fullMs: 10 * minuteMs, denied: 2 },
  ]);
  expect(pools[0]?.heat?.peak[0]?.slice(8, 11)).toEqual([1, 3, 1]);
  expect(pools[0]?.heat?.mean[0]?.slice(8, 11)).toEqual([1, 2.17, 1]);
  expect(projects).toMatchObject([
    { project: 'bridge', users: 2, grants: 2, seatMs: 49.5 * hourMs },
    { project: '', users: 1, seatMs: 40 * minuteMs },
  ]);
  const [inNepal] = (await reader.summary({ ...query, zone: 'Asia/Kathmandu', per: 'month' })).pools;
  expect(inNepal?.periods).toMatchObject([{ period: '2026-10', peak: 3, denied: 2 }]);
  expect(inNepal?.heat?.peak[0]?.slice(12, 16)).toEqual([1, 2, 3, 1]);
});

it('reports who would have waited with fewer seats, except for shared seats', async () => {
  const reader = await readerOf([...week, takes('26 10:00', 'ann again', 1, { share: 'g1' })]);
  const waits = async (fewer: number) => (await reader.summary({ fewer, nowMs })).pools[0]?.fewer;
  expect(await waits(1)).toEqual({
    seats: 2,
    people: 1,
    checkouts: 1,
    waitedMs: 10 * minuteMs,
    longestMs: 10 * minuteMs,
  });
  expect(await waits(2)).toEqual({
    seats: 1,
    people: 2,
    checkouts: 2,
    waitedMs: 70 * minuteMs,
    longestMs: 40 * minuteMs,
  });
});

it('has the peak of each step, also before the first record of the day', async () => {
  const steps = { fromMs: Date.parse(time('26 07:00')), stepMs: 30 * minuteMs, nowMs: Date.parse(time('26 09:10')) };
  expect(await (await readerOf(week)).history(steps)).toMatchObject([{ feature: 'compare', peaks: [1, 1, 3, 2, 1] }]);
});

it('reports skipped lines, except one that is still being written', { tags: 'slow' }, async () => {
  const crowd = Array.from({ length: summaryRowsMax + 1 }, (_, n) => takes('26 08:00', `user ${n}`, n + 1));
  const { users, cut, skipped } = await (await readerOf(crowd, 'damaged\n{"n":')).summary({ nowMs });
  expect([users.length, cut, skipped]).toEqual([summaryRowsMax, true, 1]);
});

it('covers only the time that has records', async () => {
  const reader = await readerOf(week);
  const all = await reader.summary({ from: '0001-01-01', to: '9999-12-31', feature: 'compare', nowMs });
  expect(all.pools[0]?.periods).toHaveLength(8);
  expect(await reader.summary({ from: '2030-01-01', nowMs })).toMatchObject({ from: null, to: null, users: [] });
});
