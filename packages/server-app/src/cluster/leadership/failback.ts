/**
 * The number of log entries that a peer may lack and still count as caught up, since some are always being replicated.
 */
export const caughtUpEntriesMax = 1_000;

/** The facts by which the leader decides on a planned handover. */
export interface FailbackFacts {
  /** The current time, monotonic ms. */
  readonly nowMs: number;
  readonly mode: 'auto' | 'sticky';
  readonly self: FailbackMember;
  readonly others: readonly FailbackPeer[];
  /** Whether an operator's transfer has suspended failback. That lasts until the next unplanned change. */
  readonly isSuspended: boolean;
  /**
   * Whether clients have recently waited for the server to read their messages. Another transfer would make all of them
   * reconnect.
   */
  readonly isOverloaded: boolean;
  /** Whether holders have yet to return from the previous leader. A transfer would disconnect those that are back. */
  readonly isAwaitingHolders: boolean;
  /** How long a better-ranked server must have been healthy, ms. It grows when a leader fails soon after a failback. */
  readonly waitMs: number;
}

/** A server as a candidate for leadership. */
export interface FailbackMember {
  readonly id: string;
  /** The server's rank in the license. Rank 1 is the primary. */
  readonly rank: number;
  readonly isDrained: boolean;
  /** Whether the server's clock or disk raises an alarm, a proxy refuses its certificate, or it is stopping. */
  readonly hasAlarm: boolean;
}

/** Another server as the leader sees it. */
export interface FailbackPeer extends FailbackMember {
  /** Whether the server is a voter that is connected, answers, and has nearly all of the log. */
  readonly isCaughtUp: boolean;
  /** Since when the server has been healthy, monotonic ms. Valid only while it is healthy. */
  readonly healthySinceMs: number;
}

/**
 * The server that should become the leader, and why. `failback` waits until that server has been healthy for a while;
 * `away` does not wait.
 */
export interface FailbackDecision {
  readonly to: string;
  readonly why: 'failback' | 'away';
}

/**
 * Decides which server should become the leader; null if the leader stays (guarantee F7 Failback
 * and T3 Clock alarm). A leader that is drained or has an alarm hands over to the best server with neither. Otherwise a
 * leader hands over to the best-ranked server. It waits for that one, because each handover restarts all holds.
 */
export function decideFailback(facts: FailbackFacts): FailbackDecision | null {
  const fit = facts.others
    .filter((peer) => peer.isCaughtUp && !peer.isDrained && !peer.hasAlarm)
    .sort((a, b) => a.rank - b.rank);
  const best = fit[0];
  if (best === undefined) return null;
  if (facts.self.isDrained || facts.self.hasAlarm) return { to: best.id, why: 'away' };
  if (facts.mode === 'sticky' || facts.isSuspended) return null;
  if (facts.isOverloaded || facts.isAwaitingHolders) return null;
  const isDue = best.rank < facts.self.rank && facts.nowMs - best.healthySinceMs >= facts.waitMs;
  return isDue ? { to: best.id, why: 'failback' } : null;
}

/**
 * The loss of the leader within this time after a failback doubles the pause before the next one, up to an hour, ms.
 */
export const failbackLossMs = 10 * 60_000;
export const failbackWaitMsMax = 60 * 60_000;

/** The pause before the next failback (guarantee F7 Failback). */
export function nextFailbackWaitMs(options: {
  readonly waitMs: number;
  readonly initialMs: number;
  /** When this server last handed leadership back, monotonic ms, or null. */
  readonly gaveBackMs: number | null;
  readonly nowMs: number;
}): number {
  const { waitMs, initialMs, gaveBackMs, nowMs } = options;
  if (gaveBackMs === null || nowMs - gaveBackMs > failbackLossMs) return initialMs;
  return Math.min(waitMs * 2, Math.max(failbackWaitMsMax, initialMs));
}
