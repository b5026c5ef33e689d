import type { EndReason } from '@lic/core';
import type { ServerMessage, WireGrant } from '@lic/protocol/internal';
import type { Answered } from './calls/checkouts.ts';
import { numbersOf, type Request } from './calls/request-queue.ts';
import { type AnswerCheck, isSameGrant, recheckHoldings } from './grants/grant-checks.ts';
import type { Holding } from './grants/holding.ts';
import { finish, type HandlerContext, isBoundTo } from './handler-context.ts';
import type { Clocks } from './inputs.ts';
import { handleError, handleHeartbeatRefused } from './refusal-handlers.ts';
import type { ServerLink } from './servers/server-link.ts';
import type { Session } from './session.ts';

type Message<T extends ServerMessage['t']> = Extract<ServerMessage, { t: T }>;

/** Processes a message of an open connection. */
export function handleMessage(context: HandlerContext, link: ServerLink, message: ServerMessage): void {
  const nowMs = context.clocks.monotonicMs;
  switch (message.t) {
    case 'granted':
    case 'queued':
    case 'denied':
    case 'done':
    case 'borrowed':
    case 'consumed':
      handleAnswer(context, link, message);
      break;
    case 'heartbeatAnswer':
      handleHeartbeatAnswer(context, link, message);
      break;
    case 'heartbeatRefused':
      handleHeartbeatRefused(context, link, message);
      break;
    case 'resumed':
      handleResumed(context, link, message);
      break;
    case 'error':
      handleError(context, link, message);
      break;
    case 'ending':
      if (isBoundTo(context, link.id))
        for (const { grant, reason, note } of message.grants) stopEnding(context, grant, reason, note);
      break;
    case 'ended':
      if (isBoundTo(context, link.id))
        for (const { grant, reason, note } of message.grants) end(context, grant, reason, note);
      break;
    case 'control':
      context.links.control(link.id, message, nowMs);
      break;
    case 'moving':
      context.links.hint(message.to, nowMs);
      if (isBoundTo(context, link.id)) context.moving(message.reason, message.to?.name ?? null);
      break;
    case 'statusAnswer':
    case 'adminAnswer':
    case 'returned':
    case 'presented':
      context.sessionless.answered(message);
      break;
    case 'welcome':
    case 'checkProcesses':
      // The connection handles these itself.
      break;
  }
}

const checkOf = ({ clocks }: HandlerContext, { licenses }: ServerLink): AnswerCheck & Clocks => ({
  licenses,
  wallMs: clocks.wallMs,
  monotonicMs: clocks.monotonicMs,
});

/** Gives back the held grants that the license of the session's server does not cover any more. */
export function recheckSession(session: Session, link: ServerLink): void {
  for (const { id } of recheckHoldings(session.holdings, link)) release(session, id);
  // A lost grant whose license was renewed is held again with the next answer.
  if (session.holdings.all().some(({ isLost }) => isLost)) session.heartbeats.force();
}

/** Handles the answer to a request, or a notice for a queued checkout, which has no open request. */
function handleAnswer(
  context: HandlerContext,
  link: ServerLink,
  message: Message<'granted' | 'queued' | 'denied' | 'done' | 'borrowed' | 'consumed'>,
): void {
  const { session, checkouts, clocks } = context;
  const request = message.id === undefined ? undefined : session.requests.byId(message.id);
  if (request !== undefined && message.epoch < session.epoch) {
    // This answer predates the newest binding, which did not list its result, so the result may have ended. The request
    // is repeated.
    return;
  }
  // Only the bound server was checked against all held grants, so no other server may add a grant or extend leases.
  const isFromBound = request?.seq === 1 || isBoundTo(context, link.id);
  if (!isFromBound && (request === undefined || message.t === 'granted')) return;
  if (request !== undefined) {
    const sentMs = request.copies.find(({ id }) => id === message.id)?.sentMs ?? -Infinity;
    if (request.seq === 1) {
      session.opened(request.copies.length);
      session.accept(link, message.epoch);
    }
    session.requests.answered(request);
    // A denial may be cached by the servers; any other answer was committed for this request.
    if (isFromBound && message.t !== 'denied' && message.epoch === session.epoch)
      session.confirm(sentMs, clocks, message.t === 'granted' ? message.leaseExtensionMs : undefined);
  }
  switch (message.t) {
    case 'granted':
      if (request !== undefined && numbersOf(request.body) > 1)
        handleGrantedAll(context, link, request, [message.grant, ...(message.more ?? [])]);
      // The grants of a queued booking are announced one by one. A resume lists them together.
      else if (checkouts.queuedWith(message.seq) !== undefined) session.unbind();
      // This notice has overtaken its checkout's answer. A resume lists the grant, and confirms its lease.
      else if (message.id === undefined && session.requests.carrying(message.seq) !== undefined) session.unbind();
      else handleGranted(context, link, { seq: message.seq, request }, message.grant);
      break;
    case 'queued':
      checkouts.queued(message.seq, request, message.place, session, clocks.monotonicMs);
      break;
    case 'denied':
      checkouts.denied({ seq: message.seq, request }, message.denial, session, clocks.monotonicMs);
      // The first request was denied, so no session exists. Later requests go to another one.
      if (request !== undefined && message.epoch === 0) context.sessionOver('sessionEnded');
      break;
    case 'borrowed':
      if (request?.body.t === 'borrow' && !checkouts.borrowed(request, message.token))
        context.sessionless.sendAndForget({ t: 'return', borrow: request.body.borrow }, clocks.monotonicMs);
      break;
    case 'consumed':
      // The units are given back if the call was aborted, or the license does not cover them.
      if (
        request?.body.t === 'consume' &&
        !checkouts.consumed(request, request.body.consumption, message.consumption, checkOf(context, link))
      )
        context.sessionless.sendAndForget({ t: 'return', borrow: request.body.consumption }, clocks.monotonicMs);
      break;
    case 'done':
      if (request !== undefined) finish(context, request);
      break;
  }
}

/**
 * Hands a grant to its waiting checkout, or gives it back if none waits. The cancel of an aborted checkout may also be
 * answered with a grant.
 */
function handleGranted(context: HandlerContext, link: ServerLink, answered: Answered, grant: WireGrant): void {
  const { session, checkouts, clocks } = context;
  const { seq, request } = answered;
  const isCheckout = request === undefined || request.body.t === 'checkout';
  if (grant.state === 'ending') {
    stopEnding(context, grant.id, grant.ending?.reason ?? 'revoked', grant.ending?.note);
    if (isCheckout) checkouts.again(seq, request, session, clocks.monotonicMs);
    return;
  }
  if (session.releasing.has(grant.id)) return;
  if (isCheckout && !grant.notOpen && checkouts.granted(answered, [grant], session, checkOf(context, link))) return;
  // A held grant stays, whether this is a repeat or a new grant that was just refused for having its id.
  if (session.holdings.get(grant.id) !== undefined) return;
  release(session, grant.id);
  checkouts.displace();
  if (isCheckout && grant.notOpen) checkouts.again(seq, request, session, clocks.monotonicMs);
}

/**
 * Handles the grants of a checkout of several features. If one grant has ended before the answer arrived, or is not
 * open, the others are given back and all are requested again.
 */
function handleGrantedAll(
  context: HandlerContext,
  link: ServerLink,
  request: Request,
  grants: readonly WireGrant[],
): void {
  const { session, checkouts, clocks } = context;
  const isWhole =
    grants.length === numbersOf(request.body) &&
    grants.every(({ id, state, notOpen }) => state === 'active' && !notOpen && !session.releasing.has(id));
  if (isWhole && checkouts.granted({ seq: request.seq, request }, grants, session, checkOf(context, link))) return;
  for (const { id, state, ending } of grants) {
    if (state === 'ending') stopEnding(context, id, ending?.reason ?? 'revoked', ending?.note);
    else if (session.holdings.get(id) === undefined && !session.releasing.has(id)) release(session, id);
  }
  checkouts.displace();
  if (!isWhole) checkouts.again(request.seq, request, session, clocks.monotonicMs);
}

function release(session: Session, grant: string): void {
  session.releasing.set(grant, true);
  session.requests.add({ t: 'checkin', grant }, null);
}

function handleHeartbeatAnswer(context: HandlerContext, link: ServerLink, message: Message<'heartbeatAnswer'>): void {
  const { session, clocks, entropy } = context;
  if (!isBoundTo(context, link.id) || message.epoch !== session.epoch) return;
  for (const { grant, reason, note } of message.ending) stopEnding(context, grant, reason, note);
  const sentMs = session.heartbeats.answered(message, clocks.monotonicMs, entropy);
  if (sentMs === undefined) return;
  session.confirm(sentMs, clocks, message.leaseExtensionMs);
  context.reconnectDelay.announce(message);
}

/** Handles the answer to a resume. It lists all existing grants, so any grant that it omits has ended. */
function handleResumed(context: HandlerContext, link: ServerLink, message: Message<'resumed'>): void {
  const { session, checkouts, clocks } = context;
  if (!session.isResume(message.id)) return;
  session.accept(link, message.epoch);
  const sentMs = session.resumed(message.id);
  const reasons = new Map(message.ended.map(({ grant, reason }) => [grant, reason]));
  const existing = new Map(message.grants.map((grant) => [grant.id, grant]));
  for (const holding of session.holdings.all()) {
    const listed = existing.get(holding.id);
    if (listed === undefined) session.holdings.end(holding, reasons.get(holding.id) ?? 'reclaimed');
    else if (!isSameGrant(listed, holding) || staysLost(context, listed, holding))
      session.holdings.end(holding, 'reclaimed');
  }
  recheckSession(session, link);
  session.holdings.forgetExtension();
  session.confirm(sentMs, clocks, message.leaseExtensionMs);
  const together = new Map<Request, WireGrant[]>();
  for (const grant of message.grants) {
    const request = session.requests.carrying(grant.checkoutSeq) ?? checkouts.queuedWith(grant.checkoutSeq);
    if (request !== undefined && numbersOf(request.body) > 1) {
      const others = together.get(request);
      if (others === undefined) together.set(request, [grant]);
      else others.push(grant);
      continue;
    }
    if (request !== undefined) session.requests.answered(request);
    handleGranted(context, link, { seq: grant.checkoutSeq, request }, grant);
  }
  for (const [request, grants] of together) {
    session.requests.answered(request);
    handleGrantedAll(context, link, request, grants);
  }
  for (const place of message.queue) {
    const request = session.requests.unanswered(place.checkoutSeq);
    if (request !== undefined) session.requests.answered(request);
    checkouts.queued(place.checkoutSeq, request, place, session, clocks.monotonicMs);
  }
  checkouts.requeueMissing(new Set(message.queue.map(({ checkoutSeq }) => checkoutSeq)), session, clocks.monotonicMs);
}

/** A recovered server can't restore a lost grant, because the lost servers may have given its seats away (M5). */
function staysLost({ session, clocks }: HandlerContext, listed: WireGrant, holding: Holding): boolean {
  return listed.notOpen === true && listed.state === 'active' && !session.holdings.holds(holding, clocks);
}

/** Handles a grant that the servers are ending: the client stops holding it, then acknowledges. */
function stopEnding(context: HandlerContext, grant: string, reason: EndReason, note: string | undefined): void {
  const { session } = context;
  const holding = session.holdings.get(grant);
  if (holding?.defersAcknowledgement) session.stopping.set(grant, holding.leaseMs);
  end(context, grant, reason, note);
  if (!session.releasing.has(grant) && !session.stopping.has(grant)) session.acknowledge(grant);
}

function end({ session }: HandlerContext, grant: string, reason: EndReason, note: string | undefined): void {
  const holding = session.holdings.get(grant);
  if (holding !== undefined) session.holdings.end(holding, reason, note);
}
