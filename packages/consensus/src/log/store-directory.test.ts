import { crc32 } from 'node:zlib';
import type { DiskCall } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import {
  changeStore,
  chunks,
  contentsOf,
  meta,
  saveSnapshot,
  snapshotName,
  snapshotsOn,
  storedLog,
  storeOn,
} from './testing/stored-log.ts';

const calls = (kind: DiskCall['kind'], name: string) => (call: DiskCall) => call.kind === kind && call.name === name;

describe('the newest snapshot', () => {
  const newest = snapshotName(2);
  const twoSnapshots = () => storedLog(3, (store) => saveSnapshot(store, 1).then(() => saveSnapshot(store, 2)));

  it('gives way to the reserve if its header has changed, even in the version', async () => {
    const disk = await twoSnapshots();
    const bytes = disk.read(newest);
    for (const offset of [0, 8, 12, 16, 24, 32, 35, 36]) {
      disk.restore(newest, bytes);
      disk.flip(newest, offset);
      expect(await contentsOf(disk), `byte ${offset}`).toMatchObject({ damage: undefined, snapshot: meta(1) });
    }
  });

  it('gives way to the reserve if it changes while the store is open', async () => {
    const disk = await twoSnapshots();
    await changeStore(disk, async (store) => {
      disk.flip(newest, 40);
      expect((await store.readSnapshot())?.meta).toEqual(meta(1));
    });
  });

  it.for([35, 36, 37, 76, 77])('gives way to the reserve if it is cut to %i bytes', async (length) => {
    const disk = await twoSnapshots();
    disk.restore(newest, disk.read(newest).subarray(0, length));
    expect(await contentsOf(disk)).toMatchObject({ damage: undefined, snapshot: meta(1) });
  });

  it.for([snapshotName(3), snapshotName(2, 2)])('is not used under the name %s', async (name) => {
    const disk = await twoSnapshots();
    disk.restore(name, disk.read(newest));
    disk.lose(newest);
    expect(await contentsOf(disk)).toMatchObject({ damage: undefined, snapshot: meta(1) });
  });

  it('is refused, and kept, if its version is unknown', async () => {
    const disk = await twoSnapshots();
    const bytes = disk.read(newest);
    const view = new DataView(bytes.buffer);
    view.setUint32(8, 2, true);
    view.setUint32(12, 0, true);
    view.setUint32(12, crc32(bytes.subarray(0, 37)), true);
    disk.restore(newest, bytes);
    await expect(storeOn(disk).open()).rejects.toMatchObject({ code: 'STORE_VERSION', details: { found: 2 } });
    expect(disk.names()).toContain(newest);
  });

  it('is not taken for damaged after a temporary error', async () => {
    const disk = await twoSnapshots();
    disk.faults.inject({ meets: calls('read', newest), code: 'EAGAIN' });
    await expect(storeOn(disk).open()).rejects.toMatchObject({ code: 'STORE_BLOCKED' });
    expect(await contentsOf(disk)).toMatchObject({ snapshot: meta(2) });
  });

  it('is not completed with zeros if its file ends early while it is read', async () => {
    const disk = await twoSnapshots();
    const fileSystem = disk.fileSystem();
    let isTruncated = false;
    const open: typeof fileSystem.open = async (path, mode) => {
      const file = await fileSystem.open(path, mode);
      return { ...file, read: (...args) => (isTruncated ? Promise.resolve(0) : file.read(...args)) };
    };
    const store = storeOn(disk, { fileSystem: { ...fileSystem, open } });
    await store.open();
    const reader = (await store.readSnapshot())?.chunks[Symbol.asyncIterator]();
    isTruncated = true;
    await expect(reader?.next()).rejects.toMatchObject({ code: 'STORE_FAILED' });
  });

  it('may have neither a configuration nor a state', async () => {
    const empty = { index: 1, term: 1, config: new Uint8Array(0) };
    const disk = await storedLog(1, (store) => store.saveSnapshot(empty, chunks()));
    expect(await contentsOf(disk)).toMatchObject({ snapshot: empty });
  });
});

it('an old snapshot that is busy is removed with the next one', async () => {
  const disk = await storedLog(4);
  disk.faults.inject({ meets: calls('remove', snapshotName(1)), code: 'EBUSY' });
  await changeStore(disk, async (store) => {
    for (const index of [1, 2, 3, 4]) await saveSnapshot(store, index);
  });
  expect(snapshotsOn(disk)).toEqual([snapshotName(3), snapshotName(4)]);
});

describe('the history of a snapshot', () => {
  const first = Uint8Array.of(7);
  const second = Uint8Array.of(8);
  const withHistory = () => storedLog(3, (store) => store.saveSnapshot(meta(1), chunks(), first));

  it('replaces a different one', async () => {
    const disk = await withHistory();
    await changeStore(disk, (store) => store.saveSnapshot(meta(2), chunks(), second));
    expect(await contentsOf(disk)).toMatchObject({ history: second });
  });

  it('is not written again if it is unchanged', async () => {
    const disk = await withHistory();
    disk.faults.inject({ meets: calls('rename', 'history.rec'), code: 'EIO' });
    await changeStore(disk, (store) => store.saveSnapshot(meta(2), chunks(), first));
    expect(await contentsOf(disk)).toMatchObject({ snapshot: meta(2), history: first });
  });

  it('is written again after a refused snapshot, which may have replaced it', async () => {
    const disk = await withHistory();
    await changeStore(disk, async (store) => {
      disk.faults.inject({ meets: calls('syncFolder', 'store'), code: 'EMFILE' });
      await expect(store.saveSnapshot(meta(3), chunks(), second)).rejects.toMatchObject({ code: 'STORE_BLOCKED' });
      await store.saveSnapshot(meta(2), chunks(), first);
    });
    expect(await contentsOf(disk)).toMatchObject({ snapshot: meta(2), history: first });
  });
});

it('a wipe leaves the lock, and the files of others', async () => {
  const disk = await storedLog(1);
  disk.restore('notes.txt', Uint8Array.of(1));
  await changeStore(disk, async (store) => {
    await store.wipe();
    await expect(storeOn(disk).open()).rejects.toMatchObject({ code: 'STORE_IN_USE' });
  });
  expect(disk.names()).toContain('notes.txt');
});
