import { serialOf } from '../contract/public-ids.ts';
import { countGrant, uncountGrant } from '../policy/tallies.ts';
import { isUserAndHostKey } from '../pools/holders.ts';
import { linger } from '../pools/lingering.ts';
import { dropUnusedPool } from '../pools/pools.ts';
import { occupy, vacate } from '../pools/shares.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { FieldsOf } from '../state/record-fields.ts';
import { kinds } from '../state/record-kinds.ts';
import { viewBorrow } from '../state/record-views.ts';
import type { Borrow } from '../state/records.ts';

/** Finds a borrow by the client's secret id or by the id in reports (`b12`). */
export function borrowBy(state: LedgerState, id: string): Borrow | undefined {
  return state.borrowsById.get(id) ?? state.borrows.get(serialOf('b', id));
}

export function newBorrow(fields: FieldsOf<'borrow'>): Borrow {
  const inPool = { untilMs: fields.freeMs, serial: fields.serial, heapIndex: -1 };
  return {
    kind: kinds.borrow,
    ...fields,
    isDirty: true,
    isLive: true,
    heapIndex: -1,
    inPool,
    previous: undefined,
    next: undefined,
  };
}

/** Adds a borrow, which must be the newest, to the indexes. */
export function linkBorrow(state: LedgerState, borrow: Borrow): void {
  state.borrowsById.set(borrow.id, borrow);
  state.borrowEnds.add(borrow);
  addBorrowToPool(state, borrow);
  countGrant(state, seatsOf(borrow));
}

/** Counts a borrow in its pool, in which it must be the newest. */
export function addBorrowToPool(state: LedgerState, borrow: Borrow): void {
  const { pool, share } = borrow;
  if (share !== undefined && isUserAndHostKey(share.key)) share.borrow = borrow;
  pool.borrows++;
  pool.borrowed += borrow.count;
  occupy(state, borrow);
  pool.knownEnds.add(borrow.inPool);
  borrow.previous = pool.lastBorrow;
  if (pool.lastBorrow === undefined) pool.firstBorrow = borrow;
  else pool.lastBorrow.next = borrow;
  pool.lastBorrow = borrow;
  borrow.next = undefined;
}

/** Frees the seats of a borrow that was returned, or that has expired and whose margin has passed. */
export function endBorrow(state: LedgerState, borrow: Borrow, reason: 'returned' | 'expired'): void {
  uncountGrant(state, seatsOf(borrow));
  state.delete(borrow);
  state.borrowsById.delete(borrow.id);
  state.borrowEnds.delete(borrow);
  const seats = removeBorrowFromPool(state, borrow);
  dropUnusedPool(state, borrow.pool);
  state.events.push({ kind: 'borrowEnded', grant: viewBorrow(borrow), reason });
  const { serial, sinceMs, deferredLinger: deferred } = borrow;
  if (deferred !== undefined && deferred.untilMs > state.timeMs && seats > 0 && borrow.pool.isUsable)
    linger(state, { ...seatsOf(borrow), serial, sinceMs }, Math.min(seats, deferred.count), deferred.untilMs);
}

/** Removes a borrow from its pool, and returns how many seats become free. */
export function removeBorrowFromPool(state: LedgerState, borrow: Borrow): number {
  const { pool, share, previous, next } = borrow;
  if (share !== undefined) share.borrow = undefined;
  pool.knownEnds.delete(borrow.inPool);
  if (previous === undefined) pool.firstBorrow = next;
  else previous.next = next;
  if (next === undefined) pool.lastBorrow = previous;
  else next.previous = previous;
  pool.borrows--;
  pool.borrowed -= borrow.count;
  return vacate(state, borrow);
}

/** Borrowed seats as the rules of the policy count them. */
export function seatsOf(borrow: Borrow) {
  const { pool, count, covered, share, display, address } = borrow;
  return { pool, count, covered, session: borrow, share, display, address };
}
