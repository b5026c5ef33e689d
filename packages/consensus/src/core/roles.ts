import type { PeerId } from '@lic/interfaces';
import { restartTimer } from './election-timer.ts';
import { invariant } from './invariant.ts';
import { appendEntry, lastIndex, lastTerm } from './log.ts';
import { isVoter } from './membership.ts';
import { send } from './outbox.ts';
import { alignProgress } from './progress.ts';
import type { MuteReason, Raft, RaftState, StepDownReason } from './state.ts';

/** Sets the known leader, which this server may have learned of from another server. */
export function setLeader(state: RaftState, leader: PeerId | null): void {
  if (leader !== state.leader) {
    state.heardAt = Number.NEGATIVE_INFINITY;
    state.graceUntil = Number.NEGATIVE_INFINITY;
  }
  if (leader !== null) state.leaderKnownAt = state.now;
  else if (state.leader !== null) state.leaderlessSince = state.now;
  state.leader = leader;
}

/** Ends the PreVote phase's fast retries and its precedence, because an election has begun or a leader is known. */
export function endFastRetries(state: RaftState): void {
  state.precedenceUntil = undefined;
  state.urgentUntil = Number.NEGATIVE_INFINITY;
  state.askAt = Number.POSITIVE_INFINITY;
}

/**
 * Becomes a follower in `term`. `reason` applies to a leader that steps down. Within a term the vote is kept, since the
 * server could otherwise vote twice.
 */
export function becomeFollower(
  raft: Raft,
  term: number,
  leader: PeerId | null,
  reason: StepDownReason = 'newer-term',
): void {
  const { state } = raft;
  invariant(term >= state.term, `a step back from term ${state.term} to ${term}`);
  if (term > state.term || state.role === 'leader') {
    // Every later leader has all committed entries (leader completeness).
    state.match = state.commit;
    state.acked = 0;
    state.ackOwed = false;
  }
  if (term > state.term) {
    state.term = term;
    state.votedFor = null;
  }
  if (state.role === 'leader') {
    state.stepDownReason = reason;
    state.controlTerm = 0;
    state.peers.clear();
    state.reads = [];
    state.transfer = null;
    state.snapshotsFor = [];
    restartTimer(raft);
  }
  state.role = 'follower';
  state.votes.clear();
  state.transferCampaign = false;
  setLeader(state, leader);
}

/**
 * Becomes the leader of the current term and appends a no-op entry, without which no older entry can be committed (Raft
 * paper, 5.4.2).
 */
export function becomeLeader(raft: Raft): void {
  const { state } = raft;
  state.role = 'leader';
  state.votes.clear();
  state.transferCampaign = false;
  setLeader(state, raft.config.self.id);
  state.round = 0;
  state.roundAt = Number.NEGATIVE_INFINITY;
  state.roundCommit = 0;
  state.reads = [];
  state.readsThrough = 0;
  state.transfer = null;
  invariant(lastTerm(state.log) < state.term, `term ${state.term} has entries before its leader was elected`);
  state.termStart = lastIndex(state.log) + 1;
  state.peers.clear();
  alignProgress(raft);
  const data = raft.config.noopData ?? new Uint8Array(0);
  appendEntry(state.log, { index: state.termStart, term: state.term, kind: 'noop', data });
}

/** Records a message from the leader of `term`. Returns false if that term is over. */
export function onLeaderMessage(raft: Raft, from: PeerId, term: number): boolean {
  const { state } = raft;
  if (term < state.term) {
    send(raft, from, { type: 'newerTerm', term: state.term });
    return false;
  }
  invariant(
    term > state.term || state.role !== 'leader',
    `${from} claims to be the leader of term ${term}, but this server is`,
  );
  if (term > state.term || state.role !== 'follower') becomeFollower(raft, term, from);
  setLeader(state, from);
  state.heardAt = state.now;
  state.timerFrom = state.now;
  // A pre-vote request says that its sender has lost the leader, so the short timeout of a start ends here.
  state.timeoutMs = Math.max(state.timeoutMs, raft.config.timing.electionTimeoutMinMs);
  endFastRetries(state);
  return true;
}

/**
 * Steps down because of a local problem (disk, fencing). Sends `timeoutNow` to the follower with the highest match
 * index, so that no server waits for an election timeout.
 */
export function stepDownAndTransfer(raft: Raft, reason: StepDownReason): void {
  const { state } = raft;
  let best: PeerId | null = null;
  let bestMatch = -1;
  for (const [id, progress] of state.peers) {
    const fit =
      isVoter(state, id, progress.incarnation) &&
      state.now - progress.answeredAt <= raft.config.timing.electionTimeoutMinMs;
    if (fit && progress.match > bestMatch) {
      best = id;
      bestMatch = progress.match;
    }
  }
  if (best !== null) send(raft, best, { type: 'timeoutNow', term: state.term });
  becomeFollower(raft, state.term, null, reason);
}

/** Whether this server neither votes nor acknowledges, and only tracks who the leader is. */
export function isMuted(state: RaftState): boolean {
  return state.mutes.size > 0;
}

/** Stops taking part. Messages that wait for the disk are dropped. */
export function mute(raft: Raft, reason: MuteReason): void {
  const { state } = raft;
  if (state.role === 'leader') stepDownAndTransfer(raft, 'muted');
  else if (state.role !== 'follower') becomeFollower(raft, state.term, state.leader);
  state.held = [];
  state.mutes.add(reason);
}

/** Ends a suspension. */
export function unmute(raft: Raft): void {
  raft.state.mutes.delete('suspended');
  restartTimer(raft);
}
