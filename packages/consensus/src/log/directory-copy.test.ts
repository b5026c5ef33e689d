import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { LogEntry, LogStore } from '@lic/interfaces';
import { nodeFileSystem } from '@lic/replication/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { fileLogStore } from './file-log-store.ts';
import { SimulatedMachine } from './testing/simulated-machine.ts';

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

  it('are complete or gone after a power cut at any step', { tags: 'slow' }, async () => {
    for (let step = 1, isDone = false; !isDone; step++) {
      const { machine, disk, store, directories } = await simulated();
      for (const name of ['aside-1', 'aside-2']) await store.keepCopy(name, automatic);
      let calls = 0;
      let endStall = (): void => {};
      const isLastCall = (): boolean => {
        if (++calls === step) endStall = disk.stall();
        return false;
      };
      disk.faults.inject({ meets: isLastCall });
      isDone = await Promise.race([store.keepCopy('aside-3', automatic).then(() => true), setImmediate(false)]);
      disk.forgetFailures();
      machine.cutPower(() => step % 2 === 0);
      endStall();
      await machine.makeStore().open();
      const copies = (await directories()).slice(1);
      expect(copies.join(), `step ${step}`).toMatch(/^store-aside-1-auto1(,store-aside-[23]-auto[23]){1,2}$/);
      for (const name of copies) {
        const copy = fileLogStore({
          directory: `/${name}`,
          segmentBytes,
          fileSystem: disk.fileSystem(),
          process: disk.process(),
        });
        expect(await copy.open(), `step ${step}`).toMatchObject({ entries: [{ index: 1 }, { index: 2 }] });
        expect(await copy.readOwner()).toEqual(Uint8Array.of(9));
      }
    }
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
