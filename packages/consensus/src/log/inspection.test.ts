import { crc32 } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { segmentName } from './segment-files.ts';
import { segmentHeaderBytes } from './segment-header.ts';
import { inspectSegment } from './segment-inspection.ts';
import { inspectSnapshot } from './snapshot-files.ts';
import { batchBytes, chunks, entryBytes, meta, range, snapshotName, storedLog } from './testing/stored-log.ts';

const threeBatches = async (): Promise<Uint8Array> => (await storedLog(3)).read(segmentName(1));
const indexesIn = (bytes: Uint8Array) => inspectSegment(bytes)?.entries.map(({ index }) => index);

describe('the inspection of a segment', () => {
  it('finds the batches that are complete, wherever the file ends', async () => {
    const bytes = await threeBatches();
    for (const complete of range(0, 2))
      for (const restBytes of [0, 1, 31, 32, entryBytes - 1, entryBytes, batchBytes - 1]) {
        const length = segmentHeaderBytes + complete * batchBytes + restBytes;
        expect(indexesIn(bytes.subarray(0, length)), `${length} bytes`).toEqual(range(1, complete));
      }
  });

  it("reads a part of one of Node's buffers, and leaves it unchanged", async () => {
    const bytes = await threeBatches();
    const buffer = Buffer.concat([new Uint8Array(8), bytes]).subarray(8);
    expect(indexesIn(buffer)).toEqual([1, 2, 3]);
    expect(buffer.equals(bytes)).toBe(true);
  });

  it('finds nothing in an unknown version', async () => {
    const bytes = await threeBatches();
    const view = new DataView(bytes.buffer);
    view.setUint32(8, 2, true);
    view.setUint32(12, 0, true);
    view.setUint32(12, crc32(bytes.subarray(0, segmentHeaderBytes)), true);
    expect(inspectSegment(bytes)).toBeUndefined();
  });
});

it('the inspection of a snapshot tells an empty state from a truncated file', async () => {
  const bytes = (await storedLog(1, (store) => store.saveSnapshot(meta(1), chunks()))).read(snapshotName(1));
  expect(inspectSnapshot(bytes)).toEqual({ meta: meta(1), state: new Uint8Array(0) });
  for (const length of range(0, bytes.byteLength - 1))
    expect(inspectSnapshot(bytes.subarray(0, length))).toBeUndefined();
});
