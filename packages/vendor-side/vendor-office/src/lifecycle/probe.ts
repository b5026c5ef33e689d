import type { Runtime } from '@lic/interfaces';

/** The times of a {@link Probe}. */
export interface ProbeTimes {
  /** How long after the start of a test callers stop waiting for it. */
  readonly waitMs: number;
  /** The time after which a test that still runs counts as failed. */
  readonly timeoutMs: number;
  /** The time from the end of one test to the next. */
  readonly restMs: number;
}

/** Repeats a test on demand, at a bounded rate, and never lets a caller wait long for it. */
export class Probe {
  readonly #runtime: Runtime;
  readonly #times: ProbeTimes;
  #dueAtMs = -Infinity;
  #awaited: Promise<void> = Promise.resolve();

  constructor(runtime: Runtime, times: ProbeTimes) {
    this.#runtime = runtime;
    this.#times = times;
  }

  /** Starts `test` if one is due. `conclude` gets its error, or undefined if it has passed. */
  run(test: () => Promise<unknown>, conclude: (error: unknown) => void): Promise<void> {
    if (this.#runtime.monotonic() < this.#dueAtMs) return this.#awaited;
    this.#dueAtMs = Infinity;
    const { waitMs, timeoutMs, restMs } = this.#times;
    const passed = test().then(
      () => undefined,
      (error: unknown) => error,
    );
    const concluded = this.#within(timeoutMs, passed, new Error(`No response within ${timeoutMs / 1_000} s.`)).then(
      (error) => {
        this.#dueAtMs = this.#runtime.monotonic() + restMs;
        conclude(error);
      },
    );
    this.#awaited = waitMs < timeoutMs ? this.#within(waitMs, concluded, undefined) : concluded;
    return this.#awaited;
  }

  #within<Value>(ms: number, promise: Promise<Value>, otherwise: Value): Promise<Value> {
    return new Promise((resolve) => {
      const timer = this.#runtime.setTimer(ms, () => resolve(otherwise), { keepAlive: false });
      void promise.then(resolve).finally(() => timer.cancel());
    });
  }
}
