import { LicError } from './errors.ts';
import { FairLine } from './fair-line.ts';
import type { Runtime } from './runtime.ts';

/** How many requests may be admitted at one time. */
export interface TurnShares {
  readonly allMax: number;
  readonly perKeyMax: number;
  /** The share of a key once half of all places are taken, so that a few keys can't take the rest. */
  readonly crowdedPerKeyMax: number;
}

/** The options of {@link FairTurns}. Without shares, all requests are admitted. */
export interface FairTurnsOptions extends Partial<TurnShares> {
  /** The share of the time that the work may take. */
  readonly timeShare?: number;
}

/** How work of low priority rests. */
export const restLimits = {
  /** The default of `timeShare`. */
  timeShare: 0.2,
  /** Work goes on until it owes this much rest, ms. */
  creditMs: 20,
  /** The longest rest, ms. A piece may have waited for a disk or for another process. */
  restMsMax: 250,
} as const;

/** Runs work of low priority: one piece at a time, each in its own turn of the event loop, keys take turns, and all of it takes only a share of the time. */
export class FairTurns {
  readonly #runtime: Pick<Runtime, 'monotonic' | 'setTimer'>;
  readonly #options: FairTurnsOptions;
  readonly #line = new FairLine<() => Promise<void>>();
  readonly #admitted = new Map<string, number>();
  #admittedCount = 0;
  #isWorking = false;
  /** When the work so far has had its rest, monotonic ms. */
  #restedAtMs = -Infinity;

  constructor(runtime: Pick<Runtime, 'monotonic' | 'setTimer'>, options: FairTurnsOptions = {}) {
    this.#runtime = runtime;
    this.#options = options;
  }

  /** Counts a request against the share of its key until it has settled. Rejects with `BUSY` beyond the share. */
  async admit<Result>(key: string, request: () => Promise<Result>): Promise<Result> {
    const { allMax = Infinity, perKeyMax = Infinity, crowdedPerKeyMax = Infinity } = this.#options;
    const share = this.#admittedCount < allMax / 2 ? perKeyMax : crowdedPerKeyMax;
    if (this.#admittedCount >= allMax || (this.#admitted.get(key) ?? 0) >= share)
      throw new LicError('BUSY', 'Too many such requests are under way. Try again shortly.', { retryable: true });
    this.#count(key, 1);
    try {
      return await request();
    } finally {
      this.#count(key, -1);
    }
  }

  /** Runs a piece of work in its turn. The next one waits until it has settled. */
  run<Result>(key: string, work: () => Result | Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.#line.add(key, () => Promise.resolve().then(work).then(resolve, reject));
      if (!this.#isWorking) this.#next();
    });
  }

  #next(): void {
    this.#isWorking = this.#line.size > 0;
    if (!this.#isWorking) return;
    const restMs = this.#restedAtMs - restLimits.creditMs - this.#runtime.monotonic();
    if (restMs > 0) this.#runtime.setTimer(restMs, () => this.#work());
    else this.#work();
  }

  /** Two timers in a row enclose the piece together with what its callers do with the result. */
  #work(): void {
    const runtime = this.#runtime;
    let beganMs = 0;
    let done = Promise.resolve();
    runtime.setTimer(0, () => {
      beganMs = runtime.monotonic();
      done = this.#line.next()?.() ?? done;
    });
    runtime.setTimer(0, () => void done.then(() => this.#worked(beganMs)));
  }

  #worked(beganMs: number): void {
    const { timeShare = restLimits.timeShare } = this.#options;
    const nowMs = this.#runtime.monotonic();
    const restedAtMs = Math.max(this.#restedAtMs, beganMs) + (nowMs - beganMs) / timeShare;
    this.#restedAtMs = Math.min(restedAtMs, nowMs + restLimits.creditMs + restLimits.restMsMax);
    this.#next();
  }

  #count(key: string, change: 1 | -1): void {
    const count = (this.#admitted.get(key) ?? 0) + change;
    if (count > 0) this.#admitted.set(key, count);
    else this.#admitted.delete(key);
    this.#admittedCount += change;
  }
}
