import type { ConsensusTiming } from './consensus.ts';

/** The interval of this server's heartbeats while it is the leader, ms. */
export function heartbeatMsOf({ heartbeat, roundMs }: ConsensusTiming): number {
  return heartbeat?.intervalMs ?? roundMs;
}

/**
 * How long a follower waits for a silent leader, ms. `leaderHeartbeatMs` is the interval that the leader has announced.
 * A leader that has announced none, or a longer one, gets the full minimum, so that one late heartbeat can't depose it.
 */
export function leaderTimeoutMsOf(timing: ConsensusTiming, leaderHeartbeatMs: number | undefined): number {
  const { heartbeat, electionTimeoutMinMs } = timing;
  if (heartbeat === undefined || leaderHeartbeatMs === undefined) return electionTimeoutMinMs;
  return leaderHeartbeatMs <= heartbeat.intervalMs ? heartbeat.timeoutMs : electionTimeoutMinMs;
}

/** How long a follower waits for a silent leader that has the same timing, ms. */
export function usualLeaderTimeoutMsOf(timing: ConsensusTiming): number {
  return leaderTimeoutMsOf(timing, heartbeatMsOf(timing));
}
