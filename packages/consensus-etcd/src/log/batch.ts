import { crc32 } from 'node:zlib';
import { type ConfiguredMember, LicError, type LogEntry } from '@lic/interfaces';

/** An entry that has no index yet. */
export type NewEntry = Pick<LogEntry, 'kind' | 'data'>;

/** Keyed by their number in etcd. */
const kinds = ['command', 'noop', 'config'] as const;
const format = 1;
/** Format, term. */
const headBytes = 9;
/** Kind, length. */
const entryHeadBytes = 5;
const crcBytes = 4;

/**
 * Encodes the entries of one transaction, which etcd keeps under one key: format (1 byte), term (8), then kind (1),
 * length (4) and data of each entry, and a CRC-32 of all that.
 */
export function encodeBatch(term: number, entries: readonly NewEntry[]): Buffer {
  const length = entries.reduce((sum, { data }) => sum + entryHeadBytes + data.length, headBytes) + crcBytes;
  const bytes = Buffer.allocUnsafe(length);
  bytes[0] = format;
  bytes.writeBigUInt64BE(BigInt(term), 1);
  let at = headBytes;
  for (const { kind, data } of entries) {
    bytes[at] = kinds.indexOf(kind);
    bytes.writeUInt32BE(data.length, at + 1);
    bytes.set(data, at + entryHeadBytes);
    at += entryHeadBytes + data.length;
  }
  bytes.writeUInt32BE(crc32(bytes.subarray(0, at)), at);
  return bytes;
}

/** Decodes a batch whose first entry is at `first`. Throws `LOG_DAMAGED`. */
export function decodeBatch(first: number, bytes: Buffer): readonly LogEntry[] {
  const end = bytes.length - crcBytes;
  if (end < headBytes || crc32(bytes.subarray(0, end)) !== bytes.readUInt32BE(end))
    throw damaged(first, 'checksum mismatch');
  if (bytes[0] !== format)
    throw damaged(first, `it uses format ${bytes[0]}, but this version supports format ${format}`);
  const term = Number(bytes.readBigUInt64BE(1));
  const entries: LogEntry[] = [];
  for (let at = headBytes; at < end; ) {
    const kind = kinds[bytes[at]!];
    const from = at + entryHeadBytes;
    at = from + bytes.readUInt32BE(at + 1);
    if (kind === undefined || at > end) throw damaged(first, 'it contains an entry that this version does not support');
    entries.push({ index: first + entries.length, term, kind, data: bytes.subarray(from, at) });
  }
  if (entries.length === 0) throw damaged(first, 'it has no entries');
  return entries;
}

/** Encodes the members that a `config` entry puts into effect. */
export function encodeMembers(members: readonly ConfiguredMember[]): Buffer {
  return Buffer.from(JSON.stringify(members.map(({ id, incarnation, voter }) => ({ id, incarnation, voter }))));
}

export function decodeMembers(data: Uint8Array): readonly ConfiguredMember[] {
  return JSON.parse(Buffer.from(data).toString()) as readonly ConfiguredMember[];
}

function damaged(first: number, what: string): LicError {
  return new LicError('LOG_DAMAGED', `The batch that starts at entry ${first} in etcd can't be read: ${what}.`);
}
