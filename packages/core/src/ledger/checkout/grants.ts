import { changeBooking, returnToBooking } from '../bookings/booked-seats.ts';
import { linkBooking, unlinkBooking } from '../bookings/booking-keys.ts';
import type { EndReason } from '../contract/end-reasons.ts';
import { countGrant, uncountGrant } from '../policy/tallies.ts';
import type { Part } from '../pools/claims.ts';
import { seatsHad } from '../pools/holders.ts';
import { deferLinger, linger, reuse } from '../pools/lingering.ts';
import { dropUnusedPool } from '../pools/pools.ts';
import { occupy, shareFor, vacate } from '../pools/shares.ts';
import { isUnlicensed } from '../pools/source-order.ts';
import { remember } from '../sessions/remembered-results.ts';
import { addLease, dropLease } from '../sessions/session-leases.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { kinds } from '../state/record-kinds.ts';
import { viewGrant } from '../state/record-views.ts';
import type { Grant, Session } from '../state/records.ts';

/** The request and its holder for {@link takeGrant}. */
export interface GrantOptions extends Part {
  readonly session: Session;
  readonly holder: Grant['holder'];
  readonly display: string;
  readonly shareKey: string;
  readonly address: string;
  readonly checkoutSeq: number;
  readonly fromQueue: boolean;
  /** The id of the queue entry that the grant replaces. */
  readonly place?: string;
  /** The key hash under which the seats are booked, if `isBooking` is set. */
  readonly booking?: string | undefined;
  readonly isBooking?: boolean;
}

/** Takes seats. The caller must have checked that they are free, or I2 is violated. */
export function takeGrant(state: LedgerState, taking: GrantOptions): Grant {
  const { source, session, drawsFrom, replaces, isBooking = false } = taking;
  const { pool, covered } = source;
  const count = taking.count * (covered?.price ?? 1);
  if (drawsFrom !== undefined) changeBooking(state, drawsFrom, -Math.max(0, count - seatsHad(pool, taking)));
  if (replaces !== undefined) endGrant(state, replaces, { reason: 'superseded', isUnreported: true });
  const serial = state.nextSerial();
  const share = shareFor(state, pool, taking, serial);
  const more = replaces?.count ?? Math.max(0, count - (share?.seats ?? 0));
  // Uses the holder's lingering seats first, so that they do not count twice.
  if (pool.lingers > 0) reuse(state, pool, taking, more);
  const grant = newGrant({
    serial,
    session,
    holder: taking.holder,
    pool,
    checkoutSeq: taking.checkoutSeq,
    count: replaces?.count ?? count,
    covered,
    sinceMs: state.timeMs,
    leaseMs: pool.leaseMs,
    holdMs: pool.holdMs,
    // A booking outlasts a restart of its holder, which then takes it over.
    endsOnDisconnect: pool.endsOnDisconnect && !isBooking,
    share,
    isOverdraft: more > 0 && pool.inUse + more > pool.count,
    display: (replaces ?? taking).display,
    address: (replaces ?? taking).address,
    booking: isBooking ? taking.booking : drawsFrom?.booking,
    booked: isBooking ? count : undefined,
  });
  state.add(grant);
  linkGrant(state, grant);
  const { fromQueue, place } = taking;
  const event = { kind: 'granted' as const, grant: viewGrant(grant), fromQueue };
  state.events.push(place === undefined ? event : { ...event, place });
  return grant;
}

/** Creates a grant record. Grants have only two object shapes, because more shapes would slow property access. */
export function newGrant(fields: Omit<Grant, 'kind' | 'isDirty' | 'isLive' | 'previous' | 'next'>): Grant {
  const { serial, session, holder, pool, checkoutSeq, count, sinceMs, leaseMs, holdMs, display, address } = fields;
  const { covered, share, endsOnDisconnect, isOverdraft, endingReason, endingNote, booking, booked, origin } = fields;
  const isPlain = covered === undefined && share === undefined && !endsOnDisconnect && !isOverdraft;
  // Both shapes are written as literals, since spreads are slower.
  if (isPlain && endingReason === undefined && booking === undefined && origin === undefined && holder === undefined)
    return {
      kind: kinds.grant,
      serial,
      isDirty: true,
      isLive: true,
      session,
      pool,
      checkoutSeq,
      count,
      sinceMs,
      leaseMs,
      holdMs,
      display,
      address,
      previous: undefined,
      next: undefined,
    };
  return {
    kind: kinds.grant,
    serial,
    isDirty: true,
    isLive: true,
    session,
    pool,
    checkoutSeq,
    count,
    sinceMs,
    leaseMs,
    holdMs,
    display,
    address,
    previous: undefined,
    next: undefined,
    holder,
    covered,
    share,
    endsOnDisconnect,
    isOverdraft,
    booking,
    booked,
    origin,
    endingReason,
    endingNote,
  };
}

/** Adds a grant, which must be the newest, to the indexes of its session and its pool. */
export function linkGrant(state: LedgerState, grant: Grant): void {
  const { session } = grant;
  session.outcomes.set(grant);
  session.grants++;
  addLease(session, grant.leaseMs, grant.holdMs);
  addGrantToPool(state, grant);
  countGrant(state, grant);
  if (grant.booked !== undefined) linkBooking(state, grant);
  if (grant.endingReason !== undefined) state.endingGrants.add(grant);
}

/** Counts a grant in its pool, in which it must be the newest. */
export function addGrantToPool(state: LedgerState, grant: Grant): void {
  const { pool } = grant;
  pool.grants++;
  if (grant.covered !== undefined) pool.coveredGrants++;
  if (grant.booked !== undefined) pool.booked += grant.count;
  if (grant.share !== undefined && grant.endingReason !== undefined) grant.share.endingGrants++;
  occupy(state, grant);
  grant.previous = pool.lastGrant;
  if (pool.lastGrant === undefined) pool.firstGrant = grant;
  else pool.lastGrant.next = grant;
  pool.lastGrant = grant;
  if (grant.endingReason === undefined && isUnlicensed(grant)) pool.sweepFrom ??= grant;
}

/** Removes a grant from its pool, and returns how many seats become free. */
export function removeGrantFromPool(state: LedgerState, grant: Grant): number {
  const { pool } = grant;
  unlink(grant);
  pool.grants--;
  if (grant.covered !== undefined) pool.coveredGrants--;
  if (grant.booked !== undefined) pool.booked -= grant.count;
  if (grant.share !== undefined && grant.endingReason !== undefined) grant.share.endingGrants--;
  return vacate(state, grant);
}

/** How a grant ends. */
export interface Ending {
  readonly reason: EndReason;
  /** The client did not request the end and may not know of it, so the end is kept for the client's next resume. */
  readonly isUnreported: boolean;
  /** The session ends too, so no result is remembered. */
  readonly withSession?: boolean;
}

/** Ends a grant and frees its seats. A grant that was *ending* keeps the reason for which it was ending. */
export function endGrant(state: LedgerState, grant: Grant, ending: Ending): void {
  const { session, pool, endingNote: note = '' } = grant;
  const reason = grant.endingReason ?? ending.reason;
  const seats = dropGrant(state, grant);
  if (grant.endingReason !== undefined) state.endingGrants.delete(grant.serial);
  if (ending.withSession !== true && (ending.isUnreported || grant.checkoutSeq >= session.awaited)) {
    remember(state, session, {
      seq: grant.checkoutSeq,
      type: 'ended',
      reason,
      grant: grant.serial,
      isUnreported: ending.isUnreported,
    });
  }
  dropUnusedPool(state, pool);
  const view = viewGrant(grant);
  state.events.push(
    note === '' ? { kind: 'ended', grant: view, reason } : { kind: 'ended', grant: view, reason, note },
  );
  if (grant.booked !== undefined || (isGivenBack(reason) && letLinger(state, grant, seats))) return;
  // Seats that an administrator, the policy or the license took away become free for everybody.
  if (grant.endingReason === undefined) returnToBooking(state, grant.booking, pool, seats);
}

/** Removes a grant from all bookkeeping. Returns how many seats that frees. */
export function dropGrant(state: LedgerState, grant: Grant): number {
  const { session } = grant;
  state.delete(grant);
  session.grants--;
  dropLease(session, grant.leaseMs, grant.holdMs);
  const seats = removeGrantFromPool(state, grant);
  uncountGrant(state, grant);
  if (grant.booked !== undefined) unlinkBooking(state, grant);
  session.outcomes.delete(grant.checkoutSeq);
  return seats;
}

/** Whether the client gave the seats back itself. Only then do they linger. */
function isGivenBack(reason: EndReason): boolean {
  return reason === 'checkedIn' || reason === 'sessionEnded' || reason === 'disconnected';
}

/** Makes the freed seats of a grant linger if the pool's terms require it. Returns whether they linger. */
function letLinger(state: LedgerState, grant: Grant, seats: number): boolean {
  const { pool } = grant;
  if (!pool.isUsable || (pool.lingerMs === 0 && pool.minimumMs === 0)) return false;
  const untilMs = Math.max(state.timeMs + pool.lingerMs, grant.sinceMs + pool.minimumMs);
  if (untilMs <= state.timeMs) return false;
  const borrow = grant.share?.borrow;
  if (borrow !== undefined) deferLinger(state, borrow, { count: grant.count, untilMs });
  if (seats > 0) linger(state, grant, seats, untilMs);
  return seats > 0;
}

/**
 * Starts to end a grant although its client did not ask for that. The grant counts until the end is acknowledged or
 * settled. Has no effect on a grant that is *ending*.
 */
export function makeEnding(state: LedgerState, grant: Grant, reason: EndReason, note: string): void {
  if (grant.endingReason !== undefined) return;
  state.touch(grant);
  grant.endingReason = reason;
  grant.endingNote = note;
  if (grant.share !== undefined) grant.share.endingGrants++;
  state.endingGrants.add(grant);
  state.events.push({ kind: 'ending', grant: viewGrant(grant) });
}

function unlink(grant: Grant): void {
  const { pool, previous, next } = grant;
  if (pool.sweepFrom === grant) pool.sweepFrom = next;
  if (previous === undefined) pool.firstGrant = next;
  else previous.next = next;
  if (next === undefined) pool.lastGrant = previous;
  else next.previous = previous;
  // Without this reset, an ended grant in the old generation would keep its neighbours in memory until the next full
  // garbage collection.
  grant.previous = undefined;
  grant.next = undefined;
}
