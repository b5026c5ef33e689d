import type {
  ConfiguredMember,
  ConsensusContext,
  ConsensusState,
  ConsensusStatus,
  LicError,
  LogEntry,
  PeerId,
  StateMachine,
} from '@lic/interfaces';

/** Elects the leader and replicates the log. {@link EngineConsensus} makes it a `Consensus`. */
export interface Engine {
  readonly state: ConsensusState;
  readonly term: number;
  /**
   * The term in which this server is the active leader: it has applied the term's first entry. 0 if it is not, or is
   * fenced.
   */
  readonly controlTerm: number;
  /** The leader as far as this server knows, which may be itself. */
  readonly leader: PeerId | null;
  /** The current members. The array is replaced when they change. */
  readonly members: readonly ConfiguredMember[];
  readonly isChangingMembers: boolean;
  readonly trouble: string | null;
  readonly troubleCause?: ConsensusStatus['troubleCause'];
  /** Why the server is `isolated`, if what it can't reach is something other than its peers. */
  readonly isolatedBecause?: string | undefined;
  progress(): Pick<ConsensusStatus, 'commitIndex' | 'appliedIndex' | 'lastIndex' | 'peers' | 'localLog' | 'histories'>;
  /**
   * The entries after the last applied one; null if some are missing. See `Consensus.unappliedCommands`, which also
   * says what happens without this method.
   */
  unapplied?(): readonly LogEntry[] | null;
  /** Why this server lost leadership last. */
  lossOfControl(): { readonly why: string; readonly isQuorumLost: boolean };
  /** Appends a command on the leader. Returns false if that is not possible; the command is not in the log then. */
  append(command: Uint8Array): boolean;
  /**
   * Requests a read round on the leader. Returns its number, which rises within a term; 0 if a read is not possible.
   */
  read(): number;
  /** Transfers leadership to another member, after everything that was appended before. */
  transfer(to: PeerId): void;
  /** Changes the members, on the leader. Returns the reason for a refusal, or null. */
  changeMembers(members: readonly ConfiguredMember[]): string | null;
  suspend(why: string | null): void;
  setElectable(on: boolean): void;
  /** Stops all work synchronously, then releases its resources. */
  stop(): Promise<void>;
}

/** The events of an engine, in log order. */
export interface EngineEvents<Result> {
  /** Reports that the oldest unsent command is being appended at `index`. From now on it may take effect. */
  onSent(index: number, term: number): void;
  /** The commands from `index` on, and all unsent ones, are certainly not in the log. The server still leads. */
  onRefused?(index: number, error: LicError): void;
  onApplied(entry: LogEntry, result: Result): void;
  /** Read rounds up to this one are confirmed, and the entries that were committed then are applied. */
  onReads(throughRound: number): void;
  /** The leadership transfer has failed. */
  onTransferFailed(why?: string): void;
  /** A property of the engine may have changed. */
  onChange(): void;
}

/** How {@link EngineConsensus} gets its engine. */
export interface EngineSetup<Result> {
  readonly context: ConsensusContext;
  /** The limits for the number and the size of commands in flight. Further proposals fail with `BUSY`. */
  readonly inFlightMax: number;
  readonly inFlightBytesMax: number;
  /** The term that is known before the engine runs. Default 0. */
  readonly term?: number;
  /** Prepares the engine. Resolves with a function that creates it synchronously. */
  open(machine: StateMachine<Result>, events: EngineEvents<Result>): Promise<() => Engine>;
  /** Called at the end, even if there never was an engine. */
  close?(): Promise<void>;
}
