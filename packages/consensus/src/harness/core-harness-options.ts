import type { ConsensusTiming, LogEntry, PeerId, SnapshotMeta, Vote } from '@lic/interfaces';
import type { AppendLimits, Progress, RaftState } from '../core/state.ts';

/** A member of a configuration. A name alone stands for a voter with the incarnation `<name>-1`. */
export interface HarnessMember {
  readonly id: PeerId;
  /**
   * The incarnation of its data directory (guarantee I8 No vote after data loss). Default `<id>-1`.
   */
  readonly incarnation?: string;
  /** `false`: a learner, which receives the log but does not vote or count. Default `true`. */
  readonly voter?: boolean;
}

export type MemberLike = PeerId | HarnessMember;

export interface HarnessEntry {
  readonly term: number;
  /** The kind of entry. Default: `config` if `members` is set, otherwise `command`. */
  readonly kind?: LogEntry['kind'];
  /** A command's text. Default `<term>.<index>`, so that logs are easy to compare. */
  readonly data?: string;
  /** The members of a configuration, which is active from this entry on, committed or not. */
  readonly members?: readonly MemberLike[];
}

/** One entry of a log; a number is the term of a command. */
export type EntryLike = number | HarnessEntry;

/** A snapshot that a server holds. */
export interface HarnessSnapshot {
  /** The last entry that it includes, and that entry's term. */
  readonly index: number;
  readonly term: number;
  /** The active configuration there. Default: the first one. */
  readonly members?: readonly MemberLike[];
  /** The commands that the state machine had applied. Default: none. */
  readonly commands?: readonly string[];
}

/** A leader's view of another member's progress. Defaults are those after an election. */
export type HarnessProgress = Partial<
  Pick<Progress, 'mode' | 'match' | 'next' | 'incarnation' | 'probing' | 'inFlight' | 'round' | 'commitTold'>
>;

/** The disk contents of a restarted server. */
export interface HarnessStored {
  readonly vote: Vote;
  readonly entries: readonly LogEntry[];
  readonly snapshot?: SnapshotMeta | undefined;
}

/** The state of a core. Defaults are those of a server that was just formed. */
export interface CoreHarnessOptions {
  /** This server. Default `a`. */
  readonly id?: PeerId;
  /** The first configuration, in order of rank. Default `a`, `b`, `c`. */
  readonly members?: readonly MemberLike[];
  /** This server's incarnation. Default: the one in `members`, else `<id>-1`. Another one makes it a learner. */
  readonly incarnation?: string;

  /** Raft's persistent state (Raft paper, figure 2). Default term 0, no vote, no entries; all of it is on disk. */
  readonly term?: number;
  readonly votedFor?: PeerId | null;
  /** The log's entries, from index 1 or after `snapshot`. */
  readonly log?: readonly EntryLike[];
  /** The log begins after this snapshot. */
  readonly snapshot?: HarnessSnapshot;
  /** Entries up to this index are on disk; later ones were not passed to the store yet. Default: all. */
  readonly durable?: number;
  /** The commit index. Default: the snapshot's index, else 0. */
  readonly commit?: number;
  /** The highest applied index. Default: the commit index. */
  readonly applied?: number;

  /**
   * The server's role in `term`. Default `follower`. A `leader` without an entry of `term` in its log was just elected,
   * and appends the term's first entry, which is not stored yet. A `candidate` has voted for itself.
   */
  readonly role?: 'follower' | 'preCandidate' | 'candidate' | 'leader';
  /** The leader from which a follower received a message at `heardAt`. */
  readonly leader?: PeerId;
  /** When the last message from the leader arrived, in milliseconds. Default `now`. */
  readonly heardAt?: number;
  /** The votes that a candidate has received, without its own. */
  readonly votes?: Readonly<Record<PeerId, boolean>>;
  /** A leader's view of the others' progress. */
  readonly progress?: Readonly<Record<PeerId, HarnessProgress>>;

  /**
   * The disk contents of a restarted server; in place of `term`, `votedFor`, `log`, `snapshot`, `durable`, `commit` and
   * `applied`.
   */
  readonly stored?: HarnessStored;
  /**
   * A complete state, such as a clone of another core's. Replaces everything above but `id`, `members` and
   * `incarnation`.
   */
  readonly state?: RaftState;

  /** Default profile `lan`: rounds every 100 ms, election timeouts of 500 to 1000 ms. */
  readonly timing?: ConsensusTiming;
  /** Limits of appends. Default: 256 KiB, 16 384 entries, 8 in flight. */
  readonly appends?: AppendLimits;
  /** Fixes all election timeouts, also the first one, for every rank. Milliseconds. */
  readonly electionTimeoutMs?: number;
  /**
   * `false`: the harness grants each pre-vote, so that elections begin with votes, as in the Raft paper. Default
   * `true`.
   */
  readonly preVote?: boolean;
  /**
   * `false`: a leader stays leader without answers, and votes depend on term and log only, even after a recent message
   * from a leader, as in the Raft paper. Default `true`.
   */
  readonly checkQuorum?: boolean;
  /**
   * The server has just started, and runs its rollback check before it votes. Default `false`: the check has passed.
   */
  readonly isStarting?: boolean;
  /** How long the rollback check waits for the last answers. Milliseconds; default 10 s. */
  readonly witnessWaitMs?: number;

  /** Monotonic milliseconds. Default 0. */
  readonly now?: number;
  /** Seed of the random parts of election timeouts. Default 1. */
  readonly seed?: number;
  /** `instant`: writes are on disk immediately. `manual`: when `finishWrite` is called. Default `instant`. */
  readonly disk?: 'instant' | 'manual';
  /**
   * `auto`: snapshots are sent as one message, and are stored and acknowledged by the receiver. `manual`: they appear
   * in `wishes`. Default `manual` for a single harness, `auto` in a `CoreNetwork`.
   */
  readonly snapshots?: 'auto' | 'manual';
  /** Called with a line for everything that the core does. */
  readonly trace?: (line: string) => void;
}

/** How a server restarts. Defaults are its current values. */
export interface RestartOptions extends CoreHarnessOptions {
  /** How many parts of an unfinished write are on disk: first the vote, then the entries in order. Default 0. */
  readonly parts?: number;
  /**
   * Whether the server's data directory was lost. Also set another `incarnation`, since the old one has forgotten its
   * promises (guarantee I8 No vote after data loss).
   */
  readonly isEmptied?: boolean;
  /** `lic recover`: the others are lost permanently, and this server becomes the only member. */
  readonly isRecovering?: boolean;
}
