import { existsSync, readFileSync } from 'node:fs';
import { mkdir, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { sha256Hex } from '@lic/core';
import { LicError, type Runtime } from '@lic/interfaces';
import { retryWhileBusy } from '@lic/interfaces/internal';
import { sleep } from '@lic/runtime/internal/async';
import { type ProcessCalls, runningProcess } from '@lic/runtime/internal/running-process';
import { lockAbandonedMs, lockWaitMs } from '../store/office-store.ts';

const unknownBirth = 'unknown';

/** The exclusive right to change an office directory. */
export interface Lock {
  /** Throws `OFFICE_BUSY` if another process has removed this lock as abandoned. */
  assertHeld(): void;
  release(): Promise<void>;
}

/**
 * Waits for the lock. Each contender creates a file with a unique name before it looks at those of others, so of two
 * that start at once at least one sees the other, and backs off. A file is removed once its process is
 * dead, or after {@link lockAbandonedMs}.
 *
 * @throws `OFFICE_BUSY` after {@link lockWaitMs}.
 */
export async function acquireLock(directory: string, runtime: Runtime): Promise<Lock> {
  await mkdir(directory, { recursive: true });
  const host = sha256Hex(hostname()).slice(0, 12);
  const deadlineMs = runtime.monotonic() + lockWaitMs;
  for (let attempt = 1; ; attempt++) {
    const random = Buffer.from(runtime.random(8));
    const own = `${host}.${process.pid}.${random.toString('hex')}.${birthOf(process.pid)}`;
    const path = join(directory, own);
    await writeFile(path, '', { flag: 'wx' });
    const holder = await otherHolder(directory, own);
    const release = (): Promise<void> =>
      retryWhileBusy(path, () => rm(path, { force: true }), { runtime, platform: process.platform });
    if (holder === undefined) return { release, assertHeld: () => assertExists(path) };
    await release();
    if (runtime.monotonic() >= deadlineMs)
      throw new LicError(
        'OFFICE_BUSY',
        `The office directory is locked by another command. Try again, or remove the lock file ${join(directory, holder)} if no other command is running.`,
      );
    const backoffMs = 5 + (random.readUInt8() / 255) * Math.min(20 * attempt, 500);
    await sleep(runtime, backoffMs);
  }
}

function assertExists(path: string): void {
  if (!existsSync(path))
    throw new LicError(
      'OFFICE_BUSY',
      'This command took too long and lost its lock on the office. Nothing was changed. Try again.',
    );
}

/** The name of another live lock file, if there is one. */
async function otherHolder(directory: string, own: string): Promise<string | undefined> {
  // Ages are differences of file times, so the clocks of machines that share the directory need not agree.
  const nowMs = (await stat(join(directory, own))).mtimeMs;
  for (const name of await readdir(directory)) {
    if (name === own) continue;
    const path = join(directory, name);
    const file = await stat(path).catch(() => undefined);
    if (file === undefined) continue;
    const [host, pid, , birth] = name.split('.');
    const isDead = own.startsWith(`${host}.`) && !isRunning(Number(pid), birth);
    if (!isDead && nowMs - file.mtimeMs < lockAbandonedMs) return name;
    await rm(path, { force: true });
  }
  return undefined;
}

const system: ProcessCalls = {
  platform: process.platform,
  readText(path) {
    try {
      return readFileSync(path, 'utf8');
    } catch {
      // Clerks are different users, and `/proc` may hide their processes from each other.
      return undefined;
    }
  },
  kill: (pid, signal) => process.kill(pid, signal),
};

/**
 * Returns a stamp that tells a process from a later one with its id, even after a reboot. Only Linux says when a
 * process has started. Undefined if the process has ended.
 */
export function birthOf(pid: number): string | undefined {
  const running = runningProcess(pid, system);
  if (running === undefined) return undefined;
  const bootId = system.readText('/proc/sys/kernel/random/boot_id')?.slice(0, 8);
  return bootId === undefined || running.startTicks === undefined ? unknownBirth : `${bootId}-${running.startTicks}`;
}

/** Whether the process with this id and {@link birthOf} still runs. */
export function isRunning(pid: number, birth = unknownBirth): boolean {
  const found = birthOf(pid);
  return found !== undefined && (found === birth || [found, birth].includes(unknownBirth));
}
