import type { Runtime } from '@lic/interfaces';
import { limits } from '@lic/overload';
import { PeriodicTask } from '@lic/runtime/internal/async';
import { outageMsMin } from '../../cluster/clock/served-time.ts';
import { stalledTimerMs } from '../../cluster/peers/answer-timer.ts';

/** How often the clock checks for a stall of the event loop, ms: a fraction of the margin, within these bounds. */
const pollMsMin = 10;
export const pollMsMax = 250;
/** How many late checks are remembered. */
const lateChecksMax = 128;

const { graceMsMax, graceRefillShare } = limits.storm;

interface Period {
  readonly startedMs: number;
  readonly endedMs: number;
}

/**
 * A monotonic clock that leaves out this server's own stalls. The reclaim timers use it to measure a client's silence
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
  #frozenMs = 0;
  #lastMs: number;
  #checkedMs: number;
  /** The periods before late checks, in which the process may not have run; monotonic ms, oldest first. */
  readonly #gaps: Period[] = [];
  #wasOverloaded = false;
  #graceMs: number = graceMsMax;

  constructor(runtime: Runtime, marginMs: number, isOverloaded: () => boolean = () => false, pollMs?: number) {
    super(runtime);
    this.#runtime = runtime;
    this.#isOverloaded = isOverloaded;
    this.#pollMs = pollMs ?? Math.min(pollMsMax, Math.max(pollMsMin, marginMs / 4));
    // The clock may not have been read since the last check.
    this.#stallMsMin = Math.max(marginMs, 2 * this.#pollMs);
    this.#lastMs = runtime.monotonic();
    this.#checkedMs = this.#lastMs;
  }

  /** Returns the *active time*: the milliseconds in which this process could receive messages. It never decreases. */
  now(): number {
    const readMs = this.#runtime.monotonic();
    const pastMs = readMs - this.#lastMs;
    this.#lastMs = readMs;
    if (pastMs > outageMsMin) this.#frozenMs += pastMs;
    if (pastMs > this.#stallMsMin) this.#stalledMs += pastMs;
    else if (this.#wasOverloaded) {
      const stoppedMs = Math.min(pastMs, this.#graceMs);
      this.#stalledMs += stoppedMs;
      this.#graceMs -= stoppedMs;
    } else this.#graceMs = Math.min(graceMsMax, this.#graceMs + pastMs * graceRefillShare);
    return readMs - this.#stalledMs;
  }

  /** A monotonic clock that leaves out only stalls as long as an outage, such as a paused virtual machine. */
  unfrozenMs(): number {
    this.now();
    return this.#lastMs - this.#frozenMs;
  }

  /**
   * For how long the process ran during a recent period of the monotonic clock, ms. Unlike {@link now}, it also leaves
   * out short stalls, which add up in a process that lacks CPU time, and it includes overload.
   */
  runningMs({ startedMs, endedMs }: Period): number {
    let runningMs = endedMs - startedMs;
    for (const gap of [...this.#gaps, ...this.#openGap()])
      runningMs -= Math.max(0, Math.min(endedMs, gap.endedMs) - Math.max(startedMs, gap.startedMs));
    return runningMs;
  }

  /** By how much the checks of the last `withinMs` were late, ms. Each stall was at least that long. */
  stallsMs(withinMs: number): readonly number[] {
    const sinceMs = this.#runtime.monotonic() - withinMs;
    const recent = this.#gaps.filter(({ endedMs }) => endedMs > sinceMs);
    return recent.map(({ startedMs, endedMs }) => endedMs - startedMs + stalledTimerMs - this.#pollMs);
  }

  /** The gap since the last check, if the next check is late. Its beginning counts as running, so that time passes. */
  #openGap(): readonly Period[] {
    const endedMs = this.#runtime.monotonic();
    const isLate = endedMs - this.#checkedMs > this.#pollMs + stalledTimerMs;
    return isLate ? [{ startedMs: this.#checkedMs + stalledTimerMs, endedMs }] : [];
  }

  protected run(): number {
    if (this.#gaps.push(...this.#openGap()) > lateChecksMax) this.#gaps.shift();
    this.#checkedMs = this.#runtime.monotonic();
    this.now();
    this.#wasOverloaded = this.#isOverloaded();
    return this.#pollMs;
  }
}
