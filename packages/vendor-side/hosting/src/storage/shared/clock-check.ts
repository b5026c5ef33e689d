import type { Runtime } from '@lic/interfaces';
import { sharedLimits } from './shared-limits.ts';

/** The store's clock showed `storeMs` at some instant between two readings of the monotonic clock. */
export interface ClockReading {
  readonly storeMs: number;
  readonly sentAtMs: number;
  readonly answeredAtMs: number;
}

/**
 * Keeps a wrong clock out of license time, which never runs back. Neither the machine's clock nor the store's is
 * trusted alone: while they differ, the time goes on by the monotonic clock from when they last agreed.
 */
export class ClockCheck {
  readonly #runtime: Pick<Runtime, 'now' | 'monotonic'>;
  #reading: ClockReading | undefined;
  /** The machine's clock minus the monotonic one, when it last agreed with the store's. */
  #agreedOffsetMs: number | undefined;

  constructor(runtime: Pick<Runtime, 'now' | 'monotonic'>) {
    this.#runtime = runtime;
  }

  compareWith(reading: ClockReading): void {
    // After a freeze, the reading would agree with any clock.
    const isVague = reading.answeredAtMs - reading.sentAtMs > sharedLimits.giveUpAfterMs;
    if (!isVague || this.#reading === undefined) this.#reading = reading;
    this.now();
  }

  /** How far the machine's clock is ahead of the store's at least, or behind if negative; 0 if they agree. */
  get differenceMs(): number {
    return this.#differenceOf(this.#runtime.now() - this.#runtime.monotonic());
  }

  now(): number {
    const nowMs = this.#runtime.now();
    const monotonicMs = this.#runtime.monotonic();
    const differenceMs = this.#differenceOf(nowMs - monotonicMs);
    if (differenceMs === 0) {
      this.#agreedOffsetMs = nowMs - monotonicMs;
      return nowMs;
    }
    if (this.#agreedOffsetMs !== undefined) return Math.floor(monotonicMs + this.#agreedOffsetMs);
    // The clocks have never agreed. The earlier one does no lasting harm, since time can still catch up.
    return Math.floor(nowMs - Math.max(0, differenceMs));
  }

  #differenceOf(offsetMs: number): number {
    if (this.#reading === undefined) return 0;
    const { storeMs, sentAtMs, answeredAtMs } = this.#reading;
    const aheadMs = offsetMs - (storeMs - sentAtMs);
    const behindMs = storeMs - answeredAtMs - offsetMs;
    if (aheadMs > sharedLimits.clockDifferenceMsMax) return aheadMs;
    return behindMs > sharedLimits.clockDifferenceMsMax ? -behindMs : 0;
  }
}
