import type { Ledger } from '@lic/core';
import { SerialQueue } from '@lic/runtime/internal/async';
import * as z from 'zod';
import type { CustomerStorage, StoredCustomer } from '../storage/hosting-storage.ts';
import { parseDocument, writeDocument } from './json-document.ts';

const listDocument = 'personal-keys';
/** The end of a public key, with 70 bits, stands for it. That keeps the longest list under half a megabyte. */
const shortKeyChars = 12;

const listSchema = z.object({
  /** Current and former keys, shortened. The user of a former key has to reach the ledger to learn why it has ended. */
  keys: z.array(z.string()),
  /** The ledger's last recovery before its first key, which can't have brought a key back. */
  harmlessRecoveryAtMs: z.number().optional(),
});
type StoredList = z.infer<typeof listSchema>;

const shorten = (publicKey: string): string => publicKey.slice(-shortKeyChars);

/** The personal keys that may wake a customer's server. */
export interface KeyList {
  has(publicKey: string): boolean;
}

/** Reads the list while the server may sleep. Throws the errors of the storage. */
export async function readKeyList(storage: StoredCustomer): Promise<KeyList> {
  const stored = await readStored(storage);
  // A damaged list must lock nobody out, and the server's start writes it anew.
  if (stored === undefined) return { has: () => true };
  const keys = new Set(stored.keys);
  return { has: (publicKey) => keys.has(shorten(publicKey)) };
}

/** Undefined if the document is damaged. */
async function readStored(storage: Pick<StoredCustomer, 'read'>): Promise<StoredList | undefined> {
  const bytes = await storage.read(listDocument);
  return bytes === undefined ? { keys: [] } : parseDocument(bytes, listSchema);
}

interface PersonalKeyListParts {
  readonly storage: Pick<CustomerStorage, 'read' | 'write'>;
  readonly ledger: () => Pick<Ledger, 'personalKeys' | 'formerPersonalKeys' | 'summary'>;
}

/**
 * Copies the personal keys of a running server's ledger to a document, without their names. The ledger always changes
 * first, so the next start completes what a crash has interrupted.
 */
export class PersonalKeyList {
  readonly #parts: PersonalKeyListParts;
  readonly #writes = new SerialQueue();
  /** Undefined while the document's contents are unknown. */
  #storedKeys: readonly string[] | undefined;
  #harmlessRecoveryAtMs: number | undefined;

  constructor(parts: PersonalKeyListParts) {
    this.#parts = parts;
  }

  /** When the ledger last recovered, if it had personal keys then. */
  get restoredAtMs(): number | undefined {
    return this.#recoveredAtMs === this.#harmlessRecoveryAtMs ? undefined : this.#recoveredAtMs;
  }

  /** Brings the document in line with the ledger, once the server has recovered. */
  async open(): Promise<void> {
    const stored = await readStored(this.#parts.storage);
    this.#storedKeys = stored?.keys;
    this.#harmlessRecoveryAtMs = this.#ledgerKeys().length === 0 ? this.#recoveredAtMs : stored?.harmlessRecoveryAtMs;
    await this.keep();
  }

  /** Resolves once the document has the ledger's present keys. */
  keep(): Promise<void> {
    return this.#writes.run(async () => {
      const keys = this.#ledgerKeys();
      if (keys.join() === this.#storedKeys?.join()) return;
      const list: StoredList = { keys, harmlessRecoveryAtMs: this.#harmlessRecoveryAtMs };
      await writeDocument(this.#parts.storage, listDocument, list);
      this.#storedKeys = keys;
    });
  }

  /** Resolves once no write is in flight. */
  settled(): Promise<void> {
    return this.#writes.run(async () => {});
  }

  get #recoveredAtMs(): number | undefined {
    return this.#parts.ledger().summary().recoveredAtMs ?? undefined;
  }

  /** The keys are sorted, so that a removal needs no write. */
  #ledgerKeys(): string[] {
    const ledger = this.#parts.ledger();
    const keys = [...(ledger.personalKeys?.() ?? []), ...(ledger.formerPersonalKeys?.() ?? [])];
    return keys.map(({ key }) => shorten(key)).sort();
  }
}
