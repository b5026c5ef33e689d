import type { Runtime, Timer } from '@lic/interfaces';

/**
 * A timer that is this late shows that the process was stalled. Messages that arrived meanwhile are handled before the
 * deadline. Milliseconds.
 */
const stallMs = 50;
/** The time that the event loop gets to handle the messages that arrived during a stall. */
const catchUpMs = 10;
/** The longest timer. Every runtime supports at least that. */
const sleepMsMax = 60_000;

/** Wakes an engine for its next deadline, and at least once a minute. */
export class WakeTimer {
  readonly #runtime: Runtime;
  readonly #wake: () => void;
  #timer: Timer | undefined;
  #firesAt = Number.POSITIVE_INFINITY;
  #hasCaughtUp = false;

  constructor(runtime: Runtime, wake: () => void) {
    this.#runtime = runtime;
    this.#wake = wake;
  }

  /**
   * Sets the timer for a deadline, unless it fires soon enough anyway: most deadlines are extended before they are
   * reached.
   */
  set(deadline: number): void {
    const now = this.#runtime.monotonic();
    const firesAt = Math.min(deadline, now + sleepMsMax);
    if (this.#timer !== undefined && this.#firesAt <= firesAt) return;
    this.#timer?.cancel();
    this.#start(now, firesAt);
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #start(now: number, firesAt: number): void {
    this.#firesAt = firesAt;
    this.#timer = this.#runtime.setTimer(firesAt - now, () => this.#fire());
  }

  #fire(): void {
    this.#timer = undefined;
    const now = this.#runtime.monotonic();
    if (now - this.#firesAt > stallMs && !this.#hasCaughtUp) {
      this.#hasCaughtUp = true;
      this.#start(now, now + catchUpMs);
      return;
    }
    this.#hasCaughtUp = false;
    this.#wake();
  }
}
