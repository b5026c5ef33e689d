import { errorMessage, type Logger, type Runtime, type Timer } from '@lic/interfaces';
import { backoffAfter } from '@lic/runtime/internal/async';
import type { Sharing } from '../storage/hosting-storage.ts';
import { sharedLimits } from '../storage/shared/shared-limits.ts';

interface OrphanWatchParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly sharing: Pick<Sharing, 'orphans'>;
  /** Wakes a customer's server without a connection. Never rejects. */
  readonly adopt: (label: string) => Promise<void>;
}

/**
 * Takes the customers whose process has died together with their clients. Every takeover restarts the holds, so without
 * this a user who comes next morning would wait one hold for the seats of those clients.
 */
export class OrphanWatch {
  readonly #parts: OrphanWatchParts;
  /** The customers that were adopted, and may still be orphans. Those that can't start must not crowd out the others. */
  readonly #tried = new Map<string, { readonly pauseMs: number; readonly dueAtMs: number }>();
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(parts: OrphanWatchParts) {
    this.#parts = parts;
    this.#lookLater();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #lookLater(): void {
    if (this.#isStopped) return;
    this.#timer = this.#parts.runtime.setTimer(sharedLimits.orphansEveryMs, () => void this.#look(), {
      keepAlive: false,
    });
  }

  async #look(): Promise<void> {
    const { logger, adopt } = this.#parts;
    try {
      const labels = await this.#findDue();
      if (!this.#isStopped) await Promise.all(labels.map(adopt));
    } catch (error) {
      logger.debug('could not check for customers whose hosting process has stopped', { why: errorMessage(error) });
    }
    this.#lookLater();
  }

  /** Finds the orphans to try now, and begins their next pauses. */
  async #findDue(): Promise<readonly string[]> {
    const { runtime, sharing } = this.#parts;
    const { orphansAtOnceMax, orphanPauseMs } = sharedLimits;
    const nowMs = runtime.monotonic();
    const paused = new Set([...this.#tried].filter(([, { dueAtMs }]) => dueAtMs > nowMs).map(([label]) => label));
    const labels = await sharing.orphans(paused);

    for (const label of labels) {
      const pauseMs = backoffAfter(this.#tried.get(label)?.pauseMs ?? 0, orphanPauseMs);
      this.#tried.set(label, { pauseMs, dueAtMs: nowMs + pauseMs });
    }
    // Only a list that was not cut off shows that the other customers are no orphans any more.
    if (labels.length < orphansAtOnceMax)
      for (const [label, { dueAtMs }] of this.#tried) if (dueAtMs <= nowMs) this.#tried.delete(label);
    return labels;
  }
}
