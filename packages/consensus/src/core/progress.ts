import type { Member, PeerId } from '@lic/interfaces';
import { lastIndex } from './log.ts';
import { configuration, isVoterIn, quorumOf, replacedConfiguration } from './membership.ts';
import type { Progress, Raft, RaftState } from './state.ts';

/**
 * The initial progress of a follower. The leader assumes that the follower's log equals its own, and probes from there.
 */
export function newProgress(state: RaftState): Progress {
  return {
    mode: 'probe',
    match: 0,
    next: lastIndex(state.log) + 1,
    incarnation: '',
    heardRound: 0,
    probing: false,
    inFlight: [],
    inFlightBytes: 0,
    movedAt: state.now,
    commitTold: 0,
    round: 0,
    answeredAt: state.now,
    snapshotAfter: Number.NEGATIVE_INFINITY,
  };
}

/** Returns to probing, from `next`: the appends in flight were rejected, or may be lost. */
export function becomeProbe(progress: Progress, next: number, now: number): void {
  progress.mode = 'probe';
  progress.next = next;
  progress.probing = false;
  progress.inFlight.length = 0;
  progress.inFlightBytes = 0;
  progress.commitTold = 0;
  progress.movedAt = now;
}

/** Keeps a {@link Progress} for each other member, and for leaving voters that must still agree. */
export function alignProgress(raft: Raft): void {
  const { state } = raft;
  const wanted = new Set<PeerId>();
  for (const { id } of [...configuration(state).members, ...neededToLeave(state)]) {
    if (id === raft.config.self.id) continue;
    wanted.add(id);
    if (!state.peers.has(id)) state.peers.set(id, newProgress(state));
  }
  for (const id of [...state.peers.keys()]) if (!wanted.has(id)) state.peers.delete(id);
}

/**
 * The leaving voters that must still agree, because the remaining voters are no quorum of the replaced configuration.
 * Of two voters, both must agree that one leaves.
 */
function neededToLeave(state: RaftState): readonly Member[] {
  const replaced = replacedConfiguration(state);
  if (replaced === null) return [];
  const voters = replaced.members.filter(({ voter }) => voter);
  const leaving = voters.filter(({ id, incarnation }) => !isVoterIn(configuration(state), id, incarnation));
  return voters.length - leaving.length < quorumOf(replaced) ? leaving : [];
}

/**
 * Records that the peer replied under `incarnation` while `round` was the latest round. Acknowledgements of another
 * incarnation are discarded.
 */
export function noteAnswer(progress: Progress, incarnation: string, now: number, round = 0): void {
  progress.answeredAt = now;
  if (progress.incarnation === incarnation) return;
  progress.incarnation = incarnation;
  progress.heardRound = round;
  progress.match = 0;
  progress.round = 0;
  // The entries were sent to the old incarnation, so it is unknown where the logs diverge.
  if (progress.mode === 'replicate') becomeProbe(progress, progress.next, now);
}
