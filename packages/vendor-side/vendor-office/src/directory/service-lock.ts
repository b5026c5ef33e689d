import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { LicError } from '@lic/interfaces';
import { type FileLock, isFileLocked, lockHolder, tryLockFile } from '@lic/runtime/internal/file-lock';
import type { Location } from './durable-files.ts';
import { workName } from './layout.ts';
import { servicePidPath, unlockedServicePid, writeServicePid } from './pid-locks.ts';

const lockPath = ({ path }: Location): string => join(path, workName, 'service.lock');

/** Whether a process serves the directory's keys. Under the office's lock, the test can't disturb a starting service. */
export function hasService(directory: Location): boolean {
  return isFileLocked(lockPath(directory)) || unlockedServicePid(directory) !== undefined;
}

/** A process's claim to be a directory's only service. On a full disk, its files may come only later. */
export class ServiceLock {
  readonly #directory: Location;
  #lock: FileLock | undefined;
  #isPidWritten = false;

  constructor(directory: Location) {
    this.#directory = directory;
  }

  /** Takes the lock, unless it has it. Throws `OFFICE_BUSY` if the directory has another service. */
  async take(): Promise<void> {
    if (this.#lock?.isHeld() !== true) {
      this.#lock?.release();
      this.#lock = undefined;
      this.#isPidWritten = false;
      this.#lock = this.#lockFile();
    }
    if (!this.#isPidWritten) await writeServicePid(this.#directory);
    this.#isPidWritten = true;
  }

  /** Idempotent. */
  async release(): Promise<void> {
    const lock = this.#lock;
    this.#lock = undefined;
    if (lock !== undefined) await rm(servicePidPath(this.#directory), { force: true }).finally(() => lock.release());
  }

  #lockFile(): FileLock {
    const pid = unlockedServicePid(this.#directory);
    if (pid !== undefined)
      throw new LicError(
        'OFFICE_BUSY',
        `Process ${pid} is already serving this office. Stop that process first. If the process ID now belongs to a different program, remove ${servicePidPath(this.#directory)} instead.`,
      );
    const path = lockPath(this.#directory);
    const lock = tryLockFile(path);
    if (lock !== undefined) return lock;
    throw new LicError('OFFICE_BUSY', `This office is already served by ${lockHolder(path)}. Stop that process first.`);
  }
}
