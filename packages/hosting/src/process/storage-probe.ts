import type { Logger, Runtime } from '@lic/interfaces';
import type { HostingStorage } from '../storage/hosting-storage.ts';
import { hostingLimits } from './hosting-limits.ts';

/** Tests whether the storage takes writes. However often it is asked, it has at most one write in flight. */
export class StorageProbe {
  readonly #storage: HostingStorage;
  readonly #runtime: Runtime;
  readonly #logger: Logger;
  #result = Promise.resolve(true);
  #nextAtMs = Number.NEGATIVE_INFINITY;

  constructor(storage: HostingStorage, { runtime, logger }: { readonly runtime: Runtime; readonly logger: Logger }) {
    this.#storage = storage;
    this.#runtime = runtime;
    this.#logger = logger;
  }

  isWritable(): Promise<boolean> {
    if (this.#runtime.monotonic() < this.#nextAtMs) return this.#result;
    this.#nextAtMs = Number.POSITIVE_INFINITY;
    this.#result = new Promise((resolve) => {
      const overdue = this.#runtime.setTimer(hostingLimits.probeMs, () => resolve(false));
      void this.#write().then((isWritten) => {
        overdue.cancel();
        this.#nextAtMs = this.#runtime.monotonic() + hostingLimits.probeMs;
        resolve(isWritten);
      });
    });
    return this.#result;
  }

  async #write(): Promise<boolean> {
    try {
      await this.#storage.write('probe', new TextEncoder().encode(`${this.#runtime.now()}\n`));
      return true;
    } catch (error) {
      this.#logger.error('the storage takes no writes', { storage: this.#storage.name, err: error });
      return false;
    }
  }
}
