import type { FileSystem, SharedConsensus } from '@lic/interfaces';
import type { CustomerLog, LogAmendment, Salvage } from './customer-log.ts';

/** Where a hosting process keeps its customers. It holds no memory, timer or file descriptor for one that sleeps. */
export interface HostingStorage {
  /** The storage's name in messages. */
  readonly name: string;
  /**
   * When a process noticed that this storage is a copy or was restored, in milliseconds since 1970, or else when the
   * storage was created, since an empty one may replace one that was lost. Leases from before may still run. In a
   * shared storage, another process may change the value at any time.
   */
  readonly lossNoticedAtMs: number;
  /** Absent if only one process at a time has the storage. */
  readonly sharing?: Sharing;
  /** Reads a small document of the process, such as its mark of time. Undefined if there is none. */
  read(document: string): Promise<Uint8Array | undefined>;
  /** Replaces such a document, durably and atomically. */
  write(document: string, contents: Uint8Array): Promise<void>;
  /** Refers to one customer's data. The call creates nothing. */
  customer(label: string): StoredCustomer;
  /** Makes this process the only one that may run a customer's server. The caller has no other tenure of it. */
  take(label: string, holder: TenureHolder): Promise<Tenure | TakeRefusal>;
  /** The labels of all customers that have data. */
  labels(): AsyncIterable<string>;
  /**
   * Removes usage files of a customer, and resolves to their number. It removes none while any process has taken the
   * customer, and a takeover waits for it. Without this method, only running servers delete old files.
   */
  pruneUsage?(label: string, choose: UsageFileChoice): Promise<number>;
  close(): Promise<void>;
}

/** Chooses the usage files to remove. It is not shown an empty file, as a crash may leave one at the record's end. */
export type UsageFileChoice = (names: readonly string[]) => readonly string[];

/** A storage that only one process has, so that all of a customer's data can be used without a takeover. */
export interface ExclusiveStorage extends HostingStorage {
  customer(label: string): CustomerStorage;
}

/** What any process may do with a customer's data, whichever of them runs its server. */
export interface StoredCustomer {
  /** Reads a small document, such as the office's last answer. Undefined if there is none. */
  read(document: string): Promise<Uint8Array | undefined>;
  /**
   * Changes a document atomically, and resolves once that is durable. If another process has changed the document
   * meanwhile, `change` is called again. It returns undefined to leave the document as it is.
   */
  update(document: string, change: DocumentChange): Promise<void>;
  /** Whether a server of this customer has ever run on this storage. */
  hasLog(): Promise<boolean>;
}

/** Computes a document's next contents from the stored ones. */
export type DocumentChange = (stored: Uint8Array | undefined) => Uint8Array | undefined;

/** One customer's part of a {@link HostingStorage}, for the process that has taken it. */
export interface CustomerStorage extends StoredCustomer {
  /** Replaces a document, durably and atomically. */
  write(document: string, contents: Uint8Array): Promise<void>;
  /** The customer's log and snapshot, as the engine of a single server. Stopping the server releases its resources. */
  consensus(): SharedConsensus;
  /** The same log, for work on it while the server is stopped. */
  readonly log: CustomerLog;
  /** Cuts a damaged log back to its readable part. Throws `STORE_IN_USE` while the customer's server runs. */
  salvageLog(amend?: LogAmendment): Promise<Salvage>;
  /** Removes the log, the documents and the usage record. Throws `STORE_IN_USE` while the customer's server runs. */
  erase(): Promise<void>;
  /** Where the customer's usage record is. With `isOnDisk`, other processes of this machine can open that path. */
  readonly usage: { readonly fileSystem: FileSystem; readonly folder: string; readonly isOnDisk?: boolean };
}

/** One process's right to a customer, from a takeover until it is released or ends. */
export interface Tenure {
  readonly storage: CustomerStorage;
  /** The storage's value at the takeover. */
  readonly lossNoticedAtMs: number;
  /** In a shared storage: at least this many milliseconds have passed since then, by the storage's own clock. */
  readonly lossAgeMs?: number;
  /** In a shared storage: the highest ledger version that all processes know. It rises after an upgrade. */
  readonly ledgerVersionMax?: number;
  /** Whether the tenure has ended without a release. All further writes fail. */
  readonly hasEnded: boolean;
  /** Gives the customer up, once its server has stopped. Never rejects. Undefined: no server has run. */
  release(hasSessions: boolean | undefined): Promise<void>;
}

/** Whoever has a {@link Tenure}. */
export interface TenureHolder {
  /** The longest hold of the customer's server, if that runs. */
  holdMs(): number | undefined;
  /** Called when another process has taken the customer, or the storage can't tell that none has. */
  onEnded(): void;
}

/** `elsewhere`: another process has just taken the customer. `unready`: a problem keeps this one from taking any. */
export type TakeRefusal = 'elsewhere' | 'unready';

/** What can be wrong with a process on a shared storage. docs/reference/hosting.md explains each kind. */
export type SharingProblem = 'storage' | 'storageFull' | 'lostCommits' | 'version' | 'clockDiffers' | 'spread';

/** What a storage adds if several processes have it simultaneously. */
export interface Sharing {
  /** This process among the others. It changes when the storage is restored. */
  readonly processId: string;
  readonly problems: readonly SharingProblem[];
  /** Whether this process takes further customers. */
  readonly isReady: boolean;
  /** Whether a balancer should send connections to this process. */
  readonly isHealthy: boolean;
  /** The machine's clock while the storage's agrees with it. Otherwise the time goes on from when they last agreed. */
  now(): number;
  /** Whether the storage still commits. If not, a deposed primary may have answered the last reads. Never rejects. */
  confirmReads?(): Promise<boolean>;
  /** Some customers that may have sessions, and that no process has served for one hold, without those in `except`. */
  orphans(except: ReadonlySet<string>): Promise<readonly string[]>;
}
