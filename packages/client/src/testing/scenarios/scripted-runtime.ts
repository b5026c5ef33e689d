import { setImmediate } from 'node:timers/promises';
import type { Runtime, Timer } from '@lic/interfaces';
import { seededRandom } from '@lic/runtime/internal/virtual';
import type { SeededRandom } from '@lic/testkit';

const nonceBytes = 32;

/** Clocks that a scenario moves. Unlike those of a virtual world, they can pass a timer without running it. */
export class ScriptedRuntime implements Runtime {
  readonly #timers = new Set<{ readonly atMs: number; readonly callback: () => void }>();
  readonly #random: SeededRandom;
  #monotonicMs = 0;
  #wallMs: number;

  constructor(wallMs: number, seed: number) {
    this.#wallMs = wallMs;
    this.#random = seededRandom(seed);
  }

  now(): number {
    return this.#wallMs;
  }

  monotonic(): number {
    return this.#monotonicMs;
  }

  random(byteCount: number): Uint8Array {
    return byteCount === nonceBytes ? new Uint8Array(nonceBytes) : this.#random.bytes(byteCount);
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const timer = { atMs: this.#monotonicMs + delayMs, callback };
    this.#timers.add(timer);
    return { cancel: () => void this.#timers.delete(timer) };
  }

  jump(monotonicMs: number, wallMs = monotonicMs): void {
    this.#monotonicMs += monotonicMs;
    this.#wallMs += wallMs;
  }

  /** Runs timers for so long, or until `find` returns something. */
  async run<Found>(ms: number, find?: () => Found | undefined): Promise<Found | undefined> {
    const endMs = this.#monotonicMs + ms;
    for (;;) {
      await setImmediate();
      const [next] = [...this.#timers].sort((one, other) => one.atMs - other.atMs);
      if (next !== undefined && next.atMs <= this.#monotonicMs) {
        this.#timers.delete(next);
        next.callback();
        continue;
      }
      const found = find?.();
      if (found !== undefined || this.#monotonicMs >= endMs) return found;
      this.jump(Math.min(next?.atMs ?? endMs, endMs) - this.#monotonicMs);
    }
  }
}
