import type { Runtime, Timer } from '@lic/interfaces';
import { BlockedTime, blockLimits } from '@lic/runtime/internal/blocked-time';

/** Times a series of attempts, which has no single timeout, and leaves out the time in which this thread was blocked. */
export class Stopwatch implements Disposable {
  readonly #runtime: Runtime;
  readonly #blocked = new BlockedTime();
  readonly #startMs: number;
  #dueMs = Infinity;
  #timer: Timer | undefined;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    this.#startMs = runtime.monotonic();
    this.#tick();
  }

  waitedMs(): number {
    return this.#readClock() - this.#blocked.shift(this.#startMs);
  }

  blockedMs(): number {
    this.#readClock();
    return this.#blocked.since(this.#startMs).totalMs;
  }

  /** The sentences that begin an error if the thread was blocked for most of the time, or else nothing. */
  advice(): string {
    return this.#blocked.advice(this.#startMs, this.#readClock());
  }

  [Symbol.dispose](): void {
    this.#timer?.cancel();
  }

  #tick(): void {
    this.#dueMs = this.#readClock() + blockLimits.checkEveryMs;
    this.#timer = this.#runtime.setTimer(blockLimits.checkEveryMs, () => this.#tick(), { keepAlive: false });
  }

  /** Returns the monotonic time, and notes a block that has delayed the timer until now. */
  #readClock(): number {
    const nowMs = this.#runtime.monotonic();
    this.#blocked.noteLateness(this.#dueMs, nowMs);
    return nowMs;
  }
}
