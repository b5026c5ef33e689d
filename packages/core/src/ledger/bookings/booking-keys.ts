import type { LedgerState } from '../state/ledger-state.ts';
import type { BookingKey, Grant, QueuedCheckout } from '../state/records.ts';

/** The bookings under the hash of a key that are not *ending*, oldest first. */
export function activeBookings(state: LedgerState, key: string): readonly Grant[] {
  return state.bookings.get(key)?.grants.filter(({ endingReason }) => endingReason === undefined) ?? [];
}

/** Adds a booking, which must be the newest, to the indexes. Queued checkouts with its key may draw from it. */
export function linkBooking(state: LedgerState, booking: Grant): void {
  const under = entryOf(state, booking.booking!);
  under.grants.push(booking);
  state.offers.add(under);
  state.limitDraws.noteBooking(booking.booking!);
}

export function unlinkBooking(state: LedgerState, booking: Grant): void {
  remove(state, booking.booking!, ({ grants }) => grants.splice(grants.indexOf(booking), 1));
}

/** Registers a queue entry under its key, if it has one. */
export function awaitBooking(state: LedgerState, entry: QueuedCheckout): void {
  if (entry.booking !== undefined) entryOf(state, entry.booking).waiting.push(entry);
}

export function forgetBooking(state: LedgerState, entry: QueuedCheckout): void {
  if (entry.booking !== undefined)
    remove(state, entry.booking, ({ waiting }) => waiting.splice(waiting.indexOf(entry), 1));
}

function entryOf(state: LedgerState, key: string): BookingKey {
  const under = state.bookings.get(key) ?? { grants: [], waiting: [] };
  state.bookings.set(key, under);
  return under;
}

function remove(state: LedgerState, key: string, from: (under: BookingKey) => void): void {
  const under = state.bookings.get(key)!;
  from(under);
  if (under.grants.length + under.waiting.length === 0) state.bookings.delete(key);
}
