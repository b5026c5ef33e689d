import type { ResumeCommand } from '../commands/commands.ts';
import type { LedgerReply } from '../contract/replies.ts';
import { refused, refuseSession, superseded } from '../contract/replies.ts';
import { endOfUnknown } from '../sessions/ended-sessions.ts';
import { latestNumber } from '../sessions/lost-numbers.ts';
import { noteReported, rememberedEnds } from '../sessions/remembered-results.ts';
import { grantsOf, queuedCheckoutsOf } from '../sessions/sessions.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { viewGrant, viewQueuedCheckout } from '../state/record-views.ts';
import type { Session } from '../state/records.ts';

/**
 * Binds a session to the requesting connection (I6). Takes no seat and raises the epoch. Accepts the epoch from any
 * attempt of the session's last raise, because replies may be reordered or lost. An older epoch comes from a stale copy
 * of the client: `SUPERSEDED`.
 */
export function applyResume(state: LedgerState, command: ResumeCommand): LedgerReply {
  const session = state.sessionsById.get(command.session);
  if (session === undefined) return refuseResume(state, command.session);
  if (command.secretHash !== session.secretHash) return refused('REFUSED', 'The secret of the session is wrong.');
  if (command.request === session.resumeRequest) {
    if (command.attempt < session.resumeAttempt) return superseded;
    // An equal attempt is a duplicate proposal, and keeps the epoch that it got.
    if (command.attempt > session.resumeAttempt) raiseEpoch(state, session, command);
    return answer(session);
  }
  const latest = latestNumber(state, session.epoch, command.epoch);
  if (command.epoch < session.epochFloor || command.epoch > latest) return superseded;
  if (command.epoch === session.epoch) noteReported(state, session);
  raiseEpoch(state, session, command);
  session.epochFloor = session.epoch;
  return answer(session);
}

/** The reply to a resume of an unknown session. */
export function refuseResume(state: LedgerState, session: string): LedgerReply {
  const reason = endOfUnknown(state, session);
  return reason === undefined
    ? refused('UNKNOWN_SESSION', 'The session is unknown, and has no grants.')
    : refuseSession(reason);
}

function raiseEpoch(state: LedgerState, session: Session, { request, attempt, epoch }: ResumeCommand): void {
  state.touch(session);
  session.epoch = latestNumber(state, session.epoch, epoch) + 1;
  session.resumeRequest = request;
  session.resumeAttempt = attempt;
  // Only the answer to this resume contains the new epoch, so a client that uses that epoch has read the list of ends.
  session.reportedSerial = session.unreported > 0 ? state.serial : 0;
}

function answer(session: Session): LedgerReply {
  return {
    kind: 'resumed',
    epoch: session.epoch,
    grants: grantsOf(session).map(viewGrant),
    queue: queuedCheckoutsOf(session).map(viewQueuedCheckout),
    ended: rememberedEnds(session),
  };
}
