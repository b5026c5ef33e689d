import type { SignatureScheme } from '@lic/interfaces';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { UsageMark } from '../../usage/usage-mark.ts';

/**
 * A position in the history of a triad instance, signed by one of its servers. Clients keep its text, and show it in
 * their next hello.
 */
export interface Receipt extends UsageMark {
  /** The signer's identity key. */
  readonly key: string;
  readonly signature: string;
}

/** The minimum interval between two signed receipts, ms. Within it, all clients get the same receipt. */
const renewMs = 250;

const receiptPattern = /^([1-9]\d{0,14}) ([0-9a-f]{64}) (\d{1,15}) (ed25519:[\w-]{43}) ([\w-]{86})$/;
const markText = ({ records, hash, atMs }: UsageMark): string => `${records} ${hash} ${atMs}`;
/** With the prefix, no other signature of an identity key is valid as a receipt. */
const signedBytes = (mark: UsageMark, instance: string): Uint8Array =>
  new TextEncoder().encode(`lic-receipt-1\n${instance} ${markText(mark)}`);

/** Parses a receipt; undefined if the text is not one. The signature is not checked. */
export function parseReceipt(text: string): Receipt | undefined {
  const [, records, hash = '', atMs, key = '', signature = ''] = receiptPattern.exec(text) ?? [];
  return records === undefined ? undefined : { records: Number(records), hash, atMs: Number(atMs), key, signature };
}

/** Whether the key that a receipt names has signed it for this triad instance. */
export function isSigned(
  receipt: Receipt,
  instance: string,
  scheme: Pick<SignatureScheme, 'verify'>,
): Promise<boolean> {
  return scheme.verify(receipt.key, signedBytes(receipt, instance), Buffer.from(receipt.signature, 'base64url'));
}

type ReceiptSignerParts = Pick<ServerContext, 'runtime' | 'logger' | 'options' | 'ledger' | 'peers'>;

/** Makes the receipts of the leader. No answer waits for a signature. */
export class ReceiptSigner {
  readonly #parts: ReceiptSignerParts;
  readonly #given = new WeakMap<object, string>();
  #newest: string | undefined;
  #records = 0;
  #signedMs = Number.NEGATIVE_INFINITY;

  constructor(parts: ReceiptSignerParts) {
    this.#parts = parts;
  }

  /** Signs the end of the usage record if it has moved, and a new receipt is due. */
  renew(): void {
    const { runtime, logger, options, ledger, peers } = this.#parts;
    const nowMs = runtime.monotonic();
    if (nowMs - this.#signedMs < renewMs) return;
    const { records, hash } = ledger.usage();
    if (records === this.#records || peers.instance === null) return;
    this.#records = records;
    this.#signedMs = nowMs;
    const mark = { records, hash, atMs: Math.floor(ledger.summary().licenseTimeMs) };
    const { privateKeyPem, publicKey } = options.identity;
    options.scheme.sign(privateKeyPem, signedBytes(mark, peers.instance)).then(
      (signature) => {
        this.#newest = `${markText(mark)} ${publicKey} ${Buffer.from(signature).toString('base64url')}`;
      },
      (error: unknown) => logger.warn('a receipt could not be signed', { err: error }),
    );
  }

  /** Returns the newest receipt, or undefined if there is none or this connection has had it already. */
  takeFor(link: object): string | undefined {
    if (this.#newest === undefined || this.#given.get(link) === this.#newest) return undefined;
    this.#given.set(link, this.#newest);
    return this.#newest;
  }
}
