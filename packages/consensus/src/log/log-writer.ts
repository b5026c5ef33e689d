import { join } from 'node:path';
import type { FileSystem, LogWrite, OpenFile, Vote } from '@lic/interfaces';
import {
  closeQuietly,
  FileInDoubt,
  payloadBytesMax,
  RecordEncoder,
  recordBytes,
  recordHeaderBytes,
  sealOffset,
  syncFile,
  WriteFailure,
  writeFully,
} from '@lic/replication/internal';
import type { LogTail, UsedSegment } from './log-recovery.ts';
import { discardingFile, SegmentFiles, segmentName } from './segment-files.ts';
import { encodeSegmentHeader, segmentHeaderBytes, votedForCharactersMax } from './segment-header.ts';
import { storeDetached, storeGap, storeMisuse } from './store-errors.ts';
import { rewriteTail } from './tail-rewrite.ts';

/** The state that each write changes: where the log begins and ends, term and vote. */
export interface LogState {
  readonly vote: Vote;
  /** The index of the entry that precedes the first retained entry. */
  readonly baseIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
}

export interface LogWriterStart {
  readonly fileSystem: FileSystem;
  readonly directory: string;
  readonly segmentBytes: number;
  readonly state: LogState;
  readonly commitIndex: number;
  readonly segments: readonly UsedSegment[];
  readonly tail: LogTail | undefined;
  readonly preparedSegment: number | undefined;
}

interface CurrentSegment {
  readonly number: number;
  file: OpenFile;
  readonly sizeBytes: number;
  /** Where the next batch goes. */
  offset: number;
  chain: number;
  /** Whether the segment has no synced batch yet. Its first batch is written together with the header. */
  isFresh: boolean;
  isSealed: boolean;
  /** A sync failed. The segment's valid part is copied into another file before the next write. */
  isInDoubt: boolean;
}

/** The temporary name of the copy that replaces a segment after a failed sync. */
const movingName = 'log-moved.tmp';

/**
 * Appends batches, each with one write and one sync. Calls must not overlap. Throws the file system's errors, or
 * `STORE_GAP`.
 */
export class LogWriter {
  /** Takes over the file of a segment that is no longer written. */
  retire: (name: string, file: OpenFile) => Promise<void> = (_name, file) => closeQuietly(file);
  #state: LogState;
  readonly #fileSystem: FileSystem;
  readonly #directory: string;
  readonly #files: SegmentFiles;
  readonly #encoder = new RecordEncoder();
  #segments: UsedSegment[];
  #current: CurrentSegment | undefined;
  #batch: number;
  /** The commit index, which every footer and seal carries. */
  #commitIndex: number;
  #hasNewCommit = false;

  private constructor(start: LogWriterStart, current: CurrentSegment | undefined) {
    this.#state = start.state;
    this.#fileSystem = start.fileSystem;
    this.#directory = start.directory;
    this.#files = new SegmentFiles({ ...start, isDetached: () => this.isDetached() });
    this.#segments = start.segments.map((segment) => ({ ...segment }));
    this.#current = current;
    this.#batch = start.tail?.batch ?? 0;
    this.#commitIndex = start.commitIndex;
    this.#files.prepare((start.tail?.segment ?? 0) + 1, start.preparedSegment !== undefined);
  }

  static async begin(start: LogWriterStart): Promise<LogWriter> {
    const { fileSystem, directory, tail } = start;
    if (tail === undefined) return new LogWriter(start, undefined);
    const file = await fileSystem.open(join(directory, segmentName(tail.segment)), 'update');
    const { segment: number, sizeBytes, offset, chain, isSealed } = tail;
    const current = { number, file, sizeBytes, offset, chain, isFresh: false, isSealed, isInDoubt: false };
    // The seal of a process that was killed may be in memory only, and with it the newest commit index.
    if (isSealed && start.commitIndex > 0)
      current.isInDoubt = await file.sync().then(
        () => false,
        () => true,
      );
    return new LogWriter(start, current);
  }

  get state(): LogState {
    return this.#state;
  }

  get isUnsealed(): boolean {
    const current = this.#current;
    return current !== undefined && !current.isFresh && !current.isSealed && !current.isInDoubt;
  }

  /** Whether the commit index has risen since the last footer or seal was encoded. */
  get hasNewCommit(): boolean {
    return this.#hasNewCommit;
  }

  /** The names of the segments that the log needs. */
  get segmentNames(): readonly string[] {
    return this.#segments.map(({ number }) => segmentName(number));
  }

  /** The number of the segment that is being written, or 0. */
  get segment(): number {
    return this.#current?.number ?? 0;
  }

  /** The file of that segment. Undefined if there is none, or if it may lack acknowledged writes. */
  get file(): OpenFile | undefined {
    const current = this.#current;
    return current === undefined || current.isInDoubt || current.file === discardingFile ? undefined : current.file;
  }

  /** Continues in the file that has the current segment's name now, and the same bytes. */
  async reattach(): Promise<void> {
    const current = this.#current as CurrentSegment;
    const before = current.file;
    current.file = await this.#fileSystem.open(join(this.#directory, segmentName(current.number)), 'update');
    await closeQuietly(before);
    await this.#files.prepareAgain();
  }

  /** The names of the open segments whose paths no longer lead to them. It may overlap with other calls. */
  async detachedNames(): Promise<readonly string[]> {
    const names: string[] = [];
    for (const segment of [this.#current, this.#files.prepared]) {
      if (segment?.file.isAt === undefined) continue;
      const name = segmentName(segment.number);
      if (!(await segment.file.isAt(join(this.#directory, name)))) names.push(name);
    }
    return names;
  }

  /**
   * Whether the directory lacks an open segment. No file may be created or removed there then: a directory with new
   * entries, but without the votes, would look complete at the next start.
   */
  async isDetached(): Promise<boolean> {
    return (await this.detachedNames()).length > 0;
  }

  /** Raises the commit index of the next footer or seal. */
  noteCommit(index: number): void {
    if (index <= this.#commitIndex) return;
    this.#commitIndex = index;
    this.#hasNewCommit = true;
    if (this.#current !== undefined) this.#current.isSealed = false;
  }

  /**
   * Returns the state after `write`. Throws `STORE_GAP` if it can't follow `state`, `STORE_MISUSE` if it is too large.
   */
  plan(state: LogState, { vote, entries = [] }: LogWrite): LogState {
    let [from, next] = [state.baseIndex + 1, state.lastIndex + 1];
    for (const { index, data } of entries) {
      if (!(index >= from && index <= next)) throw storeGap(index, from, next);
      if (data.byteLength > payloadBytesMax)
        throw storeMisuse(`Entry ${index} is ${data.byteLength} bytes long; the limit is ${payloadBytesMax}.`);
      from = next = index + 1;
    }
    if ((vote?.votedFor?.length ?? 0) > votedForCharactersMax)
      throw storeMisuse(`The name of a cluster member must not exceed ${votedForCharactersMax} characters.`);
    const last = entries.at(-1);
    return {
      vote: vote ?? state.vote,
      baseIndex: state.baseIndex,
      lastIndex: last?.index ?? state.lastIndex,
      lastTerm: last?.term ?? state.lastTerm,
    };
  }

  /** Makes writes durable. `after` is what {@link LogWriter.plan} returned for the last one. */
  async append(writes: readonly LogWrite[], after: LogState): Promise<void> {
    const bytes = writes.reduce((sum, write) => sum + bytesOfWrite(write), recordHeaderBytes);
    const inPlace = writes.every((write) => write.inPlace === true);
    await this.#commit({ bytes, inPlace }, (encoder) => {
      for (const { vote, entries = [] } of writes) {
        if (vote !== undefined) encoder.vote(vote);
        for (const entry of entries) encoder.entry(entry);
      }
    });
    for (const { entries = [] } of writes) {
      const first = entries[0];
      if (first !== undefined) this.#note(first.index, first.index + entries.length - 1);
    }
    this.#state = after;
  }

  /** Starts the log again after an entry, and removes everything before. */
  async reset(index: number, term: number): Promise<void> {
    const before = this.#state;
    this.#state = { ...before, baseIndex: index, lastIndex: index, lastTerm: term };
    try {
      await this.#commit({ bytes: recordHeaderBytes, isReset: true }, () => {});
    } catch (error) {
      this.#state = before;
      throw error;
    }
    await this.#remove(this.#segments.splice(0, this.#segments.length - 1));
  }

  /** Removes segments all of whose entries are at most `throughIndex`. */
  async compact(throughIndex: number): Promise<void> {
    const kept = this.#segments.findIndex(
      ({ lastIndex }, at) => lastIndex > throughIndex || at === this.#segments.length - 1,
    );
    const dropped = this.#segments.splice(0, Math.max(0, kept));
    const baseIndex = Math.max(this.#state.baseIndex, ...dropped.map(({ lastIndex }) => lastIndex));
    this.#state = { ...this.#state, baseIndex };
    await this.#remove(dropped);
  }

  /**
   * Records that the last batch was synced. Without `sync` the operating system decides when the seal reaches the disk.
   */
  async seal(sync: boolean): Promise<void> {
    const current = this.#current;
    if (current === undefined) return;
    // An earlier seal may still be in memory only.
    if (sync && this.#commitIndex > 0) current.isSealed = false;
    if (!this.isUnsealed) return;
    const at = sealOffset(current.offset, current.sizeBytes);
    this.#encoder.begin(recordHeaderBytes, 0);
    this.#encoder.seal(this.#batch, current.number, this.#takeCommit());
    await writeFully(current.file, this.#encoder.bytes, this.#encoder.lengthBytes, at);
    if (sync) await current.file.sync();
    current.isSealed = !this.#hasNewCommit;
  }

  /** Closes its files. No other call may be in progress. */
  async close(): Promise<void> {
    await this.#files.stop();
    await this.#current?.file.close();
    this.#current = undefined;
  }

  /** Copies the synced part of a file whose last sync failed into a new file. */
  async #move(current: CurrentSegment): Promise<void> {
    const { number, sizeBytes, isFresh } = current;
    const offset = isFresh ? 0 : current.offset;
    if (await this.isDetached()) throw storeDetached(this.#directory);
    await closeQuietly(current.file);
    await rewriteTail(this.#fileSystem, this.#directory, {
      number,
      sizeBytes,
      offset,
      temporaryName: movingName,
    });
    current.file = await this.#fileSystem.open(join(this.#directory, segmentName(number)), 'update');
    current.isInDoubt = current.isSealed = false;
  }

  /** Changes to a new segment if the batch does not fit into the current one, or must be the first of its segment. */
  async #advance(bytes: number, mustBeFresh: boolean): Promise<void> {
    if (this.#current?.isInDoubt) await this.#move(this.#current);
    const current = this.#current;
    // The seal has to fit as well.
    const neededBytes = bytes + recordHeaderBytes;
    if (current?.isFresh) {
      // Segment numbers have no gaps, so this one is used for any batch.
      const large = await this.#files.extend(current, segmentHeaderBytes + neededBytes).catch((error: unknown) => {
        current.isInDoubt = error instanceof FileInDoubt;
        throw error;
      });
      this.#current = { ...current, sizeBytes: large.sizeBytes };
      return;
    }
    if (current !== undefined && !mustBeFresh && current.offset + neededBytes <= current.sizeBytes) return;
    const ready = await this.#files.take(segmentHeaderBytes + neededBytes);
    if (current !== undefined) await this.retire(segmentName(current.number), current.file);
    this.#current = {
      ...ready,
      offset: segmentHeaderBytes,
      chain: current?.chain ?? 0,
      isFresh: true,
      isSealed: false,
      isInDoubt: false,
    };
    this.#files.prepare(ready.number + 1);
  }

  async #commit(
    { bytes, isReset = false, inPlace = false }: { bytes: number; isReset?: boolean; inPlace?: boolean },
    encode: (encoder: RecordEncoder) => void,
  ): Promise<void> {
    await this.#advance(bytes, isReset);
    const current = this.#current as CurrentSegment;
    const encoder = this.#encoder;
    const start = current.isFresh ? 0 : current.offset;
    encoder.begin(current.offset - start + bytes, current.offset - start);
    encoder.chainTo(current.isFresh ? this.#encodeHeader(current, isReset) : current.chain);
    encode(encoder);
    encoder.footer(this.#batch + 1, current.number, this.#takeCommit());
    const chain = encoder.crc;
    const end = start + encoder.lengthBytes;
    try {
      // The footer comes last, so a failed or torn write leaves no valid batch. The next one overwrites it.
      await writeFully(current.file, encoder.bytes, encoder.lengthBytes, start).catch((error: unknown) => {
        throw lacksZerosOnly(encoder, error) ? new FileInDoubt(error) : error;
      });
      await syncFile(current.file, { inPlace });
    } catch (error) {
      current.isInDoubt = error instanceof FileInDoubt;
      throw error;
    }
    this.#batch++;
    if (current.isFresh) this.#segments.push({ number: current.number, lastIndex: 0 });
    Object.assign(current, { offset: end, chain, isFresh: false, isSealed: false });
  }

  #takeCommit(): number {
    this.#hasNewCommit = false;
    return this.#commitIndex;
  }

  #encodeHeader(current: CurrentSegment, isReset: boolean): number {
    const { vote, lastIndex, lastTerm } = this.#state;
    return encodeSegmentHeader(this.#encoder.bytes, {
      segment: current.number,
      sizeBytes: current.sizeBytes,
      batch: this.#batch,
      chain: current.chain,
      lastIndex,
      lastTerm,
      isReset,
      vote,
    });
  }

  /** Records that the current segment has the entries `from` to `to`, which replace those in earlier segments. */
  #note(from: number, to: number): void {
    for (const segment of this.#segments) segment.lastIndex = Math.min(segment.lastIndex, from - 1);
    const last = this.#segments.at(-1);
    if (last !== undefined) last.lastIndex = to;
  }

  #remove(segments: readonly UsedSegment[]): Promise<void> {
    return this.#files.remove(segments.map(({ number }) => number));
  }
}

/** Whether the batch is complete although its write failed: only zeros are missing, and the file was full of them. */
function lacksZerosOnly({ bytes, lengthBytes }: RecordEncoder, error: unknown): boolean {
  return error instanceof WriteFailure && bytes.subarray(error.doneBytes, lengthBytes).every((byte) => byte === 0);
}

/** Upper bound of the bytes that a write takes in a batch. */
export function bytesOfWrite({ vote, entries = [] }: LogWrite): number {
  // A UTF-16 code unit is at most three bytes of UTF-8.
  let bytes = vote === undefined ? 0 : recordBytes(3 * (vote.votedFor?.length ?? 0));
  for (const { data } of entries) bytes += recordBytes(data.byteLength);
  return bytes;
}
