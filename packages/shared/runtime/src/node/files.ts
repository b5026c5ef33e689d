import { type FileHandle, open, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { type DraftFileSystem, replaceAtomically } from '../files/atomic-replacement.ts';
import { type BusyFileOptions, retryWhileBusy } from '../files/busy-file.ts';
import { createFile, type FileAccess } from './create-file.ts';

interface ReplaceOptions {
  readonly runtime: BusyFileOptions['runtime'];
  /** Default 0o666. */
  readonly mode?: FileAccess | undefined;
  /** The temporary file. Default: `.NAME.new` beside the file. */
  readonly draft?: string;
  /** Whether the directory is synced, which needs the permission to read it. Default true. */
  readonly syncsDirectory?: boolean;
}

/** {@link replaceAtomically} on the real disk. A symbolic link at `path` is replaced, not followed. */
export function replaceFileWith<Value>(
  path: string,
  { runtime, mode, draft = join(dirname(path), `.${basename(path)}.new`), syncsDirectory = true }: ReplaceOptions,
  write: (file: FileHandle) => Promise<Value>,
): Promise<Value> {
  const disk: DraftFileSystem<FileHandle> = {
    open: (name) => createFile(name, mode, runtime),
    rename: (from, to) => moveFile(from, to, runtime),
    remove: (name) => rm(name, { force: true }),
    syncFolder: syncDirectory,
  };
  return replaceAtomically(disk, { path, draft, directory: syncsDirectory ? dirname(path) : undefined }, write);
}

/** Renames a file over another one. On Windows it waits for programs that have either file open. */
export function moveFile(from: string, to: string, runtime: BusyFileOptions['runtime']): Promise<void> {
  return retryWhileBusy(to, () => rename(from, to), { runtime, platform: process.platform });
}

/** Makes a directory's entries durable. Windows can't open a directory, and needs no such sync. */
export async function syncDirectory(path: string): Promise<void> {
  if (process.platform === 'win32') return;
  const directory = await open(path, 'r');
  await directory.sync().finally(() => directory.close());
}
