/** A Raft log entry. `index` and `term` are safe integers from 1. */
export interface LogEntry {
  readonly index: number;
  readonly term: number;
  /** A command of the state machine, the first entry of a term, or a configuration. */
  readonly kind: 'command' | 'noop' | 'config';
  /** The command or configuration. A `noop` is empty, or has the random id of its leader's run. Never changed. */
  readonly data: Uint8Array;
}

/** Raft's persistent term and vote (Raft paper, figure 2). */
export interface Vote {
  readonly term: number;
  /** The member that got the vote in `term`, if any. */
  readonly votedFor: string | null;
}

/** Describes a snapshot. */
export interface SnapshotMeta {
  /** The index of the last entry that the snapshot includes. */
  readonly index: number;
  /** The term of the entry at `index`. */
  readonly term: number;
  /** The configuration in force at `index`, encoded by consensus. */
  readonly config: Uint8Array;
}

/**
 * Damage of a store. Its server does not vote or acknowledge (guarantee I8 No vote after data
 * loss).
 */
export interface StoreDamage {
  readonly file: string;
  /** The position of the damage, in bytes from the file's start. */
  readonly offset: number;
  readonly what: string;
}

/** The part of a damaged log that {@link LogStore.salvage} drops. */
export interface LostEntries {
  /** The highest index that the log is known to have had. It is that of the last kept entry if no loss is known. */
  readonly lastIndex: number;
  /** The dropped entries that can still be read, in order. They have gaps. */
  readonly readable: readonly LogEntry[];
}

/** The contents of a store at the time when it was opened. */
export interface StoreContents {
  readonly vote: Vote;
  /** The newest valid snapshot, if any. */
  readonly snapshot: SnapshotMeta | undefined;
  /** All entries after the snapshot, and possibly some before, in order and without a gap. */
  readonly entries: readonly LogEntry[];
  /** Set if synced data was lost. A torn tail does not count as damage; it is cut off. */
  readonly damage: StoreDamage | undefined;
  /** Where the store has kept a copy of itself before it cut off a torn tail. */
  readonly tornCopy?: string;
  /** The highest index of {@link LogStore.noteCommit} that has reached the disk. Absent if none has. */
  readonly commitIndex?: number;
  /** The latest `history` of {@link LogStore.saveSnapshot}. Absent if there is none, or if it is damaged. */
  readonly history?: Uint8Array;
}

/**
 * One write, in this order. Everything in it becomes durable together or not at all, except that a crash may keep the
 * first entries, which were never acknowledged.
 */
export interface LogWrite {
  /** Replaces term and vote. */
  readonly vote?: Vote;
  /** Entries to append. If the first index exists already, that entry and all after it are replaced. */
  readonly entries?: readonly LogEntry[];
  /** The sync may block the process; see {@link OpenFile.sync}. */
  readonly inPlace?: boolean;
}

/**
 * A durable log with term and vote, snapshots, and one small record for its owner. It has one writer. Calls may
 * overlap: they take effect in order, and all waiting calls share one sync (group commit).
 *
 * Errors:
 * - `STORE_FULL` (no space) and `STORE_BLOCKED` (read-only, too many open files): nothing of the write counts.
 *   Retryable.
 * - `STORE_FAILED` (I/O error, failed sync): final until the store is opened again. If it is retryable, it is unknown
 *   whether the write is on disk, and it may be tried again.
 * - `STORE_CLOSED`.
 *
 * After an error only resolved writes count as durable, and the store accepts no append that would leave a gap.
 */
export interface LogStore {
  /**
   * Opens the store, and creates it if it does not exist. Allowed again after {@link LogStore.close}. Throws
   * `STORE_IN_USE` if another process has it open, `STORE_VERSION` for an unknown format, and the errors above.
   */
  open(): Promise<StoreContents>;
  /** Writes; resolves once it is durable. */
  write(write: LogWrite): Promise<void>;
  /**
   * Records that the entries up to `index`, which are durable, are committed. It costs no sync and never fails. An idle
   * store writes the index at once, so that it survives a killed process; a busy one writes it with its next batch.
   * Without this method a restarted server protects only the entries of its snapshot against another history.
   */
  noteCommit?(index: number): void;
  /**
   * Saves a snapshot durably and atomically. The previous one is kept as a reserve. Does not drop entries: see
   * {@link LogStore.compact}. Refuses a snapshot that is not newer than the newest (`SNAPSHOT_OLD`). `history` (at most
   * 64 KiB) describes the entries that the snapshot replaces, and is made durable first.
   */
  saveSnapshot(meta: SnapshotMeta, chunks: AsyncIterable<Uint8Array>, history?: Uint8Array): Promise<void>;
  /** The newest valid snapshot, in chunks of at most 256 KiB. Its hash is checked before the first one. */
  readSnapshot(): Promise<{ readonly meta: SnapshotMeta; readonly chunks: AsyncIterable<Uint8Array> } | undefined>;
  /** Allows the store to drop entries up to and including `throughIndex`, which the newest snapshot must include. */
  compact(throughIndex: number): Promise<void>;
  /**
   * Drops all entries and starts the log after a snapshot that was received from another server: the next entry has
   * `meta.index + 1`. Called after `saveSnapshot(meta, …)` if the log does not contain `meta.index` with `meta.term`.
   */
  resetTo(meta: SnapshotMeta): Promise<void>;
  /** The owner's record (at most 64 KiB), or undefined. */
  readOwner(): Promise<Uint8Array | undefined>;
  /** Replaces the owner's record durably and atomically. */
  saveOwner(record: Uint8Array): Promise<void>;
  /**
   * Makes a durable copy of everything in the store, which a wipe does not remove. `name` tells copies apart, and is
   * valid in a file name. Returns where the copy is. Of the automatic copies, whose names begin with `aside-`, only the
   * oldest and the newest are kept; others are never removed. If a copy of the same log exists, it takes the place of an
   * automatic one. A failure (`STORE_FULL`, `STORE_BLOCKED`) leaves no partial copy, and does not affect the store.
   */
  keepCopy?(name: string, options?: { readonly isAutomatic?: boolean }): Promise<string>;
  /**
   * Throws `STORE_FULL`, with the disk in its message, unless there is room for {@link LogStore.keepCopy}, or for a
   * recovery: a new owner's record, and a copy and {@link LogStore.salvage} if the store is damaged. Changes nothing.
   */
  checkRoom?(purpose: 'copy' | 'recovery'): Promise<void>;
  /**
   * The paths of the files that were removed or replaced from outside, so that the next {@link LogStore.open} would not
   * find what was written. The store keeps taking writes then. Changes nothing, and rejects if it can't tell.
   */
  lostFiles?(): Promise<readonly string[]>;
  /**
   * Writes the lost files again, so that the next {@link LogStore.open} finds everything. If a log is in their place, it
   * is copied first, and the result says where. A failure (`STORE_FULL`, `STORE_BLOCKED`) does not affect the store.
   */
  rewriteFiles?(): Promise<string | undefined>;
  /**
   * Removes everything. The store is empty and usable then, for example to resync after damage. With `keepsOwner`, the
   * owner's record should stay, also if the wipe is interrupted. A store may ignore that option.
   */
  wipe(options?: { readonly keepsOwner?: boolean }): Promise<void>;
  /**
   * Reduces a damaged store to its intact prefix, and returns what is left. The other entries are lost, so this is only
   * for an operator's `lic recover`, when no other server has them either. A store that has
   * {@link LogStore.lostEntries} appends `commands` in the same atomic step, in a new term.
   */
  salvage(options?: { readonly commands?: readonly Uint8Array[] }): Promise<StoreContents>;
  /** What {@link LogStore.salvage} would drop. Undefined unless the store is damaged. */
  lostEntries?(): LostEntries | undefined;
  /** Finishes pending calls, then closes. Idempotent. */
  close(): Promise<void>;
}
