import {
  type ConfiguredMember,
  errorMessage,
  type LogEntry,
  type Logger,
  type Runtime,
  type StateMachine,
} from '@lic/interfaces';
import { SnapshotAge } from '@lic/replication/internal';
import { type SnapshotPlace, writeSnapshot } from '../log/snapshot.ts';
import type { EtcdLimits } from '../options.ts';

export interface SnapshottingParts<Result> {
  readonly machine: StateMachine<Result>;
  readonly place: Omit<SnapshotPlace, 'signal'>;
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly limits: EtcdLimits;
  /** A random id, so that snapshots of different servers have different names. */
  readonly life: string;
  members(): readonly ConfiguredMember[];
  /** A snapshot has become due although nothing was applied. The owner calls {@link Snapshotting.maybe}. */
  onDue(): void;
}

/**
 * Writes snapshots while this server is the leader, so that the log stays short, and at least daily. Commands are
 * applied meanwhile.
 */
export class Snapshotting<Result> {
  readonly #parts: SnapshottingParts<Result>;
  readonly #age: SnapshotAge;
  #isBusy = false;
  #entries = 0;
  #bytes = 0;
  /** Size of the newest known snapshot. */
  #sizeBefore = 0;

  constructor(parts: SnapshottingParts<Result>) {
    this.#parts = parts;
    this.#age = new SnapshotAge(parts);
  }

  count(command: Uint8Array): void {
    this.#entries += 1;
    this.#bytes += command.length;
    this.#age.applied(command);
  }

  stop(): void {
    this.#age.stop();
  }

  /** Restarts the counters after a snapshot of size `bytes`. */
  begun(bytes: number): void {
    this.#age.restored();
    this.#sizeBefore = bytes;
    this.#entries = 0;
    this.#bytes = 0;
  }

  /**
   * Begins a snapshot if one is due. The state machine has just applied this batch of entries, and this server leads
   * `term`.
   */
  maybe(batch: readonly LogEntry[], term: number, signal: AbortSignal): void {
    const { machine, place, logger, limits, life, members } = this.#parts;
    // This keeps the writes for snapshots from greatly exceeding those for the log.
    const isLong = this.#entries >= limits.snapshotEntries && this.#bytes >= this.#sizeBefore;
    if (this.#isBusy || !(isLong || this.#bytes >= limits.snapshotBytes || this.#age.isDue)) return;
    this.#isBusy = true;
    this.#age.begun();
    this.begun(this.#sizeBefore);
    const first = batch[0]!.index;
    const index = first + batch.length - 1;
    const name = `${index}-${life}`;
    const write = { index, batch: first, members: members(), name, term, keepEntries: limits.keepEntries };
    writeSnapshot({ ...place, signal }, { ...write, state: machine.snapshot() })
      .then(
        (bytes) => {
          this.#sizeBefore = bytes;
          logger.debug('a snapshot was written to etcd', { index, bytes });
        },
        (error: unknown) => {
          this.#age.failed();
          if (!signal.aborted)
            logger.warn('could not write a snapshot to etcd, so the log there keeps growing', {
              index,
              why: errorMessage(error),
            });
        },
      )
      .finally(() => {
        this.#isBusy = false;
      });
  }
}
