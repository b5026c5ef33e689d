import { parseBySchema } from '@lic/core/internal';
import type { Query } from '@lic/protocol';
import type { QueuePage } from '@lic/protocol/api';
import { queryLimits } from '@lic/protocol/internal';
import { denialPageSchema, type GrantPage, grantPageSchema, queuePageSchema } from '@lic/protocol/internal/api';
import { print } from '../../output/print.ts';
import { type AdminOptions, type Ask, administering } from '../admin/admin.ts';
import { printDenials, printGrants, printQueue } from './request-tables.ts';

interface Page<Row> {
  readonly rows: Row[];
  readonly total: number;
}

/** `lic status --find WORDS`: searches the grants, the queues and the latest denials. Exit code 1: nothing matches. */
export function findRequests(words: string, options: AdminOptions): Promise<number> {
  return administering(options, async (ask) => {
    const search = { q: words, limit: queryLimits.rowsMax };
    const grants = await allGrants(ask, search);
    const queue = await allWaiting(ask, search);
    // A server remembers only as many denials as fit a page.
    const denials = parseBySchema(denialPageSchema, (await ask({ verb: 'denials', ...search })).result);
    const total = grants.total + queue.total + denials.total;
    if (options.json === true) print(JSON.stringify({ ok: true, grants, queue, denials }));
    else if (total === 0) {
      print('No grant, queued checkout or recent denial matches.');
      print('  Hint: `lic report export --label LABEL` finds earlier requests in the usage record.');
    } else {
      print(`Grants: ${grants.total}, queued checkouts: ${queue.total}, recent denials: ${denials.total}`);
      printPage(grants, printGrants);
      printPage(queue, printQueue);
      printPage(denials, printDenials);
    }
    return total === 0 ? 1 : 0;
  });
}

type Search = Pick<Query<'queue'>, 'q' | 'limit'>;

async function allGrants(ask: Ask, search: Search): Promise<GrantPage> {
  const rows: GrantPage['rows'] = [];
  for (let after: string | undefined; ; ) {
    const { result } = await ask({ verb: 'grants', ...search, ...(after && { after }) });
    const { next, ...page } = parseBySchema(grantPageSchema, result);
    rows.push(...page.rows);
    if (next === undefined) return { ...page, rows, total: rows.length };
    after = next;
  }
}

async function allWaiting(ask: Ask, search: Search): Promise<QueuePage> {
  const rows: QueuePage['rows'] = [];
  for (;;) {
    const page = parseBySchema(queuePageSchema, (await ask({ verb: 'queue', ...search, offset: rows.length })).result);
    rows.push(...page.rows);
    if (page.rows.length === 0 || rows.length >= page.total) return { rows, total: rows.length };
  }
}

function printPage<Row>({ rows, total }: Page<Row>, printRows: (rows: Row[]) => void): void {
  if (total === 0) return;
  print('');
  printRows(rows);
}
