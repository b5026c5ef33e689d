import { type Clock, TokenBucket } from '@lic/overload';

/** The CPU time that the status and admin requests of one customer may take. */
export const queryBudgetLimits = {
  /**
   * A token is a millisecond of work, so the rate is a tenth of the process. The burst lets a console open immediately.
   */
  workMs: { perSecond: 100, burst: 250 },
  /** The longest pause after one time slice, during which the whole process may have been suspended. */
  pauseMsMax: 10_000,
  /** The requests that may wait for a time slice. */
  waitingMax: 128,
} as const;

/**
 * Gives time slices to the queries of one customer, and pauses them when they have used up its share of the process.
 * Unlike a `LowPriorityScheduler`, it charges nothing for a query's waits, such as those for the database.
 */
export class QueryBudget {
  readonly #clock: Clock;
  readonly #workMs = new TokenBucket(queryBudgetLimits.workMs);
  /** The first of them has its slice, or gets the next one. */
  readonly #waiting: (() => void)[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isCrowded(): boolean {
    return this.#waiting.length >= queryBudgetLimits.waitingMax;
  }

  /** Resolves when the caller may work. All that it then does until it waits for a timer or for I/O is charged. */
  nextSlice(): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
      if (this.#waiting.length === 1) this.#schedule();
    });
  }

  #schedule(): void {
    const pauseMs = this.#workMs.repaidAtMs - this.#clock.monotonic();
    if (pauseMs > 0) this.#clock.setTimer(pauseMs, () => this.#runSlice());
    else this.#runSlice();
  }

  /** Only the promise callbacks of the first timer run between two timers that were set in a row. */
  #runSlice(): void {
    const clock = this.#clock;
    let beganMs = 0;
    clock.setTimer(0, () => {
      beganMs = clock.monotonic();
      this.#waiting[0]?.();
    });
    clock.setTimer(0, () => {
      const endedMs = clock.monotonic();
      this.#workMs.charge(beganMs, endedMs - beganMs, endedMs + queryBudgetLimits.pauseMsMax);
      this.#waiting.shift();
      if (this.#waiting.length > 0) this.#schedule();
    });
  }
}
