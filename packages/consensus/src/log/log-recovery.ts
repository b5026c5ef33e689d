import { join } from 'node:path';
import type { FileSystem, LogEntry, OpenFile, StoreDamage, Vote } from '@lic/interfaces';
import {
  type BatchRecord,
  closeQuietly,
  isUnreadable,
  type ReadFailure,
  readFully,
  recordHeaderBytes,
  type SegmentEnd,
  type SegmentRest,
  scanBatches,
  scanRest,
} from '@lic/replication/internal';
import { segmentName } from './segment-files.ts';
import { decodeSegmentHeader, formatVersion, type SegmentHeader, segmentHeaderBytes } from './segment-header.ts';
import { storeVersion } from './store-errors.ts';
import { rewriteTail } from './tail-rewrite.ts';

/** A segment that holds part of the log. */
export interface UsedSegment {
  readonly number: number;
  /** The highest index among the segment's entries that were not replaced later. */
  lastIndex: number;
}

/** Where the log continues. */
export interface LogTail {
  readonly segment: number;
  readonly sizeBytes: number;
  readonly offset: number;
  readonly batch: number;
  readonly chain: number;
  readonly isSealed: boolean;
}

export interface RecoveredLog {
  readonly vote: Vote;
  /** The entry that precedes `entries`. Its term is unknown if it was replaced and then compacted. */
  readonly base: { readonly index: number; readonly term: number | undefined };
  readonly entries: LogEntry[];
  /** The highest index that a footer or the last seal calls committed, or 0. */
  readonly commitIndex: number;
  readonly damage: StoreDamage | undefined;
  /** The segments in use, in ascending order. The log continues in the last one. */
  readonly segments: readonly UsedSegment[];
  /** The position at which the log continues. Undefined if nothing was ever written, or if the log is damaged. */
  readonly tail: LogTail | undefined;
  /** A segment after the tail that was prepared but never used. */
  readonly preparedSegment: number | undefined;
  /** Segments without live records. */
  readonly obsolete: readonly number[];
}

interface Candidate {
  readonly number: number;
  readonly name: string;
  readonly file: OpenFile;
  readonly sizeBytes: number;
  readonly header: SegmentHeader | undefined;
  readonly crc: number;
  /** Whether the file has a valid header that belongs to another segment. */
  readonly isMisplaced: boolean;
  /** The error, if the file's header can't be read. */
  readonly unreadable: ReadFailure | undefined;
}

/**
 * Reads all segments in the order of their numbers, and tells the end of the log from damage. An invalid batch is a
 * torn tail, which is cut off, unless something after it (the footer of the next batch, a seal, the header of the next
 * segment) proves that it was synced. `beforeCut` is awaited before a torn tail is touched. The remaining log is
 * durable when this resolves. Throws `STORE_VERSION`.
 */
export async function recoverLog(
  fileSystem: FileSystem,
  directory: string,
  { numbers, beforeCut }: { readonly numbers: readonly number[]; readonly beforeCut: () => Promise<void> },
): Promise<RecoveredLog> {
  const firstLive = startOfLastRun(numbers);
  const recovery = await readSegments(fileSystem, directory, numbers.slice(firstLive));
  const { vote, base, entries, commitIndex, damage, segments } = recovery;
  let { tail, preparedSegment } = recovery;
  if (damage === undefined && recovery.isTorn) await beforeCut();
  if (damage === undefined && tail !== undefined && !tail.isSealed) {
    const { segment: number, sizeBytes, offset } = tail;
    // The prepared segment is not used up if another follows it: after the gap, that one would count as the whole log.
    const spareSegment = recovery.obsolete.length === 0 ? preparedSegment : undefined;
    const settled = await rewriteTail(fileSystem, directory, { number, sizeBytes, offset, spareSegment });
    tail = { ...tail, sizeBytes: settled };
    if (spareSegment !== undefined) preparedSegment = undefined;
  }
  return {
    vote,
    base,
    entries,
    commitIndex,
    damage,
    segments,
    tail,
    preparedSegment,
    obsolete: [...numbers.slice(0, firstLive), ...recovery.obsolete],
  };
}

/** The entries that {@link recoverLog} would find. It writes nothing. Throws `STORE_VERSION`. */
export async function readEntries(
  fileSystem: FileSystem,
  directory: string,
  numbers: readonly number[],
): Promise<readonly LogEntry[]> {
  return (await readSegments(fileSystem, directory, numbers.slice(startOfLastRun(numbers)))).entries;
}

/**
 * The position after the last gap in the segment numbers. The segments before a gap are obsolete if a snapshot covers them;
 * otherwise the log is damaged, and they stay.
 */
function startOfLastRun(numbers: readonly number[]): number {
  const position = numbers.findLastIndex((number, at) => numbers[at - 1] !== number - 1);
  return Math.max(0, position);
}

async function readSegments(fileSystem: FileSystem, directory: string, numbers: readonly number[]): Promise<Recovery> {
  const candidates: Candidate[] = [];
  try {
    for (const number of numbers) candidates.push(await openCandidate(fileSystem, directory, number));
    const recovery = new Recovery();
    await recovery.read(candidates);
    return recovery;
  } finally {
    for (const { file } of candidates) await closeQuietly(file);
  }
}

async function openCandidate(fileSystem: FileSystem, directory: string, number: number): Promise<Candidate> {
  const name = segmentName(number);
  const file = await fileSystem.open(join(directory, name), 'read');
  try {
    return await readCandidate(file, join(directory, name), number);
  } catch (error) {
    await closeQuietly(file);
    throw error;
  }
}

async function readCandidate(file: OpenFile, path: string, number: number): Promise<Candidate> {
  const name = segmentName(number);
  const sizeBytes = await file.sizeBytes();
  const bytes = new Uint8Array(segmentHeaderBytes);
  let unreadable: ReadFailure | undefined;
  const count = await readFully(file, bytes, segmentHeaderBytes, 0).catch((error: unknown) => {
    if (!isUnreadable(error)) throw error;
    unreadable = error;
    return 0;
  });
  const decoded = decodeSegmentHeader(bytes.subarray(0, count));
  if (decoded !== undefined && 'unknownVersion' in decoded)
    throw storeVersion(path, decoded.unknownVersion, formatVersion);
  const header = decoded?.header.segment === number ? decoded.header : undefined;
  const isMisplaced = decoded !== undefined && header === undefined;
  return { number, name, file, sizeBytes, header, crc: decoded?.crc ?? 0, isMisplaced, unreadable };
}

class Recovery {
  vote: Vote = { term: 0, votedFor: null };
  base: RecoveredLog['base'] = { index: 0, term: 0 };
  entries: LogEntry[] = [];
  commitIndex = 0;
  damage: StoreDamage | undefined;
  segments: UsedSegment[] = [];
  tail: LogTail | undefined;
  rest: SegmentRest | undefined;
  preparedSegment: number | undefined;
  obsolete: number[] = [];
  /** Whether parts of a batch follow the last valid one. */
  isTorn = false;
  /** The name of the file that is being read. */
  #reading = '';
  /** The offset of the first invalid record, if it is in the first batch of a segment whose header fits. */
  #brokenFirstOffset: number | undefined;

  /** Reads the segments. Unreadable bytes count as damage, since they may have been synced. */
  async read(candidates: readonly Candidate[]): Promise<void> {
    try {
      await this.#read(candidates);
    } catch (error) {
      if (!isUnreadable(error)) throw error;
      this.damage = { file: this.#reading, offset: error.offset, what: `It can't be read: ${error.message}.` };
    }
  }

  async #read(candidates: readonly Candidate[]): Promise<void> {
    if (candidates.length === 0) return;
    let end: SegmentEnd | undefined;
    let position = 0;
    for (; position < candidates.length; position++) {
      const candidate = candidates[position] as Candidate;
      const { header } = candidate;
      this.#reading = candidate.name;
      if (header === undefined || isCutOff(candidate)) break;
      if (end !== undefined && (header.batch !== end.batch || header.chain !== end.chain)) break;
      const next: SegmentEnd = await this.#readSegment(candidate, header);
      if (this.damage !== undefined) return;
      // A header without a complete batch was never synced, so it is ignored.
      if (next.batch === header.batch) {
        this.#brokenFirstOffset = next.brokenOffset;
        break;
      }
      end = next;
    }
    await this.#checkTail(candidates, position, end);
  }

  async #readSegment(candidate: Candidate, header: SegmentHeader): Promise<SegmentEnd> {
    const isFirst = this.segments.length === 0;
    let isBegun = false;
    let position = segmentHeaderBytes;
    const used: UsedSegment = { number: candidate.number, lastIndex: 0 };
    const from = { offset: segmentHeaderBytes, batch: header.batch, chain: candidate.crc };
    const end = await scanBatches(candidate.file, from, (records, commitIndex) => {
      if (!isBegun) {
        isBegun = true;
        this.segments.push(used);
        if (isFirst || header.isReset) {
          const isKnown = header.lastTerm > 0 || header.lastIndex === 0;
          this.base = { index: header.lastIndex, term: isKnown ? header.lastTerm : undefined };
          this.entries = [];
          for (const segment of this.segments) segment.lastIndex = 0;
        }
        if (isFirst) this.vote = header.vote;
      }
      for (const record of records) {
        if (!this.#apply(record, used))
          this.damage ??= {
            file: candidate.name,
            offset: position,
            what: `Entry ${record.type === 'entry' ? record.entry.index : 0} does not follow the one before it.`,
          };
        position += record.recordBytes;
      }
      // The footer.
      position += recordHeaderBytes;
      this.commitIndex = Math.max(this.commitIndex, commitIndex);
    });
    return end;
  }

  /** Replays a record. Returns false if its entry would leave a gap, which no store writes. */
  #apply(record: BatchRecord, used: UsedSegment): boolean {
    if (record.type === 'vote') {
      this.vote = record.vote;
      return true;
    }
    const { index } = record.entry;
    // The entries that this one replaced were in segments that are compacted.
    if (index <= this.base.index) this.base = { index: index - 1, term: undefined };
    const position = index - this.base.index - 1;
    if (position > this.entries.length) return false;
    this.entries.length = position;
    // Only a version that ignores the commit index replaces a committed entry.
    this.commitIndex = Math.min(this.commitIndex, index - 1);
    for (const segment of this.segments) segment.lastIndex = Math.min(segment.lastIndex, index - 1);
    this.entries.push(record.entry);
    used.lastIndex = index;
    return true;
  }

  /** Decides whether anything after the last valid batch was synced. `stop` is the first unusable candidate. */
  async #checkTail(candidates: readonly Candidate[], stop: number, end: SegmentEnd | undefined): Promise<void> {
    const last = end === undefined ? undefined : candidates[stop - 1];
    const behind = candidates.slice(stop);
    const batch = end?.batch ?? 0;
    let proven = -1;
    if (last !== undefined && end !== undefined) {
      this.#reading = last.name;
      this.rest = await scanRest(last.file, { number: last.number, offset: end.offset, batch });
      proven = this.rest.provenBatch;
      this.isTorn = end.brokenOffset > end.offset || this.rest.hasNextFooter;
    }
    for (const [position, { file, name, number, header, unreadable }] of behind.entries()) {
      this.#reading = name;
      if (unreadable !== undefined) throw unreadable;
      const rest = await scanRest(file, { number, offset: 0, batch: -1 });
      proven = Math.max(proven, rest.provenBatch);
      this.isTorn ||= rest.isUsed;
      if (position === 0 && !rest.isUsed) this.preparedSegment = number;
      else this.obsolete.push(number);
      if (header !== undefined && isNewer(header.vote, this.vote)) this.vote = header.vote;
    }
    // The only header allowed there is that of a segment whose first batch was torn.
    const isForeign = behind.some(
      ({ header, isMisplaced }) =>
        isMisplaced || (header && (header.batch !== batch || header.chain !== (end?.chain ?? 0))),
    );
    const isHeadless = last === undefined && behind[0]?.number !== 1;
    if (proven > batch || isForeign || isHeadless || behind.some(isCutOff)) {
      this.damage = this.#describeDamage(last, end, behind);
    } else if (last !== undefined && end !== undefined) {
      const { offset, chain } = end;
      const isSealed = this.rest?.isSealed === true;
      this.commitIndex = Math.max(this.commitIndex, this.rest?.commitIndex ?? 0);
      this.tail = { segment: last.number, sizeBytes: last.sizeBytes, offset, batch, chain, isSealed };
    }
  }

  #describeDamage(last: Candidate | undefined, end: SegmentEnd | undefined, behind: readonly Candidate[]): StoreDamage {
    const short = behind.find(isCutOff);
    if (short !== undefined) {
      const expected = short.header === undefined ? `at least ${segmentHeaderBytes}` : `${short.header.sizeBytes}`;
      const what = `The file is truncated: it has ${short.sizeBytes} bytes instead of ${expected}.`;
      return { file: short.name, offset: short.sizeBytes, what };
    }
    const what = 'The record at this offset was written to disk successfully, but is now corrupt.';
    const next = behind[0];
    const provenInLast = Math.max(this.rest?.provenBatch ?? -1, next?.header?.batch ?? -1);
    if (last !== undefined && end !== undefined && provenInLast > end.batch)
      return { file: last.name, offset: end.brokenOffset, what };
    if (next !== undefined && this.#brokenFirstOffset !== undefined)
      return { file: next.name, offset: this.#brokenFirstOffset, what };
    return {
      file: next?.name ?? '',
      offset: 0,
      what: 'The header of this segment is invalid, or the segment before it is missing.',
    };
  }
}

/** Within a term, a server first has no vote, and then casts one. */
export function isNewer(vote: Vote, other: Vote): boolean {
  return vote.term === other.term ? other.votedFor === null : vote.term > other.term;
}

/** Whether a segment was truncated. A segment gets its name only at its full size, so a shorter file is damaged. */
function isCutOff({ sizeBytes, header }: Candidate): boolean {
  return sizeBytes < (header?.sizeBytes ?? segmentHeaderBytes);
}
