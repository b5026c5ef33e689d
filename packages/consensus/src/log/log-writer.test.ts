import type { FileSystem, LogStore, OpenFile, StoreContents } from '@lic/interfaces';
import { payloadBytesMax } from '@lic/replication/internal';
import { describe, expect, it } from 'vitest';
import { segmentName } from './segment-files.ts';
import { decodeSegmentHeader, segmentHeaderBytes, votedForCharactersMax } from './segment-header.ts';
import { SimulatedMachine } from './testing/simulated-machine.ts';
import { indexes, meta, saveSnapshot, segmentsOn, snapshotsOn } from './testing/stored-log.ts';
import { StrictMachine, segmentFillBytes, writeOf } from './testing/strict-machine.ts';

const full = { code: 'STORE_FULL' };
const inDoubt = { code: 'STORE_FAILED', retryable: true };
const longestVote = { vote: { term: 9, votedFor: '€'.repeat(votedForCharactersMax) } };

function afterCrash(machine: StrictMachine, lose: 'nothing' | 'all-unsynced' = 'all-unsynced'): Promise<StoreContents> {
  machine.disk.crash({ lose });
  return machine.makeStore().open();
}

/** Closes the store, which must leave these entries and no open file. */
async function expectClosedWith(machine: StrictMachine, store: LogStore, kept: readonly number[]): Promise<void> {
  await store.close();
  expect({ handles: machine.disk.handles, misuses: machine.misuses }).toEqual({ handles: 0, misuses: [] });
  const contents = await afterCrash(machine);
  expect({ damage: contents.damage, kept: indexes(contents) }).toEqual({ damage: undefined, kept });
}

/** The names of the files that are changed from now on. */
function watchChanges({ disk }: StrictMachine): readonly string[] {
  const changed: string[] = [];
  disk.faults.inject({
    meets: ({ isChange, name }) => {
      if (isChange && !name.startsWith('lock.')) changed.push(name);
      return false;
    },
  });
  return changed;
}

describe('writes', () => {
  it('that wait share one sync', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    const before = machine.disk.syncs;
    await Promise.all(Array.from({ length: 20 }, (_, at) => store.write(writeOf(at + 2))));
    expect(machine.disk.syncs - before).toBeLessThanOrEqual(2);
  });

  it('may block the process only if all that share the sync allow it', async () => {
    const machine = new SimulatedMachine();
    const inner = machine.disk.fileSystem();
    let hasBlocked = false;
    const open: FileSystem['open'] = async (path, mode) => {
      const file = await inner.open(path, mode);
      const sync: OpenFile['sync'] = (options) => {
        hasBlocked ||= options?.inPlace === true;
        return file.sync(options);
      };
      return { ...file, sync };
    };
    const store = machine.makeStore({ ...inner, open });
    await store.open();
    await saveSnapshot(store, 1);
    await store.resetTo(meta(1));
    await Promise.all([false, true, false].map((inPlace, at) => store.write({ ...writeOf(at + 2), inPlace })));
    expect(hasBlocked).toBe(false);
    await store.write({ ...writeOf(5), inPlace: true });
    expect(hasBlocked).toBe(true);
  });

  it('do not share the fate of a later one of the largest size', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    machine.disk.isFull = true;
    const largest = {
      entries: [{ index: 4, term: 1, kind: 'command', data: new Uint8Array(payloadBytesMax) }],
    } as const;
    const outcomes = await Promise.allSettled([writeOf(2), writeOf(3), largest].map((write) => store.write(write)));
    expect(outcomes).toMatchObject([{ status: 'fulfilled' }, { status: 'fulfilled' }, { reason: full }]);
  });

  it.for([
    ['an entry', { entries: [{ index: 2, term: 1, kind: 'command', data: new Uint8Array(payloadBytesMax + 1) }] }],
    ['a vote', { vote: { term: 2, votedFor: 'a'.repeat(votedForCharactersMax + 1) } }],
  ] as const)('of %s too large to be read again are refused, and change nothing', async ([, write]) => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    const changed = watchChanges(machine);
    await expect(store.write(write)).rejects.toMatchObject({ code: 'STORE_MISUSE' });
    await machine.world.settle();
    expect(changed).toEqual([]);
  });

  it.for([
    ['fills its segment', [writeOf(2, 3_850)], false],
    ['leaves no room for the seal', [writeOf(2, 3_896)], false],
    ['is larger than a segment', [writeOf(2, 9_000)], false],
    ['is larger than the one that failed in a new segment', [writeOf(2, 9_000)], true],
    ['has the longest vote', [longestVote, longestVote], false],
  ] as const)('stay within the allocated space, also one that %s', async ([, writes, isAfterFailure]) => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    if (isAfterFailure) {
      machine.failNext('write', /2\.seg$/, 'ENOSPC');
      await expect(store.write(writeOf(2, 3_950))).rejects.toMatchObject(full);
    }
    for (const write of writes) await store.write(write);
    await store.close();
    for (const name of segmentsOn(machine.disk)) {
      const bytes = machine.disk.read(name);
      const decoded = decodeSegmentHeader(bytes);
      if (decoded !== undefined) expect(decoded, name).toMatchObject({ header: { sizeBytes: bytes.byteLength } });
    }
    expect(await afterCrash(machine)).toMatchObject({ damage: undefined, vote: writes.at(-1)?.vote });
  });
});

describe('a full disk takes writes into the allocated segments', () => {
  const histories: Record<string, (machine: StrictMachine, store: LogStore) => Promise<void>> = {
    'a reopening': async (machine, store) => {
      await store.close();
      machine.disk.isFull = true;
      await store.open();
    },
    'a reopening with a commit index': async (machine, store) => {
      store.noteCommit?.(1);
      await store.close();
      machine.disk.isFull = true;
      await store.open();
    },
    'the refusal of a large write': async (machine, store) => {
      machine.disk.isFull = true;
      await expect(store.write(writeOf(2, 9_000))).rejects.toMatchObject(full);
    },
    'a failed sync': async (machine, store) => {
      machine.failNext('sync', /1\.seg$/, 'ENOSPC');
      await expect(store.write(writeOf(2))).rejects.toMatchObject(inDoubt);
      await store.write(writeOf(2));
      machine.disk.isFull = true;
    },
  };

  it.for(Object.entries(histories))('after %s', async ([, history]) => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    await history(machine, store);
    await store.write(writeOf(2, segmentFillBytes));
    await store.write(writeOf(3, segmentFillBytes));
    await expectClosedWith(machine, store, [1, 2, 3]);
  });
});

describe('a file whose sync failed is not used again', () => {
  it('for a seal', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    machine.failNext('sync', /1\.seg$/, 'ENOSPC');
    await expect(store.write(writeOf(2))).rejects.toMatchObject(inDoubt);
    store.noteCommit?.(1);
    await expectClosedWith(machine, store, [1]);
  });

  it('if that was at the opening', async () => {
    const machine = new StrictMachine();
    (await machine.storeWith(8)).noteCommit?.(1);
    await machine.world.settle();
    machine.disk.crash({ lose: 'nothing' });
    machine.failNext('sync', /1\.seg$/, 'ENOSPC');
    const store = machine.makeStore();
    await store.open();
    await store.write(writeOf(2));
    await expectClosedWith(machine, store, [1, 2]);
  });

  it.for(['prepared', 'begun'])('if it was a %s segment that was enlarged', async (state) => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(segmentFillBytes);
    if (state === 'begun') {
      machine.failNext('write', /2\.seg$/, 'ENOSPC');
      await expect(store.write(writeOf(2, segmentFillBytes))).rejects.toMatchObject(full);
    }
    machine.failNext('sync', /2\.seg$/, 'ENOSPC');
    await expect(store.write(writeOf(2, 9_000))).rejects.toMatchObject(inDoubt);
    await store.write(writeOf(2, segmentFillBytes));
    await expectClosedWith(machine, store, [1, 2]);
  });

  it('if the first attempt to copy it fails', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    machine.failNext('sync', /1\.seg$/, 'ENOSPC');
    machine.failNext('sync', /\.tmp$/, 'ENOSPC');
    for (let attempt = 0; attempt < 2; attempt++) await expect(store.write(writeOf(2))).rejects.toMatchObject(inDoubt);
    await store.write(writeOf(2));
    await expectClosedWith(machine, store, [1, 2]);
  });

  it('and only its acknowledged part is copied, however long that is', async () => {
    const machine = new StrictMachine();
    const store = machine.makeStore(1_100_000);
    await store.open();
    await store.write(writeOf(1, 1_050_000));
    const before = machine.disk.read(segmentName(1));
    machine.failNext('sync', /1\.seg$/, 'ENOSPC');
    await expect(store.write(writeOf(2))).rejects.toMatchObject(inDoubt);
    machine.failNext('write', /1\.seg$/, 'ENOSPC');
    await expect(store.write(writeOf(2))).rejects.toMatchObject(full);
    expect(Buffer.compare(machine.disk.read(segmentName(1)), before)).toBe(0);
  });

  it('and is not copied into a directory that has lost a segment', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    machine.failNext('sync', /1\.seg$/, 'ENOSPC');
    await expect(store.write(writeOf(2))).rejects.toMatchObject(inDoubt);
    machine.disk.lose(segmentName(2));
    const changed = watchChanges(machine);
    await expect(store.write(writeOf(2))).rejects.toMatchObject({ code: 'STORE_BLOCKED' });
    expect(changed).toEqual([]);
  });
});

describe('a write that fails part way', () => {
  /** A vote, an entry of 8 bytes and a footer. */
  const batchBytes = 32 + 40 + 32;

  it('is reported as having no effect only if a restart does not find it', async () => {
    const codes = new Set<string>();
    for (let writtenBytes = batchBytes - 24; writtenBytes < batchBytes; writtenBytes += 4) {
      const machine = new StrictMachine();
      const store = await machine.storeWith(8);
      machine.disk.faults.inject({ meets: ({ kind }) => kind === 'write', code: 'ENOSPC', writtenBytes });
      const [outcome] = await Promise.allSettled([store.write(writeOf(2))]);
      const isFound = indexes(await afterCrash(machine, 'nothing')).includes(2);
      expect(outcome, `${writtenBytes} bytes`).toMatchObject({ reason: isFound ? inDoubt : full });
      codes.add(isFound ? inDoubt.code : full.code);
    }
    expect(codes.size).toBe(2);
  });

  it('leaves no file open, also if its segment had to be prepared again', async () => {
    const machine = new StrictMachine();
    machine.failNext('sync', /^log-next/, 'ENOSPC');
    const store = await machine.storeWith();
    machine.failNext('write', /1\.seg$/, 'ENOSPC');
    await expect(store.write(writeOf(1, 9_000))).rejects.toMatchObject(full);
    await expectClosedWith(machine, store, []);
  });
});

describe('the seal', () => {
  it('carries the highest commit index, also if the log was sealed before', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8, 8, 8);
    await machine.world.run({ forMs: 1_000 });
    store.noteCommit?.(2);
    store.noteCommit?.(1);
    await machine.world.settle();
    expect(await afterCrash(machine, 'nothing')).toMatchObject({ commitIndex: 2 });
  });

  it('passes its commit index on to the batches after a reopening', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(segmentFillBytes);
    store.noteCommit?.(1);
    await store.close();
    await store.open();
    await store.write(writeOf(2, segmentFillBytes));
    expect(await afterCrash(machine)).toMatchObject({ commitIndex: 1 });
  });

  it('is written after each idle period, so that damage to the last batch is reported', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    await machine.world.run({ forMs: 1_000 });
    await store.write(writeOf(2, segmentFillBytes));
    await machine.world.run({ forMs: 1_000 });
    machine.disk.flip(segmentName(1), segmentHeaderBytes + 1_000);
    expect((await afterCrash(machine, 'nothing')).damage).toBeDefined();
  });

  it('is written once: an idle log leaves the disk alone', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    store.noteCommit?.(1);
    await machine.world.run({ forMs: 1_000 });
    const changed = watchChanges(machine);
    store.noteCommit?.(1);
    await machine.world.run({ forMs: 1_000 });
    expect(changed).toEqual([]);
  });

  it.for([
    ['after a final failure', 8, 'EIO'],
    ['into a segment without a batch', segmentFillBytes, 'ENOSPC'],
  ] as const)('is not written %s', async ([, dataBytes, code]) => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(segmentFillBytes);
    machine.failNext('write', /\.seg$/, code);
    await expect(store.write(writeOf(2, dataBytes))).rejects.toThrow(code);
    await machine.world.settle();
    const changed = watchChanges(machine);
    store.noteCommit?.(1);
    await machine.world.run({ forMs: 200 });
    await store.close();
    expect(changed).toEqual([]);
  });

  it('waits for the first batch of an empty log', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith();
    store.noteCommit?.(1);
    await expectClosedWith(machine, store, []);
  });
});

describe('compaction', () => {
  it('durably removes every covered segment but the last, and refuses to replace their entries', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(segmentFillBytes, segmentFillBytes);
    await store.write(longestVote);
    await saveSnapshot(store, 2);
    await machine.world.settle();
    await store.compact(2);
    await expect(store.write(writeOf(2))).rejects.toMatchObject({ code: 'STORE_GAP' });
    machine.disk.crash();
    expect(segmentsOn(machine.disk)).toEqual([segmentName(3), segmentName(4)]);
    expect(await machine.makeStore().open()).toMatchObject({ damage: undefined, ...longestVote });
  });

  it('changes nothing if nothing is left to remove', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(segmentFillBytes, segmentFillBytes);
    await saveSnapshot(store, 2);
    await store.compact(2);
    machine.disk.faults.isReadOnly = machine.disk.faults.hasNoHandles = true;
    await expect(store.compact(2)).resolves.toBeUndefined();
  });
});

describe('a reset', () => {
  it('removes the old segments and the reserve snapshot', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    await saveSnapshot(store, 1);
    await saveSnapshot(store, 9);
    await store.resetTo(meta(9));
    expect(segmentsOn(machine.disk)).not.toContain(segmentName(1));
    expect(snapshotsOn(machine.disk)).toHaveLength(1);
  });

  it('that fails accepts no entry that would leave a gap', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    await saveSnapshot(store, 9);
    machine.failNext('write', /2\.seg$/, 'ENOSPC');
    await expect(store.resetTo(meta(9))).rejects.toMatchObject(full);
    await expect(store.write(writeOf(10))).rejects.toMatchObject({ code: 'STORE_GAP' });
  });
});
