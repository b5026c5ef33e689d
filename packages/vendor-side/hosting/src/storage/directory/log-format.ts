import { LicError, type LogEntry, type OpenFile } from '@lic/interfaces';
import {
  findRecords,
  isUnreadable,
  RecordEncoder,
  readFully,
  recordBytes,
  recordHeaderBytes,
  scanBatches,
  scanRest,
} from '@lic/replication/internal';
import type { LogContents, LogSnapshot } from '../customer-log.ts';

// A customer's log is one file, so that waking reads little. After the magic come batches in the record format of
// `@lic/replication`: the first has the server's record, the second the snapshot's chunks, and the others have entries.
// A seal follows the last batch once that is synced. It tells damage to this batch from a torn write.

/** The last digit is the format's version. */
const magic = 'lic-hl1\n';
const magicPattern = /^lic-hl(\d)\n$/;
/** The batches that a file has from its creation. */
const baseBatches = 2;
/** The record format salts its marks with the number of their segment. */
const segmentNumber = 1;
/** Shared by all logs, since it keeps a buffer of 64 KiB or more. */
const encoder = new RecordEncoder();

/** Where the next batch is written, and what it is chained to. */
export interface LogEnd {
  readonly offset: number;
  readonly batch: number;
  readonly chain: number;
}

/** The readable part of a log file. */
export interface LogFile {
  /** Undefined if the file's beginning is damaged. */
  readonly record: Uint8Array | undefined;
  readonly contents: LogContents;
  readonly end: LogEnd;
  /** Whether the last batch is known to be synced. */
  readonly isSealed: boolean;
  /** Whether parts of a batch follow the last valid one. */
  readonly isTorn: boolean;
  /** Where something that was synced can't be read; null if the file is whole. */
  readonly damageOffset: number | null;
}

const start: LogEnd = { offset: magic.length, batch: 0, chain: 0 };

/** Encodes the batch that follows `end`. */
export function encodeBatch(entries: readonly LogEntry[], end: LogEnd): { bytes: Uint8Array; end: LogEnd } {
  const roomBytes = entries.reduce((sum, { data }) => sum + recordBytes(data.length), recordHeaderBytes);
  const batch = end.batch + 1;
  encoder.begin(roomBytes, 0);
  encoder.chainTo(end.chain);
  for (const entry of entries) encoder.entry(entry);
  encoder.footer(batch, segmentNumber);
  const bytes = encoder.bytes.slice(0, encoder.lengthBytes);
  return { bytes, end: { offset: end.offset + bytes.length, batch, chain: encoder.crc } };
}

/** Encodes the seal of the batch that ends at `end`. */
export function encodeSeal(end: LogEnd): Uint8Array {
  encoder.begin(recordHeaderBytes, 0);
  encoder.seal(end.batch, segmentNumber);
  return encoder.bytes.slice(0, encoder.lengthBytes);
}

/** Encodes a whole file, without its seal. */
export function encodeLog(record: Uint8Array, { snapshot, entries }: LogContents): { bytes: Uint8Array; end: LogEnd } {
  const first = encodeBatch([{ index: 0, term: 0, kind: 'config', data: record }], start);
  const second = encodeBatch(snapshot === undefined ? [] : recordsOf(snapshot), first.end);
  const third = encodeBatch(entries, second.end);
  return { bytes: Buffer.concat([Buffer.from(magic), first.bytes, second.bytes, third.bytes]), end: third.end };
}

/** Reads a log file up to its end, its torn tail or its damage. Throws `STORE_VERSION`, and the disk's errors. */
export async function decodeLog(file: OpenFile, path: string): Promise<LogFile> {
  const batches: LogEntry[][] = [];
  const damagedAt = (damageOffset: number): LogFile => ({
    ...partsOf(batches),
    end: start,
    isSealed: false,
    isTorn: false,
    damageOffset,
  });
  try {
    if (!(await hasMagic(file, path))) return damagedAt(0);
    const end = await scanBatches(file, start, (records) => {
      batches.push(records.flatMap((record) => (record.type === 'entry' ? [record.entry] : [])));
    });
    const rest = await scanRest(file, { number: segmentNumber, offset: end.offset, batch: end.batch });
    if (end.batch < baseBatches || rest.provenBatch > end.batch) return damagedAt(end.brokenOffset);
    const isTorn = end.brokenOffset > end.offset || rest.hasNextFooter;
    return { ...partsOf(batches), end, isSealed: rest.isSealed, isTorn, damageOffset: null };
  } catch (error) {
    if (isUnreadable(error)) return damagedAt(error.offset);
    throw error;
  }
}

/** The commands that can be read anywhere in a damaged log file. Changes `bytes`. */
export function commandsIn(bytes: Uint8Array): LogEntry[] {
  return [...findRecords(bytes, start)].flatMap(({ record }) =>
    record.type === 'entry' && record.entry.kind === 'command' ? [record.entry] : [],
  );
}

async function hasMagic(file: OpenFile, path: string): Promise<boolean> {
  const bytes = Buffer.alloc(magic.length);
  await readFully(file, bytes, bytes.length, 0);
  const found = bytes.toString('latin1');
  if (found === magic) return true;
  const version = magicPattern.exec(found)?.[1];
  if (version === undefined) return false;
  throw new LicError('STORE_VERSION', `${path} has format version ${version}. Use the version of lic that wrote it.`);
}

/** The first record has no chunk, so that even a snapshot without chunks keeps its position. */
function recordsOf({ index, term, chunks }: LogSnapshot): LogEntry[] {
  return [new Uint8Array(0), ...chunks].map((data) => ({ index, term, kind: 'config', data }));
}

function partsOf(batches: readonly LogEntry[][]): Pick<LogFile, 'record' | 'contents'> {
  const [recordBatch, snapshotBatch = [], ...entryBatches] = batches;
  const [position, ...chunks] = snapshotBatch;
  const snapshot = position && { index: position.index, term: position.term, chunks: chunks.map(({ data }) => data) };
  return { record: recordBatch?.[0]?.data, contents: { snapshot, entries: entryBatches.flat() } };
}
