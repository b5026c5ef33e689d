// The only lock that lic 1.1 knows: a file whose name identifies its process. It keeps that release out of a directory,
// and this release out of one that it uses. It also serves a `FileSystem` without `lock`.
import { join } from 'node:path';
import type { FileSystem } from '@lic/interfaces';
import { storeInUse } from './disk-errors.ts';
import { removeIfThere } from './file-system.ts';
import { currentProcess, type ProcessIdentity } from './process-identity.ts';

const namePattern = /^lock\.([\w-]+)\.(\d+)\.(\d+)\.(\d+)$/;
/** The serial number of a process that also has the kernel's lock. The others count from 1. */
const kernelSerial = 0;
/** Distinguishes the stores of one process. */
let locksMade = 0;
/** Locks of this process that are not released. A lock file that is not among them is a leftover. */
const held = new Set<string>();

/**
 * Each process creates its file before it looks at those of others, so of two that start simultaneously at least one
 * sees the other. The caller holds the kernel's lock, if the file system has one. Throws `STORE_IN_USE`.
 */
export async function takePidLock(
  fileSystem: FileSystem,
  directory: string,
  given: ProcessIdentity | undefined,
): Promise<() => Promise<void>> {
  const self = given ?? (await currentProcess());
  const hasKernelLock = fileSystem.lock !== undefined;
  const own = `lock.${self.bootId}.${self.pid}.${self.startedAt}.${hasKernelLock ? kernelSerial : ++locksMade}`;
  const path = join(directory, own);
  await (await fileSystem.open(path, 'replace')).close();
  held.add(path);
  // A second call must not remove the file of a later lock, which has the same name.
  let isReleased = false;
  const release = async (): Promise<void> => {
    if (isReleased) return;
    isReleased = true;
    held.delete(path);
    await removeIfThere(fileSystem, path);
  };
  try {
    for (const other of pidLocksIn(await fileSystem.list(directory))) {
      if (other.name === own) continue;
      const otherPath = join(directory, other.name);
      const isOwn = other.pid === self.pid && other.startedAt === self.startedAt && other.bootId === self.bootId;
      // Its process has lost the kernel's lock, so it has ended, whichever program has its id now.
      const isLeftover = hasKernelLock && other.hasKernelLock;
      const isLive = !isLeftover && (isOwn ? held.has(otherPath) : await self.isAlive(other));
      if (isLive) throw storeInUse(directory, `process ${other.pid}`);
      await removeIfThere(fileSystem, otherPath);
    }
  } catch (error) {
    await release();
    throw error;
  }
  return release;
}

/** A lock file, and the process that has written it. */
export interface PidLock extends Omit<ProcessIdentity, 'isAlive'> {
  readonly name: string;
  readonly hasKernelLock: boolean;
}

/** The lock files among the names in a directory. */
export function pidLocksIn(names: readonly string[]): PidLock[] {
  return names.flatMap((name) => {
    const [, bootId, pid, startedAt, serial] = namePattern.exec(name) ?? [];
    if (bootId === undefined || startedAt === undefined) return [];
    return [{ name, bootId, pid: Number(pid), startedAt, hasKernelLock: Number(serial) === kernelSerial }];
  });
}
