import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

/** Whether a directory is in a working tree of git. */
export function isInGit(path: string): boolean {
  const parent = dirname(resolve(path));
  return existsSync(join(path, '.git')) || (parent !== resolve(path) && isInGit(parent));
}
