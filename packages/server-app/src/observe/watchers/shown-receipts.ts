import { errorCode } from '@lic/interfaces';
import * as z from 'zod';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { isSigned, parseReceipt } from '../../sessions/holds/receipts.ts';
import type { UsageMark } from '../../usage/usage-mark.ts';

type ShownReceiptsParts = Pick<
  ServerContext,
  'runtime' | 'logger' | 'options' | 'ledger' | 'peers' | 'calls' | 'roster'
>;

/** Verifies the receipts that clients show. Each names a record that was committed, which the log must still have. */
export class ShownReceipts {
  /** Called with each authentic receipt that the previous one does not cover. */
  onProof: ((mark: UsageMark) => void) | undefined;
  readonly #parts: ShownReceiptsParts;
  readonly #startedMs: number;
  #last = { records: 0, atMs: 0 };

  constructor(parts: ShownReceiptsParts) {
    this.#parts = parts;
    this.#startedMs = parts.runtime.now();
    // A standby of the previous release forwards the receipt itself.
    parts.calls.handle('rollback.shown', (text) => {
      this.shown(z.string().parse(text));
      return null;
    });
  }

  /** A client has shown this receipt in its hello. It is ignored unless a server of this instance has signed it. */
  shown(text: string): void {
    const { ledger, roster, peers, options, logger } = this.#parts;
    const receipt = parseReceipt(text);
    if (receipt === undefined || this.#isCovered(receipt) || peers.instance === null) return;
    const { records, hash, atMs } = receipt;
    // The usual case after a failover costs nothing: this server was running when the receipt was signed.
    if (atMs > this.#startedMs && records <= ledger.usage().records) return;
    if (!roster.isServer(receipt.key)) return;
    isSigned(receipt, peers.instance, options.scheme).then(
      (isValid) => {
        if (!isValid || this.#isCovered(receipt) || this.onProof === undefined) return;
        this.#last = { records, atMs };
        this.onProof({ records, hash, atMs });
      },
      (error: unknown) => logger.debug('a receipt could not be verified', { code: errorCode(error) }),
    );
  }

  /** Neither number alone orders receipts: a recovery reuses record numbers, and a reset sets license time back. */
  #isCovered({ records, atMs }: UsageMark): boolean {
    return records <= this.#last.records && atMs <= this.#last.atMs;
  }
}
