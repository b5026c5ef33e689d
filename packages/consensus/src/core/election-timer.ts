import { heartbeatMsOf, leaderTimeoutMsOf } from '@lic/interfaces/internal';
import type { Raft, RaftState } from './state.ts';

/** Returns the next random number in [0, 1) (mulberry32). The core has no other randomness. */
export function nextRandom(state: RaftState): number {
  state.random = (state.random + 0x6d2b79f5) >>> 0;
  let mixed = state.random;
  mixed = Math.imul(mixed ^ (mixed >>> 15), mixed | 1);
  mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
  return ((mixed ^ (mixed >>> 14)) >>> 0) / 0x1_0000_0000;
}

/**
 * Where this server's timeout lies in the allowed range, from 0 to 1. Each rank has its own part of the range, and a
 * better rank waits less.
 */
function share(state: RaftState): number {
  return (state.position + nextRandom(state)) / Math.max(1, state.positions);
}

/** Restarts the election timer with a new randomized timeout between the minimum and the maximum election timeout. */
export function restartTimer(raft: Raft): void {
  const { electionTimeoutMinMs: minMs, electionTimeoutMaxMs: maxMs } = raft.config.timing;
  raft.state.timerFrom = raft.state.now;
  raft.state.timeoutMs = minMs + (maxMs - minMs) * share(raft.state);
}

/**
 * Restarts the election timer once a vote is on disk, because the messages about that vote leave only then. A candidate
 * waits the maximum election timeout, which is the longest that a voter's write may take.
 */
export function restartTimerAfterVote({ state, config }: Raft): void {
  state.timerFrom = state.now;
  if (state.role === 'candidate') state.timeoutMs = config.timing.electionTimeoutMaxMs;
}

/**
 * Suspends the election timeout and CheckQuorum after a command has blocked this server for longer than the heartbeat
 * interval. The other servers apply the same command, so they get the same time plus one election timeout. Only
 * liveness depends on these timeouts.
 */
export function graceAfterStall({ state, config }: Raft, forMs: number): void {
  if (forMs <= heartbeatMsOf(config.timing)) return;
  // The stall does not count against the disk or the followers, since this server could not read their answers.
  for (const peer of state.peers.values()) peer.answeredAt = Math.min(state.now, peer.answeredAt + forMs);
  if (state.write !== null) state.write = { ...state.write, at: Math.min(state.now, state.write.at + forMs) };
  const isInTouch = state.role === 'leader' || state.heardAt > Number.NEGATIVE_INFINITY;
  if (isInTouch) state.graceUntil = Math.max(graceEnd(state), state.now + forMs + config.timing.electionTimeoutMaxMs);
}

/** The end of the grace that {@link graceAfterStall} has given. */
export function graceEnd(state: RaftState): number {
  return state.graceUntil ?? Number.NEGATIVE_INFINITY;
}

/** When the leader will have been silent for too long, which depends on how often it sends heartbeats. */
export function leaderSilentAt({ state, config }: Raft): number {
  const link = state.leader === null ? undefined : state.links.get(state.leader);
  return state.heardAt + leaderTimeoutMsOf(config.timing, link?.heartbeatMs);
}

/** The time after which a follower forgets a silent leader. */
export function leaderExpiresAt({ state, config }: Raft): number {
  if (state.leader === null) return Number.POSITIVE_INFINITY;
  return Math.max(state.leaderKnownAt + config.timing.electionTimeoutMaxMs, graceEnd(state));
}

/**
 * Starts a short timeout of one to four rounds: before the first election after a start, and after a split vote. A
 * single server does not wait.
 */
export function restartTimerShort(raft: Raft): void {
  const { state, config } = raft;
  state.timerFrom = state.now;
  state.timeoutMs = state.positions === 1 ? 0 : config.timing.roundMs * (1 + 3 * share(state));
}
