import { partsOf } from '../bookings/joint-bookings.ts';
import { sourcesFor } from '../policy/access.ts';
import { demandsOf } from '../policy/limit-demands.ts';
import { holderKey, isSharedKey } from '../pools/holders.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { QueuedCheckout } from '../state/records.ts';

/** Registers a waiter with its pools, sharers and limits. A booking is registered once it has all its parts. */
export function awaitLimits(state: LedgerState, entry: QueuedCheckout): void {
  const pools = sourcesFor(state, entry).map(({ pool }) => pool);
  for (const pool of pools) pool.atLimit++;
  if (entry.isBooking && entry.featuresToBook.at(-1) !== entry.feature.name) return;
  const parts = partsOf(entry);
  const demands = demandsOf(state, parts);
  state.limitWaiters.add(parts[0]!, demands);
  for (const pool of new Set(pools)) {
    const key = holderKey(pool, entry);
    if (key === undefined || !isSharedKey(key)) continue;
    const { feature, version, releasedAt, count, countMin } = entry;
    const limits = demands.map((demand) => state.limitWaiters.keyOf(demand));
    state.limitShares.add(
      entry,
      pool,
      key,
      JSON.stringify([feature.name, version, releasedAt, count, countMin, limits]),
    );
  }
}

/** Reverses {@link awaitLimits}. */
export function forgetLimits(state: LedgerState, entry: QueuedCheckout): void {
  for (const { pool } of sourcesFor(state, entry)) pool.atLimit--;
  state.limitShares.delete(entry);
  state.limitWaiters.delete(entry);
}

/** Registers all waiters again, after the license, the policy or a group has changed. O(queue entries). */
export function refreshLimitWaiters(state: LedgerState): void {
  state.limitWaiters.clear();
  state.limitShares.clear();
  for (const pool of state.pools.walk()) pool.atLimit = 0;
  for (const entry of state.queuedCheckouts.walk()) if (entry.limitAt !== undefined) awaitLimits(state, entry);
}
