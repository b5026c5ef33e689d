import { plain } from '@lic/common/src/output/print.ts';
import { spanText } from '@lic/common/src/output/readable.ts';
import type { Usage } from '@lic/protocol/api';
import { hoursText, type Section } from './report-texts.ts';

/** Who kept seats for long while others got none, with borrows apart. */
export function longHoldSections({ longHolds }: Usage, rowsMax: number): Section[] {
  return (['grant', 'borrow'] as const).map((kind) => ({
    title: `${kind === 'grant' ? 'Held' : 'Borrowed'} for 10 h or more while others waited or were denied`,
    head: [
      'USER',
      'FEATURE',
      'REQUESTS BLOCKED>',
      'HOLDS>',
      'OVERNIGHT>',
      'HELD FOR',
      kind === 'grant' ? 'RULE THAT FREES IT, IF IDLE' : 'RULE THAT FREES IT',
    ],
    rows: longHolds
      .filter((row) => row.kind === kind)
      .map(({ user, feature, blocked, holds, overnight, longestMs, rule }) => [
        plain(user),
        plain(feature),
        ...[blocked, holds, overnight].map(String),
        spanText(longestMs),
        plain(rule),
      ]),
    cut: { rowsMax, csv: 'longHolds' },
  }));
}

/** The top users. Hours of tokens, cores and seats can't be compared, so they are ranked by their share of each pool. */
export function usersSection(
  { users, pools, features }: Pick<Usage, 'users' | 'pools' | 'features'>,
  rowsMax: number,
): Section {
  const wholeMs = new Map<string, number>();
  for (const { feature, seatMs } of pools) wholeMs.set(feature, (wholeMs.get(feature) ?? 0) + seatMs);
  const tokens = new Set(features.filter(({ kind }) => kind === 'tokens').map(({ feature }) => feature));
  return {
    title: 'Users by share of pool usage',
    head: ['USER', 'FEATURE', 'SHARE>', 'GRANTS>', 'HOSTS>', 'USE>', 'LONGEST'],
    rows: users
      .filter(({ grants, seatMs }) => grants + seatMs > 0)
      .map((row) => ({ row, share: row.seatMs / (wholeMs.get(row.pool ?? row.feature) || row.seatMs || 1) }))
      .sort((a, b) => b.share - a.share)
      .slice(0, rowsMax + 1)
      .map(({ share, row: { user, feature, pool, grants, hosts, seatMs, longestMs } }) => [
        plain(user) || '?',
        plain(pool === undefined ? feature : `${feature} in ${pool}`),
        `${Math.round(100 * share)}%`,
        String(grants),
        String(hosts),
        `${hoursText(seatMs)} ${tokens.has(pool ?? feature) ? 'token' : 'seat'} h`,
        spanText(longestMs),
      ]),
    cut: { rowsMax, csv: 'users' },
  };
}
