import type { Ledger } from '@lic/core';
import { personalKeysVersion } from '@lic/core/internal/ledger';
import { errorMessage, type Logger } from '@lic/interfaces';
import { SerialQueue } from '@lic/runtime/internal/async';
import type { HostControls } from '@lic/server-app';
import type { HostedAdmins } from '@lic/vendor/internal/hosting';
import * as z from 'zod';
import type { CustomerStorage, StoredCustomer } from '../storage/hosting-storage.ts';
import { readDocument, writeDocument } from './json-document.ts';

const firstAdministratorName = 'admin';
const keysDocument = 'administrators';
/** How many replaced keys of `admin` are remembered. */
const replacedMax = 16;

const keysSchema = z.object({
  /** The office's key that was last put into the ledger, and a log index that includes that entry. */
  installed: z.object({ key: z.string(), index: z.int() }).optional(),
  /** The keys of `admin` that the office has replaced, oldest first. */
  replaced: z.array(z.string()).optional(),
  /** The ledger version that the customer's own servers would need. Pulls report it with the admins, for a move. */
  ledgerVersionMin: z.int().optional(),
  /** Set while personal keys are required. Pulls report it too, because it rules out a move. */
  requiresKeys: z.boolean().optional(),
  /** A process of version 0.7.0 writes neither `role` nor `isFirst`, which marks the key of `admin`. */
  keys: z.array(
    z.object({
      key: z.string(),
      untilMs: z.number().optional(),
      role: z.string().optional(),
      isFirst: z.boolean().optional(),
    }),
  ),
});
type StoredKeys = z.infer<typeof keysSchema>;

/**
 * Whether the ledger of a customer will have an administrator with this key once its server is awake, as far as the
 * document can tell. `officeKey` is the office's present one, which replaces an earlier one at that start.
 */
export async function hasStoredKey(
  storage: StoredCustomer,
  publicKey: string,
  { officeKey, nowMs }: { readonly officeKey: string | undefined; readonly nowMs: number },
): Promise<boolean> {
  const { installed, keys = [] } = (await readDocument(storage, keysDocument, keysSchema)) ?? {};
  if (publicKey === installed?.key && officeKey !== undefined && officeKey !== publicKey) return false;
  return keys.some(({ key, untilMs }) => key === publicKey && (untilMs === undefined || nowMs < untilMs));
}

/** The stored keys that have the role `admin`, or whose role is unknown. Undefined if no server has stored any. */
export async function readAdmins(
  storage: StoredCustomer,
): Promise<{ readonly admins: Omit<HostedAdmins, 'atMs'>; readonly areRolesKnown: boolean } | undefined> {
  const stored = await readDocument(storage, keysDocument, keysSchema);
  if (stored === undefined) return undefined;
  const keys = stored.keys
    .filter(({ role }) => role === undefined || role === 'admin')
    .map(({ key, untilMs, isFirst }) => ({ key, untilMs, isFirst }));
  const areRolesKnown = stored.keys.every(({ role }) => role !== undefined);
  const { installed, ledgerVersionMin, requiresKeys } = stored;
  return { admins: { officeKey: installed?.key, keys, ledgerVersionMin, requiresKeys }, areRolesKnown };
}

type LedgerViews = Pick<Ledger, 'administrators' | 'personalKeys' | 'formerPersonalKeys' | 'requiresPersonalKeys'>;

/** The ledger version that the customer's personal keys need; undefined without any. */
function versionNeededBy(ledger: LedgerViews): number | undefined {
  const hasKeys = [ledger.personalKeys?.(), ledger.formerPersonalKeys?.()].some((keys = []) => keys.length > 0);
  return hasKeys || ledger.requiresPersonalKeys?.() === true ? personalKeysVersion : undefined;
}

interface AdministratorKeysParts {
  readonly storage: Pick<CustomerStorage, 'read' | 'write'>;
  readonly logger: Logger;
  readonly ledger: () => LedgerViews;
  readonly appliedIndex: () => number;
  /** Called when the keys or the conditions of a move have changed, except for the very first key, which the office knows. */
  readonly onChanged: () => void;
}

/**
 * Puts each key of the office into a running server's ledger once, and copies the ledger's keys to a document, which a
 * process can read while the server sleeps. The ledger always changes first, so the next start completes what a crash
 * has interrupted.
 */
export class AdministratorKeys {
  readonly #parts: AdministratorKeysParts;
  readonly #writes = new SerialQueue();
  #installed: StoredKeys['installed'];
  #replaced: StoredKeys['replaced'];
  #stored: StoredKeys = { keys: [] };

  constructor(parts: AdministratorKeysParts) {
    this.#parts = parts;
  }

  /** Brings the document in line with the log, which ended at `loadedIndex` when the server started. */
  async open(loadedIndex: number): Promise<void> {
    const { storage, ledger } = this.#parts;
    this.#stored = (await readDocument(storage, keysDocument, keysSchema)) ?? this.#stored;
    const { installed, replaced } = this.#stored;
    this.#replaced = replaced;
    // The index can't show a loss once a start that crashed has added as many entries as were lost.
    const hasReplacedKey = replaced?.some((key) => key === this.#presentKey) === true;
    // No command removes the last administrator, so a ledger without any has lost them.
    const isLost = installed !== undefined && (installed.index > loadedIndex || ledger().administrators().length === 0);
    this.#installed = isLost || hasReplacedKey ? undefined : installed;
    await this.keep();
  }

  /** Makes the office's key that of `admin`, unless that was done before: the customer's later changes stand. */
  async install(key: string, administer: HostControls['administer']): Promise<void> {
    if (key === this.#installed?.key) return;
    const { logger, appliedIndex } = this.#parts;
    const earlier = new Set([...(this.#replaced ?? []), this.#installed?.key, this.#presentKey]);
    const replaced = [...earlier].filter((one): one is string => one !== undefined && one !== key);
    try {
      await administer({ verb: 'adminAdd', name: firstAdministratorName, key, role: 'admin' });
      this.#installed = { key, index: appliedIndex() };
      this.#replaced = replaced.slice(-replacedMax);
      await this.keep();
    } catch (error) {
      // Products must get their seats even if the ledger has no room for another administrator.
      logger.error('the first administrator could not be added; retrying at the next pull', {
        why: errorMessage(error),
      });
    }
  }

  /** Resolves once the document has the ledger's present keys. */
  keep(): Promise<void> {
    return this.#writes.run(async () => {
      const { storage, ledger } = this.#parts;
      const administrators = ledger().administrators();
      const keys = administrators.map(({ name, key, untilMs, role }) => ({
        key,
        untilMs,
        role,
        ...(name === firstAdministratorName && { isFirst: true }),
      }));
      const ledgerVersionMin = versionNeededBy(ledger());
      const requiresKeys = ledger().requiresPersonalKeys?.() === true ? true : undefined;
      const next = { installed: this.#installed, replaced: this.#replaced, ledgerVersionMin, requiresKeys, keys };
      if (JSON.stringify(next) === JSON.stringify(this.#stored)) return;
      await writeDocument(storage, keysDocument, next);
      const areKeysNew = this.#stored.keys.length > 0 && JSON.stringify(keys) !== JSON.stringify(this.#stored.keys);
      const isNews =
        areKeysNew || ledgerVersionMin !== this.#stored.ledgerVersionMin || requiresKeys !== this.#stored.requiresKeys;
      this.#stored = next;
      if (isNews) this.#parts.onChanged();
    });
  }

  /** Resolves once no write is in flight. */
  settled(): Promise<void> {
    return this.#writes.run(async () => {});
  }

  /** The key of `admin` in the ledger. */
  get #presentKey(): string | undefined {
    const administrators = this.#parts.ledger().administrators();
    return administrators.find(({ name }) => name === firstAdministratorName)?.key;
  }
}
