import { createServer } from 'node:net';
import { sha256Hex } from '@lic/core';
import { errorCode, errorMessage, type Logger } from '@lic/interfaces';
import { tryLockFile } from '@lic/runtime/internal/file-lock';
import { isTransient } from '@lic/runtime/internal/system-errors';
import type { HostLocks } from '@lic/server-app';

type Release = () => Promise<void>;

/**
 * The size of `sun_path`. Node versions pad shorter abstract names differently, so they would not see each other's
 * locks.
 */
const abstractNameBytes = 108;

/**
 * Machine-wide locks that the operating system releases when the process exits: an abstract socket on Linux, a named
 * pipe on Windows, and a locked file elsewhere. On Linux, each network namespace has its own abstract sockets. A file
 * would be seen by fewer processes there, since a service shares no writable directory with the others.
 */
export class SystemHostLocks implements HostLocks {
  readonly #logger: Logger;
  readonly #locks = new Map<string, Promise<Release | undefined>>();
  #isClosed = false;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  async acquire(name: string): Promise<boolean> {
    if (this.#isClosed) return true;
    const lock = this.#locks.get(name) ?? this.#lock(`lic-${sha256Hex(name)}`);
    this.#locks.set(name, lock);
    let isHeld = false;
    try {
      isHeld = (await lock) !== undefined;
      return isHeld;
    } finally {
      if (!isHeld) this.#locks.delete(name);
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled([...this.#locks.values()].map(async (lock) => (await lock)?.()));
    this.#locks.clear();
  }

  /** Undefined if another process has the lock. */
  async #lock(name: string): Promise<Release | undefined> {
    try {
      if (process.platform === 'linux') return await listen(`\0${name}`.padEnd(abstractNameBytes, '-'));
      if (process.platform === 'win32') return await listen(`\\\\.\\pipe\\${name}`);
      return lockFile(`/tmp/${name}.lock`);
    } catch (error) {
      if (errorCode(error) === 'EADDRINUSE') return undefined;
      if (isTransient(error)) throw error;
      // A sandbox that forbids the lock must not keep a legitimate server from starting.
      this.#logger.warn('cannot detect a second server with this identity on this machine', {
        reason: errorMessage(error),
      });
      return () => Promise.resolve();
    }
  }
}

function listen(path: string): Promise<Release> {
  const server = createServer((socket) => socket.destroy()).unref();
  return new Promise((resolve, reject) => {
    server.on('error', reject);
    server.listen({ path, exclusive: true }, () => resolve(() => new Promise((done) => server.close(() => done()))));
  });
}

function lockFile(path: string): Release | undefined {
  const lock = tryLockFile(path);
  return lock && (async () => lock.release());
}
