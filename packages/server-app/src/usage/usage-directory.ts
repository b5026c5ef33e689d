import type { AddedLine } from '@lic/core';
import { chainStart, hashesOf, readUsageFileName, usageFileName } from '@lic/core/internal';
import { errorCode, type FileSystem, LicError, type OpenFile } from '@lic/interfaces';
import { oldUsageFiles } from './old-files.ts';
import { QuarantinedFiles } from './quarantined-files.ts';
import {
  copyPart,
  type FileLine,
  firstRecordsOf,
  isTornLine,
  linesOf,
  numberOf,
  offsetOf,
  validPartOf,
  writeAll,
} from './record-file.ts';
import { markOf, type UsageMark } from './usage-mark.ts';

/** Consecutive lines of the record. */
export interface UsagePage {
  /** The number of the first record in this directory; 0 if there is none. */
  readonly first: number;
  /** The number of the last record. */
  readonly records: number;
  /** From the requested record on; none if it is not in this directory. */
  readonly lines: readonly string[];
}

/** A page ends with the line that exceeds this many characters. */
const pageCharsMax = 256 * 1024;
/** For how many readers the offset of the next line is cached. */
const offsetsMax = 16;
const unfinished = 'unfinished.tmp';

interface RecordFile {
  readonly name: string;
  readonly first: number;
}

/**
 * The files of the usage record. The name of each has the number of its first record. Records that are damaged, or turn
 * out to belong to another log, are quarantined under another name, never deleted.
 */
export class UsageDirectory {
  readonly quarantine: QuarantinedFiles;
  readonly #fileSystem: FileSystem;
  readonly #path: string;
  #files: readonly RecordFile[] = [];
  #writing: OpenFile | undefined;
  #bytes = 0;
  /** A sync of the newest file has failed, so it is not known how much of it is on disk. */
  #isDoubtful = false;
  #records = 0;
  #hash = chainStart;
  #isSkipping = false;
  /** The last record at the time when the directory was opened. */
  found: UsageMark | undefined;
  readonly #offsets = new Map<number, { readonly name: string; readonly at: number }>();

  constructor(fileSystem: FileSystem, path: string) {
    this.#fileSystem = fileSystem;
    this.#path = path;
    this.quarantine = new QuarantinedFiles(fileSystem, path);
  }

  /** The number of the last record; 0: none. */
  get records(): number {
    return this.#records;
  }

  /** The hash of the last record. */
  get hash(): string {
    return this.#hash;
  }

  /** The number of the first record; 0: none. */
  get first(): number {
    return this.#files[0]?.first ?? 0;
  }

  /** The number of the first record in the file that contains record `n`. */
  startOf(n: number): number {
    return this.#files.findLast(({ first }) => first <= n)?.first ?? this.first;
  }

  /** Continues at record `n`, since no server has the records in between. That record begins a new file. */
  skipTo(n: number): void {
    this.#records = n - 1;
    this.#hash = '';
    this.#isSkipping = true;
  }

  /**
   * Finds the end of the record, and cuts the newest file off at its first damaged line. May be repeated, as after a
   * failed {@link UsageDirectory.cut}.
   */
  async open(): Promise<void> {
    await this.#close();
    this.#offsets.clear();
    await this.#fileSystem.makeFolder(this.#path);
    const names = await this.#fileSystem.list(this.#path);
    this.#files = names
      .sort()
      .flatMap((name) => {
        const first = readUsageFileName(name)?.first;
        return first === undefined ? [] : [{ name, first }];
      })
      .sort((a, b) => a.first - b.first);
    await this.quarantine.refresh();
    await this.#findEnd();
  }

  /** Appends lines. They are durable after {@link UsageDirectory.sync}. */
  async append(lines: readonly AddedLine[]): Promise<void> {
    for (let from = 0; from < lines.length; ) {
      let to = from + 1;
      while (to < lines.length && lines[to]!.file === undefined) to++;
      await this.#appendToOne(lines.slice(from, to));
      from = to;
    }
  }

  async sync(): Promise<void> {
    const newest = this.#files.at(-1);
    if (newest === undefined) return;
    if (this.#isDoubtful) await this.#keepPart(newest, this.#bytes);
    const file = await this.#open(newest);
    try {
      await file.sync();
    } catch (error) {
      this.#isDoubtful = true;
      throw error;
    }
  }

  /**
   * Reads a page of lines that begins with this record. If its file was removed, throws `USAGE_FILE_GONE`, whose
   * `details.next` is the first record of the next file, if there is one.
   */
  async read(from: number): Promise<UsagePage> {
    const lines: string[] = [];
    let chars = 0;
    const { first, records } = this;
    if (from < first || from > records) return { first, records, lines };
    try {
      for await (const { text } of this.#linesFrom(from)) {
        lines.push(text);
        chars += text.length;
        if (chars >= pageCharsMax) break;
      }
    } catch (error) {
      if (errorCode(error) !== 'ENOENT') throw error;
      if (lines.length === 0) throw this.#fileGone(from);
    }
    return { first, records, lines };
  }

  /** Quarantines record `n` and all later records: they don't belong to the log's record. */
  async cut(n: number): Promise<void> {
    let at = 0;
    for await (const line of this.#linesFrom(n)) {
      at = line.fromByte;
      break;
    }
    const kept = this.#files.filter(({ first }) => first < n);
    const gone = this.#files.filter(({ first }) => first >= n);
    const last = kept.at(-1);
    await this.#close();
    this.#offsets.clear();
    for (const { name } of gone) await this.quarantine.move(name);
    if (last !== undefined && at > 0) {
      await this.quarantine.copy(last.name);
      await this.#keepPart(last, at);
    }
    this.#files = kept;
    await this.#findEnd();
  }

  /** Deletes files that are older than this many days, but never the newest. Returns their number. */
  async deleteOld(nowMs: number, keepDays: number): Promise<number> {
    const names = this.#files.map(({ name }) => name);
    if (oldUsageFiles(names, { nowMs, keepDays }).length === 0) return 0;
    const firstRecords = await firstRecordsOf(this.#fileSystem, this.#path, names);
    const old = oldUsageFiles(names, { nowMs, keepDays, firstRecords });
    for (const name of old) {
      await this.#fileSystem.remove(this.#pathOf(name));
      this.#files = this.#files.slice(1);
    }
    return old.length;
  }

  async close(): Promise<void> {
    await this.#close();
  }

  #fileGone(n: number): LicError {
    const next = this.#files.find(({ first }) => first > n)?.first;
    const message = `The file with usage record ${n} is no longer in ${this.#path}.`;
    return new LicError('USAGE_FILE_GONE', message, { details: next === undefined ? {} : { next } });
  }

  async #appendToOne(lines: readonly AddedLine[]): Promise<void> {
    const [first, last] = [lines[0]!, lines.at(-1)!];
    // After missing records a file may begin in the middle of a day.
    if (first.file !== undefined || this.#files.length === 0 || this.#isSkipping)
      await this.#begin(first.file ?? usageFileName(first.n, markOf(first.line)?.atMs ?? 0), first.n);
    const file = await this.#open(this.#files.at(-1)!);
    const bytes = new TextEncoder().encode(lines.map(({ line }) => `${line}\n`).join(''));
    await writeAll(file, bytes, this.#bytes);
    this.#bytes += bytes.length;
    this.#records = last.n;
    this.#hash = hashesOf('', last.line)!.found;
  }

  /** Syncs a file before the next one begins, so that only the newest can have an incomplete end. */
  async #begin(name: string, first: number): Promise<void> {
    await this.sync();
    await this.#close();
    this.#writing = await this.#fileSystem.open(this.#pathOf(name), 'replace');
    await this.#fileSystem.syncFolder(this.#path);
    this.#files = [...this.#files, { name, first }];
    this.#bytes = 0;
    this.#isSkipping = false;
  }

  async #findEnd(): Promise<void> {
    this.#isSkipping = false;
    this.#records = 0;
    this.#hash = chainStart;
    this.#bytes = 0;
    for (let file = this.#files.at(-1); file !== undefined; file = this.#files.at(-1)) {
      const { last, bytes, sizeBytes, isDamaged } = await this.#examine(file);
      if (last !== undefined) {
        if (isDamaged) await this.quarantine.copy(file.name);
        if (bytes < sizeBytes) await this.#keepPart(file, bytes);
        this.#records = last.n;
        this.#hash = last.hash;
        this.found ??= markOf(last.text);
        this.#bytes = bytes;
        return;
      }
      if (isDamaged) await this.quarantine.move(file.name);
      else await this.#fileSystem.remove(this.#pathOf(file.name));
      this.#files = this.#files.slice(0, -1);
    }
  }

  /** `isDamaged`: more than an interrupted write follows the valid part. */
  async #examine({ name, first }: RecordFile) {
    const reading = await this.#fileSystem.open(this.#pathOf(name), 'read');
    try {
      const part = await validPartOf(reading, first);
      return { ...part, isDamaged: !(await isTornLine(reading, part.bytes)) };
    } finally {
      await reading.close();
    }
  }

  /** Shortens a file by replacing it. */
  async #keepPart({ name }: RecordFile, bytes: number): Promise<void> {
    await this.#close();
    await copyPart(this.#fileSystem, { from: this.#pathOf(name), to: this.#pathOf(unfinished), bytes });
    await this.#fileSystem.rename(this.#pathOf(unfinished), this.#pathOf(name));
    await this.#fileSystem.syncFolder(this.#path);
    this.#isDoubtful = false;
  }

  async *#linesFrom(n: number): AsyncGenerator<FileLine> {
    const index = this.#files.findLastIndex(({ first }) => first <= n);
    for (const [at, file] of this.#files.slice(Math.max(index, 0)).entries())
      yield* this.#linesIn(file, at === 0 ? n : file.first);
  }

  async *#linesIn(file: RecordFile, n: number): AsyncGenerator<FileLine> {
    const endByte = file === this.#files.at(-1) ? this.#bytes : await this.#sizeOf(file);
    const known = this.#offsets.get(n);
    const reading = await this.#openToRead(file);
    try {
      let fromByte = 0;
      if (known?.name === file.name) fromByte = known.at;
      else if (n > file.first) fromByte = await offsetOf(reading, n, endByte);
      for await (const line of linesOf(reading, fromByte, endByte)) {
        this.#remember(numberOf(line.text) + 1, file.name, line.toByte);
        yield line;
      }
    } finally {
      await reading.close();
    }
  }

  /** If the newest file was removed or replaced, only the descriptor that writes it still leads to its records. */
  async #openToRead(file: RecordFile): Promise<Pick<OpenFile, 'read' | 'close'>> {
    const path = this.#pathOf(file.name);
    const writing = file === this.#files.at(-1) ? this.#writing : undefined;
    if (writing?.isAt === undefined || (await writing.isAt(path))) return this.#fileSystem.open(path, 'read');
    return {
      read: (...args) =>
        this.#writing === writing ? writing.read(...args) : Promise.reject(this.#fileGone(file.first)),
      close: () => Promise.resolve(),
    };
  }

  #remember(n: number, name: string, at: number): void {
    this.#offsets.delete(n - 1);
    this.#offsets.set(n, { name, at });
    if (this.#offsets.size > offsetsMax) this.#offsets.delete(this.#offsets.keys().next().value as number);
  }

  async #open({ name }: RecordFile): Promise<OpenFile> {
    this.#writing ??= await this.#fileSystem.open(this.#pathOf(name), 'update');
    return this.#writing;
  }

  async #close(): Promise<void> {
    const writing = this.#writing;
    this.#writing = undefined;
    await writing?.close();
  }

  async #sizeOf({ name }: RecordFile): Promise<number> {
    const file = await this.#fileSystem.open(this.#pathOf(name), 'read');
    try {
      return await file.sizeBytes();
    } finally {
      await file.close();
    }
  }

  #pathOf(name: string): string {
    return `${this.#path}/${name}`;
  }
}
