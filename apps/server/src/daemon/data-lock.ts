import { join } from 'node:path';
import { makeDirectory } from '@lic/common/src/files/make-directory.ts';
import { nodeFileSystem } from '@lic/consensus';
import { lockFileName } from '@lic/consensus/internal';
import { LicError } from '@lic/interfaces';
import { unlockedServerIn } from './unlocked-server.ts';

/**
 * Locks a server's data directory, which is created if necessary, until the result is disposed of or the process ends.
 * Whoever writes there takes this lock first, except to leave a message for the server, such as a pulled license.
 *
 * @throws `STORE_IN_USE`, `LOCK_UNAVAILABLE`, and the errors of the file system.
 */
export async function lockDataDirectory(data: string): Promise<Disposable> {
  await makeDirectory(data);
  const lock = await nodeFileSystem().lock(join(data, lockFileName));
  if ('holder' in lock) throw inUse(data, lock.holder);
  try {
    const holder = await unlockedServerIn(data);
    if (holder !== undefined) throw inUse(data, holder);
  } catch (error) {
    lock.release();
    throw error;
  }
  return { [Symbol.dispose]: () => lock.release() };
}

function inUse(data: string, holder: string): LicError {
  return new LicError(
    'STORE_IN_USE',
    `The data directory ${data} is in use by ${holder}. Stop that process, or give this server its own directory.`,
    { details: { directory: data, holder } },
  );
}
