// What a client's grants and calls need from the servers at the moment.
import type { Closing } from './closing.ts';
import type { HandlerContext } from './handler-context.ts';
import type { Need } from './servers/silence.ts';

/** Whether a grant or a call needs the session. */
export function isSessionWanted({ session, checkouts }: HandlerContext): boolean {
  return session.holdings.size > 0 || session.stopping.size > 0 || checkouts.wantedCount > 0;
}

/** Whether a call waits that {@link isSessionWanted} does not count. */
export function isCallPending({ checkouts, checkins, sessionless }: HandlerContext): boolean {
  return checkouts.hasPostponed || checkins.size > 0 || sessionless.size > 0;
}

/** The most pressing reason why the client needs an answer. */
export function needOf(context: HandlerContext, closing: Closing | null): Need {
  const { holdings } = context.session;
  const isLost = holdings.hasLost(context.clocks.monotonicMs);
  if (closing !== null) return 'close';
  if (holdings.size > 0 && holdings.isSkewed && !isLost) return 'sleep';
  if (context.checkins.size > 0) return 'checkin';
  if (context.checkouts.wantedCount + context.confirmations.size + context.sessionless.size > 0) return 'call';
  return isLost ? 'lost' : 'none';
}

/** When the next heartbeat is due, monotonic ms; Infinity if none is needed, or the session is not bound. */
export function beatDueMs({ session, checkouts }: HandlerContext, defaultLeaseMs: number): number {
  if (session.bound === null) return Infinity;
  let leaseMs = session.holdings.shortestLeaseMs;
  // Without heartbeats, the session would be reclaimed before the timeout of its ending grants.
  if (session.stopping.size > 0) leaseMs = Math.min(leaseMs, ...session.stopping.values());
  if (checkouts.queuedCount > 0) leaseMs = Math.min(leaseMs, session.heartbeats.reportedLeaseMs ?? defaultLeaseMs);
  if (leaseMs === Infinity) return Infinity;
  // A confirmed command replaces a heartbeat, except that it does not report idle times.
  const confirmedMs = session.holdings.hasActivity ? -Infinity : session.holdings.confirmedMs;
  return session.heartbeats.dueMs(leaseMs, confirmedMs, session.noQuorumSinceMs < Infinity);
}
