import { isLicError } from '@lic/interfaces';
import type { KeyValue } from '../gateway/transaction.ts';

/** Target size of one read of the log in bytes. */
const pageBytes = { min: 1024 * 1024, max: 4 * 1024 * 1024 };
const pageBatches = { first: 64, max: 1024 };

/** The number of batches in one read of the log. It adapts, because etcd limits a read only by its number of keys. */
export class PageSize {
  #batches: number = pageBatches.first;

  /** Adapts to a page that has arrived. */
  adapt(found: readonly KeyValue[]): void {
    const bytes = found.reduce((sum, { value }) => sum + value.length, 0);
    if (bytes > pageBytes.max) this.#batches = Math.max(1, Math.floor(this.#batches / 2));
    else if (bytes < pageBytes.min) this.#batches = Math.min(2 * this.#batches, pageBatches.max);
  }

  /**
   * Reads a page. One that has not arrived in time is read again with a single batch: many large batches in a row, such
   * as the parts of a policy, may never arrive within one attempt.
   */
  async read<Page>(readPage: (batches: number) => Promise<Page>): Promise<Page> {
    try {
      return await readPage(this.#batches);
    } catch (error) {
      if (this.#batches === 1 || !isLicError(error, 'ETCD_SILENT')) throw error;
      this.#batches = 1;
      return readPage(1);
    }
  }
}
