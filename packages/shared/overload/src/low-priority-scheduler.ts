import type { Clock } from './clock.ts';
import { CpuBudget, CpuCeiling } from './cpu-budget.ts';
import { FairQueue } from './fair-queue.ts';

/**
 * Runs one kind of low-priority work within a CPU budget. Tasks run one at a time, each in its own event-loop
 * iteration, and keys are served round-robin.
 */
export class LowPriorityScheduler {
  readonly #clock: Clock;
  readonly #budget: CpuBudget;
  readonly #queue = new FairQueue<() => Promise<void>>();
  #isWorking = false;

  /** `share`: the fraction of the time that the tasks may take, one of `limits.lowPriority`. */
  constructor(clock: Clock, share: number, ceiling = CpuCeiling.of(clock)) {
    this.#clock = clock;
    this.#budget = new CpuBudget(share, ceiling);
  }

  /** Queues a task, and settles as it does. The next task waits until then. */
  run<Result>(key: string, task: () => Result | Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.#queue.add(key, () => Promise.resolve().then(task).then(resolve, reject));
      if (!this.#isWorking) this.#scheduleNext();
    });
  }

  #scheduleNext(): void {
    this.#isWorking = this.#queue.size > 0;
    if (!this.#isWorking) return;
    const pauseMs = this.#budget.readyAtMs - this.#clock.monotonic();
    if (pauseMs > 0) this.#clock.setTimer(pauseMs, () => this.#runNext());
    else this.#runNext();
  }

  /** Runs the next task. Two timers in a row measure its time together with what its callers do with the result. */
  #runNext(): void {
    const clock = this.#clock;
    let beganMs = 0;
    let done = Promise.resolve();
    clock.setTimer(0, () => {
      beganMs = clock.monotonic();
      done = this.#queue.next()?.() ?? done;
    });
    const finish = (): void => {
      this.#budget.charge(beganMs, clock.monotonic());
      this.#scheduleNext();
    };
    clock.setTimer(0, () => void done.then(finish));
  }
}
