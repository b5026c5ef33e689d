import { join } from 'node:path';
import type { FileSystem } from '@lic/interfaces';
import { storeInUse } from './disk-errors.ts';
import { removeIfThere } from './file-system.ts';
import type { ProcessIdentity } from './process-identity.ts';

const namePattern = /^lock\.([\w-]+)\.(\d+)\.(\d+)\.(\d+)$/;
/** Distinguishes the stores of one process. */
let locksMade = 0;
/** Locks of this process that are not released. A lock file that is not among them is a leftover. */
const held = new Set<string>();

/**
 * Locks the directory for this process, or throws `STORE_IN_USE`. Each process creates a lock file with a unique name
 * before it looks at those of others, so of two that start at once at least one sees the other. Lock files of dead
 * processes are removed, so SIGKILL and power cuts leave no lock. Processes on other machines, or in other containers,
 * are not seen.
 */
export async function lockDirectory(
  fileSystem: FileSystem,
  directory: string,
  self: ProcessIdentity,
): Promise<() => Promise<void>> {
  locksMade++;
  const own = `lock.${self.bootId}.${self.pid}.${self.startedAt}.${locksMade}`;
  const path = join(directory, own);
  await (await fileSystem.open(path, 'create')).close();
  held.add(own);
  const release = (): Promise<void> => {
    held.delete(own);
    return removeIfThere(fileSystem, path);
  };
  try {
    for (const name of await fileSystem.list(directory)) {
      const match = namePattern.exec(name);
      if (match === null || name === own) continue;
      const other = { bootId: match[1] as string, pid: Number(match[2]), startedAt: match[3] as string };
      const isOwn = other.pid === self.pid && other.startedAt === self.startedAt && other.bootId === self.bootId;
      if (isOwn ? held.has(name) : await self.isAlive(other)) throw storeInUse(directory, `the process ${other.pid}`);
      // Another process may remove the same leftover at the same time.
      await removeIfThere(fileSystem, join(directory, name));
    }
  } catch (error) {
    await release();
    throw error;
  }
  return release;
}
