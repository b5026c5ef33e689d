import { partsOf } from '../bookings/joint-bookings.ts';
import { sourcesFor } from '../policy/access.ts';
import { demandsOf } from '../policy/limit-demands.ts';
import { holderKey, isSharedKey } from '../pools/holders.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool, QueuedCheckout } from '../state/records.ts';

/** Registers a waiter with its pools, sharers and limits. A booking is registered once it has all its parts. */
export function awaitLimits(state: LedgerState, entry: QueuedCheckout): void {
  const pools = sourcesFor(state, entry).map(({ pool }) => pool);
  for (const pool of pools) pool.atLimit++;
  state.limitShares.add(entry, new Set(pools.flatMap((pool) => sharerOf(pool, entry) ?? [])));
  if (entry.isBooking && entry.featuresToBook.at(-1) !== entry.feature.name) return;
  const parts = partsOf(entry);
  state.limitWaiters.add(parts[0]!, demandsOf(state, parts));
}

/** Reverses {@link awaitLimits}. */
export function forgetLimits(state: LedgerState, entry: QueuedCheckout): void {
  for (const { pool } of sourcesFor(state, entry)) pool.atLimit--;
  state.limitShares.delete(entry);
  state.limitWaiters.delete(entry);
}

/** A text that is equal for all checkouts that may share a seat of the pool. Undefined if this one shares none. */
export function sharerOf(pool: Pool, entry: QueuedCheckout): string | undefined {
  const key = holderKey(pool, entry);
  return key !== undefined && isSharedKey(key) ? `${pool.serial} ${key}` : undefined;
}

/** Registers all waiters again, after the license, the policy or a group has changed. O(queue entries). */
export function refreshLimitWaiters(state: LedgerState): void {
  state.limitWaiters.clear();
  state.limitShares.clear();
  for (const pool of state.pools.walk()) pool.atLimit = 0;
  for (const entry of state.queuedCheckouts.walk()) if (entry.limitAt !== undefined) awaitLimits(state, entry);
}
