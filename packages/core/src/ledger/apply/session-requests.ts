import { answerBorrow, runBorrow } from '../borrows/borrow-request.ts';
import { granted, runCheckout } from '../checkout/checkout-request.ts';
import { endGrant } from '../checkout/grants.ts';
import { itemsOf, lastSeqOf } from '../checkout/multi-feature-checkout.ts';
import { leaveQueue } from '../checkout/queue.ts';
import type {
  AcknowledgeCommand,
  BorrowCommand,
  CancelCommand,
  CheckinCommand,
  CheckoutCommand,
  ConsumeCommand,
  GoodbyeCommand,
} from '../commands/commands.ts';
import { rejectTooEarly } from '../commands/version-gates.ts';
import type { Denial } from '../contract/denial.ts';
import { boundedDenialsVersion, termsVersion } from '../contract/ledger-versions.ts';
import { serialOf } from '../contract/public-ids.ts';
import { type LedgerReply, refused, refuseEnded, refuseSession, superseded } from '../contract/replies.ts';
import { namedByKey, personalKeyIn } from '../denials/key-denials.ts';
import { noteDenial } from '../denials/repeated-denials.ts';
import { denyMoreSessions } from '../denials/server-denials.ts';
import { answerConsumption, runConsume } from '../meters/consume-request.ts';
import { endOfUnknown, rememberEnd } from '../sessions/ended-sessions.ts';
import { latestNumber } from '../sessions/lost-numbers.ts';
import { markReported, noteReported, raiseAwaited, remember, resultsOf } from '../sessions/remembered-results.ts';
import { beginSession, undoSession } from '../sessions/sessions.ts';
import { holderFor } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { kinds } from '../state/record-kinds.ts';
import { viewGrant, viewQueuedCheckout } from '../state/record-views.ts';
import type { Grant, Outcome, Session } from '../state/records.ts';
import { checkCredential } from './request-credential.ts';
import { endSession } from './session-end.ts';

type Request =
  | CheckoutCommand
  | CancelCommand
  | CheckinCommand
  | GoodbyeCommand
  | AcknowledgeCommand
  | BorrowCommand
  | ConsumeCommand;

/**
 * Runs a session's request exactly once (I5). The next sequence number is run, a remembered one is answered with its
 * current outcome, and any other is refused without effect.
 */
export function applyRequest(state: LedgerState, request: Request): LedgerReply {
  const refusal = refuseInvalid(request);
  if (refusal !== undefined) return refusal;
  const session = state.sessionsById.get(request.session);
  if (session === undefined) return applyUnknown(state, request);
  if (request.seq === 1 && request.epoch === 0) {
    const refusal = reopen(state, session, request);
    if (refusal !== undefined) return refusal;
  } else {
    if (request.epoch !== session.epoch) return superseded;
    noteReported(state, session);
  }
  if (request.seq > latestNumber(state, session.lastSeq, request.awaited - 1) + 1)
    return refused(
      'REFUSED',
      `Sequence number ${request.seq} skips one: the session's next is ${session.lastSeq + 1}. Send requests in order.`,
    );
  raiseAwaited(state, session, request.awaited);
  if (request.seq <= session.lastSeq) return repeat(state, session, request);
  state.touch(session);
  session.lastSeq = lastSeqOf(state, request);
  return run(state, session, request);
}

/** Refuses a request that is invalid for any session. */
function refuseInvalid(request: Request): LedgerReply | undefined {
  return request.awaited > request.seq
    ? refused('REFUSED', '"awaited" must not be above the sequence number of its request.')
    : undefined;
}

/** The reply to a request that is never run: it is invalid, or it has no session and begins none. */
export function refuseWithoutSession(state: LedgerState, request: Request): LedgerReply | undefined {
  if (state.sessionsById.get(request.session) !== undefined) return undefined;
  return rejectTooEarly(request, state.version) ?? refuseInvalid(request) ?? refuseUnknown(state, request);
}

/** The reply to a request for an unknown session, unless the request begins one. */
function refuseUnknown(state: LedgerState, request: Request): LedgerReply | undefined {
  const isFirst = mayOpen(request) && request.seq === 1 && request.epoch === 0;
  const reason = isFirst ? state.endedById.get(request.session)?.reason : endOfUnknown(state, request.session);
  // A goodbye has nothing left to do.
  if (reason !== undefined)
    return request.kind === 'goodbye' ? { kind: 'done', epoch: request.epoch } : refuseSession(reason);
  if (isFirst) return undefined;
  return refused(
    'UNKNOWN_SESSION',
    'The session is unknown, and this is not its first request. The request was not run.',
  );
}

function applyUnknown(state: LedgerState, request: Request): LedgerReply {
  const refusal = refuseUnknown(state, request);
  if (refusal !== undefined) return refusal;
  // Only a checkout, borrow or consumption with an opening begins a session.
  if (!mayOpen(request) || request.opening === undefined)
    return refused('REFUSED', 'The first request of a session needs "opening".');
  const opening = namedByKey(state, request.opening, request);
  const leavesNothing = state.version >= boundedDenialsVersion;
  const denial = denyMoreSessions(state, request);
  if (denial !== undefined) {
    const own = { project: '', product: '', ...opening };
    // A personal key has not been checked yet, so it must not put the names of others in the usage record.
    const mayName = request.kind !== 'borrow' && personalKeyIn(state, request) === undefined;
    const holder = mayName ? holderFor(state, own, request) : undefined;
    noteDenial(state, holder ?? own, request, { code: denial.code, address: request.address });
    if (leavesNothing) rememberEnd(state, request.session, 'denied', state.leases.longestHoldMs);
    return { kind: 'denied', epoch: 0, denial };
  }
  const session = beginSession(state, request.session, opening, request.attempt);
  session.lastSeq = lastSeqOf(state, request);
  const reply = run(state, session, request);
  if (!leavesNothing || (reply.kind !== 'denied' && reply.kind !== 'refused')) return reply;
  undoSession(state, session);
  return reply.kind === 'denied' ? { ...reply, epoch: 0 } : reply;
}

/**
 * Handles a repeat of sequence 1 from a client that has received no answer. It raises the epoch, since it may come on
 * another connection. Once the client has used an epoch, such a copy is late and must not unbind the newer connection.
 */
function reopen(state: LedgerState, session: Session, request: Request): LedgerReply | undefined {
  if (!mayOpen(request) || request.opening?.secretHash !== session.secretHash)
    return refused('REFUSED', 'The session exists and has another secret.');
  if (
    session.lastSeq > lastSeqOf(state, request) ||
    session.resumeRequest !== '' ||
    request.attempt < session.openAttempt
  )
    return superseded;
  if (request.attempt === session.openAttempt) return undefined;
  state.touch(session);
  session.openAttempt = request.attempt;
  session.epoch++;
  return undefined;
}

/** Whether the request can begin a session. */
function mayOpen(request: Request): request is CheckoutCommand | BorrowCommand | ConsumeCommand {
  return request.kind === 'checkout' || request.kind === 'borrow' || request.kind === 'consume';
}

function run(state: LedgerState, session: Session, request: Request): LedgerReply {
  switch (request.kind) {
    case 'checkout':
      return checkCredential(state, session, request) ?? runCheckout(state, session, request);
    case 'borrow':
      return checkCredential(state, session, request) ?? runBorrow(state, session, request);
    case 'consume':
      return checkCredential(state, session, request) ?? runConsume(state, session, request);
    case 'cancel': {
      if (request.checkoutSeq >= request.seq)
        return rememberRefusal(state, session, request, 'A cancel names an earlier checkout of its session.');
      remember(state, session, { seq: request.seq, type: 'done' });
      return cancel(state, session, request);
    }
    case 'checkin': {
      const grant = grantIn(state, session, request.grant);
      if (grant === undefined && !isRememberedEnd(session, request.grant))
        return rememberRefusal(state, session, request, `The session holds no grant ${request.grant}.`);
      if (grant !== undefined) endGrant(state, grant, { reason: 'checkedIn', isUnreported: false });
      return finish(state, session, request);
    }
    case 'acknowledge':
      acknowledge(state, session, request);
      return finish(state, session, request);
    case 'goodbye':
      endSession(state, session, 'sessionEnded');
      return { kind: 'done', epoch: session.epoch };
  }
}

function finish(state: LedgerState, session: Session, request: Request): LedgerReply {
  remember(state, session, { seq: request.seq, type: 'done' });
  return { kind: 'done', epoch: session.epoch };
}

function rememberRefusal(state: LedgerState, session: Session, request: Request, message: string): LedgerReply {
  remember(state, session, { seq: request.seq, type: 'refused', text: message });
  return refused('REFUSED', message);
}

/** Answers a repeated request from the current state, and takes nothing more. */
function repeat(state: LedgerState, session: Session, request: Request): LedgerReply {
  if (request.seq < session.awaited)
    return refused('REFUSED', `Sequence number ${request.seq} is not awaited any more: its result was dropped.`);
  const outcome = session.outcomes.get(request.seq);
  if (request.kind === 'checkout' && request.more !== undefined && state.version >= termsVersion) {
    const active = itemsOf(request).flatMap((_, at) => {
      const grant = session.outcomes.get(request.seq + at);
      return grant?.kind === kinds.grant && grant.endingReason === undefined ? [grant] : [];
    });
    if (active.length > 0) return granted(session.epoch, active, request);
  }
  if (outcome === undefined)
    return refused('REFUSED', `The result of sequence number ${request.seq} is not remembered any more.`);
  // A cancelled checkout may have been granted first. A repeat reports that, as the first answer did.
  if (request.kind === 'cancel' && outcome.kind === kinds.result && outcome.type === 'done')
    return cancel(state, session, request);
  return answerBy(state, session, outcome);
}

function answerBy(state: LedgerState, session: Session, outcome: Outcome): LedgerReply {
  const { epoch } = session;
  switch (outcome.kind) {
    case kinds.grant:
      return outcome.endingReason === undefined
        ? { kind: 'granted', epoch, grant: viewGrant(outcome) }
        : refuseEnded('The grant', outcome.endingReason);
    case kinds.queued:
      return { kind: 'queued', epoch, entry: viewQueuedCheckout(outcome) };
    case kinds.result:
      switch (outcome.type) {
        case 'done':
          return { kind: 'done', epoch };
        case 'borrowed':
          return answerBorrow(state, session, outcome.text);
        case 'consumed':
          return answerConsumption(state, session, outcome.text);
        case 'denied':
          return { kind: 'denied', epoch, denial: JSON.parse(outcome.text) as Denial };
        case 'ended':
          return refuseEnded(outcome.grant > 0 ? 'The grant' : 'The queue place', outcome.reason!);
        case 'refused':
          return refused('REFUSED', outcome.text);
      }
  }
}

/** Cancels a queued checkout. Idempotent. */
function cancel(state: LedgerState, session: Session, command: CancelCommand): LedgerReply {
  const outcome = session.outcomes.get(command.checkoutSeq);
  if (outcome?.kind === kinds.grant) return answerBy(state, session, outcome);
  if (outcome?.kind === kinds.queued) {
    const text = `The checkout was cancelled by request ${command.seq}.`;
    leaveQueue(state, outcome, { why: 'cancelled', result: { type: 'refused', text } });
  }
  return { kind: 'done', epoch: session.epoch };
}

function acknowledge(state: LedgerState, session: Session, command: AcknowledgeCommand): void {
  const wanted = new Set(command.grants);
  for (const id of wanted) {
    const grant = grantIn(state, session, id);
    // An active grant is not ending: there is nothing to acknowledge.
    if (grant?.endingReason !== undefined) endGrant(state, grant, { reason: grant.endingReason, isUnreported: false });
  }
  if (session.unreported === 0) return;
  const serials = new Set(command.grants.map((id) => serialOf('g', id)));
  for (const result of resultsOf(session)) {
    if (result.isUnreported && serials.has(result.grant)) markReported(state, result);
  }
}

function grantIn(state: LedgerState, session: Session, id: string): Grant | undefined {
  const grant = state.grants.get(serialOf('g', id));
  return grant?.session === session ? grant : undefined;
}

function isRememberedEnd(session: Session, id: string): boolean {
  const serial = serialOf('g', id);
  for (const result of resultsOf(session)) if (result.grant === serial) return true;
  return false;
}
