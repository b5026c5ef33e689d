import type { Clock } from './clock.ts';
import { limits } from './limits.ts';

/**
 * Detects a reconnect storm after a failover by the rate of resumed sessions. The server can't see everything that
 * delays clients, such as the kernel's accept queue.
 */
export class StormDetector {
  readonly #clock: Pick<Clock, 'monotonic'>;
  /** When the latest clients reconnected, oldest first, monotonic ms. */
  readonly #reconnectedMs: number[] = [];

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock;
  }

  /** Counts a client. Call it only for sessions from before the term, so that new clients can't fake a storm. */
  reconnected(): void {
    this.#reconnectedMs.push(this.#clock.monotonic());
    if (this.#reconnectedMs.length > limits.storm.clientsMin) this.#reconnectedMs.shift();
  }

  get isStorm(): boolean {
    const { clientsMin, withinMs } = limits.storm;
    const [firstMs = 0] = this.#reconnectedMs;
    return this.#reconnectedMs.length === clientsMin && this.#clock.monotonic() - firstMs < withinMs;
  }
}
