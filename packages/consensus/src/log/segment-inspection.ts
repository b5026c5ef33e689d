import type { LogEntry } from '@lic/interfaces';
import { decodeRecord, recordHeaderBytes, sizeOfRecord } from '@lic/replication/internal';
import { decodeSegmentHeader, segmentHeaderBytes } from './segment-header.ts';

/** The complete batches of a segment file. */
export interface SegmentInspection {
  readonly number: number;
  /**
   * The index and term (0 if unknown) of the entry that precedes the segment. With `isReset`, earlier segments are
   * obsolete.
   */
  readonly baseIndex: number;
  readonly baseTerm: number;
  readonly isReset: boolean;
  /** Entries as they were written. One with an earlier index replaces that entry and all after it. */
  readonly entries: readonly LogEntry[];
  /** The offset at which the last complete batch ends. `batch` is its number, and `lastBatchOffset` its start. */
  readonly offset: number;
  readonly batch: number;
  readonly lastBatchOffset: number;
  /** CRC of the last footer, which the next batch is chained to. */
  readonly chain: number;
}

/**
 * Reads a segment file from memory, for tools and simulations that inspect a log. With `from`, an earlier result for
 * the same segment, only later batches are read. Returns undefined without a valid header.
 */
export function inspectSegment(bytes: Uint8Array, from?: SegmentInspection): SegmentInspection | undefined {
  const begun = from ?? beginning(bytes);
  if (begun === undefined) return undefined;
  // Decoding changes the bytes, hence a copy. `slice` of a Node buffer would share its memory.
  const rest = new Uint8Array(bytes.subarray(begun.offset));
  const view = new DataView(rest.buffer);
  const entries: LogEntry[] = [];
  let { offset, batch, lastBatchOffset, chain } = begun;
  let counted = 0;
  let at = 0;
  let crc = chain;
  while (at + recordHeaderBytes <= rest.byteLength) {
    const size = sizeOfRecord(view, at);
    if (size === undefined || at + size > rest.byteLength) break;
    const record = decodeRecord(rest, view, at, size, crc);
    if (record === undefined) break;
    at += size;
    crc = record.crc;
    if (record.type === 'entry') entries.push(record.entry);
    if (record.type !== 'footer') continue;
    if (record.batch !== batch + 1) break;
    lastBatchOffset = offset;
    offset = begun.offset + at;
    batch = record.batch;
    chain = crc;
    counted = entries.length;
  }
  entries.length = counted;
  return { ...begun, entries, offset, batch, lastBatchOffset, chain };
}

function beginning(bytes: Uint8Array): SegmentInspection | undefined {
  const decoded = decodeSegmentHeader(new Uint8Array(bytes.subarray(0, segmentHeaderBytes)));
  if (decoded === undefined || 'unknownVersion' in decoded) return undefined;
  const { segment: number, lastIndex: baseIndex, lastTerm: baseTerm, isReset, batch } = decoded.header;
  const offset = segmentHeaderBytes;
  return {
    number,
    baseIndex,
    baseTerm,
    isReset,
    entries: [],
    offset,
    batch,
    lastBatchOffset: offset,
    chain: decoded.crc,
  };
}
