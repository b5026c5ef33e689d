import type { DiskConsensusContext, PeerId } from '@lic/interfaces';
import type { Engine } from '@lic/replication';
import { lastIndex } from '../core/log.ts';
import type { RaftState } from '../core/state.ts';
import type { DiskWriter } from './disk-writer.ts';

type Progress = ReturnType<Engine['progress']>;

export interface ProgressSources {
  readonly now: number;
  readonly timing: DiskConsensusContext['timing'];
  readonly histories: NonNullable<Progress['histories']>;
  readonly refusedLeader: PeerId | undefined;
  readonly writer: DiskWriter;
  /** The commit index in the leader's latest round. */
  readonly leaderCommitIndex: number;
}

/** Describes how far this server and its peers are, for the status. */
export function progressOf(state: RaftState, sources: ProgressSources): Progress {
  const { now, timing, histories, refusedLeader, writer, leaderCommitIndex } = sources;
  return {
    commitIndex: state.commit,
    appliedIndex: state.applied,
    lastIndex: lastIndex(state.log),
    histories: histories.length > 0 ? histories : undefined,
    peers: [...state.peers].map(([id, { incarnation, match, answeredAt }]) => ({
      id,
      incarnation,
      matchIndex: match,
      hasMatchedTerm: match >= state.termStart,
      active: incarnation !== '' && now - answeredAt <= timing.electionTimeoutMaxMs,
    })),
    localLog: {
      isConfirmed: state.isProved,
      leaderCommitIndex,
      refusedLeader,
      writingSinceMs: writer.writingSinceMs,
      lastWrite: writer.lastWrite,
    },
  };
}
