import { chmod, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { errorCode } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { makeDirectory } from '../files/make-directory.ts';
import { readOwnFile } from '../files/read-own-file.ts';
import { replaceFile } from '../files/replace-file.ts';
import { canChangeMode, restrictToOwner } from '../files/restrict-to-owner.ts';

const tokenBytes = 32;

/** The path of the server's admin token. */
export const adminTokenPath = (dataDirectory: string): string => join(dataDirectory, 'admin.token');

/**
 * Reads the admin token in a data directory. The first start generates it, with mode 0600, and gives the directory
 * the mode 0700 unless it belongs to another user, as a mounted volume may.
 */
export async function loadOrMakeAdminToken(dataDirectory: string): Promise<string> {
  const path = adminTokenPath(dataDirectory);
  try {
    const token = (await readOwnFile(path)).trim();
    if (token !== '') {
      await restrictToOwner(path);
      return token;
    }
  } catch (error) {
    if (errorCode(error) !== 'ENOENT') throw error;
  }
  await makeDirectory(dataDirectory);
  if (canChangeMode(await stat(dataDirectory))) await chmod(dataDirectory, 0o700);
  const token = Buffer.from(runtime.random(tokenBytes)).toString('base64url');
  await replaceFile(path, `${token}\n`, 'private');
  return token;
}
