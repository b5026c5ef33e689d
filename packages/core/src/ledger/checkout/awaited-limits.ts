import { partsOf } from '../bookings/joint-bookings.ts';
import { demandsOf } from '../policy/limit-demands.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { QueuedCheckout } from '../state/records.ts';

/** Registers a waiter with its limits. A booking is registered once it has all its parts. */
export function awaitLimits(state: LedgerState, entry: QueuedCheckout): void {
  if (entry.isBooking && entry.featuresToBook.at(-1) !== entry.feature.name) return;
  const parts = partsOf(entry);
  state.limitWaiters.add(parts[0]!, demandsOf(state, parts));
}

/** Registers all waiters again, after the license, the policy or a group has changed. O(queue entries). */
export function refreshLimitWaiters(state: LedgerState): void {
  state.limitWaiters.clear();
  for (const entry of state.queuedCheckouts.walk()) if (entry.limitAt !== undefined) awaitLimits(state, entry);
}
