import type { OpenFile } from '@lic/interfaces';
import { isUnreadable, readFully } from './file-system.ts';
import { decodeRecord, type LogRecord, recordHeaderBytes, sizeOfRecord, storedCrc } from './record-format.ts';

/** The unit in which a disk refuses to read. */
const pageBytes = 4_096;

/**
 * Fills `into` from `position` on, and returns the number of bytes that the file has there. Pages that can't be read
 * become zeros. Throws the file system's other errors.
 */
export async function readAroundErrors(file: OpenFile, into: Uint8Array, position: number): Promise<number> {
  try {
    return await readFully(file, into, into.byteLength, position);
  } catch (error) {
    if (!isUnreadable(error)) throw error;
  }
  const count = Math.max(0, Math.min(into.byteLength, (await file.sizeBytes()) - position));
  for (let at = 0; at < count; at += pageBytes) {
    const page = into.subarray(at, Math.min(count, at + pageBytes));
    await readFully(file, page, page.byteLength, position + at).catch((error: unknown) => {
      if (!isUnreadable(error)) throw error;
      page.fill(0);
    });
  }
  return count;
}

/** A valid record in a damaged file. */
export interface FoundRecord {
  readonly record: LogRecord;
  /** Whether invalid bytes lie between the previous record and this one. */
  readonly isAfterBreak: boolean;
}

/**
 * Finds all valid records, also after damage. A record's CRC begins with the CRC that is stored in the record before
 * it, so the chain can be picked up again after any record whose fixed part has survived. `chain` is undefined if the
 * CRC before `offset` is unknown. Changes `bytes`.
 */
export function* findRecords(
  bytes: Uint8Array,
  from: { readonly offset: number; readonly chain: number | undefined },
): Generator<FoundRecord> {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  /** The CRC that a record at an offset would be chained to. */
  const chains = new Map([[from.offset, from.chain]]);
  let isAfterBreak = false;
  for (let offset = from.offset; offset + recordHeaderBytes <= bytes.byteLength; ) {
    const size = sizeOfRecord(view, offset);
    if (size !== undefined && offset + size <= bytes.byteLength) {
      const chain = chains.get(offset);
      chains.delete(offset);
      chains.set(offset + size, storedCrc(view, offset));
      const record = chain === undefined ? undefined : decodeRecord(bytes, view, offset, size, chain);
      if (record !== undefined) {
        yield { record, isAfterBreak };
        isAfterBreak = false;
        offset += size;
        continue;
      }
    }
    isAfterBreak = true;
    offset += 8;
  }
}
