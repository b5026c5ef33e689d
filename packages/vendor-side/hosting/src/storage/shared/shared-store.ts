import type { LogEntry } from '@lic/interfaces';
import type { LogContents, LogSnapshot } from '../customer-log.ts';

/**
 * A database that several hosting processes share. It only stores and compares: `openSharedStorage` makes all decisions.
 *
 * A method that *writes* resolves once its change would survive a failover, and holds no lock while it waits for its
 * caller. If it rejects, the change may still have been made, unless the code is `STORE_FULL`. A method that *reads* may
 * be answered by a primary that was deposed, so no decision about seats rests on a read alone.
 * Errors are `LicError`s with a code `STORE_…`.
 */
export interface SharedStore {
  /** The store's name in messages, without a password. */
  readonly name: string;

  /**
   * Writes the process's row, even if nothing in it changes, and reads the rest in the same transaction. It waits
   * neither for a customer's row nor for a connection that another method uses.
   */
  confirm(request: ConfirmRequest): Promise<Confirmation>;
  /** Writes `hasLostCommits`, if the store is still in this epoch. */
  reportLoss(epoch: StoreEpoch): Promise<void>;
  /** Writes a new store epoch: the store's time, but at least one more than the last. It clears `hasLostCommits`. */
  declareRestore(): Promise<void>;
  /** Writes the state's `ledgerVersion`, unless that is higher already. */
  raiseLedgerVersion(version: number): Promise<void>;

  /** Reads the rows of those of these customers that have one. */
  describe(labels: readonly string[]): Promise<readonly CustomerRow[]>;
  /** Writes takeovers, and returns for each whether it was made. No two of them have the same label. */
  take(takeovers: readonly Takeover[]): Promise<readonly boolean[]>;
  /** Reads those of these customers that have a row, each as it was at one instant. */
  load(labels: readonly string[]): Promise<readonly LoadedCustomer[]>;
  /** Writes changes, and returns for each whether it was made. No two of them have the same token. */
  write(changes: readonly CustomerChange[]): Promise<readonly boolean[]>;
  /**
   * Reads the labels of customers that are in use, whose hold is at most `holdMsMax`, and whose `silentMs` is longer
   * than their hold.
   */
  orphans(query: { readonly holdMsMax: number; readonly countMax: number }): Promise<readonly string[]>;

  /** Reads a part of a usage file. It is shorter at the file's end, and empty if there is no such file. */
  readFile(
    label: string,
    name: string,
    part: { readonly position: number; readonly length: number },
  ): Promise<Uint8Array>;
  /** Reads the names of a customer's usage files that are not empty. */
  listFiles?(label: string): Promise<readonly string[]>;
  /**
   * Writes the removal of usage files if the customer's row has no token, and returns how many it has removed. It
   * changes nothing in that row, and a takeover comes wholly before or after it.
   */
  pruneFiles?(label: string, names: readonly string[], epoch: StoreEpoch): Promise<number>;
  readDocument(key: DocumentKey): Promise<Uint8Array | undefined>;
  /**
   * Writes a document if it has the expected contents, and returns whether it had. Undefined stands for a document that
   * does not exist. A customer may have documents before it has a row.
   */
  swapDocument(key: DocumentKey, expected: Uint8Array | undefined, contents: Uint8Array | undefined): Promise<boolean>;
  /** Reads the labels of all customers that have a log or a document. */
  labels(): AsyncIterable<string>;
  close(): Promise<void>;
}

/**
 * When the store was created or last restored, in whole milliseconds since 1970 by its clock. A takeover or a change is
 * made only in the store epoch that it names, and never while `hasLostCommits` is set. The fields of this type are
 * called `epoch`, but have nothing to do with a session's epoch.
 */
export type StoreEpoch = number;

/** A document of a customer, or with the label null one that all processes share. */
export interface DocumentKey {
  readonly label: string | null;
  readonly name: string;
}

/** What one run of a hosting process says about itself. */
export interface ProcessFacts {
  /** Random, and new at each start and in each store epoch. */
  readonly id: string;
  readonly ledgerVersionMax: number;
  /** Whether it takes further customers. */
  readonly isReady: boolean;
}

export interface ConfirmRequest {
  readonly process: ProcessFacts;
  /** The last `beat` that the process was told; 0 at first. */
  readonly knownBeat: number;
  /** The customers whose rows the answer has. */
  readonly labels: readonly string[];
}

export interface Confirmation {
  /**
   * The counter in the process's row, which is 0 in a new row. The write has raised it by one, unless it was below
   * `knownBeat`. So the evidence of lost commits stays, however often the process asks.
   */
  readonly beat: number;
  readonly state: StoreState;
  readonly customers: readonly CustomerMark[];
}

/** A process counts as running for this long after its last `confirm`, ms. A store may forget it after 30 days. */
export const runningMs = 600_000;

export interface StoreState {
  /** The store's clock, in milliseconds since 1970. */
  readonly nowMs: number;
  readonly epoch: StoreEpoch;
  readonly hasLostCommits: boolean;
  /** The highest ledger version that a customer's server may have; 0 in a new store. */
  readonly ledgerVersion: number;
  /** The other processes that count as running, with the time since their last `confirm`. */
  readonly others: readonly (ProcessFacts & { readonly silentMs: number })[];
}

/** Who has a customer, and how far its log has come. */
export interface CustomerMark {
  readonly label: string;
  /** Counts the takeovers. A customer without a row has the term 0. */
  readonly term: number;
  /** The token of the last takeover; null after a release. */
  readonly token: string | null;
  /** The index of the log's last entry, which the snapshot may cover; 0 if there is none. */
  readonly lastIndex: number;
}

export interface CustomerRow extends CustomerMark {
  /** The process of the last takeover; null after a release. */
  readonly owner: string | null;
  /** The time since the last takeover or release, or since the owner's last `confirm`, whichever is shorter. */
  readonly silentMs: number;
  readonly takenAgoMs: number;
  /** The `contests` of the last takeover. */
  readonly contests: number;
  /** Whether the log may have sessions. A takeover sets it, and a release may clear it. */
  readonly isInUse: boolean;
  /** Whether the log was founded. */
  readonly hasLog: boolean;
}

/** The reclaim timeout of a customer for which no change has named one: that of the default lease. */
export const defaultHoldMs = 361_000;

/** Raises a customer's term by one, if it is `expectedTerm`. */
export interface Takeover {
  readonly label: string;
  readonly epoch: StoreEpoch;
  readonly expectedTerm: number;
  readonly token: string;
  readonly owner: string;
  /** How many takeovers in a row, with this one, were from a process that was alive, and were no failback. */
  readonly contests: number;
}

export interface LoadedCustomer extends CustomerMark {
  /** The record with which the log was founded. */
  readonly record: Uint8Array | undefined;
  /** The entries are in the order of their indexes. */
  readonly contents: LogContents;
  readonly documents: ReadonlyMap<string, Uint8Array>;
  /** The size of each usage file in bytes, by its name. */
  readonly files: ReadonlyMap<string, number>;
}

/** It is made only if the customer's row has this token. */
export interface CustomerChange {
  readonly label: string;
  readonly epoch: StoreEpoch;
  readonly token: string;
  /** The customer's longest hold, in whole milliseconds. Undefined keeps the stored one. */
  readonly holdMs: number | undefined;
  readonly operation: Operation;
}

export type Operation =
  | { readonly kind: 'found'; readonly record: Uint8Array }
  /** It is made only if the first entry follows the row's `lastIndex`. All entries are commands. */
  | { readonly kind: 'append'; readonly entries: readonly LogEntry[] }
  /** Replaces the snapshot, and removes the entries that the new one covers. */
  | { readonly kind: 'compact'; readonly snapshot: LogSnapshot }
  /** Replaces all entries after `lastIndex` with `entries`, which follow it, and sets the row's `lastIndex` to the new end. */
  | { readonly kind: 'cutLog'; readonly lastIndex: number; readonly entries: readonly LogEntry[] }
  | { readonly kind: 'writeDocument'; readonly name: string; readonly contents: Uint8Array }
  /** Creates a usage file, or empties it. */
  | { readonly kind: 'createFile'; readonly name: string }
  /** `position` is the size of the file, which exists. */
  | { readonly kind: 'appendFile'; readonly name: string; readonly position: number; readonly bytes: Uint8Array }
  /** Replaces the file `to`, if there is one. */
  | { readonly kind: 'renameFile'; readonly from: string; readonly to: string }
  | { readonly kind: 'removeFile'; readonly name: string }
  /** Removes the log, the documents and the usage files. The row keeps its term and token, with the `lastIndex` 0. */
  | { readonly kind: 'erase' }
  | { readonly kind: 'release'; readonly isInUse: boolean };
