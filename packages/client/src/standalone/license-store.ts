import { type HostFacts, type SeatsTaken, sha256Hex } from '@lic/core';
import { errorCode, errorMessage, isLicError, LicError } from '@lic/interfaces';
import type { BorrowStore } from '../borrow/stored-borrow.ts';
import { isObject } from '../options/arguments.ts';
import type { Identity } from '../options/options.ts';
import { runSerially } from '../stores/run-serially.ts';
import type { TimeRecord } from './local-time.ts';

/** The machine that a {@link LicenseStore} is on. Under Node, use `thisMachine` of `@lic/client/node`. */
export interface Machine {
  /** Reads the machine's identifiers, against which a license's `hostId` is checked. */
  hostFacts(): Promise<HostFacts>;
  /** Returns the user of this process, and the machine's name. */
  identity(): Identity;
  /** Returns an id by which other processes that share the store recognize this process. */
  processId(): string;
  /** Tests whether the process with this id has certainly ended. If so, its seats are free immediately. */
  hasEnded(processId: string): boolean;
}

/**
 * The storage for the first use, the latest time and the seats of licenses without servers.
 *
 * Use `fileLicenseStore` of `@lic/client/node`, or write your own with `load` and `save`. A store that processes or
 * browser tabs share also needs `update`.
 */
export interface LicenseStore extends Pick<BorrowStore, 'load' | 'save'> {
  /**
   * Replaces the text durably by the result of `change`, with no change by another process in between. It may call
   * `change` again after a conflict. A store that processes share needs it. If `change` rejects, the text stays.
   * `signal` ends the wait for other writers.
   */
  update?(change: (text: string | undefined) => Promise<string>, signal?: AbortSignal): Promise<void>;
  /** Replaces the text synchronously, for a thread that exits while it has seats. */
  updateAtExit?(change: (text: string) => string): void;
  /** The store's location, for error messages. */
  readonly path?: string;
  /** The machine that the store is on. A license with `hostId` needs it. */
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
  /** Whether the session is also a holder in the shared record. Clients before 0.4.0 don't write that record. */
  readonly isHolder?: boolean;
}

/** The part of a license's records that only JavaScript clients write. Clients before 0.4.0 drop unknown fields. */
export interface LedgerRecord {
  readonly firstUseMs: number;
  /** The latest time that was observed. */
  readonly markMs: number;
  /** A snapshot of the ledger, as chunks in base64url. */
  readonly snapshot: readonly string[];
  /** The open sessions, keyed by a random id for each call of `openLicense`. */
  readonly sessions: Readonly<Record<string, StoredSession>>;
}

/** A client that has seats. */
export interface Holder {
  readonly processId?: string;
  readonly user: string;
  readonly host: string;
  readonly seenMs: number;
  /** The pool and count of each checkout. */
  readonly seats: readonly SeatsTaken[];
  /** Whether the holder's seats are in the ledger record too. */
  readonly inLedger?: boolean;
}

/** The record of a license that the clients of all languages share (clients/README.md). */
interface SharedRecord extends TimeRecord {
  readonly holders: Readonly<Record<string, Holder>>;
}

/** A store's records of one license. Times are UTC milliseconds. */
export interface StoredLicense {
  readonly ledger?: LedgerRecord;
  readonly shared?: SharedRecord;
}

/** The first line of a store's text: the format, and a checksum of the JSON that follows. */
const headerOf = (json: string): string => `lic-license-store 1 ${sha256Hex(json)}\n`;

/** A store's text with these records of one license. `all` is its former content. */
export function formatStore(all: object | undefined, key: string, { ledger, shared }: StoredLicense): string {
  const json = JSON.stringify({ ...all, [key]: ledger, [`shared:${key}`]: shared });
  return headerOf(json) + json;
}

/**
 * Updates a store's records of one license, unless `change` returns undefined. Throws `LICENSE_STORE_INVALID`,
 * `STORE_IN_USE` or `STORE_FAILED`.
 */
export async function updateLicense(
  store: LicenseStore,
  key: string,
  change: (stored: StoredLicense) => Promise<StoredLicense | undefined>,
  signal?: AbortSignal,
): Promise<void> {
  let isUnchanged = false;
  const changeText = async (text: string | undefined): Promise<string> => {
    const { all, ...stored } = parseStore(text, key, store.path);
    const next = await change(stored);
    isUnchanged = next === undefined;
    if (next === undefined) throw new Error('The store was not changed.');
    return formatStore(all, key, next);
  };
  const update = async (): Promise<void> =>
    store.update?.(changeText, signal) ?? store.save(await changeText(await store.load()));
  await runSerially(store, update).catch((error: unknown) => {
    if (!isUnchanged) throw isLicError(error) ? error : storeFailed(error, store.path);
  });
}

const cures: readonly (readonly [codes: RegExp, cure: string])[] = [
  [/ENOSPC|EDQUOT/, 'Free up disk space.'],
  [/EROFS/, 'Make the disk writable, or use another home directory.'],
  [/EACCES|EPERM/, 'Make the file readable and its directory writable, or use a home directory that you own.'],
];

const storeName = (path: string | undefined): string => `The license store${path === undefined ? '' : ` ${path}`}`;

function storeFailed(cause: unknown, path: string | undefined): LicError {
  const [, cure = 'Check the path, disk and permissions.'] =
    cures.find(([codes]) => codes.test(errorCode(cause))) ?? [];
  const reason = errorMessage(cause).replace(/, \w+ '.*\.draft\..*/, '');
  return new LicError('STORE_FAILED', `${storeName(path)} can't be read or written (${reason}). ${cure}`, { cause });
}

const areTexts = (...values: unknown[]): boolean => values.every((value) => typeof value === 'string');
const areNumbers = (...values: unknown[]): boolean => values.every(Number.isFinite);

const isHolder = ({ processId = '', user, host, seenMs, seats }: Holder): boolean =>
  areTexts(processId, user, host) &&
  areNumbers(seenMs) &&
  seats.every(({ feature, version, count }) => areTexts(feature, version) && areNumbers(count));

const isValid = ({ ledger, shared }: StoredLicense): boolean =>
  (ledger === undefined || areNumbers(ledger.firstUseMs, ledger.markMs)) &&
  (shared === undefined ||
    (areNumbers(shared.firstUseMs, shared.markMs, shared.floorMs) &&
      isObject(shared.holders) &&
      Object.values(shared.holders).every(isHolder)));

/** The records of one license, and the whole content. Throws `LICENSE_STORE_INVALID`. */
export function parseStore(
  text: string | undefined,
  key: string,
  path?: string,
): StoredLicense & { readonly all?: object } {
  if (!text) return {};
  const json = text.slice(text.indexOf('\n') + 1);
  try {
    const all = JSON.parse(json) as Record<string, LedgerRecord & SharedRecord>;
    const stored = { all, ledger: all[key], shared: all[`shared:${key}`] };
    if (text.startsWith(headerOf(json)) && isObject(all) && isValid(stored)) return stored;
  } catch {
    // It is no JSON, or lacks an object or a list.
  }
  throw new LicError(
    'LICENSE_STORE_INVALID',
    `${storeName(path)} was modified, is damaged, or contains other data, such as a borrow. Restore it from a backup, or ask the vendor.`,
  );
}
