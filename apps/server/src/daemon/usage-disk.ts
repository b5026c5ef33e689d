import type { FileSystem, OpenFile, Runtime } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { SerialQueue } from '@lic/runtime/internal/async';

/** A call that takes longer is reported. */
const silentMsMax = 10_000;

/**
 * The file system of the usage record, which may be a network disk. It makes one call at a time, so a disk that hangs
 * takes only one thread of the pool, however many readers ask.
 */
export class UsageDisk {
  readonly fileSystem: FileSystem;
  readonly #clock: Pick<Runtime, 'monotonic'>;
  readonly #calls = new SerialQueue();
  /** Infinite while no call runs. */
  #busySinceMs = Infinity;

  constructor(files: FileSystem, clock: Pick<Runtime, 'monotonic'>) {
    this.#clock = clock;
    this.fileSystem = {
      makeFolder: (path) => this.#queue(() => files.makeFolder(path)),
      list: (path) => this.#queue(() => files.list(path)),
      open: (path, mode) => this.#queue(async () => this.#queued(await files.open(path, mode))),
      rename: (from, to) => this.#queue(() => files.rename(from, to)),
      remove: (path) => this.#queue(() => files.remove(path)),
      syncFolder: (path) => this.#queue(() => files.syncFolder(path)),
    };
  }

  notices(): readonly Notice[] {
    if (this.#clock.monotonic() - this.#busySinceMs <= silentMsMax) return [];
    const text = 'The disk that stores the usage record is not responding. Seats are still being granted.';
    return [
      notice('USAGE_NOT_WRITTEN', text, {
        advice: 'Repair the disk. The server will then write the pending usage records automatically.',
      }),
    ];
  }

  #queued(file: OpenFile): OpenFile {
    return {
      read: (...args) => this.#queue(() => file.read(...args)),
      write: (...args) => this.#queue(() => file.write(...args)),
      sync: () => this.#queue(() => file.sync()),
      sizeBytes: () => this.#queue(() => file.sizeBytes()),
      isAt: (path) => this.#queue(async () => (await file.isAt?.(path)) ?? true),
      close: () => this.#queue(() => file.close()),
    };
  }

  #queue<Value>(call: () => Promise<Value>): Promise<Value> {
    return this.#calls.run(async () => {
      this.#busySinceMs = this.#clock.monotonic();
      try {
        return await call();
      } finally {
        this.#busySinceMs = Infinity;
      }
    });
  }
}
