import { returnToBooking, trimBookings } from '../bookings/booked-seats.ts';
import { endBorrow } from '../borrows/borrow-records.ts';
import { leaveQueue } from '../checkout/queue.ts';
import { denyExpiredKeys } from '../checkout/queued-keys.ts';
import { timeStepsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { denyWaitOver } from '../denials/queue-denials.ts';
import { recordRepeats } from '../denials/repeated-denials.ts';
import { dropExpiredMeters, forgetConsumption } from '../meters/meters.ts';
import { endLinger } from '../pools/lingering.ts';
import { forgetSession } from '../sessions/ended-sessions.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Linger, QueuedCheckout } from '../state/records.ts';
import { recountPools } from './fit-pools.ts';
import { sweep } from './sweep.ts';
import { followStamp } from './time-steps.ts';

/**
 * Advances license time, never back (I7), and ends what has expired, such as queued checkouts that timed out and grants
 * of expired features. Every command does this first, so no request is served by an expired pool. One command ends at
 * most `endsPerCommandMax` records. The rest stays due.
 */
export function advanceTime(state: LedgerState, at: number): void {
  if (state.version >= timeStepsVersion) followStamp(state, at);
  else state.timeMs = Math.max(state.timeMs, Math.floor(at));
  if (state.timeMs >= state.nextPoolChangeMs) recountPools(state);
  let budget: number = ledgerLimits.endsPerCommandMax;
  for (let linger = dueLinger(state); linger !== undefined && budget > 0; linger = dueLinger(state)) {
    endLinger(state, linger);
    returnToBooking(state, linger.booking, linger.pool, linger.count);
    budget--;
  }
  for (let borrow = dueBorrow(state); borrow !== undefined && budget > 0; borrow = dueBorrow(state)) {
    endBorrow(state, borrow, 'expired');
    budget--;
  }
  // The budget does not apply here, since an entry that stayed in the queue could still be served.
  denyExpiredKeys(state);
  for (let entry = dueEntry(state); entry !== undefined && budget > 0; entry = dueEntry(state)) {
    leaveQueue(state, entry, { why: 'waitOver', denial: denyWaitOver(state, entry) });
    budget--;
  }
  if (state.isSweepDue) sweep(state, budget);
  if (state.isRescanDue) trimBookings(state);
  recordRepeats(state, budget);
  forgetSessions(state);
  dropExpiredMeters(state);
}

/**
 * Undoes a leap of the clock. Grants and used units stay. Short-lived records are dropped, since they would last for
 * the whole leap.
 */
export function rewindTime(state: LedgerState, toMs: number): void {
  if (toMs >= state.timeMs) return;
  for (let one = state.lingerEnds.first(); one; one = state.lingerEnds.first()) endLinger(state, one);
  for (let one = state.endedSessions.first(); one; one = state.endedSessions.first()) forgetSession(state, one);
  for (let one = state.consumptions.first(); one; one = state.consumptions.first()) forgetConsumption(state, one);
  state.timeMs = toMs;
  recountPools(state);
}

/** The license time of the next deadline; null if there is none. */
export function nextDeadlineMs(state: LedgerState): number | null {
  if (state.isSweepDue) return state.timeMs;
  const next = Math.min(
    state.nextPoolChangeMs,
    state.steps.provisional[0]?.provisionalUntilMs ?? Number.POSITIVE_INFINITY,
    state.deadlines.first()?.untilMs ?? Number.POSITIVE_INFINITY,
    state.keyExpiries.first()?.untilMs ?? Number.POSITIVE_INFINITY,
    state.lingerEnds.first()?.untilMs ?? Number.POSITIVE_INFINITY,
    state.borrowEnds.first()?.freeMs ?? Number.POSITIVE_INFINITY,
    // Counters restart without a command, but reports show the state after the last command.
    state.meterEnds.first()?.endMs ?? Number.POSITIVE_INFINITY,
  );
  return next === Number.POSITIVE_INFINITY ? null : next;
}

function dueLinger(state: LedgerState): Linger | undefined {
  const linger = state.lingerEnds.first();
  return linger !== undefined && linger.untilMs <= state.timeMs ? linger : undefined;
}

function dueBorrow(state: LedgerState) {
  const borrow = state.borrowEnds.first();
  return borrow !== undefined && borrow.freeMs <= state.timeMs ? borrow : undefined;
}

function dueEntry(state: LedgerState): QueuedCheckout | undefined {
  const entry = state.deadlines.first();
  return entry !== undefined && entry.untilMs <= state.timeMs ? entry : undefined;
}

function forgetSessions(state: LedgerState): void {
  for (let i = 0; i < ledgerLimits.endsPerCommandMax; i++) {
    const oldest = state.endedSessions.first();
    if (oldest === undefined || oldest.untilMs > state.timeMs) return;
    forgetSession(state, oldest);
  }
}
