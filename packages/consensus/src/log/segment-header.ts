import { crc32 } from 'node:zlib';
import type { Vote } from '@lic/interfaces';
import { getInteger, putInteger } from '@lic/replication/internal';

/** The size of a segment's header, and so the offset of its first record. */
export const segmentHeaderBytes = 4_096;
export const formatVersion = 1;
/** The maximum length of the member id in a vote, which has to fit into the header in UTF-8. */
export const votedForCharactersMax = 1_024;

/** The state of the log when a segment began, so that it can be read without the segments before. */
export interface SegmentHeader {
  readonly segment: number;
  /** The file's size: a shorter file has been cut off. */
  readonly sizeBytes: number;
  /** The last batch of the previous segment. Its mention here proves that it was synced. */
  readonly batch: number;
  /** The CRC of that batch's footer, which chains the segments. */
  readonly chain: number;
  /** The index of the entry that precedes this segment. */
  readonly lastIndex: number;
  /** The term of the entry at `lastIndex`. It is 0 if unknown, because that entry was replaced and then compacted. */
  readonly lastTerm: number;
  /** All earlier segments are obsolete (`resetTo`). */
  readonly isReset: boolean;
  readonly vote: Vote;
}

/** The first bytes of a segment: `lic-log` and a line feed. */
const magic = Uint8Array.of(0x6c, 0x69, 0x63, 0x2d, 0x6c, 0x6f, 0x67, 0x0a);
/**
 * The offsets of the header's fields. Magic, version and CRC (of the 4 096 bytes, its own field zero) keep their places
 * in every future version.
 */
const at = {
  version: 8,
  crc: 12,
  segment: 16,
  sizeBytes: 24,
  batch: 32,
  lastIndex: 40,
  lastTerm: 48,
  isReset: 56,
  chain: 60,
  voteTerm: 64,
  votedForBytes: 72,
  votedFor: 76,
} as const;
const nobody = 0xffff_ffff;

/** Writes the header to the first 4 096 bytes of `bytes`. Returns its CRC, which the first record is chained to. */
export function encodeSegmentHeader(bytes: Uint8Array, header: SegmentHeader): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, segmentHeaderBytes);
  bytes.fill(0, 0, segmentHeaderBytes);
  bytes.set(magic);
  view.setUint32(at.version, formatVersion, true);
  putInteger(view, at.segment, header.segment);
  putInteger(view, at.sizeBytes, header.sizeBytes);
  putInteger(view, at.batch, header.batch);
  putInteger(view, at.lastIndex, header.lastIndex);
  putInteger(view, at.lastTerm, header.lastTerm);
  view.setUint32(at.isReset, header.isReset ? 1 : 0, true);
  view.setUint32(at.chain, header.chain, true);
  putInteger(view, at.voteTerm, header.vote.term);
  const votedFor = header.vote.votedFor === null ? undefined : new TextEncoder().encode(header.vote.votedFor);
  view.setUint32(at.votedForBytes, votedFor?.byteLength ?? nobody, true);
  if (votedFor !== undefined) bytes.set(votedFor, at.votedFor);
  const crc = crc32(bytes.subarray(0, segmentHeaderBytes));
  view.setUint32(at.crc, crc, true);
  return crc;
}

/** Decodes the first 4 096 bytes: a header with its CRC, the number of an unknown version, or undefined. */
export function decodeSegmentHeader(
  bytes: Uint8Array,
): { readonly header: SegmentHeader; readonly crc: number } | { readonly unknownVersion: number } | undefined {
  const copy = bytes.slice(0, segmentHeaderBytes);
  if (copy.byteLength < segmentHeaderBytes || !magic.every((byte, offset) => copy[offset] === byte)) return undefined;
  const view = new DataView(copy.buffer);
  const crc = view.getUint32(at.crc, true);
  view.setUint32(at.crc, 0, true);
  if (crc32(copy) !== crc) return undefined;
  const version = view.getUint32(at.version, true);
  if (version !== formatVersion) return { unknownVersion: version };
  const votedForBytes = view.getUint32(at.votedForBytes, true);
  const votedFor = copy.subarray(at.votedFor, at.votedFor + votedForBytes);
  const header: SegmentHeader = {
    segment: getInteger(view, at.segment),
    sizeBytes: getInteger(view, at.sizeBytes),
    batch: getInteger(view, at.batch),
    lastIndex: getInteger(view, at.lastIndex),
    lastTerm: getInteger(view, at.lastTerm),
    isReset: view.getUint32(at.isReset, true) === 1,
    chain: view.getUint32(at.chain, true),
    vote: {
      term: getInteger(view, at.voteTerm),
      votedFor: votedForBytes === nobody ? null : new TextDecoder().decode(votedFor),
    },
  };
  return { header, crc };
}
