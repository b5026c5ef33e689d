import { type HostFacts, sha256Hex } from '@lic/core';
import { LicError } from '@lic/interfaces';
import type { BorrowStore } from '../borrow/stored-borrow.ts';
import { throwStoreFailed } from '../errors.ts';
import type { Identity } from '../options/options.ts';
import { runSerially } from '../run-serially.ts';

/** The machine that a store is on: `thisMachine` of `@lic/client/node`. */
export interface Machine {
  /** For licenses that are bound to a host. */
  hostFacts(): Promise<HostFacts>;
  /** The user of this process, and the machine's name. */
  identity(): Identity;
  /** Identifies this process to other processes. */
  processId(): string;
  /** Whether that process has certainly ended, so that its seats are free at once. */
  hasEnded(processId: string): boolean;
}

/**
 * Keeps the first use, the latest time and the seats of licenses without servers: `fileLicenseStore` of
 * `@lic/client/node`, or your own.
 */
export interface LicenseStore extends Pick<BorrowStore, 'load' | 'save'> {
  /**
   * Replaces the text durably by the result of `change`, with no change by another process in between. It may call
   * `change` again after a conflict. A store that processes share needs it.
   */
  update?(change: (text: string | undefined) => Promise<string>): Promise<void>;
  readonly machine?: Machine;
}

/** A session in a stored ledger. */
export interface StoredSession {
  readonly id: string;
  readonly processId: string | undefined;
  /** The session's last sequence number. */
  seq: number;
  /** When the session last renewed its leases, license time. */
  seenMs: number;
}

/** A store's record of one license. Times are UTC milliseconds. */
export interface StoredLicense {
  readonly firstUseMs: number;
  /** The latest time that was observed. */
  readonly markMs: number;
  /** See `LocalTime`. Clients before 0.4.0 drop it. */
  readonly floorMs?: number;
  /** A snapshot of the ledger, as chunks in base64url. */
  readonly snapshot: readonly string[];
  /** Keyed by a random id for each call of `openLicense`. */
  readonly sessions: Readonly<Record<string, StoredSession>>;
}

/** The first line of a store's text: the format, and a checksum of the JSON that follows. */
const headerOf = (json: string): string => `lic-license-store 1 ${sha256Hex(json)}\n`;

/** Updates a store's record of one license. Throws `LICENSE_STORE_INVALID` or `STORE_FAILED`. */
export function updateLicense(
  store: LicenseStore,
  key: string,
  change: (stored: StoredLicense | undefined) => Promise<StoredLicense | undefined>,
): Promise<void> {
  const changeText = async (text: string | undefined): Promise<string> => {
    const licenses = text ? licensesIn(text) : {};
    const json = JSON.stringify({ ...licenses, [key]: await change(licenses[key]) });
    return headerOf(json) + json;
  };
  const update = async (): Promise<void> =>
    store.update?.(changeText) ?? store.save(await changeText(await store.load()));
  return runSerially(store, update).catch(throwStoreFailed);
}

function licensesIn(text: string): Readonly<Record<string, StoredLicense>> {
  const json = text.slice(text.indexOf('\n') + 1);
  if (text.startsWith(headerOf(json))) return JSON.parse(json) as Record<string, StoredLicense>;
  throw new LicError(
    'LICENSE_STORE_INVALID',
    'The license store was changed or damaged, or has other data, such as a borrow. Restore it from a backup, or ask the vendor.',
  );
}
