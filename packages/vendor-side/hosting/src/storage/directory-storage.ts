import { rm, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { errorMessage, type FileSystem, isLicError, LicError, type Logger, type Runtime } from '@lic/interfaces';
import { lockDirectory, nodeFileSystem } from '@lic/replication/internal';
import { assertLive } from './copy/storage-place.ts';
import { logInUse } from './customer-log.ts';
import { FileLog } from './directory/file-log.ts';
import { readFile, replaceFile, unlessMissing } from './directory/files.ts';
import { customerLayoutOf, labelsIn, layoutOf } from './directory/layout.ts';
import { readPlaceState, renewAnchor } from './directory/restore-watch.ts';
import { updateAlone } from './exclusive-tenure.ts';
import { ExclusiveTenures } from './exclusive-tenures.ts';
import type { CustomerStorage, ExclusiveStorage, Tenure, UsageFileChoice } from './hosting-storage.ts';
import { checkedName } from './names.ts';
import { singleServerConsensus } from './single-server-consensus.ts';

/** The options of {@link openDirectoryStorage}. */
export interface DirectoryStorageOptions {
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Says that the directory was restored in a way that it can't notice, as from a snapshot of its disk. */
  readonly isRestored?: boolean | undefined;
}

interface DirectoryParts extends DirectoryStorageOptions {
  readonly root: string;
  readonly fileSystem: FileSystem;
}

/** Opens a directory as a storage, and creates it if necessary. Throws `STORE_IN_USE` if another process has it. */
export async function openDirectoryStorage(path: string, options: DirectoryStorageOptions): Promise<ExclusiveStorage> {
  const parts = { ...options, root: resolve(path), fileSystem: nodeFileSystem(options.runtime) };
  await parts.fileSystem.makeFolder(parts.root);
  const unlock = await lock(parts);
  try {
    const lossNoticedAtMs = await noticeLoss(parts);
    await renewAnchor(parts, parts.root, lossNoticedAtMs);
    return new DirectoryStorage(parts, lossNoticedAtMs, unlock);
  } catch (error) {
    await unlock();
    throw error;
  }
}

async function lock({ fileSystem, root }: DirectoryParts): Promise<() => Promise<void>> {
  try {
    return await lockDirectory(fileSystem, root);
  } catch (cause) {
    if (!isLicError(cause, 'STORE_IN_USE')) throw cause;
    const message = `Another hosting process is using ${root} (${cause.details['holder']}). Stop that process, or give this process its own directory.`;
    throw new LicError('STORE_IN_USE', message, { cause, details: { directory: root } });
  }
}

async function noticeLoss({ fileSystem, root, runtime, logger, isRestored }: DirectoryParts): Promise<number> {
  const state = await readPlaceState(fileSystem, root);
  if (state === undefined) return runtime.now();
  assertLive(root, state);
  if (state.lossNoticedAtMs !== undefined && !isRestored) return state.lossNoticedAtMs;
  logger.warn('the directory is a copy or was restored, so new checkouts wait until older leases have expired', {
    directory: root,
  });
  return runtime.now();
}

class DirectoryStorage implements ExclusiveStorage {
  readonly name: string;
  readonly lossNoticedAtMs: number;
  readonly #parts: DirectoryParts;
  readonly #unlock: () => Promise<void>;
  readonly #tenures = new ExclusiveTenures(this);
  readonly #logsInUse = new Set<string>();
  /** The last pending write of each document, by its path. These promises never reject. */
  readonly #writes = new Map<string, Promise<void>>();
  #closing: Promise<void> | undefined;

  constructor(parts: DirectoryParts, lossNoticedAtMs: number, unlock: () => Promise<void>) {
    this.name = parts.root;
    this.lossNoticedAtMs = lossNoticedAtMs;
    this.#parts = parts;
    this.#unlock = unlock;
  }

  read(document: string): Promise<Uint8Array | undefined> {
    return this.#read(layoutOf(this.#parts.root).documents, document);
  }

  write(document: string, contents: Uint8Array): Promise<void> {
    return this.#write(layoutOf(this.#parts.root).documents, document, contents);
  }

  customer(label: string): CustomerStorage {
    const { fileSystem, root, runtime } = this.#parts;
    const layout = customerLayoutOf(root, label);
    const log = new FileLog({ fileSystem, path: layout.log, label }, this.#logsInUse);
    const storage: CustomerStorage = {
      read: (document) => this.#read(layout.documents, document),
      write: (document, contents) => this.#write(layout.documents, document, contents),
      update: (document, change) => updateAlone(storage, document, change),
      hasLog: async () => (await unlessMissing(stat(layout.log))) !== undefined,
      log,
      consensus: () => singleServerConsensus(log),
      salvageLog: (amend) => log.salvage(`${Math.floor(runtime.now())}`, amend),
      erase: async () => {
        if (this.#logsInUse.has(label)) throw logInUse(label);
        await rm(layout.home, { recursive: true, force: true });
        await unlessMissing(fileSystem.syncFolder(dirname(layout.home)));
      },
      usage: { fileSystem, folder: layout.usage, isOnDisk: true },
    };
    return storage;
  }

  take(label: string): Promise<Tenure> {
    return this.#tenures.take(label);
  }

  pruneUsage(label: string, choose: UsageFileChoice): Promise<number> {
    return this.#tenures.pruneUsage(label, choose);
  }

  labels(): AsyncIterable<string> {
    return labelsIn(this.#parts.fileSystem, this.#parts.root);
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    const { root, logger } = this.#parts;
    await Promise.all(this.#writes.values());
    try {
      await renewAnchor(this.#parts, root, this.lossNoticedAtMs);
    } catch (error) {
      logger.warn(
        'the directory is not writable, so if a backup taken during this run is restored, the restore may go undetected',
        {
          why: errorMessage(error),
        },
      );
    }
    await this.#unlock();
  }

  async #read(directory: string, document: string): Promise<Uint8Array | undefined> {
    const path = join(directory, checkedName(document));
    await this.#writes.get(path);
    return readFile(this.#parts.fileSystem, path);
  }

  /** Writes of one document run in the order of their calls, since they share a draft. */
  async #write(directory: string, document: string, contents: Uint8Array): Promise<void> {
    if (this.#closing !== undefined) throw new LicError('STORE_CLOSED', `${this.name} is closed.`);
    const path = join(directory, checkedName(document));
    const before = this.#writes.get(path) ?? Promise.resolve();
    const writing = before.then(() => replaceFile(this.#parts.fileSystem, path, contents));
    const settled = writing.catch(() => {});
    this.#writes.set(path, settled);
    await settled;
    if (this.#writes.get(path) === settled) this.#writes.delete(path);
    return writing;
  }
}
