import type { FileSystem, SharedConsensus } from '@lic/interfaces';
import type { CustomerLog, Salvage } from './customer-log.ts';

/** Where a hosting process keeps its customers. It holds no memory, timer or file descriptor for one that sleeps. */
export interface HostingStorage {
  /** The storage's name in messages. */
  readonly name: string;
  /**
   * When a process noticed that this storage is a copy or was restored, in milliseconds since 1970, or else when the
   * storage was created, since an empty one may replace one that was lost. Leases from before may still run.
   */
  readonly lossNoticedAtMs: number;
  /** Reads a small document of the process, such as its mark of time. Undefined if there is none. */
  read(document: string): Promise<Uint8Array | undefined>;
  /** Replaces such a document, durably and atomically. */
  write(document: string, contents: Uint8Array): Promise<void>;
  /** Refers to one customer's data. The call creates nothing. */
  customer(label: string): CustomerStorage;
  /** The labels of all customers that have data. */
  labels(): AsyncIterable<string>;
  close(): Promise<void>;
}

/** One customer's part of a {@link HostingStorage}. */
export interface CustomerStorage {
  /** Reads a small document, such as the office's last answer. Undefined if there is none. */
  read(document: string): Promise<Uint8Array | undefined>;
  /** Replaces such a document, durably and atomically. */
  write(document: string, contents: Uint8Array): Promise<void>;
  /** Whether a server of this customer has ever run on this storage. */
  hasLog(): Promise<boolean>;
  /** The customer's log and snapshot, as the engine of a single server. Stopping the server releases its resources. */
  consensus(): SharedConsensus;
  /** The same log, for work on it while the server is stopped. */
  readonly log: CustomerLog;
  /** Cuts a damaged log back to its readable part. Throws `STORE_IN_USE` while the customer's server runs. */
  salvageLog(): Promise<Salvage>;
  /** Where the customer's usage record is. */
  readonly usage: { readonly fileSystem: FileSystem; readonly folder: string };
}
