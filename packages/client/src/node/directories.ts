import { chmod, constants, mkdir, open, stat } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { dirname } from 'node:path';
import { errorCode } from '@lic/interfaces';

/** `$HOME`, or else the home in the user database. Undefined if the user has no entry there. */
export function homeDirectory(env: Readonly<Record<string, string | undefined>> = process.env): string | undefined {
  try {
    return env['HOME'] || userInfo().homedir || undefined;
  } catch {
    return undefined;
  }
}

/** Finds the missing directories of a path, outermost first, and the mode and owner of their existing parent. */
async function missingPart(path: string): Promise<{ missing: string[]; mode: number; isForeign: boolean }> {
  const missing: string[] = [];
  for (let at = path; ; at = dirname(at)) {
    try {
      const { mode, uid } = await stat(at);
      return { missing, mode, isForeign: missing.length > 0 && process.geteuid?.() === 0 && uid !== 0 };
    } catch (error) {
      if (errorCode(error) !== 'ENOENT' || dirname(at) === at) throw error;
      missing.unshift(at);
    }
  }
}

/**
 * Creates one directory, and returns whether it is new. Node's recursive `mkdir` reports a read-only disk as a missing
 * file.
 */
async function makeOne(path: string): Promise<boolean> {
  try {
    await mkdir(path);
    return true;
  } catch (error) {
    if (errorCode(error) !== 'EEXIST') throw error;
    return false;
  }
}

/** Whether this process is root, and would have to create the directory inside another user's, as under `sudo -E`. */
export function isInForeignHome(path: string): Promise<boolean> {
  return missingPart(path).then(
    ({ isForeign }) => isForeign,
    () => false,
  );
}

/** Creates a directory for this user. Rejects if it {@link isInForeignHome}, whose owner could not write to it. */
export async function makeUserDirectory(path: string): Promise<void> {
  const { missing, isForeign } = await missingPart(path);
  if (isForeign) throw new Error(`root does not create ${path} inside another user's directory`);
  for (const directory of missing) await makeOne(directory);
}

/** Creates a directory that is open to all users who could have created it, whatever the umask. */
export async function makeSharedDirectory(path: string): Promise<void> {
  const { missing, mode, isForeign } = await missingPart(path);
  const isOpen = process.platform !== 'win32' && (isForeign || (mode & 0o002) !== 0);
  for (const directory of missing) if ((await makeOne(directory)) && isOpen) await openToAll(directory);
}

/** Makes a directory writable for all users. It follows no link, which another user may have put in its place. */
async function openToAll(path: string): Promise<void> {
  const directory = await open(path, constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW);
  // Some file systems have no modes.
  await directory.chmod(0o777).catch(() => {});
  await directory.close();
}

/** Creates the machine's license directory, which every user must be able to enter, whatever the umask. */
export async function makeMachineDirectory(directory: string): Promise<void> {
  for (const path of [dirname(directory), directory]) {
    try {
      await mkdir(path, 0o755);
      await chmod(path, 0o755);
    } catch (error) {
      if (errorCode(error) !== 'EEXIST') throw error;
    }
  }
}
