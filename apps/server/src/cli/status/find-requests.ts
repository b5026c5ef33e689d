import { print } from '@lic/common/src/output/print.ts';
import { type AdminOptions, administering } from '@lic/common/src/remote/admin.ts';
import { parseBySchema } from '@lic/core/internal';
import { queryLimits } from '@lic/protocol/internal';
import { denialPageSchema } from '@lic/protocol/internal/api';
import { allGrants, allWaiting } from './all-rows.ts';
import { printDenials, printGrants, printQueue } from './request-tables.ts';

interface Page<Row> {
  readonly rows: Row[];
  readonly total: number;
}

/** `lic status --find WORDS`: searches the grants, the queues and the latest denials. Exit code 1: nothing matches. */
export function findRequests(words: string, options: AdminOptions): Promise<number> {
  return administering(options, async (ask) => {
    const grants = await allGrants(ask, { q: words });
    const queue = await allWaiting(ask, { q: words });
    // A server remembers only as many denials as fit a page.
    const { result } = await ask({ verb: 'denials', q: words, limit: queryLimits.rowsMax });
    const denials = parseBySchema(denialPageSchema, result);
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

function printPage<Row>({ rows, total }: Page<Row>, printRows: (rows: Row[]) => void): void {
  if (total === 0) return;
  print('');
  printRows(rows);
}
