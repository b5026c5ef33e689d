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

/** A process's claim to be a directory's only service. On a full disk, its lock file may come only later. */
export class ServiceLock {
  readonly #directory: Location;
  #isHeld = false;

  /** Throws `OFFICE_BUSY` if the directory has a service. */
  constructor(directory: Location) {
    this.#directory = directory;
    this.#assertFree();
  }

  /** Writes the lock file, unless it has done so. The caller holds the office's lock. Throws `OFFICE_BUSY`. */
  async take(): Promise<void> {
    if (this.#isHeld) return;
    this.#assertFree();
    const text = `${process.pid}\n${birthOf(process.pid)}\n${inodeOf(this.#directory)}\n`;
    await writeFile(lockPath(this.#directory), text);
    this.#isHeld = true;
  }

  /** Removes the lock file, if it is this claim's. */
  async release(): Promise<void> {
    if (!this.#isHeld) return;
    this.#isHeld = false;
    await rm(lockPath(this.#directory), { force: true });
  }

  #assertFree(): void {
    const other = servingProcess(this.#directory);
    if (other === undefined) return;
    throw new LicError(
      'OFFICE_BUSY',
      `Process ${other} is already serving this office. Stop that process first. If the process ID now belongs to a different program, remove ${lockPath(this.#directory)} instead.`,
    );
  }
}
