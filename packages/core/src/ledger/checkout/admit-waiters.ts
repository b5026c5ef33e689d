import { activeBookings } from '../bookings/booking-keys.ts';
import { allowedDraw } from '../bookings/draws.ts';
import { partsOf } from '../bookings/joint-bookings.ts';
import { openSourcesFor } from '../policy/access.ts';
import { type Demand, demandsOf, roomAfter } from '../policy/limit-demands.ts';
import { isAllClosed } from '../pools/closed-pools.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { standingAt } from '../state/limit-waiters.ts';
import type { QueuedCheckout } from '../state/records.ts';
import { admitToQueue } from './queue.ts';
import { serveEntry, serveOffers } from './serve-queue.ts';
import { shareWithWaiter } from './share-with-waiters.ts';

/** Ends a command: serves the entries that need no free seat, and admits those that their limits allow. */
export function serveAndAdmit(state: LedgerState): void {
  if (state.isRescanDue) state.limitShares.noteOpening();
  do serveOffers(state);
  while (drawForWaiter(state) || shareWithWaiter(state) || admitWaiters(state));
}

/**
 * Moves the waiters that all their limits allow to the end of their queues, in order of arrival. Afterwards, the
 * first waiter at each limit exceeds that limit. Returns whether any has left its limit, which may let others share.
 */
export function admitWaiters(state: LedgerState): boolean {
  const { limitWaiters } = state;
  let hasMoved = false;
  for (let waiter = limitWaiters.takeDue(); waiter !== undefined; waiter = limitWaiters.takeDue())
    if (examine(state, waiter)) hasMoved = true;
  return hasMoved;
}

/** Admits the waiter, or lets it stand at the limit that stops it. Returns whether it has left its limit. */
function examine(state: LedgerState, waiter: QueuedCheckout): boolean {
  state.visits++;
  const parts = partsOf(waiter);
  const demands = demandsOf(state, parts);
  const stops = (demand: Demand): boolean =>
    roomAfter(demand) < 0 || (state.limitWaiters.firstAt(demand) ?? waiter).serial < waiter.serial;
  const current = standingAt(waiter, demands);
  if (current !== undefined && stops(current)) return false;
  const limitAt = demands.findIndex(stops);
  if (limitAt >= 0) {
    state.limitWaiters.move(waiter, () => state.change(waiter, { limitAt }));
    return true;
  }
  for (const [part, count] of allowedCounts(parts, demands)) admitToQueue(state, part, count);
  return true;
}

/** Each part's minimum count, and as much of the rest as the limits allow. */
function allowedCounts(parts: readonly QueuedCheckout[], demands: readonly Demand[]): Map<QueuedCheckout, number> {
  const counts = new Map<QueuedCheckout, number>();
  for (const part of parts) {
    const own = demands.filter(({ prices }) => prices.has(part));
    const allowed = own.map((demand) => Math.floor(roomAfter(demand) / demand.prices.get(part)!));
    const more = Math.min(part.count - part.countMin, ...allowed);
    for (const demand of own) demand.seats += more * demand.prices.get(part)!;
    counts.set(part, part.countMin + more);
  }
  return counts;
}

/**
 * Serves the earliest waiter that is the first of its key and feature and can draw from a booking. A limit that counts
 * the booking has no room for it otherwise. Returns whether there was one. O(bookings that such waiters name).
 */
function drawForWaiter(state: LedgerState): boolean {
  const { limitDraws } = state;
  if (limitDraws.keysToTry.size === 0 || isAllClosed(state)) return false;
  const waiters: QueuedCheckout[] = [];
  for (const key of limitDraws.keysToTry) {
    const bookings = activeBookings(state, key);
    if (bookings.length === 0) limitDraws.keysToTry.delete(key);
    else if (bookings.some(({ count }) => count > 0)) waiters.push(...limitDraws.firstUnder(key));
  }
  for (const waiter of waiters.sort((a, b) => a.serial - b.serial)) {
    state.visits++;
    const claim = { ...waiter, feature: waiter.feature.name };
    const part = allowedDraw(state, waiter.booking!, openSourcesFor(state, waiter), claim);
    if (part === undefined) continue;
    admitToQueue(state, waiter, part.count);
    serveEntry(state, waiter, part);
    return true;
  }
  return false;
}
