// The only locks that lic 1.1 knows: files that name their process. They keep that release out of an office while this
// one changes or serves it, and this release out while that one does. Callers hold the kernel's lock.

import { existsSync, readFileSync, statSync } from 'node:fs';
import { readdir, rm, stat, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { sha256Hex } from '@lic/core';
import { retryWhileBusy } from '@lic/runtime/internal/files';
import { type ProcessCalls, runningProcess } from '@lic/runtime/internal/running-process';
import { lockAbandonedMs } from '../store/office-store.ts';
import { makeWorkDirectory } from './access.ts';
import type { Location } from './durable-files.ts';
import { readBytes } from './journal-files.ts';
import { workName } from './layout.ts';

const unknownBirth = 'unknown';
/** Ends the record of a process that also has the kernel's lock. Once that is free, the process has ended. */
const kernelMark = 'kernel';

/** The right to change an office, as lic 1.1 sees it. */
export interface PidLock {
  /** False once another process has removed it as abandoned. */
  isHeld(): boolean;
  release(): Promise<void>;
}

/**
 * Takes the lock, or returns the path of another process's file. Each contender creates its file before it looks at
 * those of others, so of two that start simultaneously at least one sees the other.
 */
export async function tryPidLock({ path: office, runtime }: Location): Promise<PidLock | string> {
  const directory = join(office, workName, 'locks');
  makeWorkDirectory(directory);
  const host = sha256Hex(hostname()).slice(0, 12);
  const own = [host, process.pid, Buffer.from(runtime.random(8)).toString('hex'), birthOf(process.pid), kernelMark];
  const path = join(directory, own.join('.'));
  await writeFile(path, '', { flag: 'wx' });
  const holder = await otherHolder(directory, own.join('.'));
  const release = (): Promise<void> =>
    retryWhileBusy(path, () => rm(path, { force: true }), { runtime, platform: process.platform });
  if (holder === undefined) return { release, isHeld: () => existsSync(path) };
  await release();
  return holder;
}

/** Removes the files of dead processes, and those older than {@link lockAbandonedMs}. Returns the path of another. */
async function otherHolder(directory: string, own: string): Promise<string | undefined> {
  // Ages are differences of file times, so the clocks of machines that share the directory need not agree.
  const nowMs = (await stat(join(directory, own))).mtimeMs;
  for (const name of await readdir(directory)) {
    if (name === own) continue;
    const path = join(directory, name);
    const file = await stat(path).catch(() => undefined);
    if (file === undefined) continue;
    const [host, pid, , birth, mark] = name.split('.');
    const isOfHost = own.startsWith(`${host}.`);
    // The file of another machine still counts, because a share may be mounted without forwarding locks.
    const isOfKernel = isOfHost || birth?.startsWith(`${bootId()}-`) === true;
    const isDead = mark === kernelMark ? isOfKernel : isOfHost && !isRunning(Number(pid), birth);
    if (!isDead && nowMs - file.mtimeMs < lockAbandonedMs) return path;
    await rm(path, { force: true });
  }
  return undefined;
}

/** The file that names the process which serves an office. */
export const servicePidPath = ({ path }: Location): string => join(path, workName, 'service.pid');

/** The directory's inode, which tells the office from a copy that has the same file. */
const inodeOf = ({ path }: Location): string => String(statSync(path, { bigint: true }).ino);

/** Names this process as the office's service. */
export function writeServicePid(office: Location): Promise<void> {
  const lines = [process.pid, birthOf(process.pid), inodeOf(office), kernelMark];
  return writeFile(servicePidPath(office), `${lines.join('\n')}\n`);
}

/** Whether a service runs on this copy of the office, or has ended there without stopping. It takes no lock. */
export function hasServicePid(office: Location): boolean {
  const [, , inode] = readBytes(servicePidPath(office)).toString().split('\n');
  return inode === inodeOf(office);
}

/** The id of a process on this machine that serves the office without the kernel's lock, if there is one. */
export function unlockedServicePid(office: Location): number | undefined {
  const [pid, birth, inode, mark] = readBytes(servicePidPath(office)).toString().split('\n');
  const isServing = mark !== kernelMark && inode === inodeOf(office) && isRunning(Number(pid), birth);
  return isServing ? Number(pid) : undefined;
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

const bootId = (): string | undefined => system.readText('/proc/sys/kernel/random/boot_id')?.slice(0, 8);

/**
 * Returns a stamp that tells a process from a later one with its id, even after a reboot. Only Linux says when a
 * process has started. Undefined if the process has ended.
 */
function birthOf(pid: number): string | undefined {
  const running = runningProcess(pid, system);
  if (running === undefined) return undefined;
  const boot = bootId();
  return boot === undefined || running.startTicks === undefined ? unknownBirth : `${boot}-${running.startTicks}`;
}

/** Whether the process with this id and {@link birthOf} still runs. */
function isRunning(pid: number, birth = unknownBirth): boolean {
  const found = birthOf(pid);
  return found !== undefined && (found === birth || [found, birth].includes(unknownBirth));
}
