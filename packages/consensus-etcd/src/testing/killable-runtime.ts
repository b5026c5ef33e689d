import type { Runtime, Timer } from '@lic/interfaces';
import { runtime } from '@lic/runtime';

/**
 * A real runtime that can be paused or killed like a process. Its clocks keep running, and its timers wait or never
 * fire.
 */
export class KillableRuntime implements Runtime {
  #state: 'running' | 'paused' | 'dead' = 'running';
  #due: (() => void)[] = [];

  /** How far the wall clock is ahead of the machine's. */
  wallOffsetMs = 0;

  now = (): number => runtime.now() + this.wallOffsetMs;
  monotonic = runtime.monotonic;
  random = runtime.random;

  setTimer(delayMs: number, callback: () => void): Timer {
    let isCancelled = false;
    const fire = () => {
      if (isCancelled || this.#state === 'dead') return;
      if (this.#state === 'paused') this.#due.push(fire);
      else callback();
    };
    const timer = runtime.setTimer(delayMs, fire, { keepAlive: false });
    return {
      cancel() {
        isCancelled = true;
        timer.cancel();
      },
    };
  }

  pause(): void {
    this.#state = 'paused';
  }

  resume(): void {
    this.#state = 'running';
    for (const fire of this.#due.splice(0)) fire();
  }

  kill(): void {
    this.#state = 'dead';
  }
}
