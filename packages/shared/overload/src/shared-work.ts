import type { Clock } from './clock.ts';

/**
 * Coalesces requests for the same work. One run is in flight at a time, and all calls during it share the next run, so
 * every result comes from a run that began after the call. A run begins at most every `pauseMs`.
 */
export class SharedWork<Result> {
  readonly #work: () => Promise<Result>;
  readonly #clock: Clock;
  readonly #pauseMs: number;
  #begunMs = -Infinity;
  #current: Promise<unknown> | undefined;
  #next: Promise<Result> | undefined;

  constructor(clock: Clock, pauseMs: number, work: () => Promise<Result>) {
    this.#clock = clock;
    this.#pauseMs = pauseMs;
    this.#work = work;
  }

  /** Resolves to the result of the next run. */
  next(): Promise<Result> {
    if (this.#next !== undefined) return this.#next;
    if (this.#current === undefined && this.#leftMs() <= 0) return this.#begin();
    this.#next = this.#beginLater();
    return this.#next;
  }

  #leftMs(): number {
    return this.#begunMs + this.#pauseMs - this.#clock.monotonic();
  }

  async #beginLater(): Promise<Result> {
    await this.#current;
    const leftMs = this.#leftMs();
    if (leftMs > 0) await new Promise<void>((resolve) => void this.#clock.setTimer(leftMs, resolve));
    return this.#begin();
  }

  #begin(): Promise<Result> {
    this.#next = undefined;
    this.#begunMs = this.#clock.monotonic();
    const result = this.#work();
    const end = (): void => {
      if (this.#current === current) this.#current = undefined;
    };
    const current = result.then(end, end);
    this.#current = current;
    return result;
  }
}
