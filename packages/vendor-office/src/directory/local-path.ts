import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { LicError } from '@lic/interfaces';
import { catalogName } from '../store/documents.ts';
import { rootJournal } from './layout.ts';

/** The beginnings that only a path has: `./`, `../`, the root, and a drive of Windows. */
const explicitPath = /^(?:\.{1,2}[/\\]|\/|[a-z]:[/\\])/i;

/** On Windows, `\\server\share` and `C:name` are paths too. Elsewhere they would name a local directory. */
const explicitWindowsPath = /^(?:\\|[a-z]:)/i;

/** A URL with a password that has lost its scheme, and so begins as an absolute path does. */
const urlWithoutScheme = /^\/\/[^/]*:.*@/;

/** The ways in which other programs name a place on another machine. */
const remoteForms: readonly RegExp[] = [
  // Any URL, and the `host:path` of scp and rsync. As there, a colon after the first slash means nothing.
  /^[^/]*:/,
  // A database's connection string, such as `dbname=sales host=pg1`.
  /^[^/]*=/,
  // `user@host`, without the colon.
  /^[^/]+@(?:[a-z]|\d+\.\d+\.)/i,
  // A URL without the colon.
  /^(?:postgres|postgresql|https?|s3|ssh|sftp)\/\//i,
  // A network share of Windows.
  /^\\\\/,
  // The rest of a URL with a password.
  /\/\/.*:.*@|password=/,
];

/** Whether a text that was given as a path more likely means a place on another machine. */
export function looksRemote(text: string): boolean {
  if (urlWithoutScheme.test(text)) return true;
  if (explicitPath.test(text)) return false;
  if (process.platform === 'win32' && explicitWindowsPath.test(text)) return false;
  return remoteForms.some((form) => form.test(text));
}

/** Whether a text that was given as a path more likely is a secret's value, however a shell or a file has wrapped it. */
export function looksLikeSecret(text: string): boolean {
  const bare = text.replaceAll(/[\s"'`]|\\[nr]\W*$/g, '');
  // Only the last name counts, because the volumes of containers are in directories that are named by a hash.
  const name = bare.replace(/^.*[/\\]/, '');
  const isHex = /[\da-f]{64}|^[\da-f]{32,}$/i.test(name);
  const isBase64 = /^[\w+/-]{40,}={1,2}$/.test(bare);
  return isHex || isBase64;
}

/**
 * Refuses a path for an office's directory that was meant as something else. Otherwise a backup to `host:path` would
 * succeed, and stay on this machine. An office that exists opens under any name.
 *
 * @throws `USAGE`, without quoting the path, which may hold a password.
 */
export function assertOfficePath(path: string): void {
  const isBareSecret = !explicitPath.test(path) && !/[/\\]./.test(path) && looksLikeSecret(path);
  if (!isBareSecret && !looksRemote(path)) return;
  if (existsSync(join(path, catalogName)) || existsSync(join(path, rootJournal))) return;

  const mistake = isBareSecret ? 'a secret' : 'a place on another machine, or a connection string';
  throw new LicError(
    'USAGE',
    `The office's place looks like ${mistake}. An office must be a directory on this machine, or a database, whose URL begins with postgres://. For a directory of that name, write ./NAME.`,
  );
}
