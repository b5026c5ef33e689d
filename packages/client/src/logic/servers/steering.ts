import type { BoundLink, Session } from '../session.ts';
import {
  handshakeWaitMsMin,
  idleHandshakeWaitFraction,
  idleRedialFraction,
  idleStaggerMs,
  staleFactor,
  staleMsMax,
  stormHandshakeWaitFraction,
  stormStaggerFraction,
} from '../timing.ts';
import type { ReconnectDelay } from './reconnect-delay.ts';
import type { SearchTiming, ServerLink, ServerLinks } from './server-links.ts';

/** The state that determines connections and bindings. */
export interface SteeringView {
  readonly links: ServerLinks;
  readonly session: Session;
  readonly repeatAfterMs: number;
  /** Whether the session has grants, waiting checkouts or pending requests. */
  readonly isNeeded: boolean;
  /** Whether a request without a session is pending. */
  readonly hasSessionless: boolean;
  /** Whether the bound server has announced a leadership transfer. */
  readonly isMoving: boolean;
  /** Whether a call is waiting. Otherwise the client only holds seats, and can do without a server for a while. */
  readonly isAwaited: boolean;
  readonly leaseMs: number;
  readonly reconnectDelay: ReconnectDelay;
  /** The delay between the first dials of a search, ms. */
  readonly staggerMs: number;
}

/** Whether the session is bound to a leader that answers. */
export function isHealthy(view: SteeringView, nowMs: number): boolean {
  const { session } = view;
  if (session.bound === null || session.noQuorumSinceMs <= nowMs) return false;
  return nowMs < session.awaitedSinceMs() + slowAfterMs(view);
}

/** How long to wait for servers that make progress. */
export function searchTiming(view: SteeringView): SearchTiming {
  const { session, isAwaited, leaseMs, staggerMs, reconnectDelay } = view;
  const slow = session.bound?.link ?? null;
  const notBeforeMs = session.binding?.isRelay === false ? session.binding.sentMs + view.repeatAfterMs : -Infinity;
  if (isAwaited)
    return {
      staggerMs: Math.max(staggerMs, reconnectDelay.overMs * stormStaggerFraction),
      handshakeWaitMs: Math.max(handshakeWaitMsMin, reconnectDelay.overMs * stormHandshakeWaitFraction),
      redialMs: 0,
      slow,
      notBeforeMs,
    };
  const handshakeWaitMs = Math.max(
    handshakeWaitMsMin,
    leaseMs * idleHandshakeWaitFraction,
    reconnectDelay.handshakeWaitMs(leaseMs),
  );
  return {
    staggerMs: Math.max(staggerMs, idleStaggerMs),
    handshakeWaitMs,
    redialMs: leaseMs * idleRedialFraction,
    slow,
    notBeforeMs,
  };
}

/**
 * Decides which servers to dial and where to bind the session (guarantee F4 Finding control). The
 * leader with the highest term wins. An unresponsive server is kept until another server answers. If the leader is
 * unreachable, a stand-by may relay. In the steady state there is one connection.
 */
export function steer(view: SteeringView, nowMs: number): void {
  const { links, session, isNeeded, hasSessionless, reconnectDelay } = view;
  if (links.searchSinceMs !== null) links.dropDoubtful(nowMs, view.repeatAfterMs);
  dropInvalid(view);
  if (isNeeded) bindBest(view, nowMs);
  const isSettled = isNeeded
    ? isHealthy(view, nowMs) && !view.isMoving && session.bound?.isRelay !== true
    : !hasSessionless;
  if (isSettled) {
    reconnectDelay.found();
    if (links.searchSinceMs !== null) links.endSearch(linkToKeep(view));
  } else if (view.isAwaited || nowMs >= reconnectDelay.afterLoss(nowMs, view.leaseMs)) links.search(nowMs);
}

/** When {@link steer} may decide differently only because time has passed, monotonic ms. */
export function nextSteerMs(view: SteeringView, nowMs: number): number {
  const { links, session, repeatAfterMs } = view;
  const awaitedMs = session.awaitedSinceMs();
  const target = session.bound ?? session.binding;
  const isUnbound = target === null;
  const mayRelay = isUnbound || links.get(target.link)?.isStale === true;
  return Math.min(
    links.searchSinceMs === null ? Infinity : links.nextDialMs(searchTiming(view)),
    links.nextDoubtMs(repeatAfterMs),
    view.reconnectDelay.nextMs(nowMs),
    later(awaitedMs + slowAfterMs(view), nowMs),
    later(awaitedMs + staleAfterMs(view), nowMs),
    mayRelay ? links.nextRelayMs(nowMs, repeatAfterMs) : Infinity,
    isUnbound ? later(session.bindNotBeforeMs, nowMs) : Infinity,
  );
}

/**
 * How long an answer may take before other servers are asked for the leader, ms. A slow server gets twice its last
 * response time.
 */
function slowAfterMs(view: SteeringView): number {
  return Math.max(view.repeatAfterMs, Math.min(2 * slownessMs(view), staleMsMax / 2));
}

/**
 * How long an answer may take before the server is dialled again, ms. A server that was slow before gets more time:
 * otherwise each repeated resume would overtake the last, and none would succeed.
 */
function staleAfterMs(view: SteeringView): number {
  return Math.max(staleFactor * view.repeatAfterMs, Math.min(staleFactor * slownessMs(view), staleMsMax));
}

/** The server's latest response time, or its handshake time before the first answer, ms. */
function slownessMs({ session, links }: SteeringView): number {
  const welcomeMs = session.binding === null ? 0 : (links.get(session.binding.link)?.roundTripMs ?? 0);
  return Math.max(session.roundTripMs, welcomeMs);
}

/** `atMs` if it is in the future, else Infinity: the last step has handled the past. */
const later = (atMs: number, nowMs: number): number => (atMs > nowMs ? atMs : Infinity);

function dropInvalid({ links, session }: SteeringView): void {
  const target = session.bound ?? session.binding;
  if (target !== null && !isValid(target, links.get(target.link))) session.unbind();
}

/** Whether a binding is still valid. It ends with the term of its server. */
function isValid(target: BoundLink, link: ServerLink | undefined): boolean {
  if (link === undefined || link.term !== target.term) return false;
  if (!target.isRelay) return link.state === 'in-control';
  return link.state === 'standby' && link.relays;
}

function bindBest(view: SteeringView, nowMs: number): void {
  const { links, session, repeatAfterMs } = view;
  const direct = links.best();
  const best = direct === undefined || direct.isStale ? (links.relay(nowMs, repeatAfterMs) ?? direct) : direct;
  const target = session.bound ?? session.binding;
  if (target === null) {
    if (best !== undefined && nowMs >= session.bindNotBeforeMs) session.bind(best, nowMs);
    return;
  }
  const current = links.get(target.link);
  if (best === undefined || best.id === target.link) {
    const silentMs = nowMs - session.awaitedSinceMs();
    if (silentMs < staleAfterMs(view) || current?.isStale !== false) return;
    links.goStale(target.link, nowMs);
    // A stand-by may be better now.
    bindBest(view, nowMs);
    return;
  }
  const isBetter =
    best.term > target.term ||
    (current?.isStale === true && !best.isStale) ||
    (target.isRelay && best.state === 'in-control');
  if (isBetter) session.bind(best, nowMs);
}

function linkToKeep({ links, session }: SteeringView): number | null {
  return session.bound?.link ?? links.best()?.id ?? links.all()[0]?.id ?? null;
}
