import { mkdir } from 'node:fs/promises';
import { resolve } from 'node:path';
import { runtime } from '@lic/runtime';
import type { BorrowStore } from '../borrow/stored-borrow.ts';
import { mustBe } from '../options/arguments.ts';
import type { LicenseStore } from '../standalone/license-store.ts';
import { runSerially } from '../stores/run-serially.ts';
import { makeSharedDirectory } from './directories.ts';
import { backUpFile } from './file-backup.ts';
import { privateMode } from './private-files.ts';
import { type Access, SharedFile } from './shared-file.ts';
import { thisMachine } from './this-machine.ts';

type FileStore = BorrowStore & LicenseStore;

/** The cache of stores by kind and path, so that a return finds all users of a borrow, and clients share memory. */
const stores = new Map<string, WeakRef<FileStore>>();
const forgotten = new FinalizationRegistry<string>((key) => {
  if (stores.get(key)?.deref() === undefined) stores.delete(key);
});

/**
 * Returns a store that keeps one borrow in a file, which only its owner can read.
 *
 * The file is replaced atomically and durably, and missing directories are created. The same path returns the same
 * store. To survive a refused return on a full disk, the store needs a file system with hard links.
 *
 * @throws `INVALID_ARGUMENT` if `path` is empty or not a string.
 */
export function fileBorrowStore(path: string): BorrowStore {
  // Only its owner may use or return a borrow.
  return storeAt(path, { mode: privateMode, makeDirectory: (one) => mkdir(one, { recursive: true, mode: 0o700 }) });
}

/**
 * Returns a store for `openLicense` in a file, which several processes may share.
 *
 * The seats of a process that has exited are free immediately. To share the store among all users of a machine, put it
 * in a directory that everyone may write, without the sticky bit.
 *
 * @throws `INVALID_ARGUMENT` if `path` is empty or not a string.
 */
export function fileLicenseStore(path: string): LicenseStore {
  return licenseStoreAt(path, makeSharedDirectory);
}

/** A license store in a file that every user may read. */
export function licenseStoreAt(path: string, makeDirectory: Access['makeDirectory']): LicenseStore {
  return storeAt(path, { mode: 0o644, makeDirectory });
}

function storeAt(given: string, access: Access): FileStore {
  if (typeof given !== 'string' || given === '') throw mustBe('path', 'the path of a file', given);
  const path = resolve(given);
  const key = `${access.mode} ${path}`;
  const known = stores.get(key)?.deref();
  if (known !== undefined) return known;
  const file = new SharedFile(path, access, runtime);
  const store: FileStore = {
    path,
    machine: thisMachine,
    load: () => runSerially(file, () => file.read()),
    save: (text) => runSerially(file, () => file.update(() => Promise.resolve(text))),
    update: (change, signal) => runSerially(file, () => file.update(change, signal)),
    updateAtExit(change) {
      // Other clients see the end of a whole process by themselves.
      if (process.getBuiltinModule?.('node:worker_threads').isMainThread === false) file.updateAtExit(change);
    },
    remove: () => runSerially(file, () => file.remove()),
    backUp: () => runSerially(file, () => backUpFile(path)),
  };
  stores.set(key, new WeakRef(store));
  forgotten.register(store, key);
  return store;
}
