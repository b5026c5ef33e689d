import {
  type BigIntStats,
  close,
  fdatasync,
  fdatasyncSync,
  fstat,
  mkdir,
  open,
  read,
  readdir,
  rename,
  rmdir,
  type StatsFs,
  statfs,
  unlink,
  write,
  writeSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { errorCode, errorMessage, type FileSystem, type OpenFile, type OpenMode, type Runtime } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { sleep } from '@lic/runtime/internal/async';
import { lockHolder, tryLockFile } from '@lic/runtime/internal/file-lock';
import { DiskError, FileInDoubt } from './disk-errors.ts';

const flags: Record<OpenMode, string> = { read: 'r', update: 'r+', replace: 'w+', create: 'wx+' };
/** The log records who uses which feature, so only its owner may read it. */
const fileMode = 0o600;
const directoryMode = 0o700;

/**
 * Writes up to this size are made synchronously: they end in the page cache within microseconds, which is less than a
 * thread's wake-up takes.
 */
const inlineBytesMax = 64 * 1_024;
/**
 * The duration above which a synchronous write counts as slow, because the system makes writers wait for the disk.
 * Writes then use the thread pool for `inThreadsForMs`, so that heartbeats continue.
 */
const slowWriteMs = 25;
const inThreadsForMs = 10_000;
/**
 * A sync marked `inPlace` blocks the event loop while the average sync is faster than this. That saves a thread
 * wake-up.
 */
const blockingSyncMsMax = 5;
/** Weight of the newest sync in the moving average. */
const averageWeight = 1 / 16;
/** On Windows, a file also looks locked while a virus scanner has it open. So a lock is tried for two seconds. */
const windowsLockRetries = { count: 20, backoffMs: 100 } as const;

/**
 * Node's file system. Calls that may wait for the disk are asynchronous, since a synchronous one would delay
 * heartbeats. With `clock`, small writes and syncs marked `inPlace` are synchronous as long as they prove fast.
 */
export function nodeFileSystem(
  clock?: Pick<Runtime, 'monotonic'>,
  platform: NodeJS.Platform = process.platform,
): FileSystem & Required<Pick<FileSystem, 'lock'>> {
  const change = async <Value>(start: Parameters<typeof call<Value>>[0]): Promise<Value> => {
    try {
      return await call(start);
    } catch (error) {
      throw platform === 'win32' ? asBusyError(error) : error;
    }
  };
  return {
    async makeFolder(path) {
      const first = await call<string | undefined>((done) =>
        mkdir(path, { recursive: true, mode: directoryMode }, done),
      );
      if (first === undefined) return;
      const made = [path];
      while (made.at(-1) !== first && made.at(-1) !== dirname(made.at(-1)!)) made.push(dirname(made.at(-1)!));
      try {
        for (const directory of made) await this.syncFolder(dirname(directory));
      } catch (error) {
        // The new directories are removed again, because a retry syncs only the directories that it creates.
        for (const directory of made) await call((done) => rmdir(directory, done)).catch(() => {});
        throw error;
      }
    },
    list: (directory) => call((done) => readdir(directory, done)),
    async open(path, mode) {
      return openFile(await change<number>((done) => open(path, flags[mode], fileMode, done)), clock);
    },
    rename: (from, to) => change((done) => rename(from, to, done)),
    remove: (path) => change((done) => unlink(path, done)),
    removeFolder: (path) => change((done) => rmdir(path, done)),
    async freeBytes(directory) {
      const disk = await call<StatsFs>((done) => statfs(directory, done)).catch(() => undefined);
      return disk === undefined || disk.blocks === 0 ? undefined : disk.bavail * disk.bsize;
    },
    async lock(path) {
      for (let retries = platform === 'win32' ? windowsLockRetries.count : 0; ; retries--) {
        const lock = tryLockFile(path);
        if (lock !== undefined) return lock;
        if (retries === 0) return { holder: lockHolder(path) };
        await sleep(runtime, windowsLockRetries.backoffMs);
      }
    },
    async syncFolder(path) {
      // Windows refuses to sync directories: its file systems journal them.
      if (platform === 'win32') return;
      const directory = openFile(await call<number>((done) => open(path, 'r', done)));
      try {
        await directory.sync();
      } finally {
        await directory.close();
      }
    },
  };
}

/**
 * Windows reports "not permitted" and "access denied" also while another program (a virus scanner, a backup) has the
 * file open. That is temporary, like `EBUSY`.
 */
export function asBusyError(error: unknown): unknown {
  if (!['EPERM', 'EACCES'].includes(errorCode(error))) return error;
  return new DiskError('EBUSY', errorMessage(error), { cause: error });
}

/** Wraps a file descriptor. It uses callbacks, since each call of a `FileHandle` costs a few microseconds more. */
function openFile(descriptor: number, clock?: Pick<Runtime, 'monotonic'>): OpenFile {
  let inlineFromMs = Number.NEGATIVE_INFINITY;
  let usualSyncMs = blockingSyncMsMax;
  let closing: Promise<void> | undefined;
  return {
    read: (buffer, length, position) => call((done) => read(descriptor, buffer, 0, length, position, done)),
    async write(buffer, from, length, position) {
      if (clock === undefined || length > inlineBytesMax || clock.monotonic() < inlineFromMs)
        return call((done) => write(descriptor, buffer, from, length, position, done));
      const startedMs = clock.monotonic();
      const written = writeSync(descriptor, buffer, from, length, position);
      const endedMs = clock.monotonic();
      if (endedMs - startedMs > slowWriteMs) inlineFromMs = endedMs + inThreadsForMs;
      return written;
    },
    async sync({ inPlace = false } = {}) {
      if (clock === undefined || !inPlace) return call((done) => fdatasync(descriptor, done));
      const startedMs = clock.monotonic();
      if (usualSyncMs < blockingSyncMsMax) fdatasyncSync(descriptor);
      else await call((done) => fdatasync(descriptor, done));
      usualSyncMs += averageWeight * (clock.monotonic() - startedMs - usualSyncMs);
    },
    sizeBytes: async () => (await call<{ size: number }>((done) => fstat(descriptor, done))).size,
    async isAt(path) {
      const isSame = await isFileAt(descriptor, path).catch((error: unknown) => !isPathNotFound(error));
      // After a close, another file may have the descriptor.
      return isSame || closing !== undefined;
    },
    close() {
      // Closes only once, because another file may have the descriptor by now.
      closing ??= call((done) => close(descriptor, done));
      return closing;
    },
  };
}

/** Opens the path, since on Windows `stat` and `fstat` may give different numbers for one file. */
async function isFileAt(descriptor: number, path: string): Promise<boolean> {
  const statsOf = (one: number): Promise<BigIntStats> => call((done) => fstat(one, { bigint: true }, done));
  const other = await call<number>((done) => open(path, 'r', done));
  try {
    const own = await statsOf(descriptor);
    const found = await statsOf(other);
    // Wine reports the device 0 for a file that was renamed while it was open, as each segment is.
    const isSameDevice = own.dev === found.dev || process.platform === 'win32';
    return isSameDevice && own.ino === found.ino;
  } finally {
    await call((done) => close(other, done));
  }
}

/** Whether an error shows that this user finds nothing at a path. Windows also denies access to a busy file. */
export function isPathNotFound(error: unknown): boolean {
  const code = errorCode(error);
  return code === 'ENOENT' || code === 'ENOTDIR' || (code === 'EACCES' && process.platform !== 'win32');
}

function call<Value>(start: (done: (error: Error | null, value?: Value) => void) => void): Promise<Value> {
  return new Promise((resolve, reject) => {
    start((error, value) => (error === null ? resolve(value as Value) : reject(error)));
  });
}

/** A write that failed after `doneBytes`. */
export class WriteFailure extends DiskError {
  readonly doneBytes: number;

  constructor(cause: unknown, doneBytes: number) {
    super(errorCode(cause), errorMessage(cause), { cause });
    this.name = 'WriteFailure';
    this.doneBytes = doneBytes;
  }
}

/**
 * Writes all bytes: a write may be short without an error (on a full file system, or at a file-size limit). Throws
 * {@link WriteFailure}.
 */
export async function writeFully(
  file: OpenFile,
  bytes: Uint8Array,
  lengthBytes: number,
  position: number,
): Promise<void> {
  for (let done = 0; done < lengthBytes; ) {
    const begun = done;
    const written = await file.write(bytes, done, lengthBytes - done, position + done).catch((error: unknown) => {
      throw new WriteFailure(error, begun);
    });
    if (written === 0) throw new DiskError('EIO', 'Could not write to disk: 0 bytes were written.');
    done += written;
  }
}

/** The error for a read that failed at `offset`. */
export class ReadFailure extends DiskError {
  /** The position of the failed read, in bytes from the file's start. */
  readonly offset: number;

  constructor(cause: unknown, offset: number) {
    super(errorCode(cause), errorMessage(cause), { cause });
    this.name = 'ReadFailure';
    this.offset = offset;
  }
}

/** Whether the disk can't read what it once held. That is damage, like a changed byte. */
export function isUnreadable(error: unknown): error is ReadFailure {
  return error instanceof ReadFailure && error.code === 'EIO';
}

/** Reads `lengthBytes` at `position`, or fewer at the file's end. Returns how many. Throws {@link ReadFailure}. */
export async function readFully(
  file: OpenFile,
  into: Uint8Array,
  lengthBytes: number,
  position: number,
): Promise<number> {
  let done = 0;
  while (done < lengthBytes) {
    const count = await file.read(into.subarray(done), lengthBytes - done, position + done).catch((error: unknown) => {
      throw new ReadFailure(error, position + done);
    });
    if (count === 0) break;
    done += count;
  }
  return done;
}

/** Makes a file durable. Throws {@link FileInDoubt}. */
export async function syncFile(file: OpenFile, options?: { readonly inPlace?: boolean }): Promise<void> {
  try {
    await file.sync(options);
  } catch (error) {
    throw new FileInDoubt(error);
  }
}

/** Closes a file whose data is synced or not needed, so that an error can be ignored. */
export async function closeQuietly(file: OpenFile): Promise<void> {
  await file.close().catch(() => {});
}

/** Removes a file, if it exists. */
export async function removeIfThere(fileSystem: FileSystem, path: string): Promise<void> {
  try {
    await fileSystem.remove(path);
  } catch (error) {
    if (errorCode(error) !== 'ENOENT') throw error;
  }
}
