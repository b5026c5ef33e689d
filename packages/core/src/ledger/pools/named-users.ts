import { periodEndMs } from '../../license/period.ts';
import { RecordTable } from '../collections/record-table.ts';
import type { NamedTerms } from '../state/pool-terms.ts';
import type { FieldsOf } from '../state/record-fields.ts';
import { kinds } from '../state/record-kinds.ts';
import type { Holder, NamedSeat, NamedSeats, Pool, Share } from '../state/records.ts';
import { userKey } from './holders.ts';

/** A pool with named users under the active license. */
export type NamedPool = Pool & { readonly names: NamedSeats & { terms: NamedTerms } };

/** Whether the pool's seats belong to named users. Otherwise they float. */
export function isNamed(pool: Pool): pool is NamedPool {
  return pool.names.terms !== undefined;
}

/** The named seats of a pool before any is assigned. */
export function newNames(): NamedSeats {
  return {
    terms: undefined,
    seats: new RecordTable<NamedSeat>(),
    byUser: new Map(),
    spare: new RecordTable<NamedSeat>(),
    freed: new RecordTable<NamedSeat>(),
    leaving: new Set(),
    changedMs: 0,
    changes: 0,
  };
}

export function newNamedSeat(fields: FieldsOf<'namedSeat'>): NamedSeat {
  return { kind: kinds.namedSeat, ...fields, isDirty: true, isLive: true };
}

/** Adds a seat to the indexes of its pool. */
export function linkNamedSeat(seat: NamedSeat): void {
  const { names } = seat.pool;
  names.seats.add(seat);
  if (seat.user === '') names.spare.add(seat);
  else names.byUser.set(userKey(seat.pool, seat.user), seat);
  if (seat.isFree) names.freed.add(seat);
  if (seat.leaving > 0) names.leaving.add(seat.leaving);
  noteChange(seat);
}

/** Rebuilds the indexes of a pool's named seats, as a snapshot would restore them (I9). */
export function reindexNamedSeats(pool: Pool): void {
  const { terms, seats } = pool.names;
  pool.names = { ...newNames(), terms };
  for (const seat of seats.walk()) linkNamedSeat(seat);
}

/**
 * Updates the pool's count of reassignments from a seat. The seat with the latest change stores the number of changes
 * in its period, so the pool's count is derived.
 */
export function noteChange({ pool: { names }, sinceMs, change }: NamedSeat): void {
  if (change === 0 || sinceMs < names.changedMs || (sinceMs === names.changedMs && change < names.changes)) return;
  names.changedMs = sinceMs;
  names.changes = change;
}

/** The seat that is assigned to this user. */
export function seatOf(pool: Pool, user: string): NamedSeat | undefined {
  const seat = pool.names.byUser.get(userKey(pool, user));
  return seat?.isFree === true ? undefined : seat;
}

/** The number of assigned seats. */
export function namedCount({ names }: Pool): number {
  return names.seats.size - names.freed.size;
}

/** The license time at which the count of changes resets. */
export function nextChangesMs({ names }: NamedPool, timeMs: number): number {
  return periodEndMs(names.terms.per, timeMs);
}

/** The user's share of the pool. All checkouts and borrows of a named user use the same seat. */
export function useOf(pool: Pool, user: string): Share | undefined {
  return holderOfUser(pool, user)?.open.first();
}

export function holderOfUser(pool: Pool, user: string): Holder | undefined {
  return pool.holders.get(namedKey(pool, user));
}

/**
 * The key that `holderKey` gives for a named user. It omits the limit of simultaneous uses, so that the seat stays the
 * same if a license changes that limit.
 */
export function namedKey(pool: Pool, user: string): string {
  return JSON.stringify([['user'], 0, userKey(pool, user)]);
}
