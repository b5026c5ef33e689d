import type { Runtime, Timer } from '@lic/interfaces';
import type { SeededRandom } from './random.ts';

/** How a process's clocks differ from true time. */
export interface VirtualClockOptions {
  /** Wall clock at the world's beginning minus true time, ms. Default 0. */
  readonly wallOffsetMs?: number;
  /** The rate by which both its clocks run fast, as a fraction: 0.01 gains 10 ms a second. Default 0. */
  readonly drift?: number;
}

/** The runtime of one process on virtual time. It can inject clock faults, pauses and crashes. */
export interface VirtualRuntime extends Runtime {
  readonly name: string;
  /** Moves the wall clock; the monotonic one stays. */
  stepWall(byMs: number): void;
  /** From now on both clocks run at 1 + drift. */
  setDrift(drift: number): void;
  /** Pauses the process (SIGSTOP, garbage collection). Due timers wait, and clocks keep running. */
  pause(): void;
  resume(): void;
  /** Kills the process: its timers no longer fire. A new process needs a new runtime. */
  kill(): void;
  readonly isAlive: boolean;
  readonly isPaused: boolean;
  /**
   * Runs `callback` on the process's event loop: immediately if it is idle, after its current work if it is busy, after
   * `resume` if it is paused, and never if it was killed.
   */
  deliver(callback: () => void): void;
  /**
   * Charges the current callback `forMs` of true time. The process's own clocks advance immediately. Its timers and
   * other events wait in order, as in a busy event loop.
   */
  work(forMs: number): void;
  /** The remaining work, in true time. Frames sent now are delayed by this much. */
  readonly workLeftMs: number;
}

/** 2026-01-01T00:00:00Z: the time of a wall clock without offset when the world begins. */
export const virtualEpochMs = Date.UTC(2026, 0, 1);
/** The minimum wait for a timer that rounding has woken early. It is enough to advance the time. */
const leastWaitMs = 1e-6;

interface VirtualRuntimeParts {
  readonly name: string;
  readonly clock: VirtualClockOptions;
  readonly random: SeededRandom;
  readonly schedule: (delayMs: number, run: () => void) => Timer;
  readonly trueMs: () => number;
}

/** Makes the runtime of one process. */
export function virtualRuntime({ name, clock, random, schedule, trueMs }: VirtualRuntimeParts): VirtualRuntime {
  let drift = clock.drift ?? 0;
  let anchorTrueMs = trueMs();
  let anchorMonotonicMs = 0;
  let wallMinusMonotonicMs = virtualEpochMs + anchorTrueMs + (clock.wallOffsetMs ?? 0);
  let isPaused = false;
  let isAlive = true;
  let waiting: (() => void)[] = [];
  /** The end of the current work, and the callbacks that wait for it. */
  let doneAtMs = 0;
  let backlog: (() => void)[] = [];
  let isTurnSet = false;

  const workLeftMs = (): number => Math.max(0, doneAtMs - trueMs());
  /** The process's current time, which is ahead of the world's by its unfinished work. */
  const presentMs = (): number => Math.max(trueMs(), doneAtMs);
  const monotonic = (): number => anchorMonotonicMs + (presentMs() - anchorTrueMs) * (1 + drift);
  const setTurn = (): void => {
    if (isTurnSet || backlog.length === 0) return;
    isTurnSet = true;
    schedule(workLeftMs(), () => {
      isTurnSet = false;
      if (isPaused) {
        waiting = [...backlog, ...waiting];
        backlog = [];
      } else if (workLeftMs() === 0) backlog.shift()?.();
      setTurn();
    });
  };
  const deliver = (callback: () => void): void => {
    if (!isAlive) return;
    if (isPaused) waiting.push(callback);
    else if (backlog.length > 0 || workLeftMs() > 0) {
      backlog.push(callback);
      setTurn();
    } else callback();
  };

  return {
    name,
    monotonic,
    now: () => Math.floor(wallMinusMonotonicMs + monotonic()),
    random: (byteCount) => random.bytes(byteCount),
    setTimer(delayMs, callback) {
      const dueMs = monotonic() + (delayMs > 0 ? Math.min(delayMs, 2 ** 31 - 1) : 0);
      let isCancelled = false;
      let timer: Timer;
      const wait = (leastMs: number): void => {
        const waitMs = Math.max(leastMs, (dueMs - monotonic()) / (1 + drift));
        timer = schedule(workLeftMs() + waitMs, () => deliver(fire));
      };
      const fire = (): void => {
        if (isCancelled) return;
        // Rounding or a slowed clock can wake a timer early, but the contract forbids firing early.
        if (monotonic() < dueMs) wait(leastWaitMs);
        else callback();
      };
      wait(0);
      return {
        cancel() {
          isCancelled = true;
          timer.cancel();
        },
      };
    },
    stepWall(byMs) {
      wallMinusMonotonicMs += byMs;
    },
    setDrift(value) {
      anchorMonotonicMs = monotonic();
      anchorTrueMs = presentMs();
      drift = value;
    },
    pause() {
      isPaused = true;
    },
    resume() {
      if (!isPaused) return;
      isPaused = false;
      // One event each, so that the process handles its backlog as it would: one callback after the other.
      for (const callback of waiting) schedule(0, () => deliver(callback));
      waiting = [];
    },
    kill() {
      isAlive = false;
      waiting = [];
      backlog = [];
    },
    get isAlive() {
      return isAlive;
    },
    get isPaused() {
      return isPaused;
    },
    deliver,
    work(forMs) {
      doneAtMs = presentMs() + forMs;
    },
    get workLeftMs() {
      return workLeftMs();
    },
  };
}
