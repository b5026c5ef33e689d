import { KeyedCounter } from './keyed-counter.ts';

/** How many requests may be in flight. A key is a client's address or an administrator. */
export interface Concurrency {
  readonly allMax: number;
  readonly perKeyMax: number;
  /** The limit of a key once half of `allMax` is in use, so that a few keys can't take the rest. */
  readonly busyPerKeyMax: number;
}

/** Limits the requests in flight, in all and for each key. */
export class ConcurrencyLimiter {
  readonly #limit: Concurrency;
  readonly #refusal: () => Error;
  readonly #byKey = new KeyedCounter();
  #inFlight = 0;

  constructor(limit: Concurrency, refusal: () => Error) {
    this.#limit = limit;
    this.#refusal = refusal;
  }

  /** Runs a request, and counts it until it has settled. Beyond the limit it rejects with the refusal instead. */
  async admit<Result>(key: string, request: () => Promise<Result>): Promise<Result> {
    const { allMax, perKeyMax, busyPerKeyMax } = this.#limit;
    const keyMax = this.#inFlight < allMax / 2 ? perKeyMax : busyPerKeyMax;
    if (this.#inFlight >= allMax || this.#byKey.get(key) >= keyMax) throw this.#refusal();
    this.#count(key, 1);
    try {
      return await request();
    } finally {
      this.#count(key, -1);
    }
  }

  #count(key: string, change: 1 | -1): void {
    this.#byKey.add(key, change);
    this.#inFlight += change;
  }
}
