import { parseBySchema } from '@lic/core/internal';
import type { Query } from '@lic/protocol';
import type { QueuePage } from '@lic/protocol/api';
import { queryLimits } from '@lic/protocol/internal';
import { type GrantPage, grantPageSchema, queuePageSchema } from '@lic/protocol/internal/api';

/** Sends a query for one page. */
export type AskPage = (query: Query<'grants'> | Query<'queue'>) => Promise<{ readonly result: unknown }>;

type Search = Pick<Query<'queue'>, 'q'>;

const limit = queryLimits.rowsMax;

/** All matching grants. One that begins to linger meanwhile is on two pages, and the later row counts. */
export async function allGrants(ask: AskPage, search: Search = {}): Promise<GrantPage> {
  const pageAt = async (cursor: Pick<Query<'grants'>, 'from' | 'after'>): Promise<GrantPage> =>
    parseBySchema(grantPageSchema, (await ask({ verb: 'grants', ...search, limit, ...cursor })).result);
  let page = await pageAt({});
  const { next: _next, rest: _rest, ...first } = page;
  const byId = new Map(page.rows.map((row) => [row.id, row]));
  while (page.next !== undefined) {
    // An older server has no `rest`.
    page = await pageAt(page.rest === undefined ? { after: page.next } : { from: page.rest });
    for (const row of page.rows) byId.set(row.id, row);
  }
  return { ...first, rows: [...byId.values()], total: byId.size };
}

/** All matching queued checkouts, in the order of each feature's queue. */
export async function allWaiting(ask: AskPage, search: Search = {}): Promise<QueuePage> {
  const pageAt = async (cursor: Pick<Query<'queue'>, 'from' | 'offset'>): Promise<QueuePage> =>
    parseBySchema(queuePageSchema, (await ask({ verb: 'queue', ...search, limit, ...cursor })).result);
  let page = await pageAt({});
  if (page.rows.length >= page.total) return page;
  // The pages of `rest` begin again with the oldest checkout. An older server has only offsets.
  const byId = new Map(page.rest === undefined ? page.rows.map((row) => [row.id, row]) : []);
  // A page of `rest` counts only itself, so the last one ends the loop.
  for (let offset = limit; page.rest !== undefined || offset < page.total; offset += limit) {
    page = await pageAt(page.rest === undefined ? { offset } : { from: page.rest });
    for (const row of page.rows) byId.set(row.id, row);
  }
  const rows = [...byId.values()].sort((a, b) => a.feature.localeCompare(b.feature, 'en') || a.position - b.position);
  return { rows, total: rows.length };
}
