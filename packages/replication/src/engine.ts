import type {
  ConfiguredMember,
  ConsensusContext,
  ConsensusState,
  ConsensusStatus,
  LogEntry,
  PeerId,
  StateMachine,
} from '@lic/interfaces';

/** Decides who is in control and what is in the log. {@link EngineConsensus} makes it a `Consensus`. */
export interface Engine {
  readonly state: ConsensusState;
  readonly term: number;
  /** The term in which this server is in control; 0 if it is not, or is fenced. */
  readonly controlTerm: number;
  /** The server in control as far as this one knows, which may be itself. */
  readonly leader: PeerId | null;
  /** The members in force. Another array means other members. */
  readonly members: readonly ConfiguredMember[];
  readonly isChangingMembers: boolean;
  readonly trouble: string | null;
  /** While `isolated`: what can't be reached, unless it is the other servers. */
  readonly isolatedBecause?: string | undefined;
  progress(): Pick<ConsensusStatus, 'commitIndex' | 'appliedIndex' | 'lastIndex' | 'peers'>;
  /** The entries after the last applied one; null if some are missing. See `Consensus.unappliedCommands`. */
  unapplied(): readonly LogEntry[] | null;
  /** Why this server lost control last. */
  lossOfControl(): { readonly why: string; readonly isQuorumLost: boolean };
  /** Appends a command while in control. Returns false if it can't; it is not in the log then. */
  append(command: Uint8Array): boolean;
  /** Requests a read round while in control. Returns its number, which rises within a term; 0 if there can be none. */
  read(): number;
  /** Offers control to another member, after all that was appended before. */
  transfer(to: PeerId): void;
  /** Changes the members while in control. Returns the reason for a refusal, or null. */
  changeMembers(members: readonly ConfiguredMember[]): string | null;
  suspend(why: string | null): void;
  setElectable(on: boolean): void;
  /** Ends all work before it returns, then releases what it holds. */
  stop(): Promise<void>;
}

/** The events of an engine, in log order. */
export interface EngineEvents<Result> {
  /** The oldest command that was not sent yet is in the log at `index`, or on its way there: from now on it may take effect. */
  onSent(index: number, term: number): void;
  onApplied(entry: LogEntry, result: Result): void;
  /** Read rounds up to this one are confirmed, and the entries that were committed then are applied. */
  onReads(throughRound: number): void;
  /** No server accepted the handover. */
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
