import { borrowsWithinCountVersion } from '../contract/ledger-versions.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool, Source } from '../state/records.ts';

/**
 * When a new borrow expires. Borrowed seats can't be taken back, so the borrow ends at the first drop in the licensed
 * count that leaves no room for it beside the other borrows. O(borrows of the pool) for each drop that has to be
 * checked.
 *
 * @param request Its `count` is in seats of the requested feature.
 */
export function borrowExpiryMs(
  state: LedgerState,
  { pool, covered }: Source,
  request: { readonly count: number; readonly untilMs: number },
): number {
  if (state.version < borrowsWithinCountVersion) return request.untilMs;
  const count = request.count * (covered?.price ?? 1);
  const countNow = countAt(pool, state.timeMs);
  let { untilMs } = request;
  for (const { endsAtMs } of pool.parts) {
    if (endsAtMs <= state.timeMs || endsAtMs >= untilMs) continue;
    const left = countAt(pool, endsAtMs);
    if (left < countNow && pool.borrowed + count > left && borrowedAt(pool, endsAtMs) + count > left)
      untilMs = endsAtMs;
  }
  return untilMs;
}

function countAt({ parts }: Pool, atMs: number): number {
  return parts.reduce((sum, part) => (part.startsAtMs <= atMs && atMs < part.endsAtMs ? sum + part.count : sum), 0);
}

function borrowedAt(pool: Pool, atMs: number): number {
  let seats = 0;
  for (let borrow = pool.firstBorrow; borrow !== undefined; borrow = borrow.next)
    if (borrow.untilMs > atMs) seats += borrow.count;
  return seats;
}
