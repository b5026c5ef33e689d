import {
  errorMessage,
  isLicError,
  type Logger,
  type LogStore,
  type Runtime,
  type SnapshotMeta,
  type StateMachine,
} from '@lic/interfaces';
import { SnapshotAge } from '@lic/replication/internal';
import { throttled } from './throttle.ts';

/** Compaction waits for a snapshot that is being sent until the log has this many times `snapshotEntries`. */
const growthMax = 8;

/** A snapshot above this size is taken only once the log has grown by {@link logShare} of the last snapshot's size. */
const largeSnapshotBytes = 1_024 * 1_024;
/**
 * The growth of the log between two large snapshots, as a fraction of the snapshot's size. With this value, a busy
 * server writes at most four times as much for snapshots as for its log, and replays a moderately long log when it
 * starts.
 */
const logShare = 1 / 4;
/** Pauses between the chunks of a snapshot, as a multiple of the work on them. Commands are handled meanwhile. */
const pauseFactor = 1;

export interface SnapshottingParts<Result> {
  readonly machine: StateMachine<Result>;
  readonly store: LogStore;
  readonly runtime: Pick<Runtime, 'now' | 'monotonic' | 'setTimer'>;
  readonly logger: Logger;
  readonly snapshotEntries: number;
  readonly snapshotBytes: number;
  readonly keepEntries: number;
  /**
   * This server's offset within the snapshot interval, from 0 to 1. It keeps servers from taking snapshots together.
   */
  readonly phase: number;
  /** Describes a snapshot at `index`, where the state machine is now. */
  metaAt(index: number): SnapshotMeta;
  /** The encoded history of the entries that the snapshot replaces. */
  historyFor?(meta: SnapshotMeta): Uint8Array;
  /** The lowest index of a snapshot that is being sent to a peer, or Infinity. */
  lowestSent(): number;
  /** A snapshot has become due although nothing was applied. The owner calls {@link Snapshotting.maybe}. */
  onDue(): void;
  onSaved(meta: SnapshotMeta): void;
  /** The log may be dropped through this index. */
  onCompact(through: number): void;
}

/**
 * Takes snapshots of the state machine, so that the log stays short, and at least daily, so that damage to an old entry
 * loses nothing. Commands are applied meanwhile.
 */
export class Snapshotting<Result> {
  readonly #parts: SnapshottingParts<Result>;
  readonly #age: SnapshotAge;
  #isBusy = false;
  #isStopping = false;
  #lastIndex = 0;
  /** The size of the commands since the last snapshot. */
  #bytes = 0;
  /** Size of the last snapshot; 0: there is none. */
  #snapshotBytes = 0;

  constructor(parts: SnapshottingParts<Result>) {
    this.#parts = parts;
    this.#age = new SnapshotAge(parts);
  }

  count(command: Uint8Array): void {
    this.#bytes += command.length;
    this.#age.applied(command);
  }

  /**
   * The state machine was restored from a snapshot of size `bytes`. Other servers may start from the same snapshot, so
   * large snapshots are staggered from here on.
   */
  restored(index: number, bytes: number): void {
    this.#lastIndex = index;
    this.#age.restored();
    this.#snapshotBytes = bytes;
    this.#bytes = -this.#parts.phase * logShare * bytes;
  }

  /** Takes a snapshot if one is due. The state machine is at `index`. */
  maybe(index: number): void {
    if (this.#isBusy || !(this.#isLogLong(index) || this.#age.isDue)) return;
    this.#isBusy = true;
    this.#age.begun();
    this.#lastIndex = index;
    this.#bytes = 0;
    this.#save(this.#parts.metaAt(index)).catch((error: unknown) => {
      this.#isBusy = false;
      // A newer snapshot from the leader serves the same purpose.
      if (isLicError(error, 'SNAPSHOT_OLD') || isLicError(error, 'STORE_CLOSED')) return;
      this.#age.failed();
      this.#parts.logger.warn('could not save a snapshot, so the log keeps growing', {
        index,
        why: errorMessage(error),
      });
    });
  }

  /** Finishes a snapshot in progress without pauses, since the store waits for it to close. */
  stop(): void {
    this.#isStopping = true;
    this.#age.stop();
  }

  #isLogLong(index: number): boolean {
    if (index <= this.#lastIndex) return false;
    if (this.#snapshotBytes > largeSnapshotBytes && this.#bytes < logShare * this.#snapshotBytes) return false;
    return this.#intervalOf(index) !== this.#intervalOf(this.#lastIndex) || this.#bytes >= this.#parts.snapshotBytes;
  }

  #intervalOf(index: number): number {
    const { snapshotEntries, phase } = this.#parts;
    return Math.floor(index / snapshotEntries - phase);
  }

  async #save(meta: SnapshotMeta): Promise<void> {
    const { machine, store, runtime, snapshotEntries, keepEntries } = this.#parts;
    let bytes = 0;
    const chunks = throttled(machine.snapshot(), runtime, (chunk) => {
      bytes += chunk.byteLength;
      return this.#isStopping ? 0 : pauseFactor;
    });
    await store.saveSnapshot(meta, chunks, this.#parts.historyFor?.(meta));
    this.#snapshotBytes = bytes;
    this.#isBusy = false;
    this.#parts.onSaved(meta);
    const grown = meta.index - growthMax * snapshotEntries;
    const through = Math.max(Math.min(meta.index - keepEntries, this.#parts.lowestSent()), grown);
    if (through <= 0) return;
    this.#parts.onCompact(through);
    await store.compact(through);
  }
}
