import { LicError } from '@lic/interfaces';
import * as z from 'zod';
import { queryLimits } from './query-limits.ts';
import type { Query } from './query-verbs.ts';
import { type StatusReport, statusReportSchema } from './values.ts';

type Pool = StatusReport['pools'][number];

/** The reservations that a reader of a report needs. */
export interface WantedReservations {
  /** How many for each pool. */
  readonly count: number;
  /** For which pools. Default: for all. */
  readonly isWanted?: (pool: Pool) => boolean;
}

const keyOf = ({ feature, version }: Pool): string => `${feature} ${version}`;

/**
 * Completes the pools of a report with pages of the query `pools`, whose result `ask` resolves to. Asks nothing if the
 * report lacks nothing. Rejects with `BUSY` if the licenses change meanwhile.
 */
export async function withAllPools(
  report: StatusReport,
  ask: (query: Query<'pools'>) => Promise<unknown>,
  { count, isWanted = () => true }: WantedReservations = { count: 0 },
): Promise<StatusReport> {
  const { poolsCut, poolTotals: _, ...rest } = report;
  const lacksReservations = (pool: Pool): boolean =>
    pool.reservationsCut === true && (pool.reservations?.length ?? 0) < count && isWanted(pool);
  const nextOffset = (from: number): number | undefined => {
    const lacking = report.pools.findIndex((pool, at) => at >= from && lacksReservations(pool));
    if (lacking >= 0) return lacking;
    return poolsCut === true ? Math.max(from, report.pools.length) : undefined;
  };
  let offset = nextOffset(0);
  if (offset === undefined) return report;

  const { licenseHash, pools: rows } = statusReportSchema.shape;
  const pageSchema = z.object({ rows, licenseHash, next: z.int().optional() });
  const pools = new Map(report.pools.map((pool) => [keyOf(pool), pool]));
  while (offset !== undefined) {
    const page = pageSchema.parse(
      await ask({ verb: 'pools', offset, limit: queryLimits.rowsMax, reservations: count }),
    );
    if (page.licenseHash !== report.licenseHash)
      throw new LicError('BUSY', 'The licenses changed while their features were being listed. Try again.', {
        retryable: true,
      });
    for (const row of page.rows) pools.set(keyOf(row), pools.get(keyOf(row))?.open ? { ...row, open: true } : row);
    offset = page.next === undefined ? undefined : nextOffset(page.next);
  }
  return { ...rest, pools: [...pools.values()] };
}
