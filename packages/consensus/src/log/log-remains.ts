import { join } from 'node:path';
import type { FileSystem, LogEntry, Vote } from '@lic/interfaces';
import { closeQuietly, type FoundRecord, findRecords, readAroundErrors } from '@lic/replication/internal';
import { isNewer } from './log-recovery.ts';
import { segmentName } from './segment-files.ts';
import { decodeSegmentHeader, type SegmentHeader, segmentHeaderBytes } from './segment-header.ts';

/** Consecutive entries of a damaged log. */
export interface Run {
  /** The entry that precedes `entries`. */
  readonly base: { readonly index: number; readonly term: number | undefined };
  readonly entries: LogEntry[];
}

/** Everything that can still be read in a damaged log. */
export interface LogRemains {
  readonly vote: Vote;
  /** In ascending order, without overlaps. */
  readonly runs: readonly Run[];
  /** The highest index that the log is known to have had. */
  readonly lastIndex: number;
}

/**
 * Reads all segments of a damaged log, also beyond the damage and on both sides of a missing segment. It writes nothing.
 * Throws the file system's errors, except for unreadable sectors.
 */
export async function readRemains(
  fileSystem: FileSystem,
  directory: string,
  numbers: readonly number[],
): Promise<LogRemains> {
  const remains = new Remains();
  for (const number of numbers) {
    const file = await fileSystem.open(join(directory, segmentName(number)), 'read');
    try {
      const bytes = new Uint8Array(await file.sizeBytes());
      await readAroundErrors(file, bytes, 0);
      remains.addSegment(number, bytes);
    } finally {
      await closeQuietly(file);
    }
  }
  return { vote: remains.vote, runs: remains.runs, lastIndex: remains.lastIndex };
}

class Remains {
  vote: Vote = { term: 0, votedFor: null };
  runs: Run[] = [];
  /** The highest index that a header or a footer has named. */
  #namedIndex = 0;
  /** The last footer. */
  #end = { batch: 0, chain: 0 };
  /** Whether a record may be missing since the last entry. */
  #isBroken = false;

  get lastIndex(): number {
    return Math.max(this.#namedIndex, lastIndexOf(this.runs.at(-1)));
  }

  addSegment(number: number, bytes: Uint8Array): void {
    const decoded = decodeSegmentHeader(bytes.slice(0, segmentHeaderBytes));
    const valid = decoded !== undefined && 'header' in decoded ? decoded : undefined;
    if (valid !== undefined && this.#isForeign(number, valid.header)) return;
    if (valid === undefined) this.#isBroken = true;
    else this.#begin(valid.header);
    // Records count only once a footer follows them.
    let pending: FoundRecord[] = [];
    for (const found of findRecords(bytes, { offset: segmentHeaderBytes, chain: valid?.crc })) {
      const { record } = found;
      pending.push(found);
      if (record.type !== 'footer') continue;
      // An earlier number belongs to the rest of a failed write, which a shorter batch has overwritten.
      if (record.batch > this.#end.batch) for (const each of pending) this.#add(each);
      pending = [];
    }
  }

  #isForeign(number: number, { segment, batch, chain, isReset }: SegmentHeader): boolean {
    const isOtherChain = !isReset && batch > 0 && batch === this.#end.batch && chain !== this.#end.chain;
    return segment !== number || isOtherChain;
  }

  #begin({ batch, chain, isReset, lastIndex, lastTerm, vote }: SegmentHeader): void {
    if (isNewer(vote, this.vote)) this.vote = vote;
    if (isReset) this.runs = [];
    const isContinued = this.runs.length > 0 && batch === this.#end.batch;
    this.#end = { batch, chain };
    this.#namedIndex = lastIndex;
    if (isContinued) return;
    const term = lastTerm > 0 || lastIndex === 0 ? lastTerm : undefined;
    this.#continueAfter({ index: lastIndex, term }, term);
  }

  #add({ record, isAfterBreak }: FoundRecord): void {
    this.#isBroken ||= isAfterBreak;
    switch (record.type) {
      case 'vote':
        if (isNewer(record.vote, this.vote)) this.vote = record.vote;
        return;
      case 'footer':
        this.#end = { batch: record.batch, chain: record.crc };
        this.#namedIndex = Math.max(this.#namedIndex, record.commitIndex);
        return;
      case 'entry':
        this.#addEntry(record.entry);
    }
  }

  #addEntry(entry: LogEntry): void {
    const index = entry.index - 1;
    const run = this.runs.at(-1);
    const isWithin = run !== undefined && index >= run.base.index && index <= lastIndexOf(run);
    if (isWithin && !this.#isBroken) this.#cutAfter(index);
    // Entries of one term come from one leader, so a predecessor with the entry's term is the right one.
    else this.#continueAfter({ index, term: undefined }, entry.term);
    (this.runs.at(-1) as Run).entries.push(entry);
    this.#namedIndex = Math.min(this.#namedIndex, index);
  }

  /**
   * Makes the last run end at `base`. A missing record may have replaced earlier entries, so a run continues only if its
   * last entry has the term `proof` (Raft's Log Matching Property). Otherwise a new run begins.
   */
  #continueAfter(base: Run['base'], proof: number | undefined): void {
    this.#isBroken = false;
    this.#cutAfter(base.index);
    const run = this.runs.at(-1);
    const term = run?.entries.at(-1)?.term ?? run?.base.term;
    const isContinued = run !== undefined && lastIndexOf(run) === base.index && term !== undefined && term === proof;
    if (!isContinued) this.runs.push({ base, entries: [] });
  }

  #cutAfter(index: number): void {
    while ((this.runs.at(-1)?.base.index ?? 0) > index) this.runs.pop();
    const run = this.runs.at(-1);
    run?.entries.splice(index - run.base.index);
  }
}

function lastIndexOf(run: Run | undefined): number {
  return run === undefined ? 0 : run.base.index + run.entries.length;
}
