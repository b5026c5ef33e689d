import type { Runtime } from '@lic/interfaces';
import { limits } from '@lic/overload';

interface Window {
  count: number;
  readonly untilMs: number;
}

/**
 * Limits how many unknown borrows each address may return within a time window. A client returns one when it has not
 * received the answer to its borrow.
 */
export class UnknownReturns {
  readonly #runtime: Pick<Runtime, 'monotonic'>;
  readonly #rememberedMs: () => number;
  /** The current time window of each address, oldest first. */
  readonly #windows = new Map<string, Window>();

  constructor(runtime: Pick<Runtime, 'monotonic'>, rememberedMs: () => number) {
    this.#runtime = runtime;
    this.#rememberedMs = rememberedMs;
  }

  /** Counts the return of an unknown borrow. Returns false if the address has reached its limit. */
  take(address: string): boolean {
    const nowMs = this.#runtime.monotonic();
    for (const [oldest, { untilMs }] of this.#windows) {
      if (untilMs > nowMs) break;
      this.#windows.delete(oldest);
    }
    const window = this.#windows.get(address) ?? { count: 0, untilMs: nowMs + this.#rememberedMs() };
    if (window.count >= limits.borrows.unknownPerAddressMax) return false;
    window.count++;
    this.#windows.set(address, window);
    return true;
  }
}
