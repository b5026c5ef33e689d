import type { Runtime } from '@lic/interfaces';

/**
 * The most calls per second for which a process captures stack traces. A trace costs as much as the rest of a checkout,
 * so a busier process captures none until it slows down.
 */
export const stacksPerSecondMax = 20;

const budgets = new WeakMap<Runtime, StackBudget>();

/** Decides which calls capture their stack. All clients of a process share it, as they share its CPU. */
export class StackBudget {
  readonly #runtime: Runtime;
  #callsInSecond = 0;
  #secondEndsMs = -Infinity;
  #wasBusy = false;

  private constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  static of(runtime: Runtime): StackBudget {
    const budget = budgets.get(runtime) ?? new StackBudget(runtime);
    budgets.set(runtime, budget);
    return budget;
  }

  /** Counts a call. Returns whether it may capture its stack. */
  take(): boolean {
    const nowMs = this.#runtime.monotonic();
    if (nowMs >= this.#secondEndsMs) {
      this.#wasBusy = this.#callsInSecond > stacksPerSecondMax && nowMs < this.#secondEndsMs + 1_000;
      this.#callsInSecond = 0;
      this.#secondEndsMs = nowMs + 1_000;
    }
    return ++this.#callsInSecond <= stacksPerSecondMax && !this.#wasBusy;
  }
}
