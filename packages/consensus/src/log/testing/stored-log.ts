import { setImmediate } from 'node:timers/promises';
import type { LogEntry, LogStore, SnapshotMeta, StoreContents } from '@lic/interfaces';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { createVirtualWorld, SimulatedDisk } from '@lic/testkit';
import { type FileLogStoreOptions, fileLogStore } from '../file-log-store.ts';

export type Store = Required<LogStore>;

export const segmentBytes = 8_192;
/** The record of an {@link entry}, and a batch with only that record. */
export const entryBytes = 1_032;
export const batchBytes = entryBytes + 32;

/** A disk on which a power cut keeps each unsynced change of a directory, or loses it, regardless of their order. */
export function unorderedDisk(): SimulatedDisk {
  return new SimulatedDisk({ ...seededRandom(1), chance: () => false });
}

/** Creates a store for the disk's current process. By default its clock is frozen, so no timer writes to the disk. */
export function storeOn(disk: SimulatedDisk, options: Partial<FileLogStoreOptions> = {}): Store {
  const runtime = options.runtime ?? createVirtualWorld({ seed: 1 }).runtime('store');
  const defaults = { directory: '/store', segmentBytes, runtime, fileSystem: disk.fileSystem() };
  return fileLogStore({ ...defaults, process: disk.process(), ...options }) as Store;
}

/** Three of these entries fill a segment, if each is a batch. */
export function entry(index: number, term = 1): LogEntry {
  return { index, term, kind: 'command', data: new Uint8Array(1_000).fill(index) };
}

export function indexes({ entries }: StoreContents): number[] {
  return entries.map(({ index }) => index);
}

export function segmentsOn(disk: SimulatedDisk): string[] {
  return disk.names().filter((name) => name.endsWith('.seg'));
}

export function snapshotsOn(disk: SimulatedDisk): string[] {
  return disk.names().filter((name) => name.startsWith('snapshot'));
}

export function range(from: number, to: number): number[] {
  return Array.from({ length: to - from + 1 }, (_, at) => from + at);
}

/** Writes each entry as a batch of its own. */
export async function append(store: LogStore, from: number, to: number, term = 1): Promise<void> {
  for (const index of range(from, to)) await store.write({ entries: [entry(index, term)] });
}

export function meta(index: number, term = 1): SnapshotMeta {
  return { index, term, config: Uint8Array.of(index) };
}

export async function* chunks(...parts: Uint8Array[]): AsyncGenerator<Uint8Array> {
  await Promise.resolve();
  yield* parts;
}

export function saveSnapshot(store: LogStore, index: number, term = 1): Promise<void> {
  return store.saveSnapshot(meta(index, term), chunks(Uint8Array.of(index)));
}

export function snapshotName(index: number, term = 1): string {
  return `snapshot-${String(index).padStart(16, '0')}-${String(term).padStart(16, '0')}.snap`;
}

/** Opens the store on a disk, lets `use` change it, and closes it once the next segment is prepared. */
export async function changeStore(disk: SimulatedDisk, use: (store: Store) => Promise<unknown>): Promise<void> {
  const store = storeOn(disk);
  await store.open();
  await use(store);
  await setImmediate();
  await store.close();
}

/** A disk with a closed store: the entries 1 to `lastIndex`, and an owner's record. */
export async function storedLog(lastIndex: number, use?: (store: Store) => Promise<unknown>): Promise<SimulatedDisk> {
  const disk = unorderedDisk();
  await changeStore(disk, async (store) => {
    await store.saveOwner(Uint8Array.of(9));
    await append(store, 1, lastIndex);
    await use?.(store);
  });
  return disk;
}

/** The contents that the next process finds. It is killed afterwards. */
export async function contentsOf(disk: SimulatedDisk): Promise<StoreContents> {
  const contents = await storeOn(disk).open();
  disk.crash({ lose: 'nothing' });
  return contents;
}
