import type { Clock } from './clock.ts';

/** Virtual time for this package's tests, which can't use `@lic/testkit`: that package depends on this one. */
export class TestClock implements Clock {
  /** A test adds to it for the time that work takes. */
  nowMs = 0;
  /** In the order in which they are due. */
  #timers: { readonly dueMs: number; readonly callback: () => void }[] = [];

  monotonic(): number {
    return this.nowMs;
  }

  setTimer(delayMs: number, callback: () => void) {
    const timer = { dueMs: this.nowMs + delayMs, callback };
    this.#timers.splice(this.#timers.findLastIndex(({ dueMs }) => dueMs <= timer.dueMs) + 1, 0, timer);
    const cancel = (): void => {
      this.#timers = this.#timers.filter((other) => other !== timer);
    };
    return { cancel };
  }

  /** Fires the timers that are due within this time, or all of them. Promises settle after each. */
  async run(forMs = Number.POSITIVE_INFINITY): Promise<void> {
    const endMs = this.nowMs + forMs;
    for (;;) {
      await new Promise((resolve) => setImmediate(resolve));
      const [next] = this.#timers;
      if (next === undefined || next.dueMs > endMs) break;
      this.#timers.shift();
      this.nowMs = Math.max(this.nowMs, next.dueMs);
      next.callback();
    }
    if (Number.isFinite(endMs)) this.nowMs = Math.max(this.nowMs, endMs);
  }
}
