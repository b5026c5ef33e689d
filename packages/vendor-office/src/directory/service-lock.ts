import { statSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { LicError } from '@lic/interfaces';
import type { Location } from './durable-files.ts';
import { readBytes } from './journal-files.ts';
import { workName } from './layout.ts';
import { birthOf, isRunning } from './lock.ts';

const lockPath = ({ path }: Location): string => join(path, workName, 'service.pid');

/** The directory's inode, which tells the office from a copy that has the same lock file. */
const inodeOf = ({ path }: Location): string => String(statSync(path, { bigint: true }).ino);

/** The id of the process on this machine that serves the directory's keys, if one does. */
export function servingProcess(directory: Location): number | undefined {
  const [pid, birth, inode] = readBytes(lockPath(directory)).toString().split('\n');
  return inode === inodeOf(directory) && isRunning(Number(pid), birth) ? Number(pid) : undefined;
}

/**
 * Makes this process the directory's only service, until it ends or calls the result. The caller holds the office's
 * lock. Throws `OFFICE_BUSY`.
 */
export async function lockService(directory: Location): Promise<() => Promise<void>> {
  const [path, other] = [lockPath(directory), servingProcess(directory)];
  if (other !== undefined)
    throw new LicError(
      'OFFICE_BUSY',
      `Process ${other} serves this office already. Stop it first, or remove ${path} if it is another program.`,
    );
  await writeFile(path, `${process.pid}\n${birthOf(process.pid)}\n${inodeOf(directory)}\n`);
  let released: Promise<void> | undefined;
  return () => (released ??= rm(path, { force: true }));
}
