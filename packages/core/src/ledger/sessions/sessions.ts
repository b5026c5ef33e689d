import type { SessionOpening } from '../commands/commands.ts';
import type { EndReason } from '../contract/end-reasons.ts';
import { termsVersion } from '../contract/ledger-versions.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { FieldsOf } from '../state/record-fields.ts';
import { kinds } from '../state/record-kinds.ts';
import type { Grant, QueuedCheckout, Session } from '../state/records.ts';
import { rememberEnd } from './ended-sessions.ts';
import { forget } from './remembered-results.ts';
import { SortedOutcomes } from './sorted-outcomes.ts';

/** The session that a first request creates, at epoch 1. */
export function beginSession(state: LedgerState, id: string, opening: SessionOpening, attempt: number): Session {
  const session = openedSession(state, opening, { serial: state.nextSerial(), id, attempt });
  state.add(session);
  state.sessionsById.set(id, session);
  state.events.push({ kind: 'sessionBegan', session: id });
  return session;
}

/** Makes a session without adding it to the state. */
export function openedSession(
  state: LedgerState,
  opening: SessionOpening,
  { serial, id, attempt }: { readonly serial: number; readonly id: string; readonly attempt: number },
): Session {
  const hasTerms = state.version >= termsVersion;
  return newSession({
    serial,
    id,
    secretHash: opening.secretHash,
    user: opening.user,
    host: opening.host,
    project: (hasTerms && opening.project) || '',
    product: (hasTerms && opening.product) || '',
    epoch: 1,
    // A client whose answers to sequence 1 were all lost knows epoch 0.
    epochFloor: 0,
    openAttempt: attempt,
    resumeRequest: '',
    resumeAttempt: 0,
    lastSeq: 0,
    awaited: 1,
    reportedSerial: 0,
    hasPersonalKey: undefined,
  });
}

export function newSession(fields: FieldsOf<'session'>): Session {
  // The fields are copied one by one, since a spread is slower and a server may restore a million sessions.
  return {
    kind: kinds.session,
    serial: fields.serial,
    isDirty: true,
    isLive: true,
    id: fields.id,
    secretHash: fields.secretHash,
    user: fields.user,
    host: fields.host,
    project: fields.project,
    product: fields.product,
    epoch: fields.epoch,
    epochFloor: fields.epochFloor,
    openAttempt: fields.openAttempt,
    resumeRequest: fields.resumeRequest,
    resumeAttempt: fields.resumeAttempt,
    lastSeq: fields.lastSeq,
    awaited: fields.awaited,
    reportedSerial: fields.reportedSerial,
    hasPersonalKey: fields.hasPersonalKey,
    outcomes: new SortedOutcomes(),
    grants: 0,
    queued: 0,
    results: 0,
    unreported: 0,
    firstResult: undefined,
    lastResult: undefined,
    leases: [],
  };
}

/** The session's current grants, oldest first. */
export function grantsOf(session: Session): Grant[] {
  const grants: Grant[] = [];
  for (const outcome of session.outcomes.values()) if (outcome.kind === kinds.grant) grants.push(outcome);
  return inOrder(grants);
}

/** The session's queue entries, oldest first. */
export function queuedCheckoutsOf(session: Session): QueuedCheckout[] {
  const entries: QueuedCheckout[] = [];
  if (session.queued === 0) return entries;
  for (const outcome of session.outcomes.values()) if (outcome.kind === kinds.queued) entries.push(outcome);
  return inOrder(entries);
}

// Sorts by serial. The order of `outcomes` depends on whether the state came from a snapshot, which must not be
// visible.
function inOrder<R extends { readonly serial: number }>(records: R[]): R[] {
  return records.sort((a, b) => a.serial - b.serial);
}

/** Deletes a session that has neither grants nor queue entries, and remembers its id for `rememberMs`. */
export function closeSession(state: LedgerState, session: Session, reason: EndReason, rememberMs: number): void {
  for (let result = session.firstResult; result !== undefined; result = session.firstResult) forget(state, result);
  state.delete(session);
  state.sessionsById.delete(session.id);
  rememberEnd(state, session.id, reason, rememberMs);
  state.events.push({ kind: 'sessionEnded', session: session.id, reason });
}

/**
 * Removes a session whose first request obtained nothing. Its id is remembered, because a delayed copy of the request
 * must not take seats that no client would use (I5).
 */
export function undoSession(state: LedgerState, session: Session): void {
  for (let result = session.firstResult; result !== undefined; result = session.firstResult) forget(state, result);
  state.delete(session);
  state.sessionsById.delete(session.id);
  state.events = state.events.filter((event) => event.kind !== 'sessionBegan');
  rememberEnd(state, session.id, 'denied', state.leases.longestHoldMs);
}
