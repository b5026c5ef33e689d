import { hourMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { summaryCsv } from '../csv/summary-csv.ts';
import { november, summaryWith } from '../testing/feature-rows.ts';
import { pageCharsMax, TablePages } from './table-pages.ts';
import type { SummaryQuery } from './usage-reader.ts';

const users = Array.from({ length: 4_479 }, (_, n) => ({
  ...{ feature: 'cad', user: `ü${'x'.repeat(99)} ${n}`, hosts: 1, grants: 1 },
  ...{ seatMs: 1.5 * hourMs, longestMs: hourMs },
}));
const usage = summaryWith({ users });
const query = { table: 'users', nowMs: Date.parse(november.to) } as const;

function serverWith(answer = usage) {
  const asked: SummaryQuery[] = [];
  const pages = new TablePages(async (summary) => {
    asked.push(summary);
    return answer;
  });
  return { asked, pages };
}

it('has all rows of a table in its pages, also if another server goes on', { tags: 'slow' }, async () => {
  const [first, second] = [serverWith(), serverWith()];
  const pages = [await first.pages.page(query)];
  for (let after = pages[0]?.next; after !== undefined; after = pages.at(-1)?.next)
    pages.push(await second.pages.page({ ...query, after, nowMs: query.nowMs + hourMs }));
  const text = pages.map(({ csv }) => csv).join('');
  expect(pages).toHaveLength(3);
  expect(Math.max(...pages.map(({ csv }) => csv.length))).toBeLessThan(pageCharsMax + 200);
  expect(text === summaryCsv(usage, 'users')).toBe(true);
  expect(pages[2]).toMatchObject({ rows: 4_479, bytes: Buffer.byteLength(text) });
  expect(second.asked).toEqual([{ to: november.to, nowMs: query.nowMs, isWhole: true }]);
});

it('keeps the released columns, and adds hours', async () => {
  const { csv } = await serverWith().pages.page(query);
  expect(csv).toMatch(
    /^\uFEFFfeature,user,hosts,grants,seatMs,longestMs,seatHours,.*\r\ncad,üx+ 0,1,1,5400000,3600000,1\.5,1,/,
  );
});

it('refuses to continue with other figures, or to export a summary that is cut', { tags: 'slow' }, async () => {
  const { next: after } = await serverWith().pages.page(query);
  const changed = serverWith(summaryWith({ users: users.slice(1) }));
  await expect(changed.pages.page({ ...query, after })).rejects.toThrow('changed during the export');
  await expect(serverWith({ ...usage, cut: true }).pages.page(query)).rejects.toThrow(
    'does not support exporting all rows',
  );
  await expect(changed.pages.page({ ...query, table: 'groupCosts' })).rejects.toThrow('requires prices');
});
