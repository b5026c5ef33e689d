import { errorCode, LicError } from '@lic/interfaces';
import { throwStoreFailed } from '../errors/errors.ts';

/**
 * Keeps a borrow between runs of a product: in a file (`fileBorrowStore` of `@lic/client/node`), a database or a
 * browser's storage.
 *
 * A store has one borrow at a time. The text is opaque, and changes to it are detected.
 */
export interface BorrowStore {
  /** Reads the last saved text. Resolves to undefined if there is none. */
  load(): Promise<string | undefined>;
  /** Replaces the stored text, and resolves once it is durable. */
  save(text: string): Promise<void>;
  /** Deletes the stored text, if there is any. */
  remove(): Promise<void>;
  /**
   * Backs up the stored text before a return that the servers may refuse. Restoring the backup must need no free space.
   * Without this method, a refused return on a full disk can lose the borrow.
   */
  backUp?(): Promise<BorrowBackup>;
}

/** A backup of a store's text, made by {@link BorrowStore.backUp}. */
export interface BorrowBackup {
  /** Puts the backed-up text back into the store. */
  restore(): Promise<void>;
  /** Deletes the backup. The client also calls this after `restore`. */
  discard(): Promise<void>;
}

/** The content of a store, as JSON. The ids are the client's. */
export type StoredBorrow =
  /** A borrow was requested, and the outcome is unknown. */
  | { readonly pending: string }
  /** The seats are borrowed. `markMs` is the latest time that was observed, UTC ms (guarantee L7 Borrowed seats). */
  | { readonly token: string; readonly markMs: number }
  /** The borrow is disabled locally. The return may not have reached the servers yet. */
  | { readonly returning: string }
  /** The borrow is disabled locally. `disabled` is the token to restore if the servers refuse the return. */
  | { readonly returning: string; readonly disabled: string; readonly markMs: number };

/**
 * Reads a store; undefined if it is empty. Throws `BORROW_INVALID` if its content is damaged, and errors of the store.
 */
export async function loadBorrow(store: BorrowStore): Promise<StoredBorrow | undefined> {
  const text = await access(() => store.load());
  // Products create temporary files empty.
  if (text === undefined || text === '') return undefined;
  const stored = parseStored(text);
  if (stored !== undefined) return stored;
  throw damagedError();
}

export function saveBorrow(store: BorrowStore, stored: StoredBorrow): Promise<void> {
  return access(() => store.save(JSON.stringify(stored)));
}

export function removeBorrow(store: BorrowStore): Promise<void> {
  return access(() => store.remove());
}

/** Undoes the record of a return, also on a full disk. */
export async function restoreBorrow(store: BorrowStore, stored: StoredBorrow, backup?: BorrowBackup): Promise<void> {
  try {
    await saveBorrow(store, stored);
  } catch {
    if (backup !== undefined) return access(() => backup.restore());
    // The record is larger than the borrow, so removing it makes room.
    await removeBorrow(store);
    await saveBorrow(store, stored);
  }
}

export function damagedError(cause?: unknown): LicError {
  return new LicError(
    'BORROW_INVALID',
    'The stored borrow token is damaged or from another vendor, and its seats may still be in use. Have an administrator run `lic return ID`. Then delete the token and borrow again.',
    { cause },
  );
}

/** The end that a token claims without being verified; Infinity if it is unreadable. */
export function claimedEndMs(token: string): number {
  const { untilMs } = parsed(token);
  return typeof untilMs === 'number' ? untilMs : Infinity;
}

/** The identity key of the server that a token claims to be from, without verifying it; empty if it is unreadable. */
export function claimedServer(token: string): string {
  const { server } = parsed(token);
  return typeof server === 'string' ? server : '';
}

/** Calls a store, and converts system errors such as `ENOSPC` to `STORE_FAILED`. Other errors pass through. */
async function access<Value>(call: () => Promise<Value>): Promise<Value> {
  try {
    return await call();
  } catch (error) {
    if (/^E[A-Z]+$/.test(errorCode(error))) throwStoreFailed(error);
    throw error;
  }
}

function parseStored(text: string): StoredBorrow | undefined {
  const { pending, token, markMs, returning, disabled } = parsed(text);
  const hasMark = typeof markMs === 'number' && markMs >= 0;
  if (typeof token === 'string' && hasMark) return { token, markMs };
  if (typeof pending === 'string') return { pending };
  if (typeof returning !== 'string') return undefined;
  return typeof disabled === 'string' && hasMark ? { returning, disabled, markMs } : { returning };
}

function parsed(text: string): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? { ...value } : {};
  } catch {
    return {};
  }
}
