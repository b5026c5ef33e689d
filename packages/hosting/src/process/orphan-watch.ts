import { errorMessage, type Logger, type Runtime, type Timer } from '@lic/interfaces';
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
    const { logger, sharing, adopt } = this.#parts;
    try {
      const labels = await sharing.orphans();
      if (!this.#isStopped) await Promise.all(labels.map(adopt));
    } catch (error) {
      logger.debug('the search for orphaned customers has failed', { why: errorMessage(error) });
    }
    this.#lookLater();
  }
}
