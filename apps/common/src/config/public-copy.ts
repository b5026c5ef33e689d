// A configuration may contain secrets, so it is private. Beside it is a copy of the keys that locate and verify its
// servers, for the commands of other accounts and for the other vendors' servers.
import { constants, open, stat } from 'node:fs/promises';
import { join, parse } from 'node:path';
import { errorCode } from '@lic/interfaces';

/** The path of a configuration's public copy. It is in the same directory, so relative paths mean the same. */
export function publicCopyPath(config: string): string {
  const { dir, name } = parse(config);
  return join(dir, `${name}.public.yaml`);
}

/** Whether this account lacks the permission to read a file, or to look into its directory. */
export async function isClosed(path: string): Promise<boolean> {
  try {
    // `access` would ignore an ACL on Windows. Without the flag, a named pipe would wait for a writer.
    await (await open(path, constants.O_RDONLY | (constants.O_NONBLOCK ?? 0))).close();
    return false;
  } catch (error) {
    return ['EACCES', 'EPERM'].includes(errorCode(error));
  }
}

/** The file from which this account learns the servers of a configuration: that itself, or else its public copy. */
export async function readableConfig(config: string): Promise<string> {
  return (await isClosed(config)) ? publicCopyPath(config) : config;
}

/** Node rounds the time that it gives to a file. */
const roundingMs = 2;

/**
 * `outdated`: the configuration has changed after its public copy was written. The copy gets the configuration's time,
 * so this also detects an older file that has taken its place.
 */
export async function publicCopyState(config: string): Promise<'missing' | 'outdated' | 'current'> {
  try {
    const copy = await stat(publicCopyPath(config));
    return Math.abs(copy.mtimeMs - (await stat(config)).mtimeMs) > roundingMs ? 'outdated' : 'current';
  } catch {
    return 'missing';
  }
}
