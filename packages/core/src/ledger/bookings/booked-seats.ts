import { evaluatePolicy } from '../policy/access.ts';
import { seatsAllowed } from '../policy/max-rules.ts';
import { countGrant, uncountGrant } from '../policy/tallies.ts';
import { isFloating, roomIn } from '../pools/free-seats.ts';
import { isSpared } from '../pools/spared-pools.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { viewGrant } from '../state/record-views.ts';
import type { Grant, Pool } from '../state/records.ts';
import { activeBookings } from './booking-keys.ts';

// A booking is a grant whose `count` is the booked seats that no checkout uses. Seats move between it and ordinary
// grants, so each seat is always in exactly one record.

/** Adds seats to a booking, or removes them, in all counts that include it. Emits no event. */
export function resizeBooking(state: LedgerState, booking: Grant, by: number): void {
  state.touch(booking);
  uncountGrant(state, booking);
  booking.count += by;
  booking.pool.inUse += by;
  booking.pool.booked += by;
  countGrant(state, booking);
}

/** Changes the unused seats of a booking, and emits a `booked` event. */
export function changeBooking(state: LedgerState, booking: Grant, by: number): void {
  if (by === 0) return;
  resizeBooking(state, booking, by);
  state.events.push({ kind: 'booked', grant: viewGrant(booking) });
  if (by > 0) state.offers.add(state.bookings.get(booking.booking!)!);
}

/**
 * Moves seats that have just become free back to the bookings under the key. A booking gets no seats that the license
 * or a `max` rule would not allow its holder now.
 */
export function returnToBooking(state: LedgerState, key: string | undefined, pool: Pool, seats: number): void {
  if (key === undefined || !isFloating(pool)) return;
  let left = Math.min(seats, roomIn(pool));
  for (const booking of activeBookings(state, key)) {
    if (booking.pool !== pool) continue;
    const returned = Math.max(0, Math.min(left, booking.booked! - booking.count, allowedFor(state, booking)));
    changeBooking(state, booking, returned);
    left -= returned;
  }
}

/** How many more seats of its pool the `max` rules allow a booking's holder. */
function allowedFor(state: LedgerState, booking: Grant): number {
  const { pool, covered } = booking;
  const ofPool = seatsAllowed(evaluatePolicy(state, pool.featureName, booking));
  if (covered === undefined) return ofPool;
  return Math.min(ofPool, seatsAllowed(evaluatePolicy(state, covered.feature, booking)) * covered.price);
}

/**
 * Takes unused seats from the bookings of pools that have more seats in use than are licensed, the newest booking
 * first. So a draw never has to check the licensed count (I2). O(bookings), after a change of the terms only.
 */
export function trimBookings(state: LedgerState): void {
  const bookings = [...state.bookings.values()].flatMap(({ grants }) => grants);
  const excess = bookings
    .filter(({ pool }) => pool.isUsable && roomIn(pool) < 0 && !isSpared(state, pool))
    .sort((a, b) => b.serial - a.serial);
  for (const booking of excess)
    changeBooking(state, booking, -Math.max(0, Math.min(booking.count, -roomIn(booking.pool))));
}
