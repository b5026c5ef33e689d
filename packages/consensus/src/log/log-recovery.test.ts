import { setImmediate } from 'node:timers/promises';
import type { LogEntry } from '@lic/interfaces';
import { RecordEncoder } from '@lic/replication/internal';
import type { DiskCall, SimulatedDisk } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { segmentName } from './segment-files.ts';
import { segmentHeaderBytes } from './segment-header.ts';
import { inspectSegment, type SegmentInspection } from './segment-inspection.ts';
import {
  append,
  batchBytes,
  changeStore,
  contentsOf,
  entry,
  entryBytes,
  indexes,
  meta,
  range,
  type Store,
  saveSnapshot,
  segmentBytes,
  segmentsOn,
  storedLog,
  storeOn,
} from './testing/stored-log.ts';

/** Adds a batch to a segment, as no current store would. It takes the place of the seal. */
function addBatch(disk: SimulatedDisk, segment: number, ...added: LogEntry[]): void {
  const bytes = disk.read(segmentName(segment));
  const { offset, batch, chain } = inspectSegment(bytes) as SegmentInspection;
  const encoder = new RecordEncoder();
  encoder.begin(segmentBytes, 0);
  encoder.chainTo(chain);
  for (const one of added) encoder.entry(one);
  encoder.footer(batch + 1, segment);
  bytes.set(encoder.bytes.subarray(0, encoder.lengthBytes), offset);
  disk.restore(segmentName(segment), bytes);
}

describe('damage in a log of several segments', () => {
  it('is reported at the header or record that has changed, and the entries before it are kept', async () => {
    const disk = await storedLog(8);
    for (const index of range(1, 8)) {
      const file = segmentName(Math.ceil(index / 3));
      const start = segmentHeaderBytes + ((index - 1) % 3) * batchBytes;
      const offsets = [start, start + entryBytes];
      if (start === segmentHeaderBytes) offsets.push(0);
      for (const offset of offsets) {
        const bytes = disk.read(file);
        disk.flip(file, offset + 20);
        const contents = await contentsOf(disk);
        expect(contents.damage, `entry ${index}`).toMatchObject({ file, offset });
        // Without the header, the record that is chained to it can't be verified.
        const isFooter = offset === start + entryBytes;
        if (!isFooter) expect(indexes(contents)).toEqual(range(1, index - 1));
        else expect(indexes(contents)).toEqual(range(1, index % 3 === 0 || index === 8 ? index - 1 : 8));
        disk.restore(file, bytes);
      }
    }
  });

  it('is reported at the header of a segment, although the one before has the rest of a torn write', async () => {
    const disk = await storedLog(5);
    disk.flip(segmentName(1), segmentBytes - 100);
    disk.flip(segmentName(2), 20);
    expect((await contentsOf(disk)).damage).toMatchObject({ file: segmentName(2), offset: 0 });
  });

  it.for([
    ['that the log ends in', 2, segmentBytes - 1, `instead of ${segmentBytes}`],
    ['that is only prepared', 3, 100, `instead of at least ${segmentHeaderBytes}`],
  ] as const)('is reported for a truncated segment %s', async ([, segment, offset, what]) => {
    const disk = await storedLog(4);
    const file = segmentName(segment);
    disk.restore(file, disk.read(file).subarray(0, offset));
    expect((await contentsOf(disk)).damage).toEqual({ file, offset, what: expect.stringContaining(what) });
  });

  it('is reported if the last segment in use is missing', async () => {
    const disk = await storedLog(4);
    disk.lose(segmentName(2));
    expect((await contentsOf(disk)).damage).toMatchObject({ file: segmentName(3), offset: 0 });
  });

  it('is reported for a segment of another log, although its numbers fit', async () => {
    const disk = await storedLog(4);
    const other = await storedLog(2);
    await changeStore(other, (store) => append(store, 3, 4, 2));
    // Without its seal, nothing but the header tells that this is no torn batch.
    disk.restore(segmentName(2), other.read(segmentName(2)).fill(0, segmentHeaderBytes + batchBytes));
    const contents = await contentsOf(disk);
    expect(contents.damage).toMatchObject({ file: segmentName(2), offset: 0 });
    expect(indexes(contents)).toEqual([1, 2, 3]);
  });

  it('is reported for an entry that leaves a gap', async () => {
    const disk = await storedLog(1);
    addBatch(disk, 1, entry(2), entry(4));
    const contents = await contentsOf(disk);
    const offset = segmentHeaderBytes + batchBytes + entryBytes;
    expect(contents.damage).toEqual({ file: segmentName(1), offset, what: expect.stringContaining('Entry 4 ') });
    expect(indexes(contents)).toEqual([1, 2]);
  });

  it.for([
    ['the same term', { term: 2, votedFor: null }],
    ['a later term', { term: 1, votedFor: 'ed25519:b' }],
  ] as const)('leaves the vote of a later header, which was cast in %s', async ([, earlier]) => {
    const vote = { term: 2, votedFor: 'ed25519:a' };
    const disk = await storedLog(1, async (store) => {
      await store.write({ vote: earlier });
      await store.write({ vote });
      await append(store, 2, 5);
    });
    disk.flip(segmentName(1), segmentHeaderBytes + batchBytes + 100);
    expect(await contentsOf(disk)).toMatchObject({ damage: { file: segmentName(1) }, vote });
  });

  it('leaves the newest vote if a later segment is from an older log', async () => {
    const vote = { term: 2, votedFor: null };
    const disk = await storedLog(1, (store) => store.write({ vote }));
    disk.restore(segmentName(2), (await storedLog(4)).read(segmentName(2)));
    expect(await contentsOf(disk)).toMatchObject({ damage: { file: segmentName(1) }, vote });
  });
});

describe('a read that fails while the log is opened', () => {
  it('is damage of that file with EIO, and only delays the opening with a temporary error', async () => {
    const disk = await storedLog(5);
    for (let step = 0; ; step++) {
      let failed: string | undefined;
      const failRead = (code: string): void => {
        let readsLeft = step;
        const meets = ({ kind, name }: DiskCall): boolean => {
          if (kind !== 'read' || !name.endsWith('.seg') || readsLeft-- > 0) return false;
          failed = name;
          return true;
        };
        disk.faults.inject({ meets, code });
      };
      failRead('EIO');
      const contents = await contentsOf(disk);
      if (failed === undefined) return expect(indexes(contents)).toEqual(range(1, 5));
      expect(contents.damage, `read ${step}`).toMatchObject({ file: failed, what: expect.stringContaining('EIO') });
      failRead('EAGAIN');
      await expect(storeOn(disk).open(), `read ${step}`).rejects.toMatchObject({ code: 'STORE_BLOCKED' });
    }
  });
});

describe('a log that was opened again', () => {
  it.for(range(1, 7))('is compacted through entry %i like one that stayed open', async (throughIndex) => {
    const replace = (store: Store): Promise<void> => append(store, 3, 7, 2);
    const compact = async (store: Store): Promise<void> => {
      await saveSnapshot(store, throughIndex, throughIndex < 3 ? 1 : 2);
      await store.compact(throughIndex);
    };
    const stayed = await storedLog(6, (store) => replace(store).then(() => compact(store)));
    const reopened = await storedLog(6, replace);
    await changeStore(reopened, compact);
    expect(segmentsOn(reopened)).toEqual(segmentsOn(stayed));
    const contents = await contentsOf(reopened);
    expect(contents.damage).toBeUndefined();
    expect(indexes(contents).filter((index) => index > throughIndex)).toEqual(range(throughIndex + 1, 7));
  });

  it('continues in an empty segment if the first batch of the last one was torn', async () => {
    const disk = await storedLog(4);
    disk.restore(segmentName(2), disk.read(segmentName(2)).fill(0, segmentHeaderBytes + 512));
    await changeStore(disk, async (store) => {
      await setImmediate();
      expect(disk.read(segmentName(2)).some((byte) => byte !== 0)).toBe(false);
      await append(store, 4, 7);
      await saveSnapshot(store, 3);
      await store.compact(3);
    });
    expect(indexes(await contentsOf(disk))).toEqual([4, 5, 6, 7]);
  });

  it('has its next segment ready after a power cut, so that it can grow on a full disk', async () => {
    const disk = await storedLog(1);
    addBatch(disk, 1, entry(2));
    const store = storeOn(disk);
    await store.open();
    await setImmediate();
    disk.isFull = true;
    await expect(append(store, 3, 6)).resolves.toBeUndefined();
  });

  it('keeps its commit index if its tail has moved into a larger file', async () => {
    const disk = await storedLog(1);
    addBatch(disk, 1, entry(2));
    disk.restore(segmentName(2), new Uint8Array(2 * segmentBytes));
    await changeStore(disk, async (store) => store.noteCommit(2));
    expect(await contentsOf(disk)).toMatchObject({ commitIndex: 2 });
  });

  it('does not call an entry committed that an older version has replaced', async () => {
    const disk = await storedLog(2, async (store) => {
      store.noteCommit(2);
      await store.write({ vote: { term: 1, votedFor: null } });
    });
    addBatch(disk, 1, entry(2, 2));
    expect(await contentsOf(disk)).toMatchObject({ commitIndex: 1, entries: [{ term: 1 }, { term: 2 }] });
  });
});

describe('segments from before a reset, whose removal a power cut has undone', () => {
  /** The entries 1 to 6 are replaced by a snapshot at entry 4 of another term. */
  async function resetLog(returned: readonly number[], use?: (store: Store) => Promise<void>): Promise<SimulatedDisk> {
    const disk = await storedLog(6);
    const files = returned.map(segmentName).map((name) => [name, disk.read(name)] as const);
    await changeStore(disk, async (store) => {
      await saveSnapshot(store, 4, 2);
      await store.resetTo(meta(4, 2));
      await use?.(store);
    });
    for (const [name, bytes] of files) disk.restore(name, bytes);
    return disk;
  }

  it('do not displace the entries that were written since', async () => {
    const disk = await resetLog([1, 2], (store) => append(store, 5, 5, 2));
    expect(await contentsOf(disk)).toMatchObject({ damage: undefined, entries: [{ index: 5, term: 2 }] });
  });

  it('are removed by the next compaction', async () => {
    const disk = await resetLog([1, 2]);
    await changeStore(disk, (store) => store.compact(4));
    expect(segmentsOn(disk)).toEqual([3, 4].map(segmentName));
  });

  it('are removed by the opening if a gap follows them', async () => {
    const disk = await resetLog([1]);
    expect(await contentsOf(disk)).toMatchObject({ damage: undefined, entries: [] });
    expect(segmentsOn(disk)).toEqual([3, 4].map(segmentName));
  });
});
