import type { ConfiguredMember, ConsensusTiming, LogEntry, Member, PeerId, SnapshotMeta, Vote } from '@lic/interfaces';
import type { Acknowledged, Outgoing, PreVote } from './messages.ts';

/** Constants of a core. */
export interface RaftConfig {
  readonly self: Member;
  readonly timing: ConsensusTiming;
  /** How long a starting server waits for the last peers' answers before it votes. Milliseconds. */
  readonly witnessWaitMs: number;
  readonly appends?: AppendLimits;
}

/** Limits of appends to one peer. */
export interface AppendLimits {
  /** Data of one append in bytes, unless a single entry is larger. */
  readonly bytesMax: number;
  /** Entries of one append. */
  readonly entriesMax: number;
  /** Appends under way. Few, so that entries that wait are sent in larger batches. */
  readonly inFlightMax: number;
}

/** A server's role in the current term. A `preCandidate` asks whether it would win before it starts an election. */
export type RaftRole = 'follower' | 'preCandidate' | 'candidate' | 'leader';

/** Why a leader stepped down. */
export type StepDownReason = 'newer-term' | 'no-quorum' | 'disk' | 'muted' | 'removed';

/**
 * Why a server takes no part: its disk is damaged; the disk is an older copy (`rolledBack`: a peer knows more of this server, I8); it can't apply the log
 * further (`fenced`); or its owner pauses it (`suspended`, the only one that can end).
 */
export type MuteReason = 'damaged' | 'rolledBack' | 'fenced' | 'suspended';

/** The state of the link to a peer. */
export interface LinkState {
  up: boolean;
  /** Above its high-water mark. No bulk data is sent then, so that rounds and votes are not delayed. */
  congested: boolean;
  /** Since when a request is unanswered; null: none is. */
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
  /** The last index that is not in `entries`, and its term. */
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
  /** Its entry; 0 for the configuration that the triad was formed with. */
  readonly index: number;
  readonly members: readonly ConfiguredMember[];
}

export interface InFlightAppend {
  readonly last: number;
  readonly bytes: number;
}

/** A leader's view of one other member. */
export interface Progress {
  /**
   * `probe`: one append at a time, until it is known where the logs diverge. `replicate`: pipelined appends.
   * `snapshot`: one is being sent.
   */
  mode: 'probe' | 'replicate' | 'snapshot';
  /** Its log on disk equals the leader's up to here. */
  match: number;
  /** The next entry to send. */
  next: number;
  /** The incarnation that acknowledged `match`. Only a configured one counts. */
  incarnation: string;
  /** The newest round when this incarnation was first heard in this term. */
  heardRound: number;
  /** In mode `probe`: an append is unanswered. */
  probing: boolean;
  inFlight: InFlightAppend[];
  inFlightBytes: number;
  /** When the oldest of them was sent, or the newest acknowledgement arrived. */
  movedAt: number;
  /** The highest commit index that was sent to it. */
  commitTold: number;
  /** The highest round that it acknowledged in this term. */
  round: number;
  /** When it last answered anything in this term. */
  answeredAt: number;
  /** No snapshot is sent before then, since the last one failed. */
  snapshotAfter: number;
}

/** Summary of a stored log, to find out whether it is an older copy. */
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

  /** Raft's persistent state. `saved` is on disk. */
  term: number;
  votedFor: PeerId | null;
  saved: Vote;
  log: RaftLog;
  configurations: Configuration[];
  /** The newest snapshot on disk. */
  snapshot: SnapshotMeta | null;

  role: RaftRole;
  leader: PeerId | null;
  /** The term in which this server is in control; 0 if it is not. */
  controlTerm: number;
  /** Why it last stepped down; null: never. */
  stepDownReason: StepDownReason | null;

  commit: number;
  /** The last committed entry that `ready` returned. */
  handedOut: number;
  applied: number;

  /** Why it takes no part; empty: it does. */
  mutes: Set<MuteReason>;
  /** Enough peers have answered that the disk is no older copy: this server may vote and acknowledge. */
  isProved: boolean;
  /**
   * The term in which `isProved` became true; Infinity before. Acknowledgements of earlier terms are from before the
   * start.
   */
  provedTerm: number;
  /** The log on disk when the server started. */
  stored: StoredLog;
  /** Peers that have not answered yet what they know of this server, and when they were asked last. */
  toAsk: Set<PeerId>;
  askedWitnessesAt: number;
  /** How long to wait for the last of them. */
  provingUntil: number;
  /** The acknowledgements of other members. */
  witnessed: Map<PeerId, Acknowledged>;
  electable: boolean;
  disk: 'well' | 'full' | 'failed';
  /** This server's position by rank among the voters, from 0, and their number. */
  position: number;
  positions: number;
  links: Map<PeerId, LinkState>;

  /** When `leader` was last heard directly; -Infinity: never, or its link closed. */
  heardAt: number;
  /** When a leader was last known, also from others. */
  leaderKnownAt: number;
  /** Since when no leader has been known. */
  leaderlessSince: number;
  /** The election timer expires `timeoutMs` after `timerFrom`. */
  timerFrom: number;
  timeoutMs: number;
  /** After the leader's link closed: until when refused pre-votes are repeated, and when the next is due. */
  urgentUntil: number;
  askAt: number;
  votes: Map<PeerId, boolean>;
  /** The newest pre-vote that was refused because the leader had been heard. */
  refused: { readonly from: PeerId; readonly message: PreVote; readonly at: number } | null;
  /** The leader asked for the current campaign. */
  transferCampaign: boolean;

  /** Follower state: up to where its log equals the leader's, what it last acknowledged, and whether a reply is due. */
  match: number;
  acked: number;
  ackOwed: boolean;

  /** Leader state. */
  peers: Map<PeerId, Progress>;
  /** The index of the first entry of its term. */
  termStart: number;
  round: number;
  roundAt: number;
  /** The commit index when that round began. A peer with less lags more than one round. */
  roundCommit: number;
  /** Waiting reads: for each round, the commit index that has to be applied. */
  reads: { round: number; index: number }[];
  /** Reads of rounds up to this one are confirmed. */
  readsThrough: number;
  transfer: { readonly to: PeerId; readonly until: number; told: boolean } | null;

  writeId: number;
  write: InFlightWrite | null;
  /** Messages to send once write `after` is done. */
  held: { readonly after: number; readonly out: Outgoing }[];
  outbox: Outgoing[];
  /** Peers that a snapshot is to be sent to. */
  snapshotsFor: PeerId[];
  /** A snapshot to restore the machine from. */
  restore: SnapshotMeta | null;
  /** The newest transfer failed. */
  transferFailed: boolean;
}

/** A core's state with its constants, as its functions take it. */
export interface Raft {
  readonly config: RaftConfig;
  readonly state: RaftState;
}
