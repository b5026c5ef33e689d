import type { PeerId } from '@lic/interfaces';
import { decodeConfiguration } from '../wire/configuration.ts';
import { invariant, violated } from './invariant.ts';
import { appendEntry, batchEnd, entriesBetween, lastIndex, lastWithTermAtMost, termAt, truncateFrom } from './log.ts';
import {
  adoptConfiguration,
  configuration,
  isVoterIn,
  quorumOf,
  replacedConfiguration,
  revertConfigurations,
} from './membership.ts';
import type { Append, AppendRefused, AppendReply } from './messages.ts';
import { linkTo, send } from './outbox.ts';
import { alignProgress, becomeProbe, noteAnswer } from './progress.ts';
import { becomeFollower, isMuted, onLeaderMessage } from './roles.ts';
import { extendRollbackCheck, noteAcknowledged } from './rollback-check.ts';
import type { AppendLimits, Configuration, Progress, Raft, RaftState } from './state.ts';

/** Default limits of appends. */
export const appendLimits: AppendLimits = { bytesMax: 256 * 1024, entriesMax: 16_384, inFlightMax: 8 };
/** The limit for data in flight to one peer. */
export const appendBytesInFlightMax = 4 * 1024 * 1024;

/** Raises the commit index, which never decreases. */
export function commitTo(state: RaftState, index: number): void {
  if (index <= state.commit) return;
  const { log, role, term } = state;
  if (index > lastIndex(log)) violated(`entry ${index} is committed, but the log ends at ${lastIndex(log)}`);
  if (role === 'leader' && termAt(log, index) !== term)
    violated(`entry ${index} of term ${termAt(log, index)} is committed by counting in term ${term}`);
  state.commit = index;
}

export function onAppend(raft: Raft, from: PeerId, message: Append): void {
  const { state } = raft;
  if (!onLeaderMessage(raft, from, message.term)) return;
  // Entries that can't be stored are ignored; the leader continues without this server.
  if (isMuted(state) || state.disk !== 'well') return;
  const end = message.prevIndex + message.entries.length;
  // The consistency check is skipped below the commit index, where entries equal the leader's. If disks restored from
  // older copies break that rule, the history guard drops the append.
  if (message.prevIndex >= state.commit && termAt(state.log, message.prevIndex) !== message.prevTerm) {
    refuse(raft, from, message);
    return;
  }
  for (const entry of message.entries) {
    if (entry.index <= state.commit) continue;
    if (entry.index <= lastIndex(state.log)) {
      if (termAt(state.log, entry.index) === entry.term) continue;
      invariant(entry.index > state.match, `entry ${entry.index} was found equal to the leader's and now differs`);
      invariant(entry.index > state.commit, `entry ${entry.index} is committed and differs from the leader's`);
      truncateFrom(state.log, entry.index);
      revertConfigurations(state, entry.index);
    }
    appendEntry(state.log, entry);
    if (entry.kind !== 'config') continue;
    const members = decodeConfiguration(entry.data);
    extendRollbackCheck(raft, members);
    adoptConfiguration(state, { index: entry.index, members });
  }
  if (end > state.match) state.match = end;
  if (message.entries.length > 0 || message.probe) state.ackOwed = true;
  commitTo(state, Math.min(message.commit, state.match));
}

/** Removes uncommitted entries that the leader does not have, although it has entries of the same index and term. */
export function discardFrom(raft: Raft, index: number): void {
  const { state } = raft;
  invariant(index > state.commit, `entry ${index} is committed and is to be discarded`);
  if (state.role !== 'follower') becomeFollower(raft, state.term, null);
  truncateFrom(state.log, index);
  revertConfigurations(state, index);
  state.match = Math.min(state.match, index - 1);
  state.acked = Math.min(state.acked, index - 1);
}

function refuse(raft: Raft, from: PeerId, message: Append): void {
  const { log } = raft.state;
  const hintIndex = lastWithTermAtMost(log, message.prevIndex, message.prevTerm);
  send(raft, from, {
    type: 'appendRefused',
    term: raft.state.term,
    prevIndex: message.prevIndex,
    hintIndex,
    hintTerm: Math.max(0, termAt(log, hintIndex)),
    incarnation: raft.config.self.incarnation,
  });
}

/**
 * Acknowledges the entries that are on disk, once the term is on disk too. One reply answers all appends of one sync.
 */
export function acknowledge(raft: Raft): void {
  const { state } = raft;
  if (
    !state.ackOwed ||
    !state.isProved ||
    isMuted(state) ||
    state.role !== 'follower' ||
    state.leader === null ||
    state.saved.term !== state.term
  )
    return;
  const match = Math.min(state.match, state.log.durableTo);
  if (match === state.match) state.ackOwed = false;
  else if (match <= state.acked) return;
  state.acked = match;
  send(raft, state.leader, {
    type: 'appendReply',
    term: state.term,
    match,
    incarnation: raft.config.self.incarnation,
  });
}

/** The peer's progress, if this server leads the term of the reply. */
export function progressFor(
  raft: Raft,
  from: PeerId,
  message: { readonly term: number; readonly incarnation: string },
): Progress | undefined {
  const { state } = raft;
  if (message.term > state.term) becomeFollower(raft, message.term, null);
  if (state.role !== 'leader' || message.term !== state.term) return undefined;
  const progress = state.peers.get(from);
  if (progress !== undefined) noteAnswer(progress, message.incarnation, state.now, state.round);
  return progress;
}

export function onAppendReply(raft: Raft, from: PeerId, message: AppendReply): void {
  const { state } = raft;
  const progress = progressFor(raft, from, message);
  if (progress === undefined || message.match > lastIndex(state.log)) return;
  if (message.match > progress.match) progress.match = message.match;
  const entryTerm = Math.max(0, termAt(state.log, message.match));
  noteAcknowledged(raft, {
    id: from,
    incarnation: message.incarnation,
    term: message.term,
    index: message.match,
    entryTerm,
  });
  progress.movedAt = state.now;
  if (progress.mode === 'snapshot' && progress.match < state.log.baseIndex) return;
  if (progress.mode !== 'replicate') {
    becomeProbe(progress, message.match + 1, state.now);
    progress.mode = 'replicate';
  }
  if (progress.next <= message.match) progress.next = message.match + 1;
  let done = 0;
  while (done < progress.inFlight.length && progress.inFlight[done]!.last <= message.match) {
    progress.inFlightBytes -= progress.inFlight[done]!.bytes;
    done += 1;
  }
  if (done > 0) progress.inFlight.splice(0, done);
  advanceCommit(raft);
}

/** Moves the follower's `next` back, by a whole term at a time. */
export function onAppendRefused(raft: Raft, from: PeerId, message: AppendRefused): void {
  const { state } = raft;
  const progress = progressFor(raft, from, message);
  if (progress === undefined || progress.mode === 'snapshot') return;
  const outdated =
    progress.mode === 'probe' ? message.prevIndex !== progress.next - 1 : message.prevIndex <= progress.match;
  if (outdated) return;
  const common = lastWithTermAtMost(state.log, Math.min(message.hintIndex, message.prevIndex - 1), message.hintTerm);
  becomeProbe(progress, common + 1, state.now);
}

/**
 * The highest value that a quorum has reached, both in the current configuration and in one that is being replaced.
 * `own` is the leader's value.
 */
export function quorumValue(raft: Raft, own: number, reached: (progress: Progress) => number): number {
  const { state } = raft;
  const value = quorumValueIn(raft, configuration(state), own, reached);
  const replaced = replacedConfiguration(state);
  return replaced === null ? value : Math.min(value, quorumValueIn(raft, replaced, own, reached));
}

function quorumValueIn(
  raft: Raft,
  within: Configuration,
  own: number,
  reached: (progress: Progress) => number,
): number {
  const { state, config } = raft;
  const values: number[] = [];
  for (const { id, incarnation, voter } of within.members) {
    if (!voter) continue;
    const progress = state.peers.get(id);
    const reported = id === config.self.id ? config.self.incarnation : progress?.incarnation;
    if (reported !== incarnation || !isVoterIn(within, id, reported)) values.push(0);
    else values.push(progress === undefined ? own : reached(progress));
  }
  values.sort((a, b) => b - a);
  return values[quorumOf(within) - 1] ?? 0;
}

/**
 * Commits the entries that a quorum has on disk. Entries of older terms are committed only together with an entry of
 * this term (Raft paper, 5.4.2).
 */
export function advanceCommit(raft: Raft): void {
  const { state } = raft;
  if (state.role !== 'leader') return;
  const index = quorumValue(raft, state.log.durableTo, (progress) => progress.match);
  if (index <= state.commit || index < state.termStart) return;
  const wasReplacing = replacedConfiguration(state) !== null;
  commitTo(state, index);
  if (wasReplacing) alignProgress(raft);
}

function sendAppend(raft: Raft, to: PeerId, progress: Progress, entriesTo: number, probe: boolean): void {
  const { state } = raft;
  const prevIndex = progress.next - 1;
  const entries = entriesTo > prevIndex ? entriesBetween(state.log, progress.next, entriesTo) : [];
  progress.commitTold = Math.min(state.commit, entriesTo);
  const prevTerm = termAt(state.log, prevIndex);
  send(raft, to, { type: 'append', term: state.term, prevIndex, prevTerm, commit: state.commit, probe, entries });
}

/** Sends a follower the entries that it lacks, as far as its in-flight window (etcd: `Inflights`) allows. */
export function sendAppends(raft: Raft, to: PeerId, progress: Progress): void {
  const { state } = raft;
  const link = linkTo(state, to);
  if (progress.mode === 'snapshot' || !link.up || link.congested) return;
  if (progress.next <= state.log.baseIndex) {
    if (state.snapshot === null || state.now < progress.snapshotAfter) return;
    progress.mode = 'snapshot';
    state.snapshotsFor.push(to);
    return;
  }
  const last = lastIndex(state.log);
  const limits = raft.config.appends ?? appendLimits;
  if (progress.mode === 'probe') {
    if (progress.probing) return;
    const batch = progress.next <= last ? batchEnd(state.log, progress.next, limits).last : last;
    progress.probing = true;
    progress.movedAt = state.now;
    sendAppend(raft, to, progress, batch, true);
    return;
  }
  const { inFlight } = progress;
  while (
    progress.next <= last &&
    inFlight.length < limits.inFlightMax &&
    progress.inFlightBytes < appendBytesInFlightMax
  ) {
    const batch = batchEnd(state.log, progress.next, limits);
    if (inFlight.length === 0) progress.movedAt = state.now;
    sendAppend(raft, to, progress, batch.last, false);
    inFlight.push(batch);
    progress.inFlightBytes += batch.bytes;
    progress.next = batch.last + 1;
  }
  // Appends carry the commit index. Without new entries it is sent alone, so that followers do not lag one round.
  if (inFlight.length === 0 && progress.commitTold < Math.min(state.commit, progress.match)) {
    sendAppend(raft, to, progress, progress.next - 1, false);
  }
}

/**
 * Returns to probing for followers that have acknowledged nothing for an election timeout, since a message was lost.
 */
export function reprobeStalled(raft: Raft): void {
  const { state, config } = raft;
  for (const progress of state.peers.values()) {
    const open = progress.probing || progress.inFlight.length > 0;
    if (open && state.now - progress.movedAt > config.timing.electionTimeoutMaxMs) {
      becomeProbe(progress, progress.mode === 'probe' ? progress.next : progress.match + 1, state.now);
    }
  }
}

/**
 * CheckQuorum: whether a quorum has replied within one election timeout, also in a configuration that is being
 * replaced.
 */
export function isQuorumActive(raft: Raft): boolean {
  const replaced = replacedConfiguration(raft.state);
  return isQuorumActiveIn(raft, configuration(raft.state)) && (replaced === null || isQuorumActiveIn(raft, replaced));
}

function isQuorumActiveIn(raft: Raft, within: Configuration): boolean {
  const { state, config } = raft;
  let active = isVoterIn(within, config.self.id, config.self.incarnation) ? 1 : 0;
  for (const { id, incarnation } of within.members) {
    const progress = state.peers.get(id);
    if (progress === undefined || state.now - progress.answeredAt > config.timing.electionTimeoutMaxMs) continue;
    // A member that has not replied yet counts as active for one election timeout after the election.
    if (isVoterIn(within, id, progress.incarnation === '' ? incarnation : progress.incarnation)) active += 1;
  }
  return active >= quorumOf(within);
}
