import { chmod, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { errorCode } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { appendRules } from '@lic/runtime/internal/files';
import { makeDirectory } from '../files/make-directory.ts';
import { readOwnFile } from '../files/read-own-file.ts';
import { replaceFile } from '../files/replace-file.ts';
import { canChangeMode, restrictToOwner } from '../files/restrict-to-owner.ts';

const tokenBytes = 32;
/** A token has all permissions, and an attacker can guess without waiting for the delayed refusals. */
const tokenCharsMin = 16;
/** The server's records are as private as its token, and `git stash -u` must not take them from it. */
const recordRules = ['/log/', '/log-aside-*/', '/usage/', '/lock.holder'];

/** The path of the server's admin token. */
export const adminTokenPath = (dataDirectory: string): string => join(dataDirectory, 'admin.token');

/** Why a server refuses the token in its file. Undefined if it does not, or if the file can't be read. */
export async function whyTokenIsRefused(dataDirectory: string): Promise<string | undefined> {
  const path = adminTokenPath(dataDirectory);
  const token = (await readOwnFile(path).catch(() => '')).trim();
  if (token === '' || token.length >= tokenCharsMin) return undefined;
  return `The token in ${path} is refused, because it has fewer than ${tokenCharsMin} characters. Delete the file and restart the server, which then generates a token.`;
}

/** A token that nobody can guess. */
export function randomToken(): string {
  return Buffer.from(runtime.random(tokenBytes)).toString('base64url');
}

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
  const token = randomToken();
  await replaceFile(path, `${token}\n`, 'private');
  // As with the token's own rule, a failure must not stop the server.
  await appendRules(join(dataDirectory, '.gitignore'), recordRules).catch(() => {});
  return token;
}
