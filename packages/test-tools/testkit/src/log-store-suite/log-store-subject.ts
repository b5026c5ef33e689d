import type { LogStore } from '@lic/interfaces';
import type { CapabilityManifest } from '../suite/manifest.ts';

/** One disk or directory under test, new and empty. */
export interface LogStoreSubject {
  /** Creates an unopened store. All stores of one subject share its data. */
  makeStore(): LogStore;
  /** Capability `crash`: the process that has the store open dies at once; what it had not synced may be lost. */
  crash?(): Promise<void>;
  /** Capability `faults`: the next write that reaches the disk fails with `fault`. */
  failNext?(fault: 'STORE_FULL' | 'STORE_BLOCKED' | 'STORE_FAILED'): void;
  /**
   * Capability `damage`: bit rot in an entry that was synced, which is not the last write. Called while no store is
   * open.
   */
  damageLog?(): Promise<void>;
  /** Capability `damage`: bit rot in the newest snapshot. Called while no store is open. */
  damageSnapshot?(): Promise<void>;
  dispose?(): Promise<void>;
}

/**
 * - `crash`: the subject can crash the process. Needs {@link LogStoreSubject.crash}.
 * - `faults`: it can make the disk refuse or fail a write. Needs {@link LogStoreSubject.failNext}.
 * - `damage`: it can corrupt synced data. Needs {@link LogStoreSubject.damageLog} and
 *   {@link LogStoreSubject.damageSnapshot}.
 */
export type LogStoreCapability = 'crash' | 'faults' | 'damage';

/** Declares each {@link LogStoreCapability} of a subject. */
export type LogStoreCapabilities = CapabilityManifest<LogStoreCapability>;

/** Options of {@link testLogStore}. */
export interface LogStoreSuiteOptions {
  /** Shown in the cases' names. */
  readonly name: string;
  readonly capabilities: LogStoreCapabilities;
  /** Called for each case. */
  makeSubject(): Promise<LogStoreSubject>;
}

/** Runs `body` with a new subject and disposes of it. */
export type WithSubject = <Value>(body: (subject: Required<LogStoreSubject>) => Promise<Value>) => () => Promise<Value>;
