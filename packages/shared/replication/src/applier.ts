import { errorMessage, type LogEntry, type Runtime, type StateMachine } from '@lic/interfaces';

/** The time slice for applying commands, after which the applier yields to the event loop. Milliseconds. */
const sliceMs = 10;

/** The events of an {@link Applier}, in log order. */
export interface ApplierEvents<Result> {
  /** A command was applied. */
  onResult(entry: LogEntry, result: Result): void;
  /** An internal entry (a no-op or a configuration) was reached. The state machine never sees these. */
  onOwnEntry(entry: LogEntry): void;
  /** The state machine is at `index`: after a run of commands, or a snapshot. */
  onApplied(index: number): void;
  /** The state machine is at the end of these entries, which were added together. */
  onBatchEnd?(entries: readonly LogEntry[]): void;
  /** A command is being prepared. It is not applied before the promise resolves. */
  onPreparing?(): Promise<void>;
  /** A prepared command was applied, which took `forMs`, including its listeners. */
  onPreparedApplied?(forMs: number): void;
  /** The state machine can't continue: it can't prepare or apply a command, or refuses a snapshot. */
  onRefused(why: string): void;
  /** The queued entries have a gap. */
  onGap(what: string): void;
}

/** Replaces the state machine by a snapshot. Resolves with the snapshot's index; 0 if nothing was replaced. */
type Replacement = () => Promise<number>;

/** Applies committed entries in log order. A command that needs no preparation costs no promise. */
export class Applier<Result> {
  readonly #machine: StateMachine<Result>;
  readonly #runtime: Runtime;
  readonly #events: ApplierEvents<Result>;
  #queue: (readonly LogEntry[] | Replacement)[] = [];
  /** The position of the next entry within the first batch of the queue. */
  #at = 0;
  #isBusy = false;
  #isStopped = false;
  #isSuspended = false;
  /** The applied index. */
  index = 0;

  constructor(machine: StateMachine<Result>, runtime: Runtime, events: ApplierEvents<Result>) {
    this.#machine = machine;
    this.#runtime = runtime;
    this.#events = events;
  }

  /** Whether the state machine is about to be replaced. */
  get isRestoring(): boolean {
    return this.#queue.some((item) => typeof item === 'function');
  }

  /** The queued entries that are not applied yet. */
  get queued(): readonly LogEntry[] {
    return this.#queue
      .flatMap((item) => (typeof item === 'function' ? [] : item))
      .filter(({ index }) => index > this.index);
  }

  /** Queues entries, or the replacement of the state machine. {@link Applier.run} applies them. */
  add(item: readonly LogEntry[] | Replacement): void {
    this.#queue.push(item);
  }

  /** Stops applying entries and reporting events, permanently. */
  stop(): void {
    this.#isStopped = true;
    this.#queue = [];
  }

  /** Applies nothing until {@link Applier.resume}. */
  suspend(): void {
    this.#isSuspended = true;
  }

  resume(): void {
    this.#isSuspended = false;
    this.run();
  }

  /** Applies the queued entries until it has to wait. */
  run(): void {
    if (this.#isBusy || this.#queue.length === 0) return;
    // Listeners may re-enter this method.
    this.#isBusy = true;
    const began = this.#runtime.monotonic();
    const before = this.index;
    let isWaiting = false;
    while (!isWaiting && !this.#isStopped && !this.#isSuspended) {
      const item = this.#queue[0];
      if (item === undefined) break;
      if (typeof item === 'function') {
        isWaiting = true;
        this.#replace(item);
        break;
      }
      const entry = item[this.#at];
      if (entry === undefined) {
        this.#queue.shift();
        this.#at = 0;
        this.#events.onBatchEnd?.(item);
        continue;
      }
      // The clock is read for each entry, since any command may also end a thousand grants or queue entries.
      if (this.index > before && this.#runtime.monotonic() - began > sliceMs) {
        isWaiting = true;
        this.#runtime.setTimer(0, () => this.#continue());
        break;
      }
      this.#at += 1;
      // A newer snapshot than the one that was asked for may have been restored.
      if (entry.index <= this.index) continue;
      // State machine safety (Raft paper, figure 3).
      if (entry.index !== this.index + 1) {
        this.stop();
        this.#events.onGap(`entry ${entry.index} cannot be applied after entry ${this.index}`);
        return;
      }
      if (entry.kind !== 'command') {
        this.index = entry.index;
        this.#events.onOwnEntry(entry);
        continue;
      }
      isWaiting = !this.#apply(entry);
    }
    if (!isWaiting) this.#isBusy = false;
    if (this.index > before && !this.#isStopped) this.#events.onApplied(this.index);
  }

  #continue(): void {
    this.#isBusy = false;
    this.run();
  }

  /** Applies a command. Returns false if it has to be prepared first, or can't be applied. */
  #apply(entry: LogEntry): boolean {
    try {
      const preparing = this.#machine.prepare(entry.data);
      if (preparing === undefined) {
        this.#finish(entry);
        return true;
      }
      Promise.all([preparing, this.#events.onPreparing?.()]).then(
        () => this.#onPrepared(entry),
        (error: unknown) => this.#refuse(`entry ${entry.index} can't be prepared`, error),
      );
    } catch (error) {
      this.#refuse(`entry ${entry.index} can't be applied`, error);
    }
    return false;
  }

  #onPrepared(entry: LogEntry): void {
    if (this.#isStopped) return;
    // If the applier was suspended meanwhile, the command is prepared again after the resume.
    if (this.#isSuspended) this.#at -= 1;
    else {
      const beganMs = this.#runtime.monotonic();
      try {
        this.#finish(entry);
      } catch (error) {
        this.#refuse(`entry ${entry.index} can't be applied`, error);
        return;
      }
      this.#events.onApplied(entry.index);
      const tookMs = this.#runtime.monotonic() - beganMs;
      this.#events.onPreparedApplied?.(tookMs);
      if (tookMs > sliceMs && this.queued.length > 0) {
        this.#runtime.setTimer(0, () => this.#continue());
        return;
      }
    }
    this.#continue();
  }

  #finish(entry: LogEntry): void {
    const result = this.#machine.apply(entry.index, entry.data);
    this.index = entry.index;
    this.#events.onResult(entry, result);
  }

  #replace(replacement: Replacement): void {
    replacement().then(
      (index) => {
        if (this.#isStopped) return;
        this.#queue.shift();
        if (index > this.index) {
          this.index = index;
          this.#events.onApplied(index);
        }
        this.#continue();
      },
      (error: unknown) => this.#refuse("the newest snapshot can't be restored", error),
    );
  }

  #refuse(what: string, error: unknown): void {
    if (this.#isStopped) return;
    this.stop();
    this.#events.onRefused(`${what}: ${errorMessage(error)}`);
  }
}
