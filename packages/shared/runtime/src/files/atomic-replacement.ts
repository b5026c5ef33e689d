import type { FileSystem } from '@lic/interfaces';
import { errorCode } from '@lic/interfaces';

/** The part of a {@link FileSystem} that {@link replaceAtomically} needs, with any type of open file. */
export interface DraftFileSystem<File> extends Pick<FileSystem, 'rename' | 'remove' | 'syncFolder'> {
  open(path: string, mode: 'create' | 'replace'): Promise<File & { sync(): Promise<void>; close(): Promise<void> }>;
}

interface Replacement {
  readonly path: string;
  /** The temporary file, on the same file system. No other writer may use this name at the same time. */
  readonly draft: string;
  /** The directory of `path`, which is synced at the end. If undefined, a power cut may bring the old file back. */
  readonly directory: string | undefined;
  /**
   * Overwrites a draft that a crash has left, which is safe in a private directory. By default that draft is removed,
   * since it may have another mode or owner, be a link, or have had a failed sync.
   */
  readonly reusesDraft?: boolean;
}

/**
 * Lets `write` fill a draft, which then takes the file's name. After a crash the file is either the old or the whole
 * new one. Throws the errors of `write` and of the file system, and then leaves no draft.
 */
export async function replaceAtomically<File, Value>(
  fileSystem: DraftFileSystem<File>,
  { path, draft, directory, reusesDraft = false }: Replacement,
  write: (file: File) => Promise<Value>,
): Promise<Value> {
  if (!reusesDraft)
    await fileSystem.remove(draft).catch((error: unknown) => {
      if (errorCode(error) !== 'ENOENT') throw error;
    });
  const file = await fileSystem.open(draft, reusesDraft ? 'replace' : 'create');
  let value: Value;
  try {
    try {
      value = await write(file);
      await file.sync();
    } finally {
      await file.close();
    }
    await fileSystem.rename(draft, path);
  } catch (error) {
    await fileSystem.remove(draft).catch(() => {});
    throw error;
  }
  if (directory !== undefined) await fileSystem.syncFolder(directory);
  return value;
}
