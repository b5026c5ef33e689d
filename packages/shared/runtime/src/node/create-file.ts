import { constants, type FileHandle, open, rm } from 'node:fs/promises';
import { type BusyFileOptions, retryWhileBusy } from '../files/busy-file.ts';
import { setPrivateAcl } from './private-acl.ts';

/** The mode of a new file, less the umask, or `private` for a file with a secret, which works on Windows too. */
export type FileAccess = number | 'private';

/** libuv's `UV_FS_O_EXLOCK`, with which Windows opens a file only if no other program has it open. */
const exclusiveFlag = 0x1000_0000;

/**
 * Creates a file and opens it for writing. A file with a secret is private before it has its first byte.
 * Throws `EEXIST` if the path exists, even as a link.
 */
export async function createFile(
  path: string,
  access: FileAccess | undefined,
  runtime: BusyFileOptions['runtime'],
): Promise<FileHandle> {
  if (access !== 'private') return open(path, 'wx', access);
  const file = await open(path, 'wx', 0o600);
  if (process.platform !== 'win32') {
    // This only undoes a umask that excludes the owner, so a file system without modes may refuse it.
    await file.chmod(0o600).catch(() => {});
    return file;
  }
  try {
    await file.close();
    await setPrivateAcl(path);
    // An ACL does not affect a program that has opened the file earlier.
    const openAlone = (): Promise<FileHandle> => open(path, constants.O_WRONLY | exclusiveFlag);
    await (await retryWhileBusy(path, openAlone, { runtime, platform: process.platform })).close();
    return await open(path, constants.O_WRONLY);
  } catch (error) {
    await rm(path, { force: true }).catch(() => {});
    throw error;
  }
}
