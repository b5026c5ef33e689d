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

const unlimited: TurnShares = { allMax: Infinity, perKeyMax: Infinity, crowdedPerKeyMax: Infinity };

/** Runs work of low priority: one piece at a time, each in its own turn of the event loop, and keys take turns. */
export class FairTurns {
  readonly #runtime: Pick<Runtime, 'setTimer'>;
  readonly #shares: TurnShares;
  readonly #line = new FairLine<() => Promise<void>>();
  readonly #admitted = new Map<string, number>();
  #admittedCount = 0;
  #isWorking = false;

  constructor(runtime: Pick<Runtime, 'setTimer'>, shares = unlimited) {
    this.#runtime = runtime;
    this.#shares = shares;
  }

  /** Counts a request against the share of its key until it has settled. Rejects with `BUSY` beyond the share. */
  async admit<Result>(key: string, request: () => Promise<Result>): Promise<Result> {
    const { allMax, perKeyMax, crowdedPerKeyMax } = this.#shares;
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
    const work = this.#line.next();
    this.#isWorking = work !== undefined;
    if (work !== undefined) this.#runtime.setTimer(0, () => void work().then(() => this.#next()));
  }

  #count(key: string, change: 1 | -1): void {
    const count = (this.#admitted.get(key) ?? 0) + change;
    if (count > 0) this.#admitted.set(key, count);
    else this.#admitted.delete(key);
    this.#admittedCount += change;
  }
}
