import { readdir, rm } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { type FileSystem, isLicError, LicError, type Runtime } from '@lic/interfaces';
import { lockDirectory, nodeFileSystem, writeFully } from '@lic/replication/internal';
import type { LockedPlace, PlaceState, ReadPlace, StoragePlace, StoredItem } from '../copy/storage-place.ts';
import { checkedName } from '../names.ts';
import { writeLog } from './file-log.ts';
import { unlessMissing } from './files.ts';
import { customerLayoutOf, labelsIn, layoutOf } from './layout.ts';
import { readItems } from './read-items.ts';
import { readPlaceState, writePlaceState } from './restore-watch.ts';

/** What a directory may have and still count as empty: a mount point's own directory, locks and a draft of the state. */
const harmlessName = /^(?:lost\+found|lock\..+|\.storage\.json\.tmp)$/;
/** Files that are written at a time, so that their syncs overlap. */
const parallelWrites = 16;

type UsagePiece = Extract<StoredItem, { readonly kind: 'usage' }>;

/** A directory as the source or the target of a copy. */
export function directoryPlace(path: string, runtime: Runtime): StoragePlace {
  const root = resolve(path);
  const fileSystem = nodeFileSystem(runtime);

  async function readable(): Promise<ReadPlace> {
    return {
      state: await readPlaceState(fileSystem, root),
      hasCustomers: async () => (await labelsIn(fileSystem, root).next()).done !== true,
      items: () => readItems(fileSystem, root),
    };
  }

  async function change<Result>(work: (place: LockedPlace) => Promise<Result>): Promise<Result> {
    await assertNotForeign(root);
    await fileSystem.makeFolder(root);
    const unlock = await lock(fileSystem, root);
    try {
      return await work({
        ...(await readable()),
        setState: (state: PlaceState) => writePlaceState({ fileSystem, runtime }, root, state),
        clear: () => clear(fileSystem, root),
        add: (items) => add(fileSystem, root, items),
      });
    } finally {
      await unlock();
    }
  }

  return { name: root, read: async (work) => work(await readable()), change, [Symbol.asyncDispose]: async () => {} };
}

async function assertNotForeign(root: string): Promise<void> {
  const names = (await unlessMissing(readdir(root))) ?? [];
  if (names.includes(basename(layoutOf(root).state)) || names.every((name) => harmlessName.test(name))) return;
  throw new LicError('STORE_NOT_EMPTY', `${root} contains other files. Specify a new or empty directory.`);
}

async function lock(fileSystem: FileSystem, root: string): Promise<() => Promise<void>> {
  try {
    return await lockDirectory(fileSystem, root);
  } catch (cause) {
    if (!isLicError(cause, 'STORE_IN_USE')) throw cause;
    throw new LicError(
      'STORE_IN_USE',
      `A hosting process or another copy operation is using ${root} (${cause.details['holder']}). Stop that process first.`,
      {
        cause,
      },
    );
  }
}

async function clear(fileSystem: FileSystem, root: string): Promise<void> {
  const { customers, documents } = layoutOf(root);
  for (const directory of [customers, documents]) await rm(directory, { recursive: true, force: true });
  await fileSystem.syncFolder(root);
}

/** Resolves once the items are durable. The place is unfinished meanwhile, so a file needs no draft. */
async function add(fileSystem: FileSystem, root: string, items: readonly StoredItem[]): Promise<void> {
  const logs = items.filter((item) => item.kind === 'log');
  const files = new Map<string, Pick<UsagePiece, 'position' | 'bytes'>[]>();
  for (const item of items) {
    if (item.kind === 'document') files.set(documentPathOf(root, item), [{ position: 0, bytes: item.contents }]);
    if (item.kind !== 'usage') continue;
    const path = usagePathOf(root, item);
    files.set(path, [...(files.get(path) ?? []), item]);
  }

  const directories = new Set([...files.keys()].map((path) => dirname(path)));
  const homes = logs.map(({ label }) => customerLayoutOf(root, label).home);
  await inParallel([...homes, ...directories], (directory) => fileSystem.makeFolder(directory));
  await inParallel(logs, ({ label, record, contents }) =>
    writeLog({ fileSystem, path: customerLayoutOf(root, label).log }, record, contents),
  );
  await inParallel(files, async ([path, pieces]) => {
    const isNew = pieces.some(({ position }) => position === 0);
    const file = await fileSystem.open(path, isNew ? 'create' : 'update');
    try {
      for (const { position, bytes } of pieces) await writeFully(file, bytes, bytes.length, position);
      await file.sync();
    } finally {
      await file.close();
    }
  });
  await inParallel(directories, (directory) => fileSystem.syncFolder(directory));
}

function documentPathOf(root: string, { label, name }: { label: string | null; name: string }): string {
  const { documents } = label === null ? layoutOf(root) : customerLayoutOf(root, label);
  return join(documents, checkedName(name));
}

function usagePathOf(root: string, { label, name }: UsagePiece): string {
  if (!/^\w[\w.-]*$/.test(name))
    throw new LicError('STORE_MISUSE', `${JSON.stringify(name)} of ${label} is not the name of a usage file.`);
  return join(customerLayoutOf(root, label).usage, name);
}

async function inParallel<Value>(values: Iterable<Value>, work: (value: Value) => Promise<unknown>): Promise<void> {
  const queue = [...values].values();
  const worker = async (): Promise<void> => {
    for (const value of queue) await work(value);
  };
  // All workers have to end before the directory is unlocked.
  const outcomes = await Promise.allSettled(Array.from({ length: parallelWrites }, worker));
  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
}
