import { resolve as resolvePath } from 'node:path';
import {
  errorMessage,
  type FileSystem,
  isLicError,
  type LogStore,
  type LogWrite,
  type LostEntries,
  type OpenFile,
  type Runtime,
  type SnapshotMeta,
  type StoreContents,
  type StoreDamage,
  type Timer,
} from '@lic/interfaces';
import { isPathNotFound, lockDirectory, nodeFileSystem, type ProcessIdentity } from '@lic/replication/internal';
import { runtime as realRuntime } from '@lic/runtime';
import { bytesOfWrite, type LogWriter } from './log-writer.ts';
import { LostFiles, type WritableStore } from './lost-files.ts';
import { recordFileBytesMax } from './record-file.ts';
import { readParts } from './snapshot-files.ts';
import { StoreDirectory } from './store-directory.ts';
import {
  FinalFailure,
  notRewritable,
  storeClosed,
  storeDamaged,
  storeDetached,
  storeError,
  storeMisuse,
} from './store-errors.ts';
import { checkStoreOptions } from './store-options.ts';

/** Options of {@link fileLogStore}. */
export interface FileLogStoreOptions {
  /** The data directory of one server. It is created if it does not exist. */
  readonly directory: string;
  /**
   * By its timers, an idle log records that its last batch was synced, so that later damage can be told from a torn
   * tail. Default: the real runtime.
   */
  readonly runtime?: Runtime;
  /** Size of a segment file. Default 16 MiB; at least 8 KiB. */
  readonly segmentBytes?: number;
  /** The file system that holds the log. Default: Node's. */
  readonly fileSystem?: FileSystem;
  /** The process that locks the directory. Default: this process. */
  readonly process?: ProcessIdentity;
}

/**
 * The durable `LogStore`, a write-ahead log (WAL): append-only segments of checksummed batches in one directory. All
 * pending writes share one write and one fdatasync (group commit). `README.md` has the formats and the guarantees.
 *
 * @throws `OPTION_INVALID`, which names a missing or wrong option.
 */
export function fileLogStore(options: FileLogStoreOptions): LogStore {
  checkStoreOptions(options);
  return new FileLogStore(options);
}

const segmentBytesDefault = 16 * 1_024 * 1_024;
const segmentBytesMin = 8 * 1_024;
/** Writes are batched for one sync up to this size; a single write may be larger. */
const batchBytesMax = 8 * 1_024 * 1_024;
/** The idle time after which the last batch is sealed. */
const sealAfterMs = 50;

interface Operation {
  /** The data to write, or undefined if the operation calls `run` instead. Consecutive writes share a sync. */
  readonly write: LogWrite | undefined;
  /** Whether the operation is also allowed on a damaged store. */
  readonly despiteDamage: boolean;
  /** Earlier snapshots that this operation, and the writes after it, have to wait for. */
  readonly after: Promise<unknown> | undefined;
  run(): Promise<void>;
  resolve(): void;
  reject(error: Error): void;
}

class FileLogStore implements LogStore {
  readonly #directory: string;
  readonly #runtime: Runtime;
  readonly #segmentBytes: number;
  readonly #fileSystem: FileSystem;
  readonly #process: ProcessIdentity | undefined;
  #state: 'closed' | 'opening' | 'open' | 'closing' = 'closed';
  /** Settles with the newest {@link open} that was not refused as a misuse. Never rejects. */
  #opening: Promise<unknown> = Promise.resolve();
  #closing: Promise<void> | undefined;
  #failure: Error | undefined;
  #damage: StoreDamage | undefined;
  #unlock: (() => Promise<void>) | undefined;
  #storeDirectory: StoreDirectory | undefined;
  /** The writer of the log. Undefined while the store is closed, damaged or being wiped. */
  #writer: LogWriter | undefined;
  #queue: Operation[] = [];
  #isPumping = false;
  #pumping: Promise<void> = Promise.resolve();
  /** Settles when all snapshots called so far are saved or refused. Never rejects. */
  #snapshots: Promise<unknown> | undefined;
  #sealTimer: Timer | undefined;
  readonly #lostFiles: LostFiles;
  readonly #reading = new Set<OpenFile>();

  constructor(options: FileLogStoreOptions) {
    const { directory, runtime = realRuntime, segmentBytes = segmentBytesDefault, process } = options;
    const { fileSystem = nodeFileSystem(runtime) } = options;
    this.#directory = resolvePath(directory);
    this.#runtime = runtime;
    this.#segmentBytes = Math.max(segmentBytesMin, segmentBytes);
    this.#fileSystem = fileSystem;
    this.#lostFiles = new LostFiles(fileSystem, this.#directory);
    this.#process = process;
  }

  open(): Promise<StoreContents> {
    if (this.#state !== 'closed') return Promise.reject(storeMisuse(`The log in ${this.#directory} is already open.`));
    const opening = this.#open();
    this.#opening = opening.catch(() => {});
    return opening;
  }

  async #open(): Promise<StoreContents> {
    this.#state = 'opening';
    const directory = this.#directory;
    try {
      await this.#fileSystem.makeFolder(directory);
      await this.#lock();
      const { storeDirectory, writer, contents } = await StoreDirectory.open({
        fileSystem: this.#fileSystem,
        directory,
        segmentBytes: this.#segmentBytes,
        now: () => this.#runtime.now(),
      });
      this.#storeDirectory = storeDirectory;
      this.#writer = writer;
      this.#damage = contents.damage;
      this.#failure = undefined;
      await this.#holdFiles();
      this.#state = 'open';
      return contents;
    } catch (error) {
      await this.#unlock?.().catch(() => {});
      this.#unlock = undefined;
      this.#state = 'closed';
      throw storeError(directory, error);
    }
  }

  /** Takes the lock, or takes it again if its file may be gone. */
  async #lock(): Promise<void> {
    await this.#unlock?.().catch(() => {});
    this.#unlock = undefined;
    this.#unlock = await lockDirectory(this.#fileSystem, this.#directory, this.#process);
  }

  write(write: LogWrite): Promise<void> {
    return this.#enqueue({ write });
  }

  noteCommit(index: number): void {
    if (this.#state !== 'open') return;
    this.#writer?.noteCommit(index);
    if (!this.#isPumping) this.#sealWhenIdle();
  }

  saveSnapshot(meta: SnapshotMeta, chunks: AsyncIterable<Uint8Array>, history?: Uint8Array): Promise<void> {
    if (this.#state !== 'open') return Promise.reject(storeClosed(this.#directory));
    let isOfCaller = false;
    const checkAttached = (): Promise<void> => this.#checkAttached();
    const guarded = async function* (): AsyncGenerator<Uint8Array> {
      try {
        yield* chunks;
      } catch (error) {
        isOfCaller = true;
        throw error;
      }
      // A large snapshot takes seconds, and gets its name next.
      await checkAttached();
    };
    // The snapshot begins after all earlier calls. Later writes may overtake it.
    const turn = this.#enqueue({ after: undefined, run: () => Promise.resolve() });
    const saved = Promise.all([turn, this.#snapshots]).then(() =>
      this.#attempt(
        async () => {
          await checkAttached();
          await this.#openDirectory.saveSnapshot(meta, guarded(), history);
          await this.#holdFiles();
        },
        () => isOfCaller,
      ),
    );
    const done = saved
      .catch(() => {})
      .then(() => {
        if (this.#snapshots === done) this.#snapshots = undefined;
      });
    this.#snapshots = done;
    return saved;
  }

  async readSnapshot(): Promise<{ meta: SnapshotMeta; chunks: AsyncIterable<Uint8Array> } | undefined> {
    const found = await this.#openDirectory.readSnapshot().catch((error: unknown) => {
      throw storeError(this.#directory, error);
    });
    if (found === undefined) return undefined;
    const { meta, file, bodyOffset, bodyBytes } = found;
    this.#reading.add(file);
    const chunks = async function* (this: FileLogStore): AsyncGenerator<Uint8Array> {
      try {
        yield* readParts(file, bodyOffset, bodyBytes);
      } catch (error) {
        throw storeError(this.#directory, error);
      } finally {
        await this.#endReading(file);
      }
    };
    return { meta, chunks: chunks.call(this) };
  }

  compact(throughIndex: number): Promise<void> {
    return this.#enqueue({
      run: async () => {
        const { newestIndex, reserveIndex } = this.#openDirectory;
        if (throughIndex > newestIndex) throw misplaced(`compact(${throughIndex})`, newestIndex);
        await this.#checkAttached();
        await this.#openWriter.compact(Math.min(throughIndex, reserveIndex ?? throughIndex));
      },
    });
  }

  resetTo(meta: SnapshotMeta): Promise<void> {
    return this.#enqueue({
      run: async () => {
        const { newestIndex } = this.#openDirectory;
        if (meta.index !== newestIndex) throw misplaced(`resetTo(${meta.index})`, newestIndex);
        await this.#checkAttached();
        await this.#openWriter.reset(meta.index, meta.term);
        await this.#openDirectory.dropReserve();
      },
    });
  }

  async readOwner(): Promise<Uint8Array | undefined> {
    const { owner } = this.#openDirectory;
    return Promise.resolve(owner);
  }

  saveOwner(record: Uint8Array): Promise<void> {
    const kept = record.slice();
    return this.#enqueue({
      after: undefined,
      despiteDamage: true,
      run: async () => {
        if (kept.byteLength > recordFileBytesMax)
          throw storeMisuse(`The owner's record is ${kept.byteLength} bytes long; the limit is ${recordFileBytesMax}.`);
        await this.#checkAttached();
        await this.#openDirectory.saveOwner(kept);
      },
    });
  }

  lostEntries(): LostEntries | undefined {
    return this.#openDirectory.lost;
  }

  async salvage(options: { readonly commands?: readonly Uint8Array[] } = {}): Promise<StoreContents> {
    let salvaged: StoreContents | undefined;
    await this.#enqueue({
      despiteDamage: true,
      run: async () => {
        const { storeDirectory, writer, contents } = await this.#openDirectory.salvage(options.commands ?? []);
        this.#storeDirectory = storeDirectory;
        this.#writer = writer;
        this.#damage = contents.damage;
        salvaged = contents;
      },
    });
    return salvaged as StoreContents;
  }

  async keepCopy(name: string, options: { readonly isAutomatic?: boolean } = {}): Promise<string> {
    let path = '';
    await this.#enqueue({
      despiteDamage: true,
      run: async () => {
        path = await this.#openDirectory.keepCopy(name, options.isAutomatic === true ? 'auto' : 'requested');
      },
    });
    return path;
  }

  async checkRoom(purpose: 'copy' | 'recovery'): Promise<void> {
    await this.#openDirectory.checkRoom(purpose).catch((error: unknown) => {
      throw storeError(this.#directory, error);
    });
  }

  async lostFiles(): Promise<readonly string[]> {
    const store = this.#writable;
    if (store === undefined) return [];
    const lost = await this.#lostFiles.find(store);
    return this.#writer === store.writer ? lost : [];
  }

  async rewriteFiles(): Promise<string | undefined> {
    let copy: string | undefined;
    await this.#enqueue({
      run: async () => {
        const store = { writer: this.#openWriter, storeDirectory: this.#openDirectory };
        copy = await this.#lostFiles
          .rewrite(store, () => this.#lock())
          .catch((error: unknown) => {
            throw isLicError(error) && error.retryable ? error : notRewritable(this.#directory, errorMessage(error));
          });
      },
    });
    return copy;
  }

  wipe(options: { readonly keepsOwner?: boolean } = {}): Promise<void> {
    const scope = options.keepsOwner === true ? 'log' : 'all';
    return this.#enqueue({
      despiteDamage: true,
      run: async () => {
        await this.#checkAttached();
        await this.#openDirectory.beginWipe(scope);
        try {
          await this.#writer?.close();
          this.#writer = undefined;
          await this.#lostFiles.release();
          const { storeDirectory, writer } = await this.#openDirectory.wipe(scope);
          this.#storeDirectory = storeDirectory;
          this.#writer = writer;
          this.#damage = undefined;
        } catch (error) {
          // The next `open` continues the wipe, so nothing may be written before then.
          throw new FinalFailure(error);
        }
      },
    });
  }

  close(): Promise<void> {
    this.#closing ??= this.#close().finally(() => {
      this.#closing = undefined;
    });
    return this.#closing;
  }

  async #close(): Promise<void> {
    if (this.#state === 'opening') await this.#opening;
    if (this.#state !== 'open') return;
    this.#state = 'closing';
    await this.#pumping;
    await this.#snapshots;
    this.#sealTimer?.cancel();
    this.#sealTimer = undefined;
    for (const file of this.#reading) await this.#endReading(file).catch(() => {});
    try {
      if (this.#failure === undefined) await this.#writer?.seal(true);
    } catch {
      // The seal only helps to tell damage from a torn tail.
    }
    await this.#writer?.close().catch(() => {});
    await this.#lostFiles.release();
    await this.#unlock?.().catch(() => {});
    this.#writer = undefined;
    this.#storeDirectory = undefined;
    this.#state = 'closed';
  }

  get #openDirectory(): StoreDirectory {
    if (this.#storeDirectory === undefined) throw storeClosed(this.#directory);
    return this.#storeDirectory;
  }

  get #openWriter(): LogWriter {
    if (this.#writer === undefined) throw storeClosed(this.#directory);
    return this.#writer;
  }

  get #writable(): WritableStore | undefined {
    return this.#writer && { writer: this.#writer, storeDirectory: this.#openDirectory };
  }

  async #holdFiles(): Promise<void> {
    const store = this.#writable;
    if (store !== undefined) await this.#lostFiles.hold(store);
  }

  async #checkAttached(): Promise<void> {
    if (await this.#writer?.isDetached()) throw storeDetached(this.#directory);
  }

  /** Why an operation is refused when it reaches the head of the queue. Operations called before `close` still run. */
  #refusal(despiteDamage: boolean): Error | undefined {
    if (this.#failure !== undefined) return this.#failure;
    return this.#damage === undefined || despiteDamage ? undefined : storeDamaged(this.#damage);
  }

  #enqueue(operation: Partial<Operation>): Promise<void> {
    if (this.#state !== 'open') return Promise.reject(storeClosed(this.#directory));
    return new Promise((resolve, reject) => {
      const { write, despiteDamage = false, run = nothing } = operation;
      const after = write !== undefined || 'after' in operation ? undefined : this.#snapshots;
      this.#queue.push({ write, despiteDamage, after, run, resolve, reject });
      if (this.#isPumping) return;
      this.#isPumping = true;
      this.#pumping = this.#pump();
    });
  }

  async #pump(): Promise<void> {
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      if (next.after !== undefined) await next.after;
      if (next.write === undefined) await this.#runNext();
      else await this.#writeNext();
    }
    this.#isPumping = false;
    this.#sealWhenIdle();
  }

  async #runNext(): Promise<void> {
    const operation = this.#queue.shift() as Operation;
    try {
      const refusal = this.#refusal(operation.despiteDamage);
      if (refusal !== undefined) throw refusal;
      await this.#attempt(() => operation.run());
      await this.#holdFiles();
      operation.resolve();
    } catch (error) {
      operation.reject(error as Error);
    }
  }

  /** Performs all writes at the head of the queue, with one sync. */
  async #writeNext(): Promise<void> {
    const begun: Operation[] = [];
    const writes: LogWrite[] = [];
    const refusal = this.#refusal(false);
    let after = this.#writer?.state;
    let taken = 0;
    let bytes = 0;
    for (const operation of this.#queue) {
      if (operation.write === undefined) break;
      bytes += bytesOfWrite(operation.write);
      if (taken > 0 && bytes > batchBytesMax) break;
      taken++;
      try {
        if (refusal !== undefined || after === undefined) throw refusal ?? storeClosed(this.#directory);
        after = this.#openWriter.plan(after, operation.write);
        begun.push(operation);
        writes.push(operation.write);
      } catch (error) {
        operation.reject(error as Error);
      }
    }
    this.#queue.splice(0, taken);
    if (begun.length === 0 || after === undefined) return;
    const then = after;
    try {
      const { segment } = this.#openWriter;
      await this.#attempt(() => this.#openWriter.append(writes, then));
      for (const operation of begun) operation.resolve();
      if (this.#openWriter.segment !== segment) await this.#holdFiles();
    } catch (error) {
      // Queued writes fail too, because their callers did not know of the failure.
      const waiting = this.#queue.filter(({ write }) => write !== undefined);
      this.#queue = this.#queue.filter(({ write }) => write === undefined);
      for (const operation of [...begun, ...waiting]) operation.reject(error as Error);
    }
  }

  /** Translates errors of the disk into those of the contract. */
  async #attempt(deed: () => Promise<void>, isOfCaller: () => boolean = () => false): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    try {
      await deed();
    } catch (error) {
      if (isOfCaller()) throw error;
      // The directory may have gone during the operation, which is no failure of the disk.
      if (isPathNotFound(error) && !(error instanceof FinalFailure)) await this.#checkAttached();
      const described = storeError(this.#directory, error);
      if (described.code === 'STORE_FAILED' && !described.retryable) this.#failure ??= described;
      throw this.#failure ?? described;
    }
  }

  /**
   * Seals the last batch once the log is idle. A new commit index is sealed immediately, because the process may be
   * killed right after it has answered a client.
   */
  #sealWhenIdle(): void {
    if (this.#writer?.isUnsealed !== true) return;
    if (this.#writer.hasNewCommit && this.#failure === undefined) this.#seal();
    else this.#sealTimer ??= this.#runtime.setTimer(sealAfterMs, this.#onSealTimer, { keepAlive: false });
  }

  readonly #onSealTimer = (): void => {
    this.#sealTimer = undefined;
    // Under load the timer is set again when the queue is empty.
    if (!this.#isPumping) this.#seal();
  };

  #seal(): void {
    if (this.#state !== 'open') return;
    // Without space the batch stays unsealed, which does no harm.
    this.#enqueue({ after: undefined, run: async () => this.#writer?.seal(false) }).catch(() => {});
  }

  async #endReading(file: OpenFile): Promise<void> {
    if (this.#reading.delete(file)) await file.close();
  }
}

const nothing = (): Promise<void> => Promise.resolve();

function misplaced(call: string, newestIndex: number): Error {
  return storeMisuse(`${call} does not match the newest snapshot, which is at entry ${newestIndex}.`);
}
