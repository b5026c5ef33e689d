import type { Requester } from '../policy/access.ts';
import { ownReserved } from '../policy/reserve-rules.ts';
import { isClosed } from '../pools/closed-pools.ts';
import { roomIn } from '../pools/free-seats.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { kinds } from '../state/record-kinds.ts';
import { compareQueued, type Pool, type QueuedCheckout } from '../state/records.ts';

// Whether the entry belongs to a booking of several features. Such a booking waits as one queue entry for each feature,
// its *parts*, which are served together.

export function isJoint({ featuresToBook }: QueuedCheckout): boolean {
  return featuresToBook.length > 1;
}

/** All entries that are served or end together with this one, in order. */
export function partsOf(entry: QueuedCheckout): readonly QueuedCheckout[] {
  if (!isJoint(entry)) return entry.isLive ? [entry] : [];
  return entry.featuresToBook.flatMap((_, at) => {
    const part = entry.session.outcomes.get(firstSeqOf(entry) + at);
    return part?.kind === kinds.queued ? [part] : [];
  });
}

/**
 * Whether the pool has queued checkouts that a new request must not overtake. Parts of a booking of several features do
 * not count, because they keep only their own seats. Nor do entries of a feature that is still closed after a recovery.
 * O(1), and during that wait O(entries skipped).
 */
export function isAwaited(state: LedgerState, pool: Pool): boolean {
  const hasEntries = pool.awaitedBy.size > 0;
  if (!hasEntries || state.openingWait === undefined || isClosed(state, pool.featureName)) return hasEntries;
  for (const entry of pool.awaitedBy) if (!isClosed(state, entry.feature.name)) return true;
  return false;
}

/**
 * The free seats of the pool that the claim may take, besides those that are kept for parts ahead of it. A part keeps
 * seats only after it has waited for some time: until then others use them, and from then on it can't starve. Infinity
 * if none are kept. O(parts that wait for the pool).
 */
export function unkeptSeats(state: LedgerState, pool: Pool, claim: Requester | QueuedCheckout): number {
  let kept = 0;
  for (const [part, seats] of pool.jointWaiting) {
    const isKeeping = part.keepsFromMs <= state.timeMs && state.supposedServed?.has(part) !== true;
    if (isKeeping && (!('serial' in claim) || isAhead(part, claim))) kept += seats;
  }
  if (kept === 0) return Number.POSITIVE_INFINITY;
  return Math.max(roomIn(pool) - kept, ownReserved(state, pool, claim));
}

function isAhead(part: QueuedCheckout, entry: QueuedCheckout): boolean {
  const isSibling = part.session === entry.session && firstSeqOf(part) === firstSeqOf(entry);
  return !isSibling && compareQueued(part, entry) < 0;
}

function firstSeqOf({ checkoutSeq, featuresToBook, feature }: QueuedCheckout): number {
  return checkoutSeq - Math.max(0, featuresToBook.indexOf(feature.name));
}
