// What a client does when a server refuses a request, a resume or a heartbeat.
import type { ErrorMessage } from '@lic/protocol';
import type { ServerMessage } from '@lic/protocol/internal';
import { busyBackoffMs } from './calls/busy-backoff.ts';
import type { Request } from './calls/request-queue.ts';
import { finish, type HandlerContext, isBoundTo } from './handler-context.ts';
import type { ServerLink } from './servers/server-link.ts';

type HeartbeatRefused = Extract<ServerMessage, { t: 'heartbeatRefused' }>;

export function handleHeartbeatRefused(context: HandlerContext, link: ServerLink, message: HeartbeatRefused): void {
  const { session, links, clocks } = context;
  // A refusal for an earlier binding, perhaps on the same connection, says nothing about the current binding.
  if (!isBoundTo(context, link.id) || !session.heartbeats.refused(message.number)) return;
  switch (message.code) {
    case 'RESUME':
      session.unbind();
      break;
    case 'SUPERSEDED':
      handleSuperseded(context);
      break;
    case 'ENDED':
      context.sessionOver(message.reason ?? 'reclaimed');
      break;
    case 'NOT_IN_CONTROL':
      links.refused(link.id, message.control ?? null, clocks.monotonicMs);
      break;
    case 'NO_QUORUM':
      session.noteNoQuorum(clocks.monotonicMs);
      break;
  }
}

/**
 * Handles `SUPERSEDED`. If this client did not cause the newer epoch itself, a copy of the process did, and this client
 * loses all its grants (guarantee Q2 One connection).
 */
function handleSuperseded(context: HandlerContext): void {
  if (context.session.mayHaveNewerEpoch) context.session.seekNewerEpoch();
  else context.sessionOver('superseded');
}

export function handleError(context: HandlerContext, link: ServerLink, message: ErrorMessage): void {
  const { session, links, sessionless, clocks } = context;
  const { id } = message;
  const nowMs = clocks.monotonicMs;
  links.lastBusy = message.code === 'BUSY' ? { message: message.message, atMs: nowMs } : undefined;
  if (id === undefined || sessionless.refused(message)) return;
  const control = message.control ?? null;
  if (message.code === 'NOT_IN_CONTROL') links.refused(link.id, control, nowMs);
  if (session.isResume(id)) {
    link.hasBindingOut = false;
    if (session.refused(id)) handleResumeError(context, message);
    return;
  }
  const request = session.requests.byId(id);
  if (request === undefined) return;
  if (request.seq === 1) link.hasBindingOut = false;
  // The answer to the newest copy counts.
  if (request.copies.at(-1)?.id !== id) return;
  request.refusal = { code: message.code, message: message.message };
  switch (message.code) {
    case 'SUPERSEDED':
      // For a session that is no longer bound here this is expected: a later connection has taken over.
      if (isBoundTo(context, link.id)) handleSuperseded(context);
      break;
    case 'RESUME':
      if (isBoundTo(context, link.id)) session.unbind();
      break;
    case 'ENDED':
    case 'UNKNOWN_SESSION':
      handleEnded(context, request, message);
      break;
    case 'REFUSED':
      // An earlier request was postponed, so this number came too early: repeat both.
      if (session.requests.hasEarlier(request)) session.requests.repeat(request, nowMs + context.repeatAfterMs);
      else handleFinalError(context, request, message);
      break;
    case 'NOT_IN_CONTROL':
      session.requests.repeat(request, nowMs);
      break;
    case 'BUSY':
      request.busyCount += 1;
      request.isWithheld = message.details?.reason === 'NOT_OPEN_YET';
      session.requests.repeat(
        request,
        nowMs + busyBackoffMs(request.busyCount, context.repeatAfterMs, context.entropy),
      );
      break;
    default:
      if (message.code === 'NO_QUORUM' || message.code === 'NOT_READY') session.noteNoQuorum(nowMs);
      if (message.retryable) session.requests.repeat(request, nowMs + context.repeatAfterMs);
      else handleFinalError(context, request, message);
  }
}

function handleResumeError(context: HandlerContext, message: ErrorMessage): void {
  const { session, clocks } = context;
  switch (message.code) {
    case 'ENDED':
    case 'UNKNOWN_SESSION':
    case 'REFUSED':
      context.sessionOver(message.reason ?? (message.code === 'UNKNOWN_SESSION' ? 'recovered' : 'reclaimed'));
      break;
    case 'SUPERSEDED':
      context.sessionOver('superseded');
      break;
    case 'NOT_IN_CONTROL':
      session.resumeFailed(clocks.monotonicMs);
      break;
    case 'BUSY':
      session.resumeFailed(
        clocks.monotonicMs + busyBackoffMs(session.resumeAttempts, context.repeatAfterMs, context.entropy),
      );
      break;
    default:
      session.resumeFailed(clocks.monotonicMs + context.repeatAfterMs);
  }
}

/**
 * Handles `ENDED` and `UNKNOWN_SESSION`: either the request's result has ended, or the whole session. If the session
 * may have grants, a resume finds out which. A request that was sent only once has no earlier result, and a session
 * whose first request was never answered has no other grants.
 */
function handleEnded(context: HandlerContext, request: Request, message: ErrorMessage): void {
  const { session, checkouts, clocks } = context;
  const isCheckout = asksForSeats(request);
  const isAtStake =
    request.seq > 1 && (session.holdings.size > 0 || checkouts.queuedCount > 0 || request.copies.length > 1);
  if (isCheckout && !isAtStake) {
    context.sessionOver(message.reason ?? 'reclaimed');
    return;
  }
  session.requests.answered(request);
  if (isCheckout) {
    const abandoned = checkouts.again(request.seq, request, session, clocks.monotonicMs);
    if (abandoned !== undefined)
      context.sessionless.sendAndForget({ t: 'return', borrow: abandoned }, clocks.monotonicMs);
  } else finish(context, request);
  if (isCheckout || message.code === 'UNKNOWN_SESSION') session.unbind();
}

function handleFinalError(context: HandlerContext, request: Request, message: ErrorMessage): void {
  const { session, checkouts } = context;
  session.requests.answered(request);
  if (!asksForSeats(request)) {
    finish(context, request);
    return;
  }
  checkouts.refused(request, {
    code: 'REFUSED',
    message: `The server refused the ${request.body.t}: ${message.message}`,
    details: { ...message.details, code: message.code },
  });
  if (message.code === 'REFUSED') return;
  // Any other error comes before the log, so a first request has begun no session.
  if (request.seq === 1) context.sessionOver('reclaimed');
  else session.requests.fillGap(request);
}

/** Whether a request obtains something that may end before its answer arrives. */
function asksForSeats({ body }: Request): boolean {
  return body.t === 'checkout' || body.t === 'borrow' || body.t === 'consume';
}
