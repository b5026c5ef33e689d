// Exclusive locks that the kernel holds on a file. They end with their process, and involve no process id, so they
// hold between containers, and between machines whose network file system forwards locks.
import { spawnSync } from 'node:child_process';
import {
  closeSync,
  constants,
  existsSync,
  fchmodSync,
  fchownSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readFileSync,
  statSync,
  writeSync,
} from 'node:fs';
import { hostname, constants as osConstants } from 'node:os';
import { delimiter, dirname } from 'node:path';
import { errorCode, LicError } from '@lic/interfaces';
import { isTransient } from '../system-errors/error-kinds.ts';

/** A lock of this process. Its child processes don't inherit it. */
export interface FileLock {
  /** False once the file was deleted or replaced, since another process can then lock a new one. */
  isHeld(): boolean;
  /** Idempotent. The file stays: if it were deleted, two processes could lock different files of one name. */
  release(): void;
}

const { O_CREAT, O_EXCL, O_NOFOLLOW = 0, O_NONBLOCK = 0, O_RDONLY, O_WRONLY } = constants;
/** Node names neither libuv's `UV_FS_O_EXLOCK` for Windows, nor `O_EXLOCK` of macOS and the BSDs. */
const lockingFlags: Partial<Record<NodeJS.Platform, number>> = {
  win32: 0x1000_0000,
  darwin: 0x20,
  freebsd: 0x20,
  netbsd: 0x20,
  openbsd: 0x20,
};
/** Undefined on Linux, where opening a file can't lock it. */
const lockingFlag = lockingFlags[process.platform];
const lockedCode = process.platform === 'win32' ? 'EBUSY' : 'EAGAIN';
/** How a file system refuses a locking flag. Node's errors don't name all of these, so their numbers are compared. */
const refusedCodes = ['ENOTSUP', 'EOPNOTSUPP', 'ENOLCK'] as const;
const holderPattern = /^process \d+ on [\w.-]{1,255}(?=\n)/;

/**
 * Locks a file, which is created if necessary. Returns undefined if another process, or another call, has the lock.
 *
 * @throws `LOCK_UNAVAILABLE` if the system can't lock the file, and the errors of opening it.
 */
export function tryLockFile(path: string): FileLock | undefined {
  const descriptor = lockedDescriptor(path, () => create(path) ?? openExisting(path));
  if (descriptor === undefined) return undefined;
  attempt(() => {
    // In a shared directory, another account may have made the name a hard link to a file of this one.
    if (fstatSync(descriptor).nlink > 1) return;
    ftruncateSync(descriptor);
    writeSync(descriptor, `process ${process.pid} on ${hostname()}\n`, 0);
  });
  let isOpen = true;
  return {
    isHeld: () => isOpen && isAt(descriptor, path),
    release() {
      if (isOpen) closeSync(descriptor);
      isOpen = false;
    },
  };
}

/** Whether a process has the lock. To find out, it takes a free lock for a moment, but changes no file. */
export function isFileLocked(path: string): boolean {
  if (!existsSync(path)) return false;
  const descriptor = lockedDescriptor(path, () => openExisting(path));
  if (descriptor !== undefined) closeSync(descriptor);
  return descriptor === undefined;
}

/** Throws `LOCK_UNAVAILABLE` if this system lacks the program that would lock `path`. It touches no file. */
export function checkLockProgram(path: string): void {
  if (lockingFlag !== undefined) return;
  const { error } = spawnSync('flock', ['--help'], { stdio: 'ignore', env: flockEnvironment() });
  if (error !== undefined && !isTransient(error)) throw withoutFlock(path, error);
}

/** Names the holder of a lock for a message. It is unknown on Windows, where nobody else can read the file. */
export function lockHolder(path: string): string {
  return attempt(() => holderPattern.exec(readFileSync(path, 'utf8'))?.[0]) ?? 'another process';
}

function lockedDescriptor(path: string, open: () => number): number | undefined {
  let descriptor: number;
  try {
    descriptor = open();
  } catch (error) {
    if (lockingFlag === undefined) throw error;
    if (errorCode(error) === lockedCode) return undefined;
    const { errno = 0 } = error as NodeJS.ErrnoException;
    const refusal = refusedCodes.find((code) => osConstants.errno[code] === -errno);
    throw refusal === undefined ? error : unavailable(path, `${refusal}. Use a file system that supports locks.`);
  }
  let isLocked = false;
  try {
    isLocked = lockingFlag !== undefined || flock(descriptor, path);
    return isLocked ? descriptor : undefined;
  } finally {
    if (!isLocked) closeSync(descriptor);
  }
}

function openWith(path: string, flags: number): number {
  return openSync(path, flags | O_NOFOLLOW | O_NONBLOCK | (lockingFlag ?? 0), 0o600);
}

/** Gives a new file the owner and permissions of its directory, so that all who may write there can lock it. */
function create(path: string): number | undefined {
  if (existsSync(path)) return undefined;
  const { uid, gid, mode } = statSync(dirname(path));
  try {
    const descriptor = openWith(path, O_WRONLY | O_CREAT | O_EXCL);
    attempt(() => fchownSync(descriptor, process.geteuid?.() === 0 ? uid : -1, gid));
    attempt(() => fchmodSync(descriptor, (mode & 0o666) | 0o600));
    return descriptor;
  } catch (error) {
    if (errorCode(error) === 'EEXIST') return undefined;
    throw error;
  }
}

/** NFS locks only files that are open for writing. A local file system also locks one that can only be read. */
function openExisting(path: string): number {
  try {
    return openWith(path, O_WRONLY);
  } catch (error) {
    if (!['EACCES', 'EPERM', 'EROFS'].includes(errorCode(error))) throw error;
    return openWith(path, O_RDONLY);
  }
}

/** Node has no flock(2). The lock belongs to the open file, so it stays when the program that took it has exited. */
function flock(descriptor: number, path: string): boolean {
  const { error, status, signal, stderr } = spawnSync('flock', ['-x', '-n', '3'], {
    stdio: ['ignore', 'ignore', 'pipe', descriptor],
    env: flockEnvironment(),
    encoding: 'utf8',
  });
  if (error !== undefined) {
    if (isTransient(error)) throw error;
    throw withoutFlock(path, error);
  }
  // A signal for the whole process group, such as Ctrl-C, also reaches the program.
  if (signal === 'SIGINT' || signal === 'SIGTERM' || signal === 'SIGHUP') return flock(descriptor, path);
  if (status === 0) return true;
  // BusyBox exits with 1 after an error too, but then prints it.
  if (status === 1 && stderr === '') return false;
  const reason = stderr.trim() || `flock ended with ${signal ?? status}`;
  throw unavailable(path, `${reason}. Use a file system that supports locks.`);
}

function flockEnvironment(): NodeJS.ProcessEnv {
  return { PATH: ['/usr/bin', '/bin', process.env['PATH'] ?? []].flat().join(delimiter) };
}

function withoutFlock(path: string, error: Error): LicError {
  return unavailable(path, `the program flock can't be started (${errorCode(error)}). Install util-linux.`);
}

function unavailable(path: string, reason: string): LicError {
  return new LicError('LOCK_UNAVAILABLE', `Cannot lock ${path}: ${reason}`, { details: { path } });
}

function isAt(descriptor: number, path: string): boolean {
  // Windows deletes no file that is open without sharing.
  if (process.platform === 'win32') return true;
  const found = statSync(path, { bigint: true, throwIfNoEntry: false });
  return found?.ino === fstatSync(descriptor, { bigint: true }).ino;
}

/** Runs a step that the lock does not depend on, and that a full disk or a lack of permissions may refuse. */
function attempt<Result>(step: () => Result): Result | undefined {
  try {
    return step();
  } catch {
    return undefined;
  }
}
