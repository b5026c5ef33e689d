import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { spawnSync } from './children.ts';
import { isAlive } from './lic-process.ts';
import { inRepository } from './repository.ts';
import { outputOf } from './shell.ts';
import { until } from './waiting.ts';

/** How long to wait for the build of another process. */
const buildMsMax = 600_000;

/** The reason for skipping a test that runs these commands. Empty if all are installed. */
export function needs(...commands: readonly string[]): string {
  const absent = commands.filter((command) => spawnSync('which', [command], { stdio: 'ignore' }).status !== 0);
  return absent.length === 0 ? '' : `needs ${absent.join(', ')}`;
}

/**
 * Builds into an empty directory, unless that has been done for the same sources. All processes of this checkout share
 * the result. Resolves to the directory.
 *
 * @param sources Files and directories, relative to the repository's root. Files that git ignores don't count.
 */
export async function builtOnce(
  name: string,
  sources: readonly string[],
  build: (directory: string) => Promise<unknown>,
): Promise<string> {
  const directory = inRepository(`node_modules/.cache/lic-builds/${name}`);
  await updatedOnce(directory, sources, () => {
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory);
    return build(directory);
  });
  return directory;
}

/** As {@link builtOnce}, for an incremental build, which keeps what its directory has. */
export async function updatedOnce(
  directory: string,
  sources: readonly string[],
  build: () => Promise<unknown>,
): Promise<void> {
  const stamp = `${directory}.stamp`;
  const lock = `${directory}.lock`;
  const hash = await hashOf(sources);
  mkdirSync(dirname(directory), { recursive: true });
  await until(`the build of ${basename(directory)} in another process`, () => tryLock(lock), { boundMs: buildMsMax });
  try {
    if (existsSync(directory) && existsSync(stamp) && readFileSync(stamp, 'utf8') === hash) return;
    rmSync(stamp, { force: true });
    await build();
    writeFileSync(stamp, hash);
  } finally {
    rmSync(lock);
  }
}

async function hashOf(sources: readonly string[]): Promise<string> {
  const list = ['git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard', '--', ...sources];
  const paths = (await outputOf(list, inRepository('.'))).split('\0').filter((path) => path !== '');
  const hash = createHash('sha256');
  for (const path of paths.toSorted().map(inRepository).filter(existsSync))
    hash.update(path).update(readFileSync(path));
  return hash.digest('hex');
}

/** The lock is a file with the id of its owner, so that a killed build blocks nobody. */
export function tryLock(lock: string): boolean {
  try {
    const owner = existsSync(lock) ? Number(readFileSync(lock, 'utf8')) : 0;
    if (owner > 0 && !isAlive(owner)) rmSync(lock);
    writeFileSync(lock, String(process.pid), { flag: 'wx' });
    return true;
  } catch (error) {
    // Another process holds the lock, or has removed it between two of these calls.
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST' || code === 'ENOENT') return false;
    throw error;
  }
}
