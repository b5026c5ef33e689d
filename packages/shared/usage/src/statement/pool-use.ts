import type { TimeSpan } from '../records/selection.ts';

/** The peak of a number of seats in a time, and their sum over it. */
export class PoolUse {
  readonly total = { peak: 0, seatMs: 0 };
  readonly #span: TimeSpan;
  #inUse = 0;
  #sinceMs: number | undefined;

  constructor(span: TimeSpan) {
    this.#span = span;
  }

  /** The number of seats in use from this time on. */
  take(atMs: number, inUse: number): void {
    this.advanceTo(atMs);
    this.#inUse = inUse;
  }

  /** Accounts for time that passed while license time stood at `atMs`. */
  stall(atMs: number, ms: number): void {
    if (atMs >= this.#span.fromMs && atMs < this.#span.toMs) this.total.seatMs += this.#inUse * ms;
  }

  /** Accounts for the time up to `atMs`, during which nothing changed. */
  advanceTo(atMs: number): void {
    const fromMs = Math.max(this.#sinceMs ?? atMs, this.#span.fromMs);
    const toMs = Math.min(atMs, this.#span.toMs);
    this.#sinceMs = atMs;
    if (fromMs > toMs || fromMs >= this.#span.toMs) return;
    this.total.peak = Math.max(this.total.peak, this.#inUse);
    this.total.seatMs += this.#inUse * (toMs - fromMs);
  }
}
