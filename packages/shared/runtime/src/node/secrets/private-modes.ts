import { randomUUID } from 'node:crypto';
import { open, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { LicError } from '@lic/interfaces';

const ownerOnly = 0o600;
const groupAndOthers = 0o077;

/**
 * Tests with an empty file whether a directory's file system can keep a file private. A directory that allows no files
 * is for the write to report. On Windows, the write fails if it can't set an ACL.
 *
 * @throws `SECRET_PATH_UNSAFE`
 */
export async function assertKeepsFilesPrivate(directory: string): Promise<void> {
  if (process.platform === 'win32') return;
  const mode = await modeOfPrivateFile(join(directory, `.lic-${randomUUID()}`)).catch(() => ownerOnly);
  if ((mode & groupAndOthers) === 0) return;
  throw new LicError(
    'SECRET_PATH_UNSAFE',
    `The file system of ${resolve(directory)} can't keep a file private: a file created with mode 600 has mode ${mode.toString(8)}. ` +
      'This is usual for FAT, network shares and Windows drives in WSL or Docker. Use another file system, or mount this one so that only you have access.',
  );
}

async function modeOfPrivateFile(path: string): Promise<number> {
  const file = await open(path, 'wx', ownerOnly);
  try {
    // Some file systems ignore the mode of a new file but accept a change, and others refuse any change.
    await file.chmod(ownerOnly).catch(() => {});
    return (await file.stat()).mode & 0o777;
  } finally {
    await file.close();
    await rm(path, { force: true });
  }
}
