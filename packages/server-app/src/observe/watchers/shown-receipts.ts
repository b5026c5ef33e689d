import { errorCode, type SignatureScheme } from '@lic/interfaces';
import * as z from 'zod';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { isSigned, parseReceipt } from '../../sessions/holds/receipts.ts';
import type { UsageMark } from '../../usage/usage-mark.ts';

interface ShownReceiptsParts extends Pick<ServerContext, 'logger'> {
  readonly runtime: Pick<ServerContext['runtime'], 'now'>;
  readonly options: { readonly scheme: Pick<SignatureScheme, 'verify'> };
  readonly ledger: { usage(): { readonly records: number } };
  readonly peers: Pick<ServerContext['peers'], 'instance'>;
  readonly roster: Pick<ServerContext['roster'], 'isServer'>;
  readonly calls: Pick<ServerContext['calls'], 'handle'>;
}

/** The most receipts that wait while the server has not joined its triad. One from after a copy is proof enough. */
export const earlyReceiptsMax = 256;

/** Verifies the receipts that clients show. Each names a record that was committed, which the log must still have. */
export class ShownReceipts {
  readonly #parts: ShownReceiptsParts;
  readonly #startedMs: number;
  /** The latest receipts from before {@link reportTo}. Their clients stay connected, and don't show them again. */
  readonly #early = new Set<string>();
  #onProof: ((mark: UsageMark) => void) | undefined;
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

  /** Reports each authentic receipt that the previous one does not cover. Call it once the server has joined. */
  reportTo(onProof: (mark: UsageMark) => void): void {
    this.#onProof = onProof;
    for (const text of this.#early) this.shown(text);
    this.#early.clear();
  }

  /** A client has shown this receipt in its hello. It is ignored unless a server of this instance has signed it. */
  shown(text: string): void {
    const { ledger, roster, peers, options, logger } = this.#parts;
    const receipt = parseReceipt(text);
    if (receipt === undefined || this.#isCovered(receipt)) return;
    const onProof = this.#onProof;
    if (onProof === undefined || peers.instance === null) {
      const [oldest = text] = this.#early.add(text);
      if (this.#early.size > earlyReceiptsMax) this.#early.delete(oldest);
      return;
    }
    const { records, hash, atMs } = receipt;
    // The usual case after a failover costs nothing: this server was running when the receipt was signed.
    if (atMs > this.#startedMs && records <= ledger.usage().records) return;
    if (!roster.isServer(receipt.key)) return;
    isSigned(receipt, peers.instance, options.scheme).then(
      (isValid) => {
        if (!isValid || this.#isCovered(receipt)) return;
        this.#last = { records, atMs };
        onProof({ records, hash, atMs });
      },
      (error: unknown) => logger.debug('a receipt could not be verified', { code: errorCode(error) }),
    );
  }

  /** Neither number alone orders receipts: a recovery reuses record numbers, and a reset sets license time back. */
  #isCovered({ records, atMs }: UsageMark): boolean {
    return records <= this.#last.records && atMs <= this.#last.atMs;
  }
}
