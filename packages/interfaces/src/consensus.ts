import type { Cause, TroubleCode } from './cause.ts';
import type { LogStore, StoreContents } from './log-store.ts';
import type { Logger } from './logger.ts';
import type { PeerId, PeerNetwork } from './peer-network.ts';
import type { Runtime } from './runtime.ts';
import type { StateMachine } from './state-machine.ts';

/**
 * The state of a server in consensus (guarantee F2 Server states; `forming` comes before consensus
 * starts).
 */
export type ConsensusState = 'standby' | 'candidate' | 'in-control' | 'isolated' | 'learner' | 'fenced';

/** The current state of consensus. It is cheap to get, and may be outdated at once. */
export interface ConsensusStatus {
  readonly state: ConsensusState;
  readonly term: number;
  /** The leader, as far as this server knows. */
  readonly leader: PeerId | null;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastIndex: number;
  /** On a leader: what it knows of each other member. Empty on other servers. */
  readonly peers: readonly ConsensusPeerStatus[];
  /** The members of the configuration in force. */
  readonly members: readonly ConfiguredMember[];
  /** The configuration in force is not committed yet, so no other one can be proposed. */
  readonly isChangingMembers: boolean;
  /**
   * A sentence that says why this server is `learner` or `fenced`, or how its disk failed, with file and offset if
   * known.
   */
  readonly trouble: string | null;
  /** The cause of `trouble`, by which the status chooses its advice. An engine may leave it out. */
  readonly troubleCause?: Cause<TroubleCode> | undefined;
  /**
   * A sentence that says why this server is `isolated`, such as the error of a shared service. Everybody can read it in
   * the status, so it must have no password. Absent in other states.
   */
  readonly isolatedBecause?: string | undefined;
  /** The state of this server's own log. Absent if the engine keeps no log on this server's disk. */
  readonly localLog?: LocalLogStatus;
  /** The connected servers that have committed entries which this server's log can't get by replication. */
  readonly histories?: readonly PeerHistory[] | undefined;
}

/** The state of a server's own log, which decides whether it could vote and acknowledge now. */
export interface LocalLogStatus {
  /** Whether the other servers have confirmed, since this server started, that its log is not an older copy. */
  readonly isConfirmed: boolean;
  /** The commit index in the newest heartbeat from a leader; 0 before the first one. */
  readonly leaderCommitIndex: number;
  /** The leader whose entries this server drops, because that leader lacks entries that this server has committed. */
  readonly refusedLeader?: PeerId | undefined;
  /** When the write that is in flight began, monotonic ms; null if there is none. */
  readonly writingSinceMs: number | null;
  /** The last write that has succeeded, with its sync, monotonic ms; null if there was none. */
  readonly lastWrite: { readonly startedMs: number; readonly endedMs: number } | null;
}

/** How another server's committed entries differ from this server's log (guarantee M3 Lost disks). */
export type PeerHistory =
  /** The two servers have committed different entries after `sharedIndex`, so neither accepts the other's messages. */
  | { readonly id: PeerId; readonly relation: 'other'; readonly sharedIndex: number }
  /** The peer has committed entries that this server lacks, and yet no leader has been elected for some seconds. */
  | { readonly id: PeerId; readonly relation: 'newer' };

/** A leader's view of one other member. */
export interface ConsensusPeerStatus {
  readonly id: PeerId;
  /** The incarnation that the member has named in this term. Empty if it has not answered. */
  readonly incarnation: string;
  /** The highest index that the member is known to have on disk, or with a shared log, to have applied. */
  readonly matchIndex: number;
  /** Whether `matchIndex` has reached an entry of this leader's term. Absent with a shared log. */
  readonly hasMatchedTerm?: boolean;
  /** Whether the member answered within the last election timeout. */
  readonly active: boolean;
}

/** The result of {@link Consensus.propose}: the command is committed and applied here. */
export interface Applied<Result> {
  readonly index: number;
  readonly result: Result;
}

export interface ProposeOptions {
  /** Ends the wait with `UNKNOWN`: the command may still be applied. */
  readonly signal?: AbortSignal;
}

/** Called in order, between the commands that the events belong to. Listeners don't throw. */
export interface ConsensusEvents {
  /** This server won `term`, committed its first entry in it and applied everything before it: it may grant. */
  onControlGained?(term: number): void;
  /** This server lost leadership. Pending proposals fail with `UNKNOWN` or `NOT_IN_CONTROL`. */
  onControlLost?(term: number): void;
  /**
   * One of these has changed: the known leader, the state, the trouble, the members, or whether the members are
   * committed.
   */
  onChange?(status: ConsensusStatus): void;
  /** Called before a deliberate leadership transfer. Clients are sent `moving`. */
  onTransferring?(to: PeerId): void;
  /** After each applied command, on every server, in log order. */
  onApplied?(index: number): void;
}

/**
 * Largest command in bytes; a larger one is `REJECTED`. A license of 10 000 features is one command. The limit is below
 * etcd's default for a request, 1.5 MiB, so that all engines accept the same commands.
 */
export const commandBytesMax = 1_500_000;

/**
 * Replicates a state machine over the members of a triad. Every change of state is a proposal.
 *
 * Each term has at most one leader, and terms rise. A server that was cut off or paused while another became leader
 * commits and confirms nothing more, whatever it believes (I1). A server that missed entries gets them later, or a
 * snapshot if they are compacted.
 *
 * A leader keeps its term while nothing fails, even if nothing is proposed. Once a failure of the store or of a
 * connection has ended, every call is answered, the engine commits again, and no answered command is missing. No outage
 * is too long for that: terms, members and entries never expire. A server reconnects within ten election timeouts
 * after a shared service is back.
 *
 * The servers' wall clocks may differ and jump, which neither deposes a leader nor delays a failover. An engine may
 * refuse proposals under overload, but a burst of any size is answered, and does not keep it from committing.
 *
 * Duties of an engine's storage:
 * - The term is compared in the same atomic step as the write that it permits, not before it.
 * - Commands and snapshots are arbitrary bytes, and come back unchanged.
 * - A snapshot holds the state after exactly the entries up to its index, although commands keep arriving.
 * - The members outlast compaction: a server that restores a snapshot has those that were in force.
 * - A running server whose shared log has lost entries that it has seen is `fenced` until it restarts, and says why.
 *   It commits and confirms nothing more, and its machine keeps its state. That also holds if the log has grown again,
 *   with the same indexes and terms, as it may after a restore from an older copy. Only if a newer snapshot has
 *   replaced the place of the server's last entry may the server restore that snapshot instead.
 *
 * Errors of `propose` and `readBarrier`, which are `LicError`s made by `consensusErrors`:
 * - `REJECTED`: certainly not applied (too large, aborted before the call, stopping).
 * - `UNKNOWN`: may still be applied; a repetition is safe only if the command itself is idempotent (I5).
 * - `NOT_IN_CONTROL`: certainly not applied; `details.leader` is a hint or null.
 * - `NO_QUORUM`: certainly not applied; no majority reachable, or a shared service does not answer.
 * - `BUSY`: certainly not applied; too many proposals are in flight, try again later.
 *
 * If the answer to a write is lost, an engine may find out or resend, or fail with `UNKNOWN`. A command that it has
 * never sent may fail with `UNKNOWN`, or with a code that says "certainly not applied".
 */
export interface Consensus<Result> {
  /**
   * Loads the state on disk into `machine`, and starts to take part. This server can't lead before the state is loaded.
   * Resolves before the first election is decided, even if neither another server nor a shared service can be reached.
   */
  start(machine: StateMachine<Result>): Promise<void>;
  /**
   * Replicates a command and applies it: on every server, in the same order, once. Commands proposed here keep the
   * order of the calls. An answered command is never lost, even if all servers lose power at once. A command has at
   * most {@link commandBytesMax} bytes.
   */
  propose(command: Uint8Array, options?: ProposeOptions): Promise<Applied<Result>>;
  /**
   * Resolves once a quorum has acknowledged, in the current term, a peer round that *began after* this call, and the
   * machine has applied all that was committed then (ReadIndex; guarantee L2 Confirmed heartbeats).
   * One round serves all waiting calls. Fails with `NOT_IN_CONTROL` or `NO_QUORUM`. With a shared log, such a round is
   * a transaction of the service that compares the term.
   */
  readBarrier(options?: ProposeOptions): Promise<void>;
  status(): ConsensusStatus;
  /**
   * The commands in this server's log that the machine has not applied, in order. They may be uncommitted. Null if this
   * server lacks entries that it had or should have: its log is damaged, a snapshot is being restored, or it has not
   * read a shared log to its end yet. A server uses them to refuse administrators whose role they revoke. Without this
   * method it refuses all named administrators while it has unapplied entries and no leader.
   */
  unappliedCommands?(): readonly Uint8Array[] | null;
  /**
   * Transfers leadership to `to` (thesis 3.10): holds proposals back, sends it the whole log, and tells it to campaign.
   * Resolves when another leader is known, and at once if `to` is this server. Throws `TRANSFER_FAILED` while another
   * transfer is in progress, or after one election timeout; this server is still the leader then, and the proposals
   * continue. Throws `NOT_IN_CONTROL` or `NO_QUORUM` if it is not the leader.
   */
  transferControl(to: PeerId): Promise<void>;
  /**
   * Puts another configuration in force (guarantee M4 Members and M3 Lost disks). This server has
   * to stay a voter; to remove it, transfer leadership first. Resolves once committed.
   *
   * If servers have their own disks, it is in force as soon as its entry is appended (thesis 4.1), and only one voter
   * may be added, removed, or get a new incarnation at a time; learners may differ freely. A new voter, also one with a
   * new incarnation, must have caught up. With a shared log, any change is allowed.
   *
   * Errors: `NOT_IN_CONTROL`, `NO_QUORUM`, `UNKNOWN` (the change may still take effect) as for
   * {@link Consensus.propose}; `MEMBERS_REFUSED` (retryable: certainly not in force; the message names what is
   * missing).
   */
  changeMembers(members: readonly ConfiguredMember[]): Promise<void>;
  /**
   * While a reason is set, this server does not vote, acknowledge or apply, and its state is `fenced` with that reason.
   * A leader transfers leadership first. `null` ends the suspension.
   */
  suspend(why: string | null): void;
  /** Adds listeners. */
  on(events: ConsensusEvents): void;
  /**
   * With `false` this server starts no election (drained, clock alarm, stopping) unless nobody else can win. It still
   * votes.
   */
  setElectable(on: boolean): void;
  /**
   * Stops taking part and closes the store. Idempotent. Does not transfer leadership: see
   * {@link Consensus.transferControl}. Pending calls fail with `UNKNOWN` or `REJECTED`, later ones with `REJECTED`.
   * No connection that the engine has opened stays open.
   */
  stop(): Promise<void>;
}

/**
 * A member with the incarnation of its data directory. Votes and acknowledgements count only with both
 * (guarantee I8 No vote after data loss).
 */
export interface Member {
  readonly id: PeerId;
  /**
   * The random id of the member's data directory, created with the data directory and again after damage; 22 characters
   * of base64url.
   */
  readonly incarnation: string;
}

/**
 * A member in a configuration. A member that is not a voter is a learner: it receives the log, but does not count in a
 * quorum.
 */
export interface ConfiguredMember extends Member {
  readonly voter: boolean;
}

/** The incarnation of a member that was absent when the triad formed. No data directory ever has it. */
export const absentIncarnation = 'absent';

/** The first configuration, agreed when the triad formed. */
export interface Formation {
  /** The id of the triad: random, 22 characters of base64url. Peers compare it. */
  readonly instance: string;
  readonly members: readonly Member[];
}

/** The timeouts of a network profile (guarantee F3 Detecting a loss). */
export interface ConsensusTiming {
  /**
   * The unit of the server's waits, such as those of failback and probes, in milliseconds. Without `heartbeat` it is also
   * the interval of a leader's heartbeats, which read barriers do not shorten.
   */
  readonly roundMs: number;
  /** Minimum election timeout in milliseconds. */
  readonly electionTimeoutMinMs: number;
  /** Maximum election timeout in milliseconds. */
  readonly electionTimeoutMaxMs: number;
  /**
   * Detects a silent leader sooner, and leaves all other waits as they are. The leader sends a heartbeat every
   * `intervalMs`. A follower that knows this of its leader waits `timeoutMs` for it instead of `electionTimeoutMinMs`.
   * An engine that ignores this field stays correct.
   */
  readonly heartbeat?: { readonly intervalMs: number; readonly timeoutMs: number } | undefined;
}

/** The context that a server passes to every consensus engine. */
export interface ConsensusContext {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly network: PeerNetwork;
  readonly self: Member;
  readonly formation: Formation;
  readonly timing: ConsensusTiming;
  /** A member's current rank (1 is the primary), which may change with the license. Unknown members rank last. */
  rankOf(member: PeerId): number;
}

/** The context of an engine that keeps the log on the servers' own disks. */
export interface DiskConsensusContext extends ConsensusContext {
  /** The log store. Its owner has already opened it, and got `contents`. Consensus closes it in `stop`. */
  readonly store: LogStore;
  readonly contents: StoreContents;
  /**
   * Set by an operator's `lic recover`: the other servers are permanently lost. Before this server takes part, an entry
   * in a new term makes it the only member.
   */
  readonly isRecovering?: boolean;
}

/** The result of `raft(options)`: the application chooses the engine, the server passes the context. */
export type ConsensusFactory = <Result>(context: DiskConsensusContext) => Consensus<Result>;

/** The incarnation of all members if the log is in a shared service, since they have no data that they could lose. */
export const sharedIncarnation = 'shared';

export interface SharedJoin {
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Becomes the triad's record if there is none yet: opaque bytes, at most 64 KiB. */
  readonly proposal: Uint8Array;
  /** If it aborts, the promise rejects with its reason, and the call's connections are closed. */
  readonly signal: AbortSignal;
  /** Called whenever the reason for waiting changes, with a sentence for status and log, and perhaps its cause. */
  onWaiting(reason: string, cause?: Cause<TroubleCode>): void;
}

/**
 * The result of `etcd(options)`: an engine whose log is in a shared service, which replicates it. Servers then have no
 * log of their own, and any number of the servers that the license names may run.
 */
export interface SharedConsensus {
  /**
   * Reads the triad's record from the service. The first server creates it from its `proposal`, and all get the same
   * bytes forever. Waits while the service can't be reached, and reports that. Rejects with `CONSENSUS_REFUSED` if
   * waiting can't help: wrong password, another format.
   */
  join(join: SharedJoin): Promise<Uint8Array>;
  /**
   * Creates the engine for one run of a server. Every member's incarnation is {@link sharedIncarnation}. Each voter may
   * become leader, even alone. Other servers apply the log as well, and so learn when they become voters. `formation`
   * names the voters until the log does.
   */
  create<Result>(context: ConsensusContext): Consensus<Result>;
}
