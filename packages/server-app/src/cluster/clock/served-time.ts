/**
 * A longer time without a leader, or in which the process is frozen, is an outage, ms. Clients keep their seats through
 * a shorter one, since this is the default lease.
 */
export const outageMsMin = 60_000;

/** Measures the time in which seats were served: the time in which this process ran, without outages. */
export class ServedTime {
  readonly #runningMs: () => number;
  #outagesMs = 0;
  #leaderlessSinceMs: number | undefined;

  /** `runningMs`: a monotonic clock that stops while the process is frozen. */
  constructor(runningMs: () => number) {
    this.#runningMs = runningMs;
    this.#leaderlessSinceMs = runningMs();
  }

  /** Never decreases. It stops without a leader, and catches up if that turns out to be an ordinary failover. */
  now(): number {
    return (this.#leaderlessSinceMs ?? this.#runningMs()) - this.#outagesMs;
  }

  leaderLost(): void {
    this.#leaderlessSinceMs ??= this.#runningMs();
  }

  leaderFound(): void {
    if (this.#leaderlessSinceMs === undefined) return;
    const leaderlessMs = this.#runningMs() - this.#leaderlessSinceMs;
    if (leaderlessMs > outageMsMin) this.#outagesMs += leaderlessMs;
    this.#leaderlessSinceMs = undefined;
  }
}
