import type { PeerId } from '@lic/interfaces';
import { heartbeatMsOf } from '@lic/interfaces/internal';
import { invariant } from './invariant.ts';
import { quorumSize } from './membership.ts';
import type { Round, RoundReply } from './messages.ts';
import { send } from './outbox.ts';
import { commitTo, progressFor, quorumValue } from './replication.ts';
import { isMuted, onLeaderMessage } from './roles.ts';
import { acknowledgedByAll, noteAcknowledged } from './rollback-check.ts';
import type { Raft, RaftState } from './state.ts';

/**
 * Broadcasts the next heartbeat round, which also confirms pending reads (guarantee L2 Confirmed
 * heartbeats).
 */
export function broadcastRound(raft: Raft): void {
  const { state } = raft;
  state.round += 1;
  state.roundAt = state.now;
  state.roundCommit = state.commit;
  for (const id of state.peers.keys()) sendRound(raft, id);
}

export function sendRound(raft: Raft, to: PeerId): void {
  const { state } = raft;
  send(raft, to, {
    type: 'round',
    term: state.term,
    round: state.round,
    commit: state.commit,
    acknowledged: acknowledgedByAll(raft),
  });
}

/**
 * Acknowledges a heartbeat round. The reply needs no disk write: it only says that this server knows no newer term now.
 */
export function onRound(raft: Raft, from: PeerId, message: Round): void {
  const { state } = raft;
  if (!onLeaderMessage(raft, from, message.term)) return;
  for (const about of message.acknowledged) noteAcknowledged(raft, about);
  // A server that may have forgotten a newer term must not say that it knows none.
  if (!state.isProved || isMuted(state) || state.disk !== 'well') return;
  commitTo(state, Math.min(message.commit, state.match));
  send(raft, from, {
    type: 'roundReply',
    term: state.term,
    round: message.round,
    incarnation: raft.config.self.incarnation,
  });
}

export function onRoundReply(raft: Raft, from: PeerId, message: RoundReply): void {
  const progress = progressFor(raft, from, message);
  if (progress === undefined || message.round > raft.state.round) return;
  if (message.round > progress.round) progress.round = message.round;
}

/**
 * ReadIndex (thesis 6.4): records the commit index for a read. Returns the round that will confirm the read, which has
 * not begun yet; 0 if this server is not the active leader.
 */
export function requestReadIndex(raft: Raft): number {
  const { state } = raft;
  if (state.role !== 'leader' || state.controlTerm !== state.term) return 0;
  const round = state.round + 1;
  const newest = state.reads[state.reads.length - 1];
  if (newest?.round === round) newest.index = state.commit;
  else {
    invariant(
      newest === undefined || newest.round < round,
      `a read for round ${round} behind one for ${newest?.round}`,
    );
    state.reads.push({ round, index: state.commit });
  }
  return round;
}

/** Begins the round that reads wait for, if it is due. */
export function beginDueRound(raft: Raft): void {
  if (hasPendingReads(raft.state) && raft.state.now >= nextRoundAt(raft)) broadcastRound(raft);
}

/**
 * When the leader's next heartbeat round is due. A single server needs no replies, so it confirms reads immediately.
 */
export function nextRoundAt({ state, config }: Raft): number {
  return hasPendingReads(state) && quorumSize(state) === 1 ? state.now : state.roundAt + heartbeatMsOf(config.timing);
}

/** Whether reads wait for a round that has not begun. */
function hasPendingReads({ reads, round }: RaftState): boolean {
  const newest = reads[reads.length - 1];
  return newest !== undefined && newest.round > round;
}

/** Confirms reads whose round a quorum acknowledged and whose commit index is applied. */
export function confirmReads(raft: Raft): void {
  const { state } = raft;
  if (state.reads.length === 0) return;
  const confirmed = quorumValue(raft, state.round, (progress) => progress.round);
  invariant(confirmed <= state.round, `round ${confirmed} is confirmed, and ${state.round} is the newest`);
  while (state.reads.length > 0) {
    const { round, index } = state.reads[0]!;
    if (round > confirmed || index > state.applied) return;
    state.readsThrough = round;
    state.reads.shift();
  }
}
