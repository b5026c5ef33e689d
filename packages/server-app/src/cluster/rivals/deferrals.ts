import type { Runtime } from '@lic/interfaces';

/** The most deferrals that a server remembers. Forgetting one only restarts its wait. */
export const deferralsMax = 100_000;

/** Remembers since when each session or borrow has been sent to another instance, so that no deferral lasts forever. */
export class Deferrals {
  readonly #runtime: Pick<Runtime, 'monotonic'>;
  /** When each deferral began, monotonic ms, the oldest first. */
  readonly #sinceMs = new Map<string, number>();

  constructor(runtime: Pick<Runtime, 'monotonic'>) {
    this.#runtime = runtime;
  }

  /** The time since the first call with this key, ms. */
  ageMs(key: string): number {
    const nowMs = this.#runtime.monotonic();
    const sinceMs = this.#sinceMs.get(key);
    if (sinceMs !== undefined) return nowMs - sinceMs;
    const [oldest] = this.#sinceMs.keys();
    if (oldest !== undefined && this.#sinceMs.size >= deferralsMax) this.#sinceMs.delete(oldest);
    this.#sinceMs.set(key, nowMs);
    return 0;
  }

  end(key: string): void {
    this.#sinceMs.delete(key);
  }
}
