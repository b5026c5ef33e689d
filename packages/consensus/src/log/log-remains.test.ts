import { errorCode } from '@lic/interfaces';
import type { SimulatedDisk } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { segmentName } from './segment-files.ts';
import { segmentHeaderBytes } from './segment-header.ts';
import {
  append,
  batchBytes,
  contentsOf,
  entry,
  entryBytes,
  indexes,
  range,
  saveSnapshot,
  snapshotName,
  storedLog,
  storeOn,
} from './testing/stored-log.ts';

/** Flips a bit in the record of an entry, in a log with three entries in each segment. */
function damageEntry(disk: SimulatedDisk, index: number, offset = 100): void {
  disk.flip(segmentName(Math.ceil(index / 3)), segmentHeaderBytes + ((index - 1) % 3) * batchBytes + offset);
}

/** What a salvage keeps after the snapshot, also for the next process, and what it says that it drops. */
async function salvaged(disk: SimulatedDisk) {
  const store = storeOn(disk);
  expect((await store.open()).damage).toBeDefined();
  const lost = store.lostEntries();
  await store.salvage();
  await store.close();
  const contents = await contentsOf(disk);
  expect(contents.damage).toBeUndefined();
  return {
    kept: indexes(contents).filter((index) => index > (contents.snapshot?.index ?? 0)),
    readable: lost?.readable.map(({ index }) => index),
    lastIndex: lost?.lastIndex,
  };
}

describe('a missing segment', () => {
  it('leaves the entries before it if it was the newest, and there is no snapshot', async () => {
    const disk = await storedLog(5);
    disk.lose(segmentName(2));
    expect((await salvaged(disk)).kept).toEqual([1, 2, 3]);
  });

  it('leaves the entries before it if others follow, which are reported', async () => {
    const disk = await storedLog(8);
    disk.lose(segmentName(2));
    expect(await salvaged(disk)).toEqual({ kept: [1, 2, 3], readable: [7, 8], lastIndex: 8 });
  });

  it('leaves the entries between the snapshot and the gap', async () => {
    const disk = await storedLog(11, (store) => saveSnapshot(store, 4));
    disk.lose(segmentName(3));
    expect(await salvaged(disk)).toEqual({ kept: [5, 6], readable: [10, 11], lastIndex: 11 });
  });

  it('leaves the older snapshot and its entries if the newest snapshot is damaged too', async () => {
    const disk = await storedLog(11, async (store) => {
      await saveSnapshot(store, 2);
      await saveSnapshot(store, 10);
    });
    disk.lose(segmentName(3));
    disk.flip(snapshotName(10), 40);
    expect(await salvaged(disk)).toEqual({ kept: range(3, 6), readable: [10, 11], lastIndex: 11 });
  });
});

describe('a damaged record', () => {
  it.for(range(1, 5))('costs nothing if a snapshot covers its entry (%i)', async (index) => {
    const disk = await storedLog(8, (store) => saveSnapshot(store, 5));
    damageEntry(disk, index);
    expect(await salvaged(disk)).toEqual({ kept: [6, 7, 8], readable: [], lastIndex: 8 });
  });

  it.for([0, 4, 8, 16, 100])('hides no later entry, with the damage at its byte %i', async (offset) => {
    const disk = await storedLog(8);
    damageEntry(disk, 2, offset);
    expect(await salvaged(disk)).toEqual({ kept: [1], readable: range(3, 8), lastIndex: 8 });
  });

  it('costs nothing if it is a footer', async () => {
    const disk = await storedLog(8);
    damageEntry(disk, 2, entryBytes + 20);
    expect((await salvaged(disk)).kept).toEqual(range(1, 8));
  });

  it('does not join later entries to one that it had replaced', async () => {
    const disk = await storedLog(4, (store) => append(store, 4, 7, 2));
    disk.flip(segmentName(2), segmentHeaderBytes + batchBytes + 100);
    expect(await salvaged(disk)).toMatchObject({ kept: range(1, 4), readable: [5, 6, 7] });
  });
});

it('a salvage appends commands in a new term', async () => {
  const disk = await storedLog(5);
  damageEntry(disk, 3);
  const store = storeOn(disk);
  await store.open();
  await store.salvage({ commands: [entry(3).data] });
  disk.crash();
  expect(await contentsOf(disk)).toMatchObject({ vote: { term: 2 }, entries: [entry(1), entry(2), entry(3, 2)] });
});

describe('copies', () => {
  const copiesOn = async (disk: SimulatedDisk) => (await disk.fileSystem().list('/')).filter((one) => one !== 'store');

  async function withoutSeal(): Promise<SimulatedDisk> {
    const disk = await storedLog(2);
    disk.restore(segmentName(1), disk.read(segmentName(1)).fill(0, segmentHeaderBytes + 2 * batchBytes));
    return disk;
  }

  it.for([100, entryBytes + 20])('keep a last batch whose damage at byte %i looks like a torn tail', async (offset) => {
    const disk = await withoutSeal();
    damageEntry(disk, 2, offset);
    const bytes = disk.read(segmentName(1));
    const { tornCopy, damage, entries } = await contentsOf(disk);
    expect([tornCopy, damage, entries.length]).toEqual([expect.stringMatching(/-aside-.*-torn1$/), undefined, 1]);
    const copied = new Uint8Array(bytes.byteLength);
    await (await disk.fileSystem().open(`${tornCopy}/${segmentName(1)}`, 'read')).read(copied, copied.byteLength, 0);
    expect(copied).toEqual(bytes);
  });

  it.for([
    ['EACCES', 'opened'],
    ['EROFS', 'opened'],
    ['EMFILE', 'STORE_BLOCKED'],
  ])('of a torn tail are left out only if they can never be written: %s', async ([code, outcome]) => {
    const disk = await withoutSeal();
    damageEntry(disk, 2);
    const inner = disk.fileSystem();
    const makeFolder = (path: string): Promise<void> =>
      path === '/store' ? inner.makeFolder(path) : Promise.reject(Object.assign(new Error(code), { code }));
    const store = storeOn(disk, { fileSystem: { ...inner, makeFolder } });
    expect(await store.open().then(() => 'opened', errorCode)).toBe(outcome);
  });

  it('are not made for a log that merely lacks its seal', async () => {
    const disk = await withoutSeal();
    await contentsOf(disk);
    expect(await copiesOn(disk)).toEqual([]);
  });

  it('of one log are not repeated by a server that keeps restarting', async () => {
    const disk = await storedLog(5);
    damageEntry(disk, 2);
    for (const time of range(1, 3)) {
      const store = storeOn(disk);
      await store.open();
      await store.saveOwner(Uint8Array.of(time));
      expect(await store.keepCopy(`aside-${time}`, { isAutomatic: true })).toBe('/store-aside-1-auto1');
      disk.crash();
    }
    expect(await copiesOn(disk)).toEqual(['store-aside-1-auto1']);
  });

  it('are made although a sector is unreadable', async () => {
    const disk = await storedLog(5);
    const store = storeOn(disk);
    await store.open();
    disk.faults.inject({
      meets: ({ kind, name }) => kind === 'read' && name === segmentName(2),
      code: 'EIO',
      times: 2,
    });
    const copy = storeOn(disk, { directory: await store.keepCopy('aside-1') });
    expect(indexes(await copy.open()).slice(0, 3)).toEqual([1, 2, 3]);
  });
});
