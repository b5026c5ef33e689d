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
export { initialState, type RaftStart } from './core/initial-state.ts';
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
export {
  /** @deprecated Import it from `@lic/consensus/harness`. */
  CoreHarness,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  type CoreHarnessOptions,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  CoreNetwork,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  type CoreNetworkOptions,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  type EntryLike,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  entryText,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  type HarnessDisk,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  type HarnessEntry,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  type HarnessMember,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  type HarnessProgress,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  type HarnessSnapshot,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  type HarnessStored,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  harnessEntry,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  harnessLog,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  harnessMembers,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  type InTransit,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  lanTiming,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  type MemberLike,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  type MessageFilter,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  membersText,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  messageText,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  type RestartOptions,
  /** @deprecated Import it from `@lic/consensus/harness`. */
  transitText,
} from './harness/index.ts';
export { isReportFrame } from './history/history-report.ts';
export { type FileLogStoreOptions, fileLogStore } from './log/file-log-store.ts';
export { inspectSegment, type SegmentInspection } from './log/segment-inspection.ts';
export { inspectSnapshot } from './log/snapshot-files.ts';
export { decodeMessage, encodeMessage } from './wire/codec.ts';
export { decodeConfiguration, encodeConfiguration } from './wire/configuration.ts';
