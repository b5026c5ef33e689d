import type { Usage } from '@lic/protocol/api';
import { innerRowsMax, joinPages } from '@lic/protocol/internal/api';
import { expect, it, vi } from 'vitest';
import { msAt, Story } from '../testing/records.ts';
import { CapacityReport } from './capacity-report.ts';
import { SummaryPages, summaryCharsMax, summaryRowsMax } from './summary-pages.ts';

const nowMs = msAt(48);
const names = (length: number): string[] => Array.from({ length }, (_, at) => `name${at}`);

function largeSummary(): Usage {
  const report = new CapacityReport({ nowMs, detail: 'all' });
  const story = new Story().license(0, { name: 'cad', count: 1 }).hold([1, 2], 'ann', 'cad').deny(1.5, 'bob', 'cad');
  for (const record of story.records) report.take(record);
  const usage = report.end();
  const byUser = names(2 * innerRowsMax + 1).map((user) => ({ user, times: 1 }));
  const payer = {
    name: 'civil',
    cents: 1,
    features: names(innerRowsMax + 1).map((feature) => ({ feature, cents: 0 })),
  };
  return {
    ...usage,
    features: names(3_000).map((feature) => ({ ...usage.features[0]!, feature })),
    users: names(5_000).map((user) => ({ ...usage.users[0]!, user })),
    denials: [{ ...usage.denials[0]!, byUser }, ...usage.denials],
    costs: { currency: 'EUR', cents: 1, unusedCents: 0, features: [], groups: [payer], projects: [], unpriced: [] },
  };
}

it('splits a summary into bounded pages, which any reader continues and which add up to it', {
  tags: 'slow',
}, async () => {
  const whole = largeSummary();
  const readers = [new SummaryPages(async () => whole), new SummaryPages(async () => whole)];
  const pages: [Usage, ...Usage[]] = [await readers[0]!.page({ nowMs })];
  for (let after = pages[0].next; after !== undefined; after = pages.at(-1)?.next)
    pages.push(await readers[1]!.page({ nowMs, after }));
  expect(pages[0]).toMatchObject({ cut: true, totalRows: { features: 3_000, denials: 2 }, costs: { cents: 1 } });
  expect(pages.map(({ continued }) => continued).filter(Boolean)).toEqual([['denials', 'costs.groups'], ['denials']]);
  for (const page of pages) expect(JSON.stringify(page).length).toBeLessThan(1.1 * summaryCharsMax);
  expect(JSON.stringify(joinPages(pages)) === JSON.stringify(whole)).toBe(true);

  const changed = new SummaryPages(async () => ({ ...whole, users: whole.users.slice(0, -1) }));
  await expect(changed.page({ nowMs, after: pages[0].next })).rejects.toThrow('changed during the export');
});

it('pages only the chosen lists, and computes the summary once', { tags: 'slow' }, async () => {
  const whole = largeSummary();
  const compute = vi.fn(async () => whole);
  const reader = new SummaryPages(compute);
  const query = { nowMs, lists: ['users' as const] };
  const pages: [Usage, ...Usage[]] = [await reader.page(query)];
  for (let after = pages[0].next; after !== undefined; after = pages.at(-1)?.next)
    pages.push(await reader.page({ ...query, after }));
  expect(pages[0].totalRows).toEqual({ users: 5_000 });
  expect(joinPages(pages)).toMatchObject({ users: { length: 5_000 }, features: [], costs: { cents: 1, groups: [] } });
  expect(compute).toHaveBeenCalledOnce();
});

it('refuses all details that exceed a page, unless the caller follows pages', { tags: 'slow' }, async () => {
  const whole = largeSummary();
  const reader = new SummaryPages(async () => whole);
  await expect(reader.page({ nowMs, detail: 'all' })).rejects.toMatchObject({ code: 'BAD_MESSAGE' });
  expect((await reader.page({ nowMs, detail: 'paged' })).next).toBeDefined();

  const manyUsers = new SummaryPages(async () => ({ ...whole, features: [], denials: [], costs: undefined }));
  expect((await manyUsers.page({ nowMs, detail: 'all' })).users).toHaveLength(summaryRowsMax);
});
