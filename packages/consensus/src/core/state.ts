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
  /** The maximum size of the entries in one append. A single larger entry is still sent, alone. */
  readonly bytesMax: number;
  /** The maximum number of entries in one append. */
  readonly entriesMax: number;
  /**
   * The maximum number of appends in flight (etcd: `MaxInflightMsgs`). The limit is low, so that waiting entries are
   * sent in larger batches.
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
  /**
   * Whether the link is above its high-water mark. No bulk data is sent then, so that heartbeats and votes are not
   * delayed.
   */
  congested: boolean;
  /** When the oldest unanswered request was sent; null if there is none. */
  askedAt: number | null;
  /** The incarnation in the peer's newest vote reply on this link; null: none yet. */
  incarnation: string | null;
  /** The interval of the peer's heartbeats as a leader, if it has announced one. */
  heartbeatMs?: number | undefined;
}

/** The write that the store is performing, with the log's last index, its `resets` and the time when it began. */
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
  /** The index of the last entry that was passed to the store. Invariant: `durableTo` ≤ `savedTo` ≤ the last index. */
  savedTo: number;
  /**
   * The index of the last entry that the store has synced. No entry above it is acknowledged, or counts as the leader's
   * own copy in a quorum.
   */
  durableTo: number;
  /** The snapshot that has replaced the log, until the next write passes it to the store. Otherwise null. */
  resetTo: SnapshotMeta | null;
  /**
   * How often a snapshot has replaced the log. A write that began before a reset proves nothing about the log after it.
   */
  resets: number;
}

/** A configuration: in effect from the moment its entry is appended (thesis 4.1). */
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
   * How the leader sends entries to this follower:
   * - `probe`: one append at a time, until the leader knows where the logs diverge.
   * - `replicate`: appends are pipelined.
   * - `snapshot`: a snapshot is being sent.
   */
  mode: 'probe' | 'replicate' | 'snapshot';
  /**
   * The index up to which the follower's log on disk is known to equal the leader's. It only rises, unless the follower
   * replies under a new incarnation, which resets it to 0.
   */
  match: number;
  /**
   * The index of the next entry to send to this follower. In `replicate` mode it advances as appends are sent, without
   * waiting for their acknowledgement.
   */
  next: number;
  /** The incarnation that acknowledged `match`. Only the configured incarnation counts. */
  incarnation: string;
  /**
   * The leader's latest round when this incarnation first replied in this term. A new incarnation is readmitted as a
   * voter only after the other voters have acknowledged a later round.
   */
  heardRound: number;
  /** Whether a probe is unanswered. While it is, no further append is sent. */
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
  /** The earliest time for the next snapshot transfer, as a backoff after a failed one. */
  snapshotAfter: number;
}

/** The last entry of a log. */
export interface LogEnd {
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/**
 * A lower bound on the log of a new leader. Before the time `until`, this server supports no candidate whose log is
 * less up to date. `until` is Infinity if the bound is a committed entry.
 */
export interface ElectionFloor extends LogEnd {
  readonly until: number;
}

/** A summary of the stored log, for the rollback check. */
export interface StoredLog {
  readonly term: number;
  /** The index of the last entry in the log or in a snapshot. */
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

  /** The highest index that is known to be committed. It never decreases, and never exceeds the log's last index. */
  commit: number;
  /** The index of the last committed entry that `ready` has returned. Invariant: `applied` ≤ `handedOut` ≤ `commit`. */
  handedOut: number;
  applied: number;

  /** Why this server is muted; empty if it is not. */
  mutes: Set<MuteReason>;
  /**
   * Whether the rollback check has passed: the peers' answers prove that this server's disk still has all that it
   * acknowledged to them before its start. Until then, this server neither votes nor acknowledges.
   */
  isProved: boolean;
  /**
   * The term in which the rollback check passed; Infinity until then. Acknowledgements of earlier terms are from before
   * this process started.
   */
  provedTerm: number;
  /** The log on disk when the server started. */
  stored: StoredLog;
  /** The peers that have not answered the rollback check yet. They are asked again even after it has passed. */
  toAsk: Set<PeerId>;
  /** When the rollback check was last sent to them. */
  askedWitnessesAt: number;
  /** The time at which the rollback check stops waiting for all peers, and the answers of a quorum suffice. */
  provingUntil: number;
  /** The latest acknowledgement of each other member, for that member's rollback check. */
  witnessed: Map<PeerId, Acknowledged>;
  electable: boolean;
  disk: 'well' | 'full' | 'failed';
  /** This server's position by rank among the voters, from 0, and their number. */
  position: number;
  positions: number;
  links: Map<PeerId, LinkState>;

  /**
   * When the last message from `leader` arrived. It is -Infinity if none has, if the link has closed, or if the leader
   * has been silent for the minimum election timeout.
   */
  heardAt: number;
  /** When a leader was last known, directly or from another server. */
  leaderKnownAt: number;
  /** Since when no leader has been known. */
  leaderlessSince: number;
  /** The election timer expires `timeoutMs` after `timerFrom`. */
  timerFrom: number;
  timeoutMs: number;
  /**
   * The time until which silent peers cause no election and no step-down, because they may still apply a slow command.
   */
  graceUntil?: number;
  /**
   * After the link to the leader has closed or gone silent, rejected pre-votes are retried until `urgentUntil`. The next
   * retry is due at `askAt`.
   */
  urgentUntil: number;
  askAt: number;
  /**
   * The time until which this pre-candidate rejects the pre-votes of worse ranks with the same log. Its first pre-vote
   * after the loss of a leader sets it.
   */
  precedenceUntil?: number | undefined;
  votes: Map<PeerId, boolean>;
  /**
   * The best-ranked recent pre-vote that was rejected while a leader was known. It may be granted after all if the link
   * to the leader closes.
   */
  refused: { readonly from: PeerId; readonly message: PreVote; readonly at: number } | null;
  /** The current campaign is a leadership transfer. */
  transferCampaign: boolean;
  /**
   * The lower bounds that the history guard derives from the peers' logs. A candidate, this server included, must meet
   * them to get this server's vote.
   */
  floors?: readonly ElectionFloor[];

  /**
   * Follower state: the index up to which the log equals the leader's, the index that was last acknowledged, and
   * whether a reply is due.
   */
  match: number;
  acked: number;
  ackOwed: boolean;

  /** The progress of each other member. Empty unless this server is the leader. */
  peers: Map<PeerId, Progress>;
  /** The index of the no-op entry that began this leader's term. */
  termStart: number;
  /** The number of the leader's latest heartbeat round in this term. `roundAt` is when it began. */
  round: number;
  roundAt: number;
  /** The commit index when the latest round began. A follower with a lower match index lags by more than one round. */
  roundCommit: number;
  /** Pending ReadIndex requests: for each round, the commit index that has to be applied. */
  reads: { round: number; index: number }[];
  /** The highest round whose reads are confirmed: a quorum has acknowledged it, and its commit index is applied. */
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
