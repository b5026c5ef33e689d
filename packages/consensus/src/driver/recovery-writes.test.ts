import { type StoreContents, silentLogger } from '@lic/interfaces';
import { MemoryPeerHub } from '@lic/replication';
import { createMemoryLogStore, createVirtualWorld, ListMachine, MemoryDisk } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { harnessLog, harnessMembers, harnessSnapshot } from '../harness/harness-entries.ts';
import { lanTiming } from '../harness/harness-state.ts';
import { recover } from './recovery.ts';

const ids = ['a', 'b', 'c'];

/** Server `a` with three entries, and perhaps a snapshot from the leader to which its log was not reset yet. */
async function setUp(snapshotIndex?: number) {
  const disk = new MemoryDisk();
  const store = createMemoryLogStore(disk);
  await store.open();
  const written = { vote: { term: 2, votedFor: null }, entries: harnessLog([1, 1, 1]) };
  await store.write(written);
  const snapshot = snapshotIndex === undefined ? undefined : harnessSnapshot({ index: snapshotIndex, term: 2 }, ids);
  if (snapshot !== undefined) await store.saveSnapshot(snapshot, new ListMachine().snapshot());
  const run = (changes: Partial<StoreContents> = {}): Promise<StoreContents> =>
    recover({
      store,
      contents: { ...written, snapshot, damage: undefined, ...changes },
      runtime: createVirtualWorld({ seed: 1 }).runtime('a'),
      logger: silentLogger,
      network: new MemoryPeerHub().join('a'),
      self: { id: 'a', incarnation: 'a-1' },
      formation: { instance: 'test', members: harnessMembers(ids) },
      timing: lanTiming,
      rankOf: () => 1,
    });
  return { disk, run };
}

describe.each([
  ['a log', undefined, [1, 2, 3, 4]],
  ['a snapshot to which the log was not yet reset', 9, [10]],
])('a recovery from %s', (_, snapshotIndex, indexes) => {
  it('returns what is on disk', async () => {
    const { disk, run } = await setUp(snapshotIndex);
    const { vote, entries } = await run();
    expect(entries.map(({ index }) => index)).toEqual(indexes);
    expect(entries.at(-1)).toMatchObject({ kind: 'config', term: 3 });
    expect(disk.image).toMatchObject({ vote, entries });
  });

  it('fails on a full disk, changes nothing, and can be repeated', async () => {
    const { disk, run } = await setUp(snapshotIndex);
    const before = disk.clone().image;
    disk.failNext('STORE_FULL');
    await expect(run()).rejects.toMatchObject({ code: 'STORE_FULL' });
    expect(disk.image).toEqual(before);
    await run();
    expect(disk.image.entries.map(({ index }) => index)).toEqual(indexes);
  });
});

it('a recovery does not continue the readable part of a damaged log', async () => {
  const { disk, run } = await setUp();
  const before = disk.clone().image;
  const readable = { entries: harnessLog([1]), damage: { file: 'log', offset: 0, what: 'A wrong checksum.' } };
  expect(await run(readable)).toMatchObject(readable);
  expect(disk.image).toEqual(before);
});
