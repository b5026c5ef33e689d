import { entryOf } from '../records/seat-records.ts';
import { rowKey } from '../tracking/terms.ts';
import type { EndedGrant } from '../tracking/totals.ts';
import type { Tally } from '../tracking/tracker.ts';
import type { Row } from './rows.ts';

/**
 * Adds the grants whose first records were deleted, from the records of their ends. The seats that no grant explains go
 * to a user without a name, so that shares still add up. Call it once for a tally.
 */
export function addUnknownGrants({ totals, state }: Tally, rows: readonly Row[]): void {
  const byPool = new Map<string, EndedGrant[]>();
  for (const grant of totals.crossing) entryOf(byPool, rowKey(grant.row.id.pool ?? grant.row.id), () => []).push(grant);
  for (const { totals: pool, terms } of rows) {
    const claims = (byPool.get(pool.key) ?? []).flatMap(({ row, person, endMs, lostMs, uncounted }) => {
      if (uncounted === undefined) return [];
      const fromMs = Math.max(uncounted.fromMs, totals.fromMs);
      const knownMs = Math.min(Math.max(uncounted.knownMs, fromMs), endMs);
      const use = row.useOf(person);
      const lateMs = Math.max(0, endMs - knownMs - (knownMs > uncounted.knownMs ? lostMs : uncounted.lostMs));
      const heldMs = Math.max(lateMs, endMs - fromMs - lostMs);
      use.heldMs += uncounted.count * heldMs;
      // Before the pool's first record, nothing says how many grants shared a seat.
      const earlyMs = terms.isShared ? 0 : uncounted.seats * (heldMs - lateMs);
      use.seatMs += earlyMs;
      pool.seatMs += earlyMs;
      return [{ use, seatMs: uncounted.seats * lateMs }];
    });
    const claimedMs = claims.reduce((sum, { seatMs }) => sum + seatMs, 0);
    const scale = claimedMs > pool.unknownMs ? pool.unknownMs / claimedMs : 1;
    for (const { use, seatMs } of claims) use.seatMs += scale * seatMs;
    if (state.isPartial && claimedMs < pool.unknownMs)
      pool.useOf(totals.person({ user: '', project: '', groups: [] })).seatMs += pool.unknownMs - claimedMs;
  }
}
