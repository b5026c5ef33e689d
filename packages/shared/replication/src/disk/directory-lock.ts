import { join } from 'node:path';
import type { FileSystem } from '@lic/interfaces';
import { storeInUse } from './disk-errors.ts';
import { takePidLock } from './pid-lock.ts';
import type { ProcessIdentity } from './process-identity.ts';

/** The file in a directory that the kernel's lock is on. It stays when the lock ends, and a copy of it locks nothing. */
export const lockFileName = 'lock.holder';

/**
 * Locks the directory until the result is called or the process ends.
 *
 * @param self Default: this process.
 * @throws `STORE_IN_USE`, whose `details.holder` names the other process; `LOCK_UNAVAILABLE`; the file system's errors.
 */
export async function lockDirectory(
  fileSystem: FileSystem,
  directory: string,
  self?: ProcessIdentity,
): Promise<() => Promise<void>> {
  const lock = await fileSystem.lock?.(join(directory, lockFileName));
  if (lock !== undefined && 'holder' in lock) throw storeInUse(directory, lock.holder);
  try {
    const releasePidLock = await takePidLock(fileSystem, directory, self);
    return () => releasePidLock().finally(() => lock?.release());
  } catch (error) {
    lock?.release();
    throw error;
  }
}
