import type { Logger, Runtime } from '@lic/interfaces';
import { systemErrorKind } from '@lic/runtime/internal/system-errors';
import type { HostingStorage } from '../storage/hosting-storage.ts';
import { hostingLimits } from './hosting-limits.ts';

type ProbeResult = 'written' | 'full' | 'failed';

/** Tests whether the storage takes writes. However often it is asked, it has at most one write in flight. */
export class StorageProbe {
  readonly #storage: HostingStorage;
  readonly #runtime: Runtime;
  readonly #logger: Logger;
  #result = Promise.resolve<ProbeResult>('written');
  #nextAtMs = Number.NEGATIVE_INFINITY;

  constructor(storage: HostingStorage, { runtime, logger }: { readonly runtime: Runtime; readonly logger: Logger }) {
    this.#storage = storage;
    this.#runtime = runtime;
    this.#logger = logger;
  }

  test(): Promise<ProbeResult> {
    if (this.#runtime.monotonic() < this.#nextAtMs) return this.#result;
    this.#nextAtMs = Number.POSITIVE_INFINITY;
    this.#result = new Promise((resolve) => {
      const overdue = this.#runtime.setTimer(hostingLimits.probeMs, () => resolve('failed'));
      void this.#write().then((result) => {
        overdue.cancel();
        this.#nextAtMs = this.#runtime.monotonic() + hostingLimits.probeMs;
        resolve(result);
      });
    });
    return this.#result;
  }

  async #write(): Promise<ProbeResult> {
    try {
      await this.#storage.write('probe', new TextEncoder().encode(`${this.#runtime.now()}\n`));
      return 'written';
    } catch (error) {
      this.#logger.error('the storage is not accepting writes', { storage: this.#storage.name, err: error });
      return systemErrorKind(error) === 'noSpace' ? 'full' : 'failed';
    }
  }
}
