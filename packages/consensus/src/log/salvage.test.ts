import type { SimulatedDisk } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { segmentName } from './segment-files.ts';
import {
  append,
  contentsOf,
  indexes,
  range,
  type Store,
  saveSnapshot,
  snapshotName,
  storedLog,
  storeOn,
  unorderedDisk,
} from './testing/stored-log.ts';

/** Opens a store whose only damage is in the owner's record. */
async function damaged(disk: SimulatedDisk, store = storeOn(disk)): Promise<Store> {
  disk.flip('owner.rec', 20);
  expect((await store.open()).damage).toBeDefined();
  return store;
}

describe('the entries after a snapshot', () => {
  // The log has the entries 4 to 6, and remembers that entry 3 had the term 1.
  const cases = [
    { index: 3, term: 1, kept: [4, 5, 6] },
    { index: 3, term: 2, kept: [] },
    { index: 4, term: 1, kept: [4, 5, 6] },
    { index: 4, term: 2, kept: [] },
    { index: 7, term: 1, kept: [] },
  ];

  async function logWithSnapshot(index: number, term: number): Promise<SimulatedDisk> {
    const disk = await storedLog(6, (store) => saveSnapshot(store, index, term));
    disk.lose(segmentName(1));
    return disk;
  }

  it.for(cases)('at entry $index of term $term are opened as $kept', async ({ index, term, kept }) => {
    const contents = await contentsOf(await logWithSnapshot(index, term));
    expect([contents.damage, indexes(contents)]).toEqual([undefined, kept]);
  });

  it.for(cases)('at entry $index of term $term are salvaged as $kept', async ({ index, term, kept }) => {
    const disk = await logWithSnapshot(index, term);
    disk.flip('owner.rec', 20);
    const store = storeOn(disk);
    expect(indexes(await store.open())).toEqual(kept);
    const contents = await store.salvage();
    expect([contents.damage, indexes(contents)]).toEqual([undefined, kept]);
  });

  it('are kept if the log does not know the term of its last entry', async () => {
    const disk = await storedLog(3, async (store) => {
      await append(store, 3, 5, 2);
      await saveSnapshot(store, 2);
      await store.compact(2);
    });
    expect(indexes(await contentsOf(disk))).toEqual([3, 4, 5]);
    expect(indexes(await (await damaged(disk)).salvage())).toEqual([3, 4, 5]);
  });

  it('are kept if the reserve replaces it, after a salvage that did not know the term there', async () => {
    const disk = await storedLog(3, async (store) => {
      await append(store, 3, 5, 2);
      await saveSnapshot(store, 2);
      await saveSnapshot(store, 4, 2);
      await store.compact(4);
    });
    const store = await damaged(disk);
    await store.salvage();
    await store.close();
    disk.flip(snapshotName(4, 2), 40);
    expect(indexes(await contentsOf(disk))).toEqual([3, 4, 5]);
  });

  it('are damage if they do not reach a newer snapshot that is damaged', async () => {
    const disk = await storedLog(3, async (store) => {
      await saveSnapshot(store, 2);
      await saveSnapshot(store, 4);
    });
    disk.flip(snapshotName(4), 40);
    const what = expect.stringMatching(/except the one at entry 2, .* only entries 1 to 3/);
    expect((await contentsOf(disk)).damage).toEqual({ file: snapshotName(4), offset: 0, what });
  });
});

describe('a salvage', () => {
  it('writes a log that is larger than a segment into one file, whose truncation is damage', async () => {
    const disk = await storedLog(9);
    const store = await damaged(disk);
    expect(indexes(await store.salvage())).toEqual(range(1, 9));
    await store.close();
    const file = disk.names().find((name) => name.endsWith('.seg')) as string;
    disk.restore(file, disk.read(file).subarray(0, -8));
    expect((await contentsOf(disk)).damage).toMatchObject({ file, what: expect.stringContaining('truncated') });
  });

  it('succeeds after an attempt whose file could not be removed', async () => {
    const disk = await storedLog(2);
    const store = await damaged(disk);
    disk.restore('log-salvaged.tmp', Uint8Array.of(1));
    expect(indexes(await store.salvage())).toEqual([1, 2]);
  });

  it('fits into the room that was checked for it and its copy, which is more than an intact log needs', async () => {
    const segmentBytes = 128 * 1_024;
    const disk = unorderedDisk();
    const store = storeOn(disk, { segmentBytes });
    await store.open();
    await store.saveOwner(Uint8Array.of(9));
    await append(store, 1, 2);
    disk.capacityBytes = disk.usedBytes + segmentBytes;
    await store.checkRoom('recovery');
    await store.close();
    await damaged(disk, store);
    disk.capacityBytes = 2 * disk.usedBytes + segmentBytes;
    await expect(store.checkRoom('recovery')).rejects.toMatchObject({ code: 'STORE_FULL' });
    disk.capacityBytes += 64 * 1_024;
    await store.checkRoom('recovery');
    await store.keepCopy('aside-1');
    expect(indexes(await store.salvage())).toEqual([1, 2]);
  });
});
