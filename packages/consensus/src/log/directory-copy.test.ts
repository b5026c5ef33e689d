import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { LogEntry, LogStore } from '@lic/interfaces';
import { nodeFileSystem } from '@lic/replication/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { fileLogStore } from './file-log-store.ts';
import { SimulatedMachine } from './testing/simulated-machine.ts';
import { chunks, meta, storeOn } from './testing/stored-log.ts';

const entry = (index: number): LogEntry => ({ index, term: 1, kind: 'command', data: Uint8Array.of(index) });
const automatic = { isAutomatic: true };
const segmentBytes = 8_192;

async function filled(store: LogStore): Promise<Required<LogStore>> {
  await store.open();
  await store.saveOwner(Uint8Array.of(9));
  for (const index of [1, 2]) await store.write({ entries: [entry(index)] });
  // The next segment is prepared in the background.
  await setImmediate();
  return store as Required<LogStore>;
}

async function simulated() {
  const machine = new SimulatedMachine(segmentBytes);
  const { disk } = machine;
  const directories = async (): Promise<string[]> => (await disk.fileSystem().list('/')).sort();
  return { machine, disk, store: await filled(machine.makeStore()), directories };
}

describe('copies of a store', () => {
  it('keep the oldest and the newest automatic one, whatever the clock says, and all others', {
    tags: 'slow',
  }, async () => {
    const parent = await mkdtemp(join(tmpdir(), 'lic-copies-'));
    const store = await filled(fileLogStore({ directory: join(parent, 'log'), segmentBytes }));
    onTestFinished(async () => {
      await store.close();
      await rm(parent, { recursive: true });
    });
    for (const time of [5, 4, 7, 1]) {
      await store.write({ vote: { term: time, votedFor: null } });
      await store.keepCopy(`aside-${time}`, automatic);
      if (time > 4) await store.keepCopy('aside-6');
    }
    expect((await readdir(parent)).sort()).toEqual([
      'log',
      'log-aside-1-auto4',
      'log-aside-5-auto1',
      'log-aside-6',
      'log-aside-6-2',
    ]);
    expect(await nodeFileSystem().freeBytes?.(parent)).toBeGreaterThan(0);
  });

  it('are not begun unless they leave room for a segment', async () => {
    const { disk, store, directories } = await simulated();
    disk.capacityBytes = 2 * disk.usedBytes + segmentBytes - 1;
    const refusal = { code: 'STORE_FULL', message: expect.stringContaining('a copy of the log in /:') };
    await expect(store.checkRoom('copy')).rejects.toMatchObject(refusal);
    await expect(store.keepCopy('aside')).rejects.toMatchObject(refusal);
    expect(await directories()).toEqual(['store']);
    disk.capacityBytes += 1;
    expect(await store.keepCopy('aside')).toBe('/store-aside');
  });

  it.each([
    ['ENOSPC', 'STORE_FULL'],
    ['EIO', 'STORE_BLOCKED'],
  ])('leave nothing after %s, and the store works on', async (code, reported) => {
    const { disk, store, directories } = await simulated();
    let writes = 0;
    disk.faults.inject({ meets: ({ kind }) => kind === 'write' && ++writes === 2, code });
    await expect(store.keepCopy('aside')).rejects.toMatchObject({ code: reported, retryable: true });
    expect(await directories()).toEqual(['store']);
    await store.write({ entries: [entry(3)] });
  });

  it('contain all of a large snapshot', async () => {
    const { disk, store } = await simulated();
    await store.saveSnapshot(meta(2), chunks(new Uint8Array(1_100_000)));
    const directory = await store.keepCopy('aside');
    expect(await storeOn(disk, { directory }).open()).toMatchObject({ snapshot: meta(2) });
  });

  it('contain no unfinished or foreign file, and nothing of an earlier draft', async () => {
    const { disk, store } = await simulated();
    const fileSystem = disk.fileSystem();
    for (const path of ['/store/snapshot.tmp', '/store/notes.txt', '/store-copy.tmp/log-0000000007.seg'])
      await fileSystem.open(path, 'create');
    const names = await fileSystem.list(await store.keepCopy('aside'));
    expect(names.sort()).toEqual(['log-0000000001.seg', 'log-0000000002.seg', 'owner.rec']);
  });

  it('are refused while an earlier draft, whose files they would include, is not removable', async () => {
    const { disk, store } = await simulated();
    await disk.fileSystem().open('/store-copy.tmp/log-0000000007.seg', 'create');
    disk.faults.inject({ meets: ({ kind }) => kind === 'remove', code: 'EBUSY' });
    await expect(store.keepCopy('aside')).rejects.toMatchObject({ code: 'STORE_BLOCKED' });
  });

  // A sync of the simulated disk covers all directories, so no power cut shows this.
  it('get their name only after the names of their files are durable', async () => {
    const { disk, store } = await simulated();
    const calls: string[] = [];
    disk.faults.inject({
      meets: ({ kind, name }) => {
        calls.push(`${kind} ${name}`);
        return false;
      },
    });
    await store.keepCopy('aside');
    expect(calls.slice(-3)).toEqual(['syncFolder store-copy.tmp', 'rename store-aside', 'syncFolder ']);
  });

  it('are numbered after the highest automatic one, and remove others only if they are automatic', async () => {
    const { disk, store, directories } = await simulated();
    const before = ['store-aside-a-auto10', 'store-aside-b-auto2', 'store-aside-c-auto9', 'store-aside-d'];
    for (const name of before) await disk.fileSystem().open(`/${name}/owner.rec`, 'create');
    expect(await store.keepCopy('aside-d')).toBe('/store-aside-d-2');
    expect(await directories()).toEqual(['store', ...before, 'store-aside-d-2']);
    await store.write({ entries: [entry(3)] });
    expect(await store.keepCopy('aside-e', automatic)).toBe('/store-aside-e-auto11');
    expect((await directories()).join()).toBe(
      'store,store-aside-b-auto2,store-aside-d,store-aside-d-2,store-aside-e-auto11',
    );
  });

  it('need no room for a file that a compaction has removed meanwhile', async () => {
    const { disk, store } = await simulated();
    disk.capacityBytes = 2 * disk.usedBytes;
    disk.faults.inject({ meets: ({ kind, name }) => kind === 'open' && name.endsWith('.seg'), code: 'ENOENT' });
    await expect(store.checkRoom('copy')).resolves.toBeUndefined();
  });
});

it('a salvage needs room for a segment, and leaves no part of one', async () => {
  const { machine, disk, store } = await simulated();
  await store.close();
  disk.flip('owner.rec', 20);
  const damaged = machine.makeStore();
  await damaged.open();
  const before = disk.names();
  disk.capacityBytes = disk.usedBytes + segmentBytes / 2;
  await expect(damaged.checkRoom?.('recovery')).rejects.toMatchObject({ code: 'STORE_FULL' });
  await expect(damaged.salvage()).rejects.toMatchObject({ code: 'STORE_FULL' });
  expect(disk.names()).toEqual(before);
});
