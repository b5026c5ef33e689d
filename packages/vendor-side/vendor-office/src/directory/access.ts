// Who can read an office. A new one belongs to its owner alone, or to a group that may write to its directory. What is
// created later gets the permissions of the directories that exist, so an administrator decides by changing those.
import { chmodSync, existsSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { assertKeepsFilesPrivate, setPrivateAcl } from '@lic/runtime/internal/files';
import { workName } from './layout.ts';

const setgid = 0o2000;
const groupWrites = 0o020;
const othersWrite = 0o002;
const ownerOnly = 0o700;
const groupShared = 0o2770;

/** The mode of a directory. One that is missing sets no limit. */
export function modeOf(directory: string): number {
  return (statSync(directory, { throwIfNoEntry: false })?.mode ?? 0o777) & 0o2777;
}

/** The mode for a new file in a directory with this mode. */
export function fileModeIn(directoryMode: number): number {
  return directoryMode & 0o666;
}

/** Whether a directory is set up for a group. The group's permissions then count for more than an account's umask. */
export function isShared(mode: number): boolean {
  return (mode & (setgid | groupWrites | othersWrite)) === (setgid | groupWrites);
}

/** Creates a directory and its missing parents with this mode. Returns the topmost one that was missing, if any. */
export function makeDirectories(path: string, mode: number): string | undefined {
  if (existsSync(path)) return undefined;
  const top = makeDirectories(dirname(path), mode) ?? path;
  // Another process may be doing the same.
  const isNew = mkdirSync(path, { recursive: true, mode }) !== undefined;
  if (isNew && isShared(mode)) chmodSync(path, mode);
  return top;
}

/**
 * Creates the directory of a new office, or takes an existing one, and closes it to other accounts. A directory that
 * has other files stays as it is, and only the office's own files in it become private.
 *
 * @throws `SECRET_PATH_UNSAFE` on a file system that can't keep a file private.
 */
export async function prepareOfficeDirectory(path: string): Promise<void> {
  const isNew = mkdirSync(path, { recursive: true }) !== undefined;
  await assertKeepsFilesPrivate(path);
  const isForGroup = isNew
    ? isShared(modeOf(dirname(resolve(path))))
    : (modeOf(path) & (groupWrites | othersWrite)) === groupWrites;
  const mode = isForGroup ? groupShared : ownerOnly;
  const isEmpty = readdirSync(path).every((name) => ['.git', 'lost+found', workName].includes(name));
  if (isEmpty) await restrict(path, mode);
  mkdirSync(join(path, workName), { recursive: true, mode });
  await restrict(join(path, workName), mode);
}

async function restrict(directory: string, mode: number): Promise<void> {
  if (process.platform === 'win32') return setPrivateAcl(directory, { isDirectory: true });
  try {
    chmodSync(directory, mode);
  } catch {
    // A mounted volume may belong to another account, or have fixed modes.
  }
}

/** Creates a directory for lic's own use, at or below an office's `.lic`, with the permissions of the one above it. */
export function makeWorkDirectory(path: string): void {
  if (existsSync(path)) return;
  const parent = dirname(path);
  if (!existsSync(parent)) makeWorkDirectory(parent);
  makeDirectories(path, modeOf(parent));
}
