import { returnToBooking, trimBookings } from '../bookings/booked-seats.ts';
import { partsOf } from '../bookings/joint-bookings.ts';
import { endBorrow } from '../borrows/borrow-records.ts';
import { forgetLapses, noteLapse } from '../borrows/lapsed-borrows.ts';
import { leaveQueue } from '../checkout/queue.ts';
import { denyExpiredKeys } from '../checkout/queued-keys.ts';
import { timeStepsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { denyWaitOver } from '../denials/queue-denials.ts';
import { recordRepeats } from '../denials/repeated-denials.ts';
import { forgetConsumption, forgetOldConsumptions } from '../meters/meters.ts';
import { closeMeters } from '../meters/past-meters.ts';
import { endLinger } from '../pools/lingering.ts';
import { forgetSession } from '../sessions/ended-sessions.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { KnownEnd, Linger, QueuedCheckout } from '../state/records.ts';
import { recountPools } from './fit-pools.ts';
import { sweep } from './sweep.ts';
import { notePassedTime } from './time-steps.ts';

/**
 * Advances license time, which only a reset sets back (I7), and ends what has expired, such as queued checkouts that timed out and grants
 * of expired features. Every command does this first, so no request is served by an expired pool. One command ends at
 * most `endsPerCommandMax` records. The rest stays due.
 */
export function advanceTime(state: LedgerState, at: number): void {
  const beforeMs = state.timeMs;
  state.timeMs = Math.max(state.timeMs, Math.floor(at));
  if (state.version >= timeStepsVersion) notePassedTime(state, beforeMs);
  endWhatIsDue(state);
}

/** The second half of {@link advanceTime}. */
export function endWhatIsDue(state: LedgerState): void {
  if (state.timeMs >= state.nextPoolChangeMs) recountPools(state);
  let budget: number = ledgerLimits.endsPerCommandMax;
  for (let linger = dueLinger(state); linger !== undefined && budget > 0; linger = dueLinger(state)) {
    endLinger(state, linger);
    returnToBooking(state, linger.booking, linger.pool, linger.count);
    budget--;
  }
  for (let borrow = dueBorrow(state); borrow !== undefined && budget > 0; borrow = dueBorrow(state)) {
    noteLapse(state, borrow);
    endBorrow(state, borrow, 'expired');
    budget--;
  }
  // The budget does not apply here, since an entry that stayed in the queue could still be served.
  denyExpiredKeys(state);
  for (let entry = dueEntry(state); entry !== undefined && budget > 0; entry = dueEntry(state)) {
    leaveQueue(state, entry, { why: 'waitOver', denial: denyWaitOver(state, entry, partsOf(entry)) });
    budget--;
  }
  if (state.isSweepDue) sweep(state, budget);
  if (state.isRescanDue) trimBookings(state);
  recordRepeats(state, budget);
  forgetSessions(state);
  closeMeters(state);
  forgetOldConsumptions(state);
  forgetLapses(state);
}

/**
 * Undoes a leap of the clock under a license without servers, whose ledger version has no `resetTime`. Grants and used units stay. Short-lived records are dropped, since they would last for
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
  const dueMs = (end: KnownEnd | undefined) => (end === undefined ? Number.POSITIVE_INFINITY : state.steps.dueMs(end));
  const next = Math.min(
    state.nextPoolChangeMs,
    state.steps.provisional[0]?.provisionalUntilMs ?? Number.POSITIVE_INFINITY,
    dueMs(state.deadlines.first()),
    dueMs(state.keyExpiries.first()),
    dueMs(state.lingerEnds.first()),
    (state.borrowEnds.first()?.freeMs ?? Number.POSITIVE_INFINITY) + state.steps.provisionalMs(),
    // Counters restart without a command, but reports show the state after the last command.
    state.meterEnds.first()?.endMs ?? Number.POSITIVE_INFINITY,
  );
  return next === Number.POSITIVE_INFINITY ? null : next;
}

function dueLinger(state: LedgerState): Linger | undefined {
  const linger = state.lingerEnds.first();
  return linger !== undefined && state.isDue(linger.untilMs, linger.serial) ? linger : undefined;
}

function dueBorrow(state: LedgerState) {
  const borrow = state.borrowEnds.first();
  return borrow !== undefined && borrow.freeMs <= state.finalTimeMs ? borrow : undefined;
}

function dueEntry(state: LedgerState): QueuedCheckout | undefined {
  const entry = state.deadlines.first();
  return entry !== undefined && state.isDue(entry.untilMs, entry.serial) ? entry : undefined;
}

function forgetSessions(state: LedgerState): void {
  for (let i = 0; i < ledgerLimits.endsPerCommandMax; i++) {
    const oldest = state.endedSessions.first();
    if (oldest === undefined || !state.isDue(oldest.untilMs, oldest.serial)) return;
    forgetSession(state, oldest);
  }
}
