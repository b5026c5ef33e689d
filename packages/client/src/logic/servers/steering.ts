import type { Lease } from '../grants/holdings.ts';
import type { BoundLink, Session } from '../session.ts';
import {
  handshakeWaitMsMin,
  idleHandshakeWaitFraction,
  idleRedialFraction,
  idleStaggerMs,
  idleWaitMsMin,
  lastTriesMsMax,
  lostRedialMsMax,
  stormHandshakeWaitFraction,
  stormStaggerFraction,
} from '../timing.ts';
import type { WatchState } from './leader-watch.ts';
import type { ReconnectDelay } from './reconnect-delay.ts';
import type { ServerLink } from './server-link.ts';
import type { SearchTiming, ServerLinks } from './server-links.ts';
import { callSilenceMsMax, type Need, type SilenceFacts, slowAfterMs, staleAfterMs } from './silence.ts';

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
  readonly need: Need;
  /** The state of a client that watches its servers. Such a client wants a leader even while it is idle. */
  readonly watched: WatchState['kind'] | undefined;
  /** Whether the lease of a seat has run out, or is about to. */
  readonly isLostSoon: boolean;
  readonly controlWaitMs: number;
  readonly lease: Lease;
  readonly reconnectDelay: ReconnectDelay;
  /** The delay between the first dials of a search, ms. */
  readonly staggerMs: number;
}

/** Whether the session is bound to a leader that answers. */
export function isHealthy(view: SteeringView, nowMs: number): boolean {
  const { session } = view;
  if (session.bound === null || session.noQuorumSinceMs <= nowMs) return false;
  return nowMs < session.awaitedSinceMs() + slowAfterMs(silenceFacts(view));
}

/** From when a client without a server dials as often as a lost one, monotonic ms. */
export function lastTriesFromMs({ untilMs, lengthMs }: Lease): number {
  return untilMs - Math.min(lengthMs / 4, lastTriesMsMax);
}

/**
 * Whether to dial all servers simultaneously. Any survivor may win the election, and a handshake that begins only then
 * costs a waiting call three round trips. A reconnect storm keeps its stagger (guarantee B4 Gradual reconnects).
 */
function isParallel({ need, links, reconnectDelay }: SteeringView): boolean {
  const isCalling = need === 'call' || need === 'checkin' || need === 'close';
  return isCalling && links.hasHadServer && reconnectDelay.overMs === 0;
}

/** How long to wait for servers that make progress. */
export function searchTiming(view: SteeringView): SearchTiming {
  const { session, need, lease, staggerMs, reconnectDelay } = view;
  const redialMsMax = view.isLostSoon || view.watched === 'unavailable' ? lostRedialMsMax : Infinity;
  const slow = session.bound?.link ?? null;
  const { binding } = session;
  const notBeforeMs = binding?.isRelay === false ? binding.sentMs + slowAfterMs(silenceFacts(view)) : -Infinity;
  const isInGrace = view.watched === 'connecting' || view.watched === 'reconnecting';
  if (isInGrace || (need !== 'none' && need !== 'lost'))
    return {
      staggerMs: Math.max(staggerMs, reconnectDelay.overMs * stormStaggerFraction),
      handshakeWaitMs: Math.max(handshakeWaitMsMin, reconnectDelay.overMs * stormHandshakeWaitFraction),
      redialMs: 0,
      redialMsMax,
      isCallWaiting: true,
      isParallel: isParallel(view),
      slow,
      notBeforeMs,
    };
  const handshakeWaitMs = Math.max(
    handshakeWaitMsMin,
    lease.lengthMs * idleHandshakeWaitFraction,
    reconnectDelay.handshakeWaitMs(lease.lengthMs),
  );
  // The server that is tried first may be frozen or dead too, so the next one gets as much of the lease.
  const leftMs = lease.untilMs - (view.links.searchSinceMs ?? -Infinity);
  const waitMsMax = Math.max(idleWaitMsMin, leftMs / 2);
  return {
    staggerMs: Math.min(Math.max(staggerMs, idleStaggerMs), waitMsMax),
    handshakeWaitMs: Math.min(handshakeWaitMs, waitMsMax),
    redialMs: lease.lengthMs * idleRedialFraction,
    redialMsMax,
    isCallWaiting: false,
    isParallel: false,
    slow,
    notBeforeMs,
  };
}

/**
 * Decides which servers to dial and where to bind the session (guarantee F4 Finding control). The
 * leader with the highest term wins. An unresponsive server is kept until another server answers. If the leader is
 * unreachable, a standby may relay. In the steady state there is one connection.
 */
export function steer(view: SteeringView, nowMs: number): void {
  const { links, isNeeded, reconnectDelay } = view;
  if (links.searchSinceMs !== null)
    for (const link of links.all()) if (nowMs >= deadAtMs(link, view)) links.redial(link.id, nowMs);
  links.giveUpSilent(nowMs, callSilenceMsMax(view.controlWaitMs));
  dropInvalid(view);
  if (isNeeded) bindBest(view, nowMs);
  if (isSettled(view, nowMs)) {
    reconnectDelay.found();
    if (links.searchSinceMs !== null) links.endSearch(linkToKeep(view));
  } else if (!canWait(view) || nowMs >= reconnectDelay.afterLoss(nowMs, view.lease)) links.search(nowMs);
}

/** Whether the client may delay its search. A seat that it gives back stays taken until a server hears of that. */
function canWait({ need, session, watched }: SteeringView): boolean {
  return need === 'none' && watched === undefined && session.releasing.size === 0;
}

/** Whether the client needs no other connection than the one that it has. */
function isSettled(view: SteeringView, nowMs: number): boolean {
  const { links, session, hasSessionless } = view;
  if (view.watched !== undefined && links.best()?.isStale !== false) return false;
  if (!view.isNeeded) return !hasSessionless;
  if (session.bound === null || session.bound.isRelay || view.isMoving) return false;
  const isAskedInVain = hasSessionless && links.get(session.bound.link)?.isStale === true;
  return isHealthy(view, nowMs) && !isAskedInVain;
}

/** When {@link steer} may decide differently only because time has passed, monotonic ms. */
export function nextSteerMs(view: SteeringView, nowMs: number): number {
  const { links, session, repeatAfterMs } = view;
  const awaitedMs = session.awaitedSinceMs();
  const target = session.bound ?? session.binding;
  const isUnbound = target === null;
  const silence = silenceFacts(view);
  const mayRelay = isUnbound || links.get(target.link)?.isStale === true;
  return Math.min(
    links.searchSinceMs === null ? Infinity : nextSearchMs(view),
    links.searchSinceMs === null ? Infinity : later(lastTriesFromMs(view.lease), nowMs),
    view.reconnectDelay.nextMs(nowMs),
    links.nextSilentMs(callSilenceMsMax(view.controlWaitMs)),
    later(awaitedMs + slowAfterMs(silence), nowMs),
    later(awaitedMs + staleAfterMs(silence), nowMs),
    mayRelay ? links.nextRelayMs(nowMs, repeatAfterMs) : Infinity,
    isUnbound ? later(session.bindNotBeforeMs, nowMs) : Infinity,
  );
}

function nextSearchMs(view: SteeringView): number {
  const { links } = view;
  return Math.min(links.nextDialMs(searchTiming(view)), ...links.all().map((link) => deadAtMs(link, view)));
}

/**
 * When a search replaces a connection that owes no answer, monotonic ms. It is dead if another server names its server
 * as leader, and it does not report that itself. A client that is lost soon also replaces one that is merely quiet,
 * because nothing else would show that a change of network has ended it.
 */
function deadAtMs(link: ServerLink, { session, isLostSoon, repeatAfterMs }: SteeringView): number {
  const doubtedMs = (link.doubtedSinceMs ?? Infinity) + repeatAfterMs;
  const isUnused = !link.isStale && link.id !== (session.bound ?? session.binding)?.link;
  return isLostSoon && isUnused ? Math.min(doubtedMs, link.heardMs + lostRedialMsMax) : doubtedMs;
}

function silenceFacts({ session, links, need, repeatAfterMs, controlWaitMs }: SteeringView): SilenceFacts {
  // Before a server's first answer, the time of its handshake shows how slow it is.
  const welcomeMs = session.binding === null ? 0 : (links.get(session.binding.link)?.roundTripMs ?? 0);
  const slownessMs = Math.max(session.roundTripMs, welcomeMs);
  return { need, isResuming: session.binding?.isOpening === false, slownessMs, repeatAfterMs, controlWaitMs };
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
    if (silentMs < staleAfterMs(silenceFacts(view)) || current?.isStale !== false) return;
    // A server that keeps postponing the first request is redialled again and again. Its connections must not pile up.
    if (session.binding?.isOpening === true && !view.hasSessionless) links.dropReplacedBy(current);
    links.goStale(target.link, nowMs);
    // A standby may be better now.
    bindBest(view, nowMs);
    return;
  }
  const isBetter =
    best.term > target.term ||
    (current?.isStale === true && !best.isStale) ||
    (target.isRelay && best.state === 'in-control');
  if (isBetter) session.bind(best, nowMs);
}

function linkToKeep({ links, session, isNeeded, watched }: SteeringView): number | null {
  const bound = session.bound === null ? undefined : links.get(session.bound.link);
  // A watching client that kept its relay would search for the leader again immediately.
  if (watched !== undefined && session.bound?.isRelay === true) return links.best()?.id ?? null;
  if (bound !== undefined && (isNeeded || !bound.isStale)) return bound.id;
  return links.best()?.id ?? links.all()[0]?.id ?? null;
}
