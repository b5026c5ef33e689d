import { errorCode } from '@lic/interfaces';
import type { DiskCall, SimulatedDisk } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { segmentName } from './segment-files.ts';
import { segmentHeaderBytes } from './segment-header.ts';
import { cutPowerAtEachCall, killAt } from './testing/interruptions.ts';
import {
  changeStore,
  chunks,
  contentsOf,
  indexes,
  meta,
  saveSnapshot,
  segmentBytes,
  snapshotName,
  snapshotsOn,
  storedLog,
  storeOn,
} from './testing/stored-log.ts';

/** Replaces a segment's bytes from `offset` on by zeros, as if they had never reached the disk. */
function unwrite(disk: SimulatedDisk, segment: number, offset: number): void {
  disk.restore(segmentName(segment), disk.read(segmentName(segment)).fill(0, offset));
}

function hasEntries(...expected: number[]) {
  return async (disk: SimulatedDisk): Promise<void> => {
    const contents = await contentsOf(disk);
    expect([contents.damage, indexes(contents)]).toEqual([undefined, expected]);
  };
}

describe('a power cut at any call of an opening', () => {
  it.for([
    ['nothing', 0],
    ['only its header', segmentHeaderBytes],
  ] as const)(
    'is no damage if the newest segment in use had received %s',
    { tags: 'slow' },
    async ([, writtenBytes]) => {
      const disk = await storedLog(4);
      unwrite(disk, 2, writtenBytes);
      await cutPowerAtEachCall({ disk, check: hasEntries(1, 2, 3) });
    },
  );

  it('is no damage if the very first batch was torn', { tags: 'slow' }, async () => {
    const disk = await storedLog(1);
    unwrite(disk, 1, segmentHeaderBytes + 512);
    await cutPowerAtEachCall({ disk, check: hasEntries() });
  });

  it('is no damage if the previous opening was killed while it removed a segment', { tags: 'slow' }, async () => {
    const disk = await storedLog(4);
    unwrite(disk, 2, 0);
    await cutPowerAtEachCall({
      disk,
      before: (disk) => killAt(disk, () => !disk.names().includes(segmentName(3))),
      check: hasEntries(1, 2, 3),
    });
  });

  it('leaves the snapshot from a peer, whose reset it finishes', { tags: 'slow' }, async () => {
    const disk = await storedLog(2, async (store) => {
      await saveSnapshot(store, 1);
      await saveSnapshot(store, 9, 2);
    });
    await cutPowerAtEachCall({
      disk,
      check: async (disk) => {
        expect(await contentsOf(disk)).toMatchObject({ damage: undefined, snapshot: meta(9, 2), entries: [] });
      },
    });
    await contentsOf(disk);
    expect(snapshotsOn(disk)).toEqual([snapshotName(9, 2)]);
  });

  it('leaves no unfinished file, and no damaged or third snapshot, once it has resolved', {
    tags: 'slow',
  }, async () => {
    const disk = await storedLog(5);
    const saved = new Map<string, Uint8Array>([['snapshot.tmp', Uint8Array.of(1)]]);
    await changeStore(disk, async (store) => {
      for (const index of [1, 2, 3, 4]) {
        await saveSnapshot(store, index);
        saved.set(snapshotName(index), disk.read(snapshotName(index)));
      }
    });
    for (const [name, bytes] of saved) disk.restore(name, bytes);
    disk.flip(snapshotName(4), 40);
    await cutPowerAtEachCall({
      disk,
      check: async (disk, isDone) => {
        if (isDone) expect(snapshotsOn(disk)).toEqual([snapshotName(2), snapshotName(3)]);
        expect(await contentsOf(disk)).toMatchObject({ damage: undefined, snapshot: meta(3) });
      },
    });
  });

  it.for([
    ['the header of a segment', 'read', segmentName(2)],
    ['the reset', 'write', segmentName(2)],
  ] as const)('that fails at %s loses nothing', { tags: 'slow' }, async ([, kind, name]) => {
    await cutPowerAtEachCall({
      disk: await storedLog(1, (store) => saveSnapshot(store, 9, 2)),
      before: (disk) =>
        disk.faults.inject({ meets: (call) => call.kind === kind && call.name === name, code: 'EAGAIN' }),
      check: async (disk) => expect(await contentsOf(disk)).toMatchObject({ damage: undefined, snapshot: meta(9, 2) }),
    });
  });
});

describe('a power cut at any call of a wipe', () => {
  /** Checks that the store is as it was or empty, and never a part of it. */
  function isWholeOrEmpty(keepsOwner: boolean) {
    return async (disk: SimulatedDisk, isDone: boolean): Promise<void> => {
      const store = storeOn(disk);
      const contents = await store.open();
      const isEmpty = isDone || contents.entries.length === 0;
      expect([contents.damage, indexes(contents)]).toEqual([undefined, isEmpty ? [] : [1, 2]]);
      expect(await store.readOwner()).toEqual(isEmpty && !keepsOwner ? undefined : Uint8Array.of(9));
    };
  }

  it.for([false, true])('leaves everything or nothing (keeps owner: %s)', { tags: 'slow' }, async (keepsOwner) => {
    const disk = await storedLog(2);
    await cutPowerAtEachCall({ disk, work: (store) => store.wipe({ keepsOwner }), check: isWholeOrEmpty(keepsOwner) });
  });

  it('does so too if the wipe was begun by a process that was killed', async () => {
    for (let lost = 0, unsynced = 1; lost < unsynced; lost++) {
      const disk = await storedLog(2);
      const isMarked = (): boolean => disk.names().includes('wiping');
      await killAt(disk, isMarked, (store) => store.wipe());
      await killAt(disk, () => !disk.names().includes('owner.rec') || !disk.names().includes(segmentName(1)));
      unsynced = 0;
      disk.cutPower(() => unsynced++ === lost);
      await isWholeOrEmpty(false)(disk, false);
    }
  });
});

describe('a power cut at any call of a salvage', () => {
  it.for([
    ['the log', segmentName(2), segmentHeaderBytes + 100, [1, 2, 3]],
    ['a snapshot from a peer', snapshotName(9, 2), 40, [1, 2, 3, 4, 5]],
  ] as const)('of %s leaves the damage, or the salvaged log', { tags: 'slow' }, async ([, file, offset, intact]) => {
    const disk = await storedLog(5, async (store) => {
      if (file.startsWith('snapshot')) await saveSnapshot(store, 9, 2);
    });
    disk.flip(file, offset);
    await cutPowerAtEachCall({
      disk,
      work: (store) => store.salvage(),
      check: async (disk, isDone) => {
        // The salvaged segment follows a gap after the three others.
        const isSalvaged = disk.names().includes(segmentName(5));
        const contents = await contentsOf(disk);
        expect(indexes(contents)).toEqual(intact);
        if (isDone) expect(contents.damage).toBeUndefined();
        if (!isSalvaged) expect(contents.damage).toBeDefined();
      },
    });
  });

  it('that runs out of space leaves the damage', async () => {
    const disk = await storedLog(2);
    disk.flip('owner.rec', 20);
    await cutPowerAtEachCall({
      disk,
      work: async (store, disk) => {
        disk.capacityBytes = disk.usedBytes + segmentBytes / 2;
        expect(await store.salvage().catch(errorCode)).toBe('STORE_FULL');
      },
      check: async (disk) => {
        expect(await contentsOf(disk)).toMatchObject({ damage: { file: 'owner.rec' }, entries: { length: 2 } });
      },
    });
  });
});

describe('a power cut at any call of a snapshot', () => {
  it('leaves the previous one, or the new one with its history', { tags: 'slow' }, async () => {
    const disk = await storedLog(3, async (store) => {
      await saveSnapshot(store, 1);
      await saveSnapshot(store, 2);
    });
    await cutPowerAtEachCall({
      disk,
      work: async (store, disk) => {
        await store.saveSnapshot(meta(3), chunks(Uint8Array.of(3)), Uint8Array.of(7));
        expect(snapshotsOn(disk)).toEqual([snapshotName(2), snapshotName(3)]);
      },
      check: async (disk, isDone) => {
        const contents = await contentsOf(disk);
        const isSaved = isDone || contents.snapshot?.index === 3;
        expect(contents).toMatchObject(
          isSaved ? { snapshot: meta(3), history: Uint8Array.of(7) } : { snapshot: meta(2) },
        );
        expect(contents.damage).toBeUndefined();
      },
    });
  });

  it('whose name is not synced leaves the log, and the refused snapshot is gone immediately', async () => {
    await cutPowerAtEachCall({
      disk: await storedLog(1),
      work: async (store, disk) => {
        disk.faults.inject({ meets: ({ kind }) => kind === 'syncFolder', code: 'EMFILE' });
        expect(await saveSnapshot(store, 1).catch(errorCode)).toBe('STORE_BLOCKED');
        expect(snapshotsOn(disk)).toEqual([]);
      },
      check: hasEntries(1),
    });
  });
});

describe('a power cut at any call of a copy', () => {
  const automatic = { isAutomatic: true };

  /** The names of the copies, after checking that each is complete. */
  async function completeCopies(disk: SimulatedDisk): Promise<string[]> {
    await hasEntries(1)(disk);
    const names = (await disk.fileSystem().list('/')).filter((name) => name !== 'store').sort();
    for (const name of names) {
      const copy = storeOn(disk, { directory: `/${name}` });
      expect([indexes(await copy.open()), await copy.readOwner()], name).toEqual([[1], Uint8Array.of(9)]);
    }
    return names;
  }

  it('leaves only complete copies: the oldest automatic one, and the previous or the new one', {
    tags: 'slow',
  }, async () => {
    const disk = await storedLog(1);
    await changeStore(disk, async (store) => {
      for (const term of [1, 2]) {
        await store.keepCopy(`aside-${term}`, automatic);
        await store.write({ vote: { term, votedFor: null } });
      }
    });
    await cutPowerAtEachCall({
      disk,
      work: (store) => store.keepCopy('aside-3', automatic),
      check: async (disk, isDone) => {
        const newer = isDone ? ',store-aside-3-auto3' : '(,store-aside-[23]-auto[23]){1,2}';
        expect((await completeCopies(disk)).join()).toMatch(new RegExp(`^store-aside-1-auto1${newer}$`));
      },
    });
  });

  it.for([
    ['creating a file', ({ kind, isChange }: DiskCall) => kind === 'open' && isChange],
    ['syncing its name', ({ kind, name }: DiskCall) => kind === 'syncFolder' && name === ''],
  ] as const)('that fails at %s leaves no part of it', async ([, meets]) => {
    await cutPowerAtEachCall({
      disk: await storedLog(1),
      work: async (store, disk) => {
        disk.faults.inject({ meets, code: 'EMFILE' });
        expect(await store.keepCopy('aside').catch(errorCode)).toBe('STORE_BLOCKED');
        expect(await disk.fileSystem().list('/')).toEqual(['store']);
      },
      check: completeCopies,
    });
  });
});
