import type { OpenFile } from '@lic/interfaces';
import { readFully } from './file-system.ts';
import {
  commitIndexOfMark,
  decodeRecord,
  isFooter,
  type LogRecord,
  provenBatch,
  recordHeaderBytes,
  sizeOfRecord,
} from './record-format.ts';

/** Segments are read in windows of this size; a single record may be larger. */
const windowBytes = 1_024 * 1_024;
/** The largest unit that a disk may lose at a time. */
const pageBytes = 4_096;

/** A record of a batch. The batch counts only with its footer. */
export type BatchRecord = Exclude<LogRecord, { readonly type: 'footer' }>;

/** The end of the valid batches in a segment. */
export interface SegmentEnd {
  /** The offset at which the last valid batch ends. */
  readonly offset: number;
  /** Where the last valid batch begins; `offset` if there is none in this segment. */
  readonly lastBatchOffset: number;
  readonly batch: number;
  readonly chain: number;
  /** The offset of the first invalid record. It is `offset`, or lies inside the batch that begins there. */
  readonly brokenOffset: number;
}

/**
 * Reads a segment's batches from `offset` on, and calls `onBatch` for each complete one. Stops at the first invalid
 * record, which may be the end of the log, a torn tail or damage: see {@link scanRest}.
 */
export async function scanBatches(
  file: OpenFile,
  from: { readonly offset: number; readonly batch: number; readonly chain: number },
  onBatch: (records: readonly BatchRecord[], commitIndex: number) => void,
): Promise<SegmentEnd> {
  const sizeBytes = await file.sizeBytes();
  let bytes = new Uint8Array(0);
  let view = new DataView(bytes.buffer);
  let windowStart = from.offset;
  let windowEnd = from.offset;
  let { offset, batch, chain } = from;
  let lastBatchOffset = from.offset;
  let records: BatchRecord[] = [];
  let end = { offset, batch, chain };

  /**
   * Reads a new window of at least `neededBytes`, since payloads are views of the old one. Returns false at the end of
   * the file.
   */
  const fill = async (neededBytes: number): Promise<boolean> => {
    bytes = new Uint8Array(Math.max(neededBytes, Math.min(windowBytes, sizeBytes - offset)));
    view = new DataView(bytes.buffer);
    windowStart = offset;
    windowEnd = offset + (await readFully(file, bytes, bytes.byteLength, offset));
    return windowEnd - offset >= neededBytes;
  };

  for (;;) {
    if (offset + recordHeaderBytes > windowEnd && !(await fill(recordHeaderBytes))) break;
    const size = sizeOfRecord(view, offset - windowStart);
    if (size === undefined) break;
    if (offset + size > windowEnd && !(await fill(size))) break;
    const record = decodeRecord(bytes, view, offset - windowStart, size, chain);
    if (record === undefined) break;
    offset += size;
    chain = record.crc;
    if (record.type !== 'footer') {
      records.push(record);
      continue;
    }
    if (record.batch !== batch + 1) {
      offset -= size;
      break;
    }
    onBatch(records, record.commitIndex);
    records = [];
    lastBatchOffset = end.offset;
    batch = record.batch;
    end = { offset, batch, chain };
  }
  return { ...end, lastBatchOffset, brokenOffset: offset };
}

/** The bytes after the last valid batch of a segment. */
export interface SegmentRest {
  /** Whether any byte is not zero. */
  readonly isUsed: boolean;
  /** The newest batch that is proved to have been synced; -1: none. */
  readonly provenBatch: number;
  /** Whether the footer of the next batch is there, although that batch is invalid. */
  readonly hasNextFooter: boolean;
  /** Whether the last valid batch has its seal. */
  readonly isSealed: boolean;
  /** The commit index in that seal, or 0. */
  readonly commitIndex: number;
}

/**
 * Where the seal of a batch that ends at `offset` belongs: in the next page, so that no single lost sector takes both,
 * unless the segment ends before.
 */
export function sealOffset(offset: number, segmentSizeBytes: number): number {
  const nextPage = Math.ceil(offset / pageBytes) * pageBytes;
  return nextPage + recordHeaderBytes <= segmentSizeBytes ? nextPage : offset;
}

/** Examines everything from `offset` on: zeros, a seal, or the remains of a batch. */
export async function scanRest(
  file: OpenFile,
  segment: { readonly number: number; readonly offset: number; readonly batch: number },
): Promise<SegmentRest> {
  const { number, offset, batch } = segment;
  const sizeBytes = await file.sizeBytes();
  // The buffer is one byte longer than the rest of the file, so that a single read finds the end of a short file.
  const bytes = Buffer.alloc(Math.max(recordHeaderBytes, Math.min(windowBytes, sizeBytes - offset + 1)));
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const zeros = Buffer.alloc(bytes.byteLength);
  const seal = sealOffset(offset, sizeBytes);
  let isSealed = false;
  let commitIndex = 0;
  let isUsed = false;
  let hasNextFooter = false;
  let proven = -1;
  // Windows overlap by one mark, so that none is cut in two.
  for (let start = offset; ; start += bytes.byteLength - recordHeaderBytes) {
    const count = await readFully(file, bytes, bytes.byteLength, start);
    if (bytes.compare(zeros, 0, count, 0, count) !== 0) {
      isUsed = true;
      for (let at = 0; at + recordHeaderBytes <= count; at += 8) {
        const proof = provenBatch(bytes, view, at, number) ?? -1;
        proven = Math.max(proven, proof);
        if (proof >= 0 && proof === batch && isFooter(view, at)) hasNextFooter = true;
        if (start + at !== seal || proof !== batch) continue;
        isSealed = true;
        commitIndex = commitIndexOfMark(view, at);
      }
    }
    if (count < bytes.byteLength) break;
  }
  return { isUsed, provenBatch: proven, hasNextFooter, isSealed, commitIndex };
}
