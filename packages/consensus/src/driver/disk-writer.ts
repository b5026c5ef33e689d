import {
  type Cause,
  errorMessage,
  isLicError,
  type LocalLogStatus,
  type LogStore,
  type Runtime,
  type TroubleCode,
} from '@lic/interfaces';
import { troubleCauseOf } from '@lic/runtime/internal/system-errors';
import type { WriteRequest } from '../core/inputs.ts';
import { invariant } from '../core/invariant.ts';

/** The retry interval for a write while the disk is full or temporarily unwritable. */
export const fullDiskRetryMs = 1_000;

export interface DiskWriterEvents {
  /** The write is on disk. */
  onStored(id: number): void;
  /** Reports a failed write. With `full`, the same write is retried. `failed` is final until the store is reopened. */
  onTrouble(state: 'full' | 'failed', text: string, cause: Cause<TroubleCode>): void;
}

/** Carries out the core's writes, one at a time, and repeats one that a full disk refused. */
export class DiskWriter {
  writingSinceMs: LocalLogStatus['writingSinceMs'] = null;
  lastWrite: LocalLogStatus['lastWrite'] = null;
  readonly #store: LogStore;
  readonly #runtime: Runtime;
  readonly #events: DiskWriterEvents;
  #stopped = false;
  /** The id of the write in flight; 0 if there is none. */
  #inFlight = 0;

  constructor(store: LogStore, runtime: Runtime, events: DiskWriterEvents) {
    this.#store = store;
    this.#runtime = runtime;
    this.#events = events;
  }

  /** Begins a write, and reports its result as an event. With `inPlace` the write may block the event loop. */
  write(request: WriteRequest, inPlace: boolean): void {
    const { id, reset, vote, entries } = request;
    invariant(this.#inFlight === 0 || this.#inFlight === id, `write ${id} overtakes write ${this.#inFlight}`);
    this.#inFlight = id;
    const startedMs = this.#runtime.monotonic();
    this.writingSinceMs = startedMs;
    let done: Promise<unknown>;
    // Both calls are made simultaneously, so the store handles them in this order with one sync.
    const resetting = reset === null ? undefined : this.#store.resetTo(reset);
    if (vote === null && entries.length === 0) done = resetting ?? Promise.resolve();
    else {
      const writing = this.#store.write({ ...(vote && { vote }), ...(entries.length > 0 && { entries }), inPlace });
      done = resetting === undefined ? writing : Promise.all([resetting, writing]);
    }
    done.then(
      () => {
        this.#inFlight = 0;
        this.writingSinceMs = null;
        this.lastWrite = { startedMs, endedMs: this.#runtime.monotonic() };
        if (!this.#stopped) this.#events.onStored(id);
      },
      (error: unknown) => {
        this.writingSinceMs = null;
        if (!this.#stopped) this.#fail(request, error);
      },
    );
  }

  /** Stops reporting events and retrying writes. */
  stop(): void {
    this.#stopped = true;
  }

  #fail(request: WriteRequest, error: unknown): void {
    const cause = troubleCauseOf(error);
    if (!isLicError(error) || !error.retryable) {
      const values = cause.code === 'DISK_FULL' ? { values: { reason: 'noSpace' } } : {};
      this.#events.onTrouble('failed', errorMessage(error), { code: 'DISK_FAILED', ...values });
      return;
    }
    this.#events.onTrouble('full', errorMessage(error), cause);
    this.#runtime.setTimer(fullDiskRetryMs, () => {
      if (!this.#stopped) this.write(request, false);
    });
  }
}
