import { isJoint, partsOf } from '../bookings/joint-bookings.ts';
import { usableSeatsVersion } from '../contract/ledger-versions.ts';
import { sourcesFor } from '../policy/access.ts';
import { areWithinReach, isWithinReach } from '../policy/reach.ts';
import { claimOn } from '../pools/claims.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { isAdmitted, type QueuedCheckout, type Source } from '../state/records.ts';

// A queue entry keeps later requests from a pool only if checkins could make that pool serve it. So an entry that waits
// for a future license blocks nobody, and a large one does not block a small pool.

/** Registers an entry with the pools whose seats are kept for it. A booking is registered once it has all its parts. */
export function awaitPools(state: LedgerState, entry: QueuedCheckout): void {
  if (!isJoint(entry)) {
    for (const source of awaitedSources(state, entry))
      source.pool.awaitedBy.add(entry, isAdmitted(entry) ? claimOn(source, entry).count : 0);
    return;
  }
  if (entry.featuresToBook.at(-1) !== entry.feature.name) return;
  const parts = partsOf(entry);
  if (state.version >= usableSeatsVersion && !areWithinReach(state, parts)) return;
  for (const part of parts)
    for (const source of awaitedSources(state, part)) source.pool.jointWaiting.set(part, claimOn(source, part).count);
}

/** Registers all entries again, after the license, its period or the policy has changed. O(pools + queue entries). */
export function refreshAwaitedPools(state: LedgerState): void {
  state.queueRevision++;
  for (const pool of state.licensed) {
    pool.awaitedBy.clear();
    pool.jointWaiting.clear();
  }
  for (const queue of state.queued) {
    if (state.version >= usableSeatsVersion) queue.mayHaveStranded = true;
    for (const entry of queue.checkouts) awaitPools(state, entry);
  }
}

function awaitedSources(state: LedgerState, entry: QueuedCheckout): readonly Source[] {
  const sources = sourcesFor(state, entry);
  return state.version < usableSeatsVersion ? sources : sources.filter((one) => isWithinReach(state, one, entry));
}
