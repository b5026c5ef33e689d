import { awaitKeyExpiry, forgetKeyExpiry } from '../checkout/queue.ts';
import { moveMeters } from '../meters/past-meters.ts';
import { reindexNamedSeats } from '../pools/named-users.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Borrow, Linger } from '../state/records.ts';
import type { ResetPlan } from './reset-plan.ts';

/**
 * Corrects every stored date that was derived from the wrong license time. O(all records). Answers that clients were
 * given keep their wording.
 */
export function correctDates(state: LedgerState, plan: ResetPlan): void {
  correctSeats(state, plan);
  correctBorrows(state, plan);
  correctNamedSeats(state, plan);
  correctRoles(state, plan);
  correctQueues(state, plan);
  // A meter whose period had begun before the step is in the right one.
  moveMeters(state, ({ startMs, endMs }) =>
    startMs <= plan.step.fromMs ? startMs : plan.past(Math.min(endMs - 1, plan.fromMs)),
  );
  for (const record of [...state.consumptions.walk(), ...state.denied.walk()])
    state.change(record, { sinceMs: plan.past(record.sinceMs) });
  for (const ended of state.endedSessions.walk())
    state.change(ended, { untilMs: plan.deadline(ended.untilMs, ended.serial) });
  for (const [id, one] of state.acknowledgements) state.acknowledgements.set(id, { ...one, atMs: plan.past(one.atMs) });
  state.formedAtMs = plan.past(state.formedAtMs);
  correctRecovery(state, plan);
  state.usage.unsignedSinceMs = plan.past(state.usage.unsignedSinceMs);
}

function correctRecovery(state: LedgerState, plan: ResetPlan): void {
  const { recoveredAtMs } = state;
  if (recoveredAtMs === 0) return;
  state.recoveredAtMs = Math.max(1, plan.past(recoveredAtMs));
  state.steps.recoveryShiftMs += recoveredAtMs - state.recoveredAtMs;
}

function correctSeats(state: LedgerState, plan: ResetPlan): void {
  for (const grant of state.grants.walk()) state.change(grant, { sinceMs: plan.past(grant.sinceMs) });
  for (const linger of state.lingers.walk()) {
    const untilMs = plan.deadline(linger.untilMs, linger.serial);
    state.change(linger, { sinceMs: plan.past(linger.sinceMs), untilMs });
    state.lingerEnds.add(linger);
    moveKnownEnd(linger, untilMs);
  }
}

function correctBorrows(state: LedgerState, plan: ResetPlan): void {
  for (const borrow of state.borrows.walk()) {
    const untilMs = plan.borrowExpiry(borrow);
    const freeMs = borrow.freeMs - (borrow.untilMs - untilMs);
    state.change(borrow, {
      sinceMs: plan.past(borrow.sinceMs),
      untilMs,
      freeMs,
      deferredLinger: correctedLinger(borrow, plan),
    });
    state.borrowEnds.add(borrow);
    moveKnownEnd(borrow, freeMs);
  }
  for (const lapsed of state.lapsedBorrows.walk())
    state.change(lapsed, { sinceMs: plan.past(lapsed.sinceMs), untilMs: plan.borrowExpiry(lapsed) });
}

/** When the lingering was deferred is not stored, so it is limited to what the terms could ask for now. */
function correctedLinger({ deferredLinger: deferred, pool }: Borrow, { toMs }: ResetPlan): Borrow['deferredLinger'] {
  const latestMs = toMs + (pool.isRemoved ? 0 : Math.max(pool.lingerMs, pool.minimumMs));
  return deferred && { ...deferred, untilMs: Math.min(deferred.untilMs, latestMs) };
}

function moveKnownEnd({ pool, inPool }: Linger | Borrow, untilMs: number): void {
  pool.knownEnds.add(Object.assign(inPool, { untilMs }));
}

/** The changes of a wrong time are left to the meters, which count them in their real periods. */
function correctNamedSeats(state: LedgerState, plan: ResetPlan): void {
  for (const seat of state.namedSeats.walk()) {
    const sinceMs = plan.past(seat.sinceMs);
    if (sinceMs !== seat.sinceMs) state.change(seat, { sinceMs, change: 0 });
  }
  for (const pool of state.pools.walk()) reindexNamedSeats(pool);
}

function correctQueues(state: LedgerState, plan: ResetPlan): void {
  for (const entry of state.queuedCheckouts.walk()) {
    const { untilMs, keepsFromMs, serial } = entry;
    state.change(entry, { untilMs: plan.deadline(untilMs, serial), keepsFromMs: plan.deadline(keepsFromMs, serial) });
    state.deadlines.add(entry);
    forgetKeyExpiry(state, entry);
    awaitKeyExpiry(state, entry);
  }
}

/** Corrects the expiries of administrators, sign-ins and personal keys, which were all given as durations. */
function correctRoles(state: LedgerState, plan: ResetPlan): void {
  const { administrators, signIns, personalKeys, roleSinceMs } = state;
  const raisedMs = state.steps.all[0]!.toMs;
  const corrected = (untilMs: number, sinceMs: number | undefined): number => {
    const correctedMs = plan.expiry(untilMs, sinceMs ?? raisedMs);
    // When an expiry was set before ledger version 16 is unknown. If that can have been in the wrong time, it counts so.
    const mayBeWrong = untilMs > plan.toMs && correctedMs >= plan.step.fromMs;
    return sinceMs !== undefined || mayBeWrong ? correctedMs : untilMs;
  };
  for (const [name, one] of administrators)
    if (one.untilMs !== undefined)
      administrators.set(name, { ...one, untilMs: corrected(one.untilMs, roleSinceMs.get(one.key)) });
  for (const [key, one] of signIns) signIns.set(key, { ...one, untilMs: corrected(one.untilMs, roleSinceMs.get(key)) });
  for (const [key, sinceMs] of roleSinceMs) roleSinceMs.set(key, plan.past(sinceMs));
  // All keys are set again, which keeps their order.
  for (const stored of [...personalKeys.current.values(), ...personalKeys.former.values()]) {
    const { untilMs, sinceMs } = stored;
    personalKeys.set({
      ...stored,
      untilMs: untilMs && corrected(untilMs, sinceMs),
      sinceMs: sinceMs && plan.past(sinceMs),
    });
  }
}
