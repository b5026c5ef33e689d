import type { ConfiguredMember, ConsensusTiming, LogEntry, Member, PeerId, SnapshotMeta, Vote } from '@lic/interfaces';
import type { Acknowledged, Outgoing, PreVote } from './messages.ts';

/** Constants of a core. */
export interface RaftConfig {
  readonly self: Member;
  readonly timing: ConsensusTiming;
  /** How long the rollback check of a starting server waits for the last peers' answers. Milliseconds. */
  readonly witnessWaitMs: number;
  readonly appends?: AppendLimits;
  /** The data of the no-op entries that this server appends as the leader. Default: none. */
  readonly noopData?: Uint8Array;
}

/** Limits of appends to one peer. */
export interface AppendLimits {
  /** Data of one append in bytes, unless a single entry is larger. */
  readonly bytesMax: number;
  /** Entries of one append. */
  readonly entriesMax: number;
  /**
   * The appends in flight (etcd: `MaxInflightMsgs`). The limit is low, so that waiting entries are sent in larger
   * batches.
   */
  readonly inFlightMax: number;
}

/**
 * A server's role in the current term. A `preCandidate` is in the PreVote phase: it asks whether it would win before it
 * starts an election.
 */
export type RaftRole = 'follower' | 'preCandidate' | 'candidate' | 'leader';

/** Why a leader stepped down. */
export type StepDownReason = 'newer-term' | 'no-quorum' | 'disk' | 'muted' | 'removed';

/**
 * Why a server neither votes nor acknowledges:
 * - `damaged`: its disk is damaged.
 * - `rolledBack`: its disk is an older copy, which lacks something that the server has acknowledged to a peer (I8).
 * - `fenced`: it can't apply the log any further.
 * - `suspended`: the application has paused it. This is the only reason that can end.
 */
export type MuteReason = 'damaged' | 'rolledBack' | 'fenced' | 'suspended';

/** The state of the link to a peer. */
export interface LinkState {
  up: boolean;
  /** The link is above its high-water mark. No bulk data is sent then, so that heartbeats and votes are not delayed. */
  congested: boolean;
  /** When the oldest unanswered request was sent; null if there is none. */
  askedAt: number | null;
  /** The incarnation in the peer's newest vote reply on this link; null: none yet. */
  incarnation: string | null;
}

export interface InFlightWrite {
  readonly id: number;
  readonly vote: Vote | null;
  readonly last: number;
  readonly resets: number;
  readonly at: number;
}

/** The log in memory: everything after `baseIndex`. A snapshot includes what comes before. */
export interface RaftLog {
  /** The index and term of the entry before the first of `entries`. */
  baseIndex: number;
  baseTerm: number;
  entries: LogEntry[];
  /** The last entry that was passed to the store. */
  savedTo: number;
  /** The last entry that the store reported to be on disk. */
  durableTo: number;
  /** The log was replaced by this snapshot, and the store has not been told yet. */
  resetTo: SnapshotMeta | null;
  /** Counts resets. A write that began before a reset proves nothing about the log after it. */
  resets: number;
}

/** A configuration: in force from the moment its entry is appended (thesis 4.1). */
export interface Configuration {
  /** The index of its entry; 0 for the configuration that the triad was formed with. */
  readonly index: number;
  readonly members: readonly ConfiguredMember[];
}

export interface InFlightAppend {
  readonly last: number;
  readonly bytes: number;
}

/** A follower's progress, as the leader sees it. Like etcd's `tracker.Progress`. */
export interface Progress {
  /**
   * - `probe`: one append at a time, until the leader knows where the logs diverge.
   * - `replicate`: appends are pipelined.
   * - `snapshot`: a snapshot is being sent.
   */
  mode: 'probe' | 'replicate' | 'snapshot';
  /** The follower's log on disk equals the leader's up to this index. */
  match: number;
  /** The next entry to send. */
  next: number;
  /** The incarnation that acknowledged `match`. Only the configured incarnation counts. */
  incarnation: string;
  /** The latest round at the time of this incarnation's first reply in this term. */
  heardRound: number;
  /** In mode `probe`: an append is unanswered. */
  probing: boolean;
  inFlight: InFlightAppend[];
  inFlightBytes: number;
  /** When the oldest append in flight was sent, or the latest acknowledgement arrived. */
  movedAt: number;
  /** The highest commit index that was sent to the follower. */
  commitTold: number;
  /** The highest round that the follower has acknowledged in this term. */
  round: number;
  /** When the follower last replied in this term. CheckQuorum reads it. */
  answeredAt: number;
  /** No snapshot is sent before this time, because the last transfer failed. */
  snapshotAfter: number;
}

/** The last entry of a log. */
export interface LogEnd {
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** No log that is less up to date than this one is elected until `until`, which is Infinity for a committed entry. */
export interface ElectionFloor extends LogEnd {
  readonly until: number;
}

/** A summary of the stored log, for the rollback check. */
export interface StoredLog {
  readonly term: number;
  /** The last entry in the log or in a snapshot. */
  readonly last: number;
  /** The first index of each term, rising. Nothing is known of earlier indexes. */
  readonly terms: readonly { readonly from: number; readonly term: number }[];
}

/** The state of a core: plain data that can be cloned and compared. */
export interface RaftState {
  /** Time of the newest input. Monotonic milliseconds. */
  now: number;
  /** State of the random number generator. */
  random: number;

  /** Raft's persistent state (etcd: `HardState`). `saved` is the version on disk. */
  term: number;
  votedFor: PeerId | null;
  saved: Vote;
  log: RaftLog;
  configurations: Configuration[];
  /** The newest snapshot on disk. */
  snapshot: SnapshotMeta | null;

  role: RaftRole;
  leader: PeerId | null;
  /**
   * The term in which this server is the active leader, or 0. A leader is active, which users call "in control", once
   * it has applied the first entry of its term.
   */
  controlTerm: number;
  /** Why this server last stepped down; null if it never has. */
  stepDownReason: StepDownReason | null;

  commit: number;
  /** The last committed entry that `ready` returned. */
  handedOut: number;
  applied: number;

  /** Why this server is muted; empty if it is not. */
  mutes: Set<MuteReason>;
  /** The rollback check has passed, so this server may vote and acknowledge. */
  isProved: boolean;
  /**
   * The term in which the rollback check passed; Infinity until then. Acknowledgements of earlier terms are from before
   * this process started.
   */
  provedTerm: number;
  /** The log on disk when the server started. */
  stored: StoredLog;
  /** The peers that have not answered the rollback check yet, and when they were last asked. */
  toAsk: Set<PeerId>;
  askedWitnessesAt: number;
  /** Until when the rollback check waits for the last of those peers. */
  provingUntil: number;
  /** The latest acknowledgement of each other member, for that member's rollback check. */
  witnessed: Map<PeerId, Acknowledged>;
  electable: boolean;
  disk: 'well' | 'full' | 'failed';
  /** This server's position by rank among the voters, from 0, and their number. */
  position: number;
  positions: number;
  links: Map<PeerId, LinkState>;

  /** When the last message from `leader` arrived; -Infinity if none has, or its link has closed. */
  heardAt: number;
  /** When a leader was last known, directly or from another server. */
  leaderKnownAt: number;
  /** Since when no leader has been known. */
  leaderlessSince: number;
  /** The election timer expires `timeoutMs` after `timerFrom`. */
  timerFrom: number;
  timeoutMs: number;
  /** Until then the others' silence is expected, because they may still apply a long command. */
  graceUntil?: number;
  /** After the leader's link closed: until when refused pre-votes are repeated, and when the next is due. */
  urgentUntil: number;
  askAt: number;
  votes: Map<PeerId, boolean>;
  /** The latest pre-vote that was rejected because of a recent message from the leader. */
  refused: { readonly from: PeerId; readonly message: PreVote; readonly at: number } | null;
  /** The current campaign is a leadership transfer. */
  transferCampaign: boolean;
  /** The logs of peers, as far as this server takes them into account before it votes, also for itself. */
  floors?: readonly ElectionFloor[];

  /**
   * Follower state: the index up to which the log equals the leader's, the index that was last acknowledged, and
   * whether a reply is due.
   */
  match: number;
  acked: number;
  ackOwed: boolean;

  /** Leader state. */
  peers: Map<PeerId, Progress>;
  /** The index of the no-op entry that began this leader's term. */
  termStart: number;
  round: number;
  roundAt: number;
  /** The commit index when the latest round began. A follower with a lower match index lags by more than one round. */
  roundCommit: number;
  /** Pending ReadIndex requests: for each round, the commit index that has to be applied. */
  reads: { round: number; index: number }[];
  /** Reads that wait for this round, or an earlier one, are confirmed. */
  readsThrough: number;
  transfer: { readonly to: PeerId; readonly until: number; told: boolean } | null;

  writeId: number;
  write: InFlightWrite | null;
  /** Messages to send once write `after` is done. */
  held: { readonly after: number; readonly out: Outgoing }[];
  outbox: Outgoing[];
  /** Peers that a snapshot is to be sent to. */
  snapshotsFor: PeerId[];
  /** A snapshot to restore the state machine from. */
  restore: SnapshotMeta | null;
  /** The latest leadership transfer has failed. */
  transferFailed: boolean;
}

/** A core's state with its constants, as its functions take it. */
export interface Raft {
  readonly config: RaftConfig;
  readonly state: RaftState;
}
