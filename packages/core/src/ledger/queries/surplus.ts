import { grantId } from '../contract/public-ids.ts';
import type { SurplusView } from '../contract/views.ts';
import { heldIn } from '../pools/pools.ts';
import { isSpared } from '../pools/spared-pools.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { kinds } from '../state/record-kinds.ts';
import type { Borrow, Grant, Pool, Share } from '../state/records.ts';

/** The pools that have more seats in use than their license allows. Removed and expired pools end their grants anyway. */
export function surpluses(state: LedgerState): readonly SurplusView[] {
  const { licensed, timeMs } = state;
  return licensed
    .filter((pool) => pool.inUse > 0 && !pool.isOver && !isSpared(state, pool) && pool.inUse > allowedIn(pool, timeMs))
    .map((pool) => ({
      feature: pool.featureName,
      version: pool.version.text,
      inUse: pool.inUse,
      allowed: allowedIn(pool, timeMs),
    }));
}

/**
 * Hands a pool's seats to its grants and borrows, the oldest first, and returns the grants for which too few are left.
 * Ending and lingering seats get none, because they become free automatically.
 */
export function surplusGrants(state: LedgerState, feature: string, version: string): readonly string[] {
  const pool = state.features.get(feature)?.pools.find((one) => one.version.text === version);
  if (pool === undefined) return [];
  const seatsOfShares = new Map<Share, number>();
  const seatsNeededBy = ({ share, count }: Grant | Borrow): number =>
    share === undefined ? count : count - (seatsOfShares.get(share) ?? 0);

  const unseated: Grant[] = [];
  let left = allowedIn(pool, state.timeMs);
  for (const held of heldIn(pool).toSorted((a, b) => a.serial - b.serial)) {
    const needed = seatsNeededBy(held);
    const isEnding = held.kind === kinds.grant && held.endingReason !== undefined;
    if (isEnding || needed <= 0) continue;
    if (held.kind === kinds.grant && needed > left) {
      unseated.push(held);
      continue;
    }
    left -= needed;
    if (held.share !== undefined) seatsOfShares.set(held.share, held.count);
  }
  // A named user's later borrow keeps the same seat, so ending that user's grant would free nothing.
  return unseated.filter((grant) => seatsNeededBy(grant) > 0).map(({ serial }) => grantId(serial));
}

/** The pool's own `overdraft` is of no use here: a policy may have lowered it, and a new policy evicts nobody. */
function allowedIn({ parts }: Pool, timeMs: number): number {
  return parts
    .filter(({ startsAtMs, endsAtMs }) => startsAtMs <= timeMs && timeMs < endsAtMs)
    .reduce((sum, { count, overdraft }) => sum + count + overdraft, 0);
}
