import type { Runtime } from '@lic/interfaces';
import { limits } from '@lic/overload';
import { PeriodicTask } from '../cluster/replica/periodic-task.ts';

/** How often the clock checks for a stall of the event loop, ms: a fraction of the margin, within these bounds. */
const pollMsMin = 10;
const pollMsMax = 250;

const { graceMsMax, graceRefillShare } = limits.storm;

/**
 * A monotonic clock that leaves out this server's own stalls. The hold timers use it to measure a client's silence
 * (guarantee L3 Hold). A stall longer than `marginMs` is left out as a whole; the margin covers shorter ones. Each
 * reading checks for a stall, so that the first timer after a stall does not mistake it for silence.
 *
 * The clock also stops while the server is overloaded. That time comes from a budget which refills slowly, so a flood
 * can't keep dead clients' seats forever.
 */
export class ActiveClock extends PeriodicTask {
  readonly #runtime: Runtime;
  readonly #isOverloaded: () => boolean;
  readonly #pollMs: number;
  readonly #stallMsMin: number;
  #stalledMs = 0;
  #lastMs: number;
  #wasOverloaded = false;
  #graceMs: number = graceMsMax;

  constructor(runtime: Runtime, marginMs: number, isOverloaded: () => boolean = () => false) {
    super(runtime);
    this.#runtime = runtime;
    this.#isOverloaded = isOverloaded;
    this.#pollMs = Math.min(pollMsMax, Math.max(pollMsMin, marginMs / 4));
    // The clock may not have been read since the last check.
    this.#stallMsMin = Math.max(marginMs, 2 * this.#pollMs);
    this.#lastMs = runtime.monotonic();
  }

  /** Returns the *active time*: the milliseconds in which this process could receive messages. It never decreases. */
  now(): number {
    const readMs = this.#runtime.monotonic();
    const pastMs = readMs - this.#lastMs;
    this.#lastMs = readMs;
    if (pastMs > this.#stallMsMin) this.#stalledMs += pastMs;
    else if (this.#wasOverloaded) {
      const stoppedMs = Math.min(pastMs, this.#graceMs);
      this.#stalledMs += stoppedMs;
      this.#graceMs -= stoppedMs;
    } else this.#graceMs = Math.min(graceMsMax, this.#graceMs + pastMs * graceRefillShare);
    return readMs - this.#stalledMs;
  }

  protected run(): number {
    this.now();
    this.#wasOverloaded = this.#isOverloaded();
    return this.#pollMs;
  }
}
