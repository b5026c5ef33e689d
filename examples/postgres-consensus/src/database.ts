import { type ConfiguredMember, errorMessage, type LogEntry, type PeerId } from '@lic/interfaces';

/**
 * What the engine needs from a database. Each call is atomic, sees all calls that were answered before it, and is durable
 * once it is answered. A call that rejects may still take effect, even much later.
 */
export interface Database {
  /** Stores the triad's record unless there is one, and returns it. Throws `CONSENSUS_REFUSED` if a retry can't help. */
  join(proposal: Uint8Array): Promise<Uint8Array>;
  read(afterIndex: number): Promise<Page>;
  /**
   * Replaces the lease and appends the entries, if the lease has the expected stamp. Returns whether it did. A repeated
   * swap also succeeds if the lease already has its new stamp, and appends nothing then.
   */
  swap(swap: Swap): Promise<boolean>;
  /**
   * Replaces an older snapshot, and deletes all entries through `compactIndex` except the `noop`s. Does nothing unless
   * the lease has the snapshot's term id and has reached its index.
   */
  save(snapshot: Snapshot, compactIndex: number): Promise<void>;
  load(): Promise<Snapshot>;
  /** Closes the connections, and rejects pending calls. Idempotent. */
  close(): Promise<void>;
}

/** A place in the log. Two logs that contain the same position are equal up to it. */
export interface Position {
  readonly index: number;
  /** The random id of the entry's term. Term numbers would not do, because they repeat after a restore. */
  readonly termId: string;
}

/** Says who leads, and where the log ends. */
export interface Lease extends Position {
  /** A random value that changes with the lease. A counter would repeat after a restore. */
  readonly stamp: string;
  readonly term: number;
  readonly holder: PeerId | null;
  /** The member that the holder asks to take over. */
  readonly successor: PeerId | null;
}

/** The lease of an empty log. */
export const firstLease: Lease = { stamp: '', term: 0, termId: '', index: 0, holder: null, successor: null };

export interface Page {
  readonly lease: Lease;
  /** The text of the newest `noop` at or before `afterIndex`, which is the id of its term. Empty if there is none. */
  readonly termId: string;
  /** The first entries after `afterIndex`, in order. They have gaps where the log is compacted. */
  readonly entries: readonly LogEntry[];
}

export interface Swap {
  readonly expectedStamp: string;
  readonly lease: Lease;
  readonly entries: readonly LogEntry[];
}

export interface Snapshot extends Position {
  readonly members: readonly ConfiguredMember[];
  readonly state: Uint8Array;
}

/** The single errors of a failed call: one for each host that was tried, and one for each address of a host. */
export function causesOf(error: unknown): unknown[] {
  return error instanceof AggregateError ? error.errors.flatMap(causesOf) : [error];
}

/** Why a call failed. */
export function reasonOf(error: unknown): string {
  return causesOf(error).map(errorMessage).join('; ');
}
