import type { PeerId } from '@lic/interfaces';
import { heartbeatMsOf } from '@lic/interfaces/internal';
import { isDiskStalled } from './election.ts';
import { graceEnd } from './election-timer.ts';
import { lastIndex } from './log.ts';
import { isChanging, isVoter } from './membership.ts';
import { linkTo, send } from './outbox.ts';
import { becomeProbe } from './progress.ts';
import { isQuorumActive, reprobeStalled, sendAppends } from './replication.ts';
import { becomeFollower, stepDownAndTransfer } from './roles.ts';
import { sendRollbackChecks } from './rollback-check.ts';
import { beginDueRound, broadcastRound, sendRound } from './rounds.ts';
import type { Raft } from './state.ts';

/** Handles a tick of the leader: CheckQuorum, the timeout of a leadership transfer, and heartbeats. */
export function tickLeader(raft: Raft): void {
  const { state, config } = raft;
  if (isDiskStalled(raft)) {
    stepDownAndTransfer(raft, 'disk');
    return;
  }
  if (!isChanging(state) && !isVoter(state, config.self.id, config.self.incarnation)) {
    becomeFollower(raft, state.term, null, 'removed');
    return;
  }
  if (state.now >= graceEnd(state) && !isQuorumActive(raft)) {
    becomeFollower(raft, state.term, null, 'no-quorum');
    return;
  }
  if (state.transfer !== null && state.now >= state.transfer.until) {
    state.transfer = null;
    state.transferFailed = true;
  }
  if (state.now >= state.roundAt + heartbeatMsOf(config.timing)) {
    reprobeStalled(raft);
    broadcastRound(raft);
  }
}

/** Sends the heartbeats, appends and `timeoutNow` that are due after the leader's latest inputs. */
export function flushLeader(raft: Raft): void {
  const { state } = raft;
  if (state.round === 0) broadcastRound(raft);
  else beginDueRound(raft);
  for (const [id, progress] of state.peers) sendAppends(raft, id, progress);
  driveTransfer(raft);
}

/**
 * Makes the leader active once the first entry of its term is committed, and everything up to that entry is applied
 * (guarantee F2 Server states).
 */
export function activateLeader(raft: Raft): void {
  const { state } = raft;
  if (state.role === 'leader' && state.controlTerm === 0 && state.applied >= state.termStart)
    state.controlTerm = state.term;
}

/** Begins a leadership transfer. Returns false if this server is not the active leader, or `to` is unknown. */
export function beginTransfer(raft: Raft, to: PeerId): boolean {
  const { state, config } = raft;
  if (state.controlTerm !== state.term || state.transfer !== null || !state.peers.has(to)) return false;
  state.transfer = { to, until: state.now + config.timing.electionTimeoutMaxMs, told: false };
  return true;
}

/**
 * Sends `timeoutNow` once the transferee has the whole log and this server has applied all of it, so that no proposal
 * has an unknown outcome.
 */
function driveTransfer(raft: Raft): void {
  const { state } = raft;
  const { transfer } = state;
  if (transfer === null || transfer.told) return;
  const target = state.peers.get(transfer.to);
  const last = lastIndex(state.log);
  if (target === undefined || !isVoter(state, transfer.to, target.incarnation)) return;
  if (target.match < last || state.commit < last || state.applied < last) return;
  transfer.told = true;
  send(raft, transfer.to, { type: 'timeoutNow', term: state.term });
}

/** Handles a link that came up or closed. Messages that were in flight on it may be lost. */
export function changeLink(raft: Raft, peer: PeerId, up: boolean): void {
  const { state } = raft;
  const link = linkTo(state, peer);
  link.up = up;
  link.congested = false;
  link.askedAt = null;
  link.incarnation = null;
  if (up && state.toAsk.has(peer)) sendRollbackChecks(raft);
  const progress = state.peers.get(peer);
  if (progress === undefined) return;
  // A snapshot that the closed link interrupted continues immediately.
  progress.snapshotAfter = Number.NEGATIVE_INFINITY;
  becomeProbe(progress, progress.match > 0 ? progress.match + 1 : lastIndex(state.log) + 1, state.now);
  if (up && state.round > 0) sendRound(raft, peer);
}
