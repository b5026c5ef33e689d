import { ledgerLimits } from '../contract/limits.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { FieldsOf } from '../state/record-fields.ts';
import { kinds } from '../state/record-kinds.ts';
import { type Borrow, seatsAsked } from '../state/records.ts';
import type { LapsedBorrow } from '../state/standalone-records.ts';
import { marginMs } from './borrow-request.ts';
import { sourceOfToken, takeByToken } from './lost-borrows.ts';

export function newLapsedBorrow(fields: FieldsOf<'lapsedBorrow'>): LapsedBorrow {
  return { kind: kinds.lapsedBorrow, ...fields, isDirty: true, isLive: true, heapIndex: -1 };
}

export function linkLapsedBorrow(state: LedgerState, lapsed: LapsedBorrow): void {
  state.lapsedById.set(lapsed.id, lapsed);
  state.lapsedEnds.add(lapsed);
}

/**
 * Remembers a borrow that is about to end as expired, if it would still run without the steps since it was made. Its
 * holder is offline, and goes by another clock.
 */
export function noteLapse(state: LedgerState, borrow: Borrow): void {
  const { steps } = state;
  const { id, user, host, project, product, display, address, pool, covered, origin, sinceMs, untilMs } = borrow;
  const step = steps.all.find(({ toMs }) => toMs > sinceMs);
  if (step === undefined) return;
  const keptUntilRanMs = step.ranMs + borrow.freeMs - Math.max(step.fromMs, sinceMs);
  if (keptUntilRanMs <= steps.ranMs) return;
  const replaced =
    state.lapsedById.get(id) ??
    (state.lapsedBorrows.size >= ledgerLimits.lapsedBorrowsMax ? state.lapsedEnds.first() : undefined);
  if (replaced !== undefined) forget(state, replaced);
  const lapsed = newLapsedBorrow({
    serial: state.nextSerial(),
    ...{ id, user, host, project, product, display, address, sinceMs, untilMs, keptUntilRanMs },
    poolName: pool.featureName,
    featureName: covered?.feature ?? pool.featureName,
    version: origin?.granted ?? covered?.version ?? pool.version,
    count: seatsAsked(borrow),
    isReturnLimited: (pool.returnLimit ?? borrow.returnLimit) !== undefined,
  });
  state.add(lapsed);
  linkLapsedBorrow(state, lapsed);
}

/** Forgets the borrows that have expired whatever the clocks did. */
export function forgetLapses(state: LedgerState): void {
  for (let i = 0; i < ledgerLimits.endsPerCommandMax; i++) {
    const lapsed = state.lapsedEnds.first();
    if (lapsed === undefined || lapsed.keptUntilRanMs > state.steps.ranMs) return;
    forget(state, lapsed);
  }
}

/** Forgets a lapsed borrow that its holder has returned, unless that would evade a limit on early returns. */
export function returnLapsed(state: LedgerState, id: string): void {
  const lapsed = state.lapsedById.get(id);
  if (lapsed?.isReturnLimited === false) forget(state, lapsed);
}

/** Whether a borrow until this time takes seats at `timeMs`. */
export function isRunning(state: LedgerState, untilMs: number, timeMs: number): boolean {
  return untilMs + marginMs(state) > timeMs;
}

/** Counts the borrows again that have not expired after a reset, even above the count, as after a recovery. */
export function reviveBorrows(state: LedgerState): void {
  for (const lapsed of state.lapsedBorrows.walk()) {
    const { id, user, host, project, product, display, address, count, sinceMs, untilMs, version } = lapsed;
    if (!isRunning(state, untilMs, state.timeMs)) continue;
    forget(state, lapsed);
    const source = sourceOfToken(state, lapsed.featureName, version, lapsed.poolName);
    if (source === undefined || state.borrowsById.get(id) !== undefined) continue;
    takeByToken(state, source, version, {
      id,
      user,
      host,
      project,
      product,
      display,
      address,
      count,
      sinceMs,
      untilMs,
    });
  }
}

function forget(state: LedgerState, lapsed: LapsedBorrow): void {
  state.delete(lapsed);
  state.lapsedById.delete(lapsed.id);
  state.lapsedEnds.delete(lapsed);
}
