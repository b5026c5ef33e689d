import { copyFile, readdir, rm, stat } from 'node:fs/promises';
import { dirname, join, resolve, sep } from 'node:path';
import { nodeFileSystem } from '@lic/consensus';
import { LicError } from '@lic/interfaces';
import { readLog, writeLog } from './file-log.ts';
import { replaceFile, unlessMissing } from './files.ts';
import { customerLayoutOf, labelsIn, layoutOf, requireStorage } from './layout.ts';
import { stateOfBackup } from './restore-watch.ts';

/** How often a customer is read before its log counts as damaged, or as too busy for an exact copy. */
const attemptsMax = 10;
/** Customers that are copied at a time, so that their syncs overlap. */
const parallelCopies = 4;
/** The names of locks and drafts, which are not copied. */
const transientName = /^lock\.|\.tmp$/;
const fileSystem = nodeFileSystem();

export interface DirectoryBackup {
  readonly path: string;
  readonly customers: number;
  /** The labels of the customers whose logs are damaged. These were copied as they are. */
  readonly damaged: readonly string[];
}

/**
 * Copies a storage's directory, which may be in use, into a new one. Each customer's copy is what a crash at one
 * instant would have left. The copy gets its name only when it is whole and durable, and counts as restored.
 */
export async function backUpDirectory(source: string, target: string): Promise<DirectoryBackup> {
  const root = resolve(source);
  const path = resolve(target);
  await requireStorage(root);
  await checkTarget(root, path);
  const draft = `${path}.partial-${process.pid}`;
  try {
    // The files beside the customers include the certificate. The state is replaced before the copy is used.
    await copyDirectory(root, draft);
    await replaceFile(fileSystem, layoutOf(draft).state, stateOfBackup);
    const copied = await copyCustomers(root, draft);
    // The process's mark of time is copied last, so that it is not older than any customer's log.
    await copyDirectory(layoutOf(root).documents, layoutOf(draft).documents);
    await fileSystem.rename(draft, path);
    await fileSystem.syncFolder(dirname(path));
    return { path, ...copied };
  } catch (error) {
    await rm(draft, { recursive: true, force: true });
    throw error;
  }
}

async function checkTarget(root: string, path: string): Promise<void> {
  if (`${path}${sep}`.startsWith(`${root}${sep}`))
    throw new LicError('BACKUP_INVALID', `${path} is inside the directory that is backed up. Name another place.`);
  if ((await unlessMissing(stat(path))) !== undefined)
    throw new LicError('BACKUP_INVALID', `${path} exists. Name a new directory: a backup overwrites nothing.`);
}

async function copyCustomers(root: string, draft: string): Promise<Omit<DirectoryBackup, 'path'>> {
  const labels = labelsIn(fileSystem, root);
  const damaged: string[] = [];
  let customers = 0;
  const work = async (): Promise<void> => {
    for await (const label of labels) {
      const { isDamaged } = await copyCustomer(customerLayoutOf(root, label), customerLayoutOf(draft, label));
      if (isDamaged) damaged.push(label);
      customers += 1;
    }
  };
  // All workers have to end before a failed draft can be removed.
  const outcomes = await Promise.allSettled(Array.from({ length: parallelCopies }, work));
  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
  return { customers, damaged: damaged.sort() };
}

type CustomerLayout = ReturnType<typeof customerLayoutOf>;

/**
 * A server writes the usage record again from the entries after its snapshot. So the copied record has to end between
 * the copied log's snapshot and its last entry, which holds if no snapshot is written while the record is copied.
 */
async function copyCustomer(from: CustomerLayout, to: CustomerLayout): Promise<{ readonly isDamaged: boolean }> {
  await fileSystem.makeFolder(to.home);
  const usage = new DirectoryMirror(from.usage, to.usage);
  let log = await readLog({ fileSystem, path: from.log });
  for (let attempt = 1; ; attempt++) {
    const isUsageWhole = await usage.update();
    // A record that is ahead of the log loses nothing, while one that is behind its snapshot would have a gap.
    if (attempt === attemptsMax) break;
    const snapshotIndex = log?.contents.snapshot?.index;
    log = await readLog({ fileSystem, path: from.log });
    // A log that is read during a write may look damaged.
    const isLogWhole = log === undefined || log.damageOffset === null;
    if (isUsageWhole && isLogWhole && log?.contents.snapshot?.index === snapshotIndex) break;
  }
  await usage.sync();
  // The documents follow the log, so that the stored license is not older than the one in force.
  await copyDirectory(from.documents, to.documents);
  if (log === undefined) return { isDamaged: false };
  if (log.record !== undefined && log.damageOffset === null) {
    await writeLog({ fileSystem, path: to.log }, log.record, log.contents);
    return { isDamaged: false };
  }
  await copyFile(from.log, to.log);
  await syncFile(to.log);
  await fileSystem.syncFolder(to.home);
  return { isDamaged: true };
}

async function copyDirectory(from: string, to: string): Promise<void> {
  const mirror = new DirectoryMirror(from, to);
  await mirror.update();
  await mirror.sync();
}

/** A copy of the files of one directory. Updating it again copies only what has changed, which takes little time. */
class DirectoryMirror {
  readonly #from: string;
  readonly #to: string;
  /** The size and time of each copied file, by its name. */
  readonly #versions = new Map<string, string>();

  constructor(from: string, to: string) {
    this.#from = from;
    this.#to = to;
  }

  /** Returns false if a file was renamed or removed meanwhile. */
  async update(): Promise<boolean> {
    const found = (await unlessMissing(readdir(this.#from, { withFileTypes: true }))) ?? [];
    const names = found.filter((entry) => entry.isFile() && !transientName.test(entry.name)).map(({ name }) => name);
    if (names.length > 0) await fileSystem.makeFolder(this.#to);
    for (const name of this.#versions.keys()) {
      if (names.includes(name)) continue;
      await fileSystem.remove(join(this.#to, name));
      this.#versions.delete(name);
    }
    let isWhole = true;
    for (const name of names) if ((await unlessMissing(this.#copy(name))) === undefined) isWhole = false;
    return isWhole;
  }

  async sync(): Promise<void> {
    for (const name of this.#versions.keys()) await syncFile(join(this.#to, name));
    if (this.#versions.size > 0) await fileSystem.syncFolder(this.#to);
  }

  /** Returns the version that the copy has at least. */
  async #copy(name: string): Promise<string> {
    const { size, mtimeMs } = await stat(join(this.#from, name));
    const version = `${size} ${mtimeMs}`;
    if (this.#versions.get(name) !== version) await copyFile(join(this.#from, name), join(this.#to, name));
    this.#versions.set(name, version);
    return version;
  }
}

async function syncFile(path: string): Promise<void> {
  const file = await fileSystem.open(path, 'update');
  await file.sync().finally(() => file.close());
}
