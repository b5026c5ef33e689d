import type { Ledger } from '@lic/core';
import { SerialQueue } from '@lic/runtime/internal/async';
import { shortPersonalKeyOf } from '@lic/vendor/internal/hosting';
import * as z from 'zod';
import type { CustomerStorage, StoredCustomer } from '../storage/hosting-storage.ts';
import { parseDocument, writeDocument } from './json-document.ts';

const listDocument = 'personal-keys';

const listSchema = z.object({
  /** Current and former keys, shortened. The user of a former key has to reach the ledger to learn why it has ended. */
  keys: z.array(z.string()),
  /** How many of the first `keys` are valid. */
  validCount: z.int().optional(),
  /** The ledger's last recovery before its first key, which can't have brought a key back. */
  harmlessRecoveryAtMs: z.number().optional(),
});
type StoredList = z.infer<typeof listSchema>;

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
  return { has: (publicKey) => keys.has(shortPersonalKeyOf(publicKey)) };
}

/** The valid keys, shortened. Undefined if the list does not tell, until the server's next start. Throws as the storage does. */
export async function readValidKeys(storage: StoredCustomer): Promise<string[] | undefined> {
  const stored = await readStored(storage);
  return stored?.validCount === undefined ? undefined : stored.keys.slice(0, stored.validCount);
}

/** Undefined if the document is damaged. */
async function readStored(storage: Pick<StoredCustomer, 'read'>): Promise<StoredList | undefined> {
  const bytes = await storage.read(listDocument);
  return bytes === undefined ? { keys: [], validCount: 0 } : parseDocument(bytes, listSchema);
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
  #stored: StoredList | undefined;
  #harmlessRecoveryAtMs: number | undefined;

  constructor(parts: PersonalKeyListParts) {
    this.#parts = parts;
  }

  /** When the ledger last recovered, if it had personal keys then. */
  get restoredAtMs(): number | undefined {
    if (this.#recoveryStampMs === this.#harmlessRecoveryAtMs) return undefined;
    return this.#parts.ledger().summary().recoveredAtMs ?? undefined;
  }

  /** Brings the document in line with the ledger, once the server has recovered. */
  async open(): Promise<void> {
    const stored = await readStored(this.#parts.storage);
    this.#stored = stored;
    this.#harmlessRecoveryAtMs =
      this.#ledgerKeys().keys.length === 0 ? this.#recoveryStampMs : stored?.harmlessRecoveryAtMs;
    await this.keep();
  }

  /** Resolves once the document has the ledger's present keys. */
  keep(): Promise<void> {
    return this.#writes.run(async () => {
      const { keys, validCount } = this.#ledgerKeys();
      if (keys.join() === this.#stored?.keys.join() && validCount === this.#stored.validCount) return;
      const list: StoredList = { keys, validCount, harmlessRecoveryAtMs: this.#harmlessRecoveryAtMs };
      await writeDocument(this.#parts.storage, listDocument, list);
      this.#stored = list;
    });
  }

  /** Resolves once no write is in flight. */
  settled(): Promise<void> {
    return this.#writes.run(async () => {});
  }

  get #recoveryStampMs(): number | undefined {
    return this.#parts.ledger().summary().recoveryStampMs ?? undefined;
  }

  #ledgerKeys(): Pick<StoredList, 'keys' | 'validCount'> {
    const ledger = this.#parts.ledger();
    const keys = [...(ledger.personalKeys?.() ?? []), ...(ledger.formerPersonalKeys?.() ?? [])];
    const valid = keys.filter(({ standing }) => standing === 'valid');
    const ended = keys.filter(({ standing }) => standing !== 'valid');
    return { keys: [...valid, ...ended].map(({ key }) => shortPersonalKeyOf(key)), validCount: valid.length };
  }
}
