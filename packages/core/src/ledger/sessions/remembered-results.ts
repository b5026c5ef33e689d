import type { EndReason } from '../contract/end-reasons.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { grantId } from '../contract/public-ids.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { FieldsOf } from '../state/record-fields.ts';
import { kinds } from '../state/record-kinds.ts';
import type { Result, Session } from '../state/records.ts';

/** Remembers a request's outcome. Drops the session's oldest result if there are too many. */
export function remember(
  state: LedgerState,
  session: Session,
  result: Pick<Result, 'seq' | 'type'> & Partial<Pick<Result, 'reason' | 'grant' | 'isUnreported' | 'text'>>,
): void {
  if (session.results >= ledgerLimits.resultsPerSessionMax) forget(state, session.firstResult!);
  const { seq, type, reason, grant = 0, isUnreported = false, text = '' } = result;
  const record = newResult({ serial: state.nextSerial(), session, seq, type, reason, grant, isUnreported, text });
  state.add(record);
  linkResult(record);
}

export function newResult(fields: FieldsOf<'result'>): Result {
  return {
    kind: kinds.result,
    serial: fields.serial,
    isDirty: true,
    isLive: true,
    session: fields.session,
    seq: fields.seq,
    type: fields.type,
    reason: fields.reason,
    grant: fields.grant,
    isUnreported: fields.isUnreported,
    text: fields.text,
    previous: undefined,
    next: undefined,
  };
}

/** Adds a result, which must be the newest, to its session's indexes. */
export function linkResult(result: Result): void {
  const { session } = result;
  session.outcomes.set(result);
  session.results++;
  if (result.isUnreported) session.unreported++;
  result.previous = session.lastResult;
  if (session.lastResult === undefined) session.firstResult = result;
  else session.lastResult.next = result;
  session.lastResult = result;
}

/** A session's results, the oldest first. The caller may drop the current one while iterating. */
export function* resultsOf(session: Session): IterableIterator<Result> {
  let next = session.firstResult;
  while (next !== undefined) {
    const result = next;
    next = result.next;
    yield result;
  }
}

/** Drops a result: a repeat of its request is refused from now on. */
export function forget(state: LedgerState, result: Result): void {
  const { session } = result;
  state.delete(result);
  session.outcomes.delete(result.seq);
  session.results--;
  if (result.isUnreported) session.unreported--;
  if (result.previous === undefined) session.firstResult = result.next;
  else result.previous.next = result.next;
  if (result.next === undefined) session.lastResult = result.previous;
  else result.next.previous = result.previous;
  // As with grants: a result in the old generation would keep its dropped neighbours alive until the next full garbage
  // collection.
  result.previous = undefined;
  result.next = undefined;
}

/**
 * Drops the results that the client no longer awaits. Each sequence number is examined once in the session's lifetime.
 */
export function raiseAwaited(state: LedgerState, session: Session, awaited: number): void {
  if (awaited <= session.awaited) return;
  state.touch(session);
  const { awaited: from } = session;
  session.awaited = awaited;
  if (awaited - from <= session.results) {
    for (let seq = from; seq < awaited; seq++) {
      state.visits++;
      const outcome = session.outcomes.get(seq);
      if (outcome?.kind === kinds.result && !outcome.isUnreported) forget(state, outcome);
    }
  } else {
    for (const result of resultsOf(session)) {
      state.visits++;
      if (result.seq < awaited && !result.isUnreported) forget(state, result);
    }
  }
}

/**
 * Marks the ends that the latest resume listed as reported. Called when the client uses the session's newest epoch,
 * which proves that it has received the reply to that resume.
 */
export function noteReported(state: LedgerState, session: Session): void {
  if (session.reportedSerial === 0) return;
  state.touch(session);
  const { reportedSerial } = session;
  session.reportedSerial = 0;
  if (session.unreported === 0) return;
  for (const result of resultsOf(session)) {
    if (result.serial > reportedSerial) return;
    state.visits++;
    if (result.isUnreported) markReported(state, result);
  }
}

/** Notes that the client knows of this end, so the result is kept only while its request is awaited. */
export function markReported(state: LedgerState, result: Result): void {
  const { session } = result;
  if (result.seq < session.awaited) {
    forget(state, result);
    return;
  }
  state.touch(result);
  result.isUnreported = false;
  session.unreported--;
}

/** Ends that the client may not know yet, for the reply to a resume. */
export function rememberedEnds(session: Session): { readonly grant: string; readonly reason: EndReason }[] {
  const ends: { readonly grant: string; readonly reason: EndReason }[] = [];
  for (const result of resultsOf(session)) {
    if (result.grant > 0) ends.push({ grant: grantId(result.grant), reason: result.reason! });
  }
  return ends;
}
