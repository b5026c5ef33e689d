/**
 * Raft: a core without input and output, the driver that makes it a `Consensus`, and the durable log beneath it.
 * `packages/consensus/README.md` has the rules.
 *
 * @packageDocumentation
 */
export type { FileSystem, OpenFile, OpenMode } from '@lic/interfaces';
export { MemoryPeerHub, type MemoryPeerHubOptions } from '@lic/replication';
export { nodeFileSystem, type ProcessIdentity } from '@lic/replication/internal';
export { createRaftCore, type RaftCore } from './core/core.ts';
export type { RaftInput, Ready, WriteRequest } from './core/inputs.ts';
export type { MembersAnswer } from './core/membership-change.ts';
export type {
  Acknowledged,
  Append,
  AppendRefused,
  AppendReply,
  Message,
  NewerTerm,
  Outgoing,
  PreVote,
  Round,
  RoundReply,
  SnapshotChunk,
  SnapshotReply,
  TimeoutNow,
  VoteReply,
  VoteRequest,
  WitnessAnswer,
  WitnessQuestion,
} from './core/messages.ts';
export type {
  AppendLimits,
  Configuration,
  ElectionFloor,
  InFlightAppend,
  InFlightWrite,
  LinkState,
  LogEnd,
  MuteReason,
  Progress,
  RaftConfig,
  RaftLog,
  RaftRole,
  RaftState,
  StepDownReason,
  StoredLog,
} from './core/state.ts';
export type { RaftOptions } from './driver/options.ts';
export { raft } from './driver/raft.ts';
export { type FileLogStoreOptions, fileLogStore } from './log/file-log-store.ts';
