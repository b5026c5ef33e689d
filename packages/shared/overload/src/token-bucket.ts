/** The rate and the size of a {@link TokenBucket}. */
export interface Rate {
  readonly perSecond: number;
  /** The size of the bucket: how many tokens may be taken in a burst before the rate applies. */
  readonly burst: number;
}

/**
 * A token bucket that starts full. It stores only the time at which it is full again, so it needs no timer (the generic
 * cell rate algorithm). All times are monotonic ms.
 */
export class TokenBucket {
  readonly #rate: Rate;
  #fullAtMs = Number.NEGATIVE_INFINITY;

  constructor(rate: Rate) {
    this.#rate = rate;
  }

  /** The time in which one token is refilled. */
  get tokenMs(): number {
    return 1_000 / this.#rate.perSecond;
  }

  get fullAtMs(): number {
    return this.#fullAtMs;
  }

  /** When the debt from {@link TokenBucket.charge} is repaid. In the past if there is no debt. */
  get repaidAtMs(): number {
    return this.#fullAtMs - this.#burstMs;
  }

  get #burstMs(): number {
    return this.#rate.burst * this.tokenMs;
  }

  /** Takes tokens if the bucket has enough, and returns whether it did. */
  take(nowMs: number, tokens = 1): boolean {
    const fullAtMs = Math.max(this.#fullAtMs, nowMs) + tokens * this.tokenMs;
    if (fullAtMs > nowMs + this.#burstMs) return false;
    this.#fullAtMs = fullAtMs;
    return true;
  }

  /** Takes tokens that were used at `atMs`, and goes into debt if necessary. Debt after `repaidByMs` is forgiven. */
  charge(atMs: number, tokens: number, repaidByMs: number): void {
    this.#fullAtMs = Math.min(Math.max(this.#fullAtMs, atMs) + tokens * this.tokenMs, repaidByMs + this.#burstMs);
  }

  /** Puts tokens back. */
  refund(tokens = 1): void {
    this.#fullAtMs -= tokens * this.tokenMs;
  }
}
