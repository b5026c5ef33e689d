import type { Usage } from '@lic/http-api';
import { joinPages } from '@lic/protocol/internal/api';
import type { Endpoint, Query } from '../../api/endpoint.ts';

/** Further rows of these lists are left to the CSV files. */
const shownRowsMax = 2_000;
const shownLists = ['users', 'groups', 'projects', 'denials', 'longHolds'] as const;

/** Fetches the pages of a summary until it has all features, and the top rows of the other lists. */
export async function fetchUsage(endpoint: Pick<Endpoint, 'get'>, query: Query, signal: AbortSignal): Promise<Usage> {
  const pages: [Usage, ...Usage[]] = [await endpoint.get('usage', query, signal)];
  for (let after = pages[0].next; after !== undefined && lacksRows(joinPages(pages)); after = pages.at(-1)?.next)
    pages.push(await endpoint.get('usage', { ...query, after }, signal));
  return joinPages(pages);
}

function lacksRows({ totalRows = {}, costs, ...usage }: Usage): boolean {
  const lacksTopRows = (name: string, rows: readonly unknown[] = []): boolean =>
    rows.length < Math.min(totalRows[name] ?? 0, shownRowsMax);
  return (
    usage.features.length < (totalRows['features'] ?? 0) ||
    shownLists.some((name) => lacksTopRows(name, usage[name])) ||
    lacksTopRows('costs.groups', costs?.groups) ||
    lacksTopRows('costs.projects', costs?.projects)
  );
}
