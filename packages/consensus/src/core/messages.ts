import type { LogEntry, PeerId, SnapshotMeta } from '@lic/interfaces';

/** PreVote: asks whether the receiver would vote for the sender in `term`. Changes no term or vote (thesis 9.6). */
export interface PreVote {
  readonly type: 'preVote';
  /** The sender's term plus one. */
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /**
   * The receiver's incarnation in the sender's configuration. A receiver with another incarnation rejects the request,
   * since its vote would not count (I8).
   */
  readonly target: string;
  /**
   * The sender's position by rank, from 0. If two servers campaign at the same instant, the one with the worse rank
   * waits.
   */
  readonly position: number;
}

/** RequestVote: asks for a vote in `term` (Raft paper, 5.2). */
export interface VoteRequest {
  readonly type: 'vote';
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly target: string;
  /** The sender's incarnation, which has this term on disk. */
  readonly incarnation: string;
  /**
   * This campaign is a leadership transfer (thesis 3.10), so a recent message from the leader is no reason to reject
   * it.
   */
  readonly transfer: boolean;
}

/** The reply to {@link PreVote} or {@link VoteRequest}. */
export interface VoteReply {
  readonly type: 'preVoteReply' | 'voteReply';
  /** The sender's own term. */
  readonly term: number;
  /** The requested term. */
  readonly asked: number;
  readonly granted: boolean;
  /** In a rejection: the sender's current leader, so that the candidate can redirect clients to it. */
  readonly leader: PeerId | null;
  readonly incarnation: string;
}

/**
 * AppendEntries: the entries after `prevIndex`. Without entries it is a probe, or carries the commit index (Raft paper,
 * 5.3).
 */
export interface Append {
  readonly type: 'append';
  readonly term: number;
  readonly prevIndex: number;
  readonly prevTerm: number;
  readonly commit: number;
  /** Whether the receiver must reply even if the message has nothing new. */
  readonly probe: boolean;
  readonly entries: readonly LogEntry[];
}

/**
 * Acknowledges appends: the sender's log on disk equals the leader's up to `match`. One reply answers all appends of
 * one sync.
 */
export interface AppendReply {
  readonly type: 'appendReply';
  readonly term: number;
  readonly match: number;
  readonly incarnation: string;
}

/**
 * Rejects an append: the sender has no entry at `prevIndex` with that term. The hint skips a whole term in one step
 * (Raft paper, 5.3).
 */
export interface AppendRefused {
  readonly type: 'appendRefused';
  readonly term: number;
  readonly prevIndex: number;
  /** The highest index at which the logs may still agree, and the sender's term there. */
  readonly hintIndex: number;
  readonly hintTerm: number;
  readonly incarnation: string;
}

/**
 * A member's acknowledgement in `term`: everything up to `index` is on its disk. `entryTerm` is the term of the entry
 * at `index`, or 0 if unknown.
 */
export interface Acknowledged {
  readonly id: PeerId;
  readonly incarnation: string;
  readonly term: number;
  readonly index: number;
  readonly entryTerm: number;
}

/**
 * The request of the rollback check: a starting server asks a peer what it has acknowledged before, and does not vote
 * until it knows (guarantee M3 Lost disks). The peer is a full voter, not a witness replica.
 */
export interface WitnessQuestion {
  readonly type: 'witnessQuestion';
  readonly term: number;
  readonly incarnation: string;
}

/** The reply to {@link WitnessQuestion}. `known` is null if the peer knows nothing of that incarnation. */
export interface WitnessAnswer {
  readonly type: 'witnessAnswer';
  readonly term: number;
  readonly known: Acknowledged | null;
}

/**
 * A numbered heartbeat round, which also serves ReadIndex and CheckQuorum (guarantee L2 Confirmed
 * heartbeats).
 */
export interface Round {
  readonly type: 'round';
  readonly term: number;
  readonly round: number;
  readonly commit: number;
  /** Each member's latest acknowledgement, so that the others notice if the member restarts with less on its disk. */
  readonly acknowledged: readonly Acknowledged[];
}

/** Acknowledges a round: the sender knows no later term now. */
export interface RoundReply {
  readonly type: 'roundReply';
  readonly term: number;
  readonly round: number;
  readonly incarnation: string;
}

/** The reply to a leader of an older term. */
export interface NewerTerm {
  readonly type: 'newerTerm';
  readonly term: number;
}

/** TimeoutNow: tells the target of a leadership transfer to campaign immediately (thesis 3.10). */
export interface TimeoutNow {
  readonly type: 'timeoutNow';
  readonly term: number;
}

/**
 * InstallSnapshot: one chunk of a snapshot. The driver stores the chunk; for the core it only proves that the leader is
 * alive.
 */
export interface SnapshotChunk {
  readonly type: 'snapshot';
  readonly term: number;
  readonly meta: SnapshotMeta;
  /** The number of this chunk. Chunks are numbered from 0, without gaps. */
  readonly sequence: number;
  /** The CRC-32 of the whole snapshot in the last chunk, and null in all earlier chunks. */
  readonly checksum: number | null;
  readonly data: Uint8Array;
}

/**
 * The receiver has stored the chunks up to `sequence` of the snapshot at `index`. If `ok` is false, it has given up.
 */
export interface SnapshotReply {
  readonly type: 'snapshotReply';
  readonly term: number;
  readonly index: number;
  readonly sequence: number;
  readonly ok: boolean;
}

/** All messages on the peer channel `consensus`. */
export type Message =
  | PreVote
  | VoteRequest
  | VoteReply
  | Append
  | AppendReply
  | AppendRefused
  | Round
  | RoundReply
  | NewerTerm
  | TimeoutNow
  | SnapshotChunk
  | SnapshotReply
  | WitnessQuestion
  | WitnessAnswer;

export interface Outgoing {
  readonly to: PeerId;
  readonly message: Message;
}
