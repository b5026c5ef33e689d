import type { AddedLine, UsageHead } from '@lic/core';
import { hashesOf } from '@lic/core/internal';
import { errorCode, errorMessage, LicError, type Timer } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import type { ServerContext } from '../cluster/replica/context.ts';
import type { UsageOptions } from '../options/server-options.ts';
import { contradicts, fetchMissing } from './missing-records.ts';
import { timeOf } from './record-file.ts';
import { UsageDirectory, type UsagePage } from './usage-directory.ts';
import { markOf, type UsageMark } from './usage-mark.ts';
import { createUsagePeers, type UsagePeers } from './usage-peers.ts';

export interface UsageRecorderParts
  extends Pick<ServerContext, 'runtime' | 'logger' | 'ledger' | 'calls' | 'roster' | 'self'> {
  readonly usage: UsageOptions;
}

/**
 * The most characters of unwritten lines in memory. Beyond this limit the older half is dropped, and later fetched from
 * the other servers.
 */
const waitingCharsMax = 64 * 1024 * 1024;
/**
 * How long lines are batched before they are written, ms. The log has them meanwhile, and answers to clients go first.
 */
const gatherMs = 10;
/** Lines in one write. */
const batchLines = 4_096;
/** The pause before a failed write is repeated, ms. */
const retryMs = 500;
/** Records count as lost once all servers have been asked this many times and none had them. */
const askedMax = 20;
/** How often the directory is listed while quarantined files are reported, ms. */
const quarantineCheckMs = 10_000;

/**
 * Writes the usage record to disk. Lines that `apply` adds are written without a sync, since the log replays them after
 * a crash. They are synced before a snapshot replaces that log ({@link UsageRecorder.keep}). After a snapshot from
 * another server is installed, the records before that snapshot are fetched from a peer, and have to match the ledger's
 * hash.
 */
export class UsageRecorder {
  readonly #parts: UsageRecorderParts;
  readonly #directory: UsageDirectory;
  readonly #peers: UsagePeers;
  /** Lines that are not written yet, oldest first. There is a gap where a snapshot was restored. */
  #waiting: AddedLine[] = [];
  #waitingChars = 0;
  /** The ledger was restored at this record. The directory's records have to lead to it. */
  #anchor: Pick<UsageHead, 'records' | 'hash'> | undefined;
  /** The waiting lines are known to follow the directory's last one. */
  #isJoined = false;
  #isOpen = false;
  #isClosed = false;
  #work: Promise<void> | undefined;
  /** There is more to do since the current run began. */
  #isMoreToDo = false;
  #retry: Timer | undefined;
  #gathering: Timer | undefined;
  #quarantineCheck: Timer | undefined;
  /** The quarantined files that have been logged. */
  #logged: readonly string[] = [];
  /** The last record that has to be durable, and the last record that is durable. */
  #toSync = 0;
  #synced = 0;
  #trouble: string | null = null;
  #isMissing = false;
  #asked = 0;
  /** A file has begun since old ones were last deleted. */
  #isDeletionDue = false;
  #onOpened: (() => void) | undefined;

  constructor(parts: UsageRecorderParts) {
    this.#parts = parts;
    this.#peers = createUsagePeers(parts, (from) => this.read(from));
    this.#directory = new UsageDirectory(parts.usage.fileSystem, parts.usage.folder);
  }

  /** Called within `apply`. */
  add(lines: readonly AddedLine[]): void {
    if (lines.length === 0) return;
    for (const line of lines) {
      this.#waiting.push(line);
      this.#waitingChars += line.line.length;
    }
    // A single server could not fetch them again.
    if (this.#waitingChars > waitingCharsMax && this.#peers.others().length > 0)
      this.#drop(Math.ceil(this.#waiting.length / 2));
    this.#gathering ??= this.#parts.runtime.setTimer(gatherMs, () => this.#begin());
  }

  /** The ledger was restored from a snapshot. */
  restored(): void {
    const { records, hash } = this.#parts.ledger.usage();
    this.#anchor = { records, hash };
    this.#begin();
  }

  /**
   * Resolves once all records of the ledger are on disk, or are known to be at other servers, so that the log is not
   * needed for them. Rejects if the disk fails.
   */
  async keep(): Promise<void> {
    const { records } = this.#parts.ledger.usage();
    while (this.#synced < records && !this.#isClosed) {
      this.#toSync = Math.max(this.#toSync, records);
      this.#begin();
      await this.#work;
      if (this.#trouble !== null) throw new LicError('USAGE_RECORD_BEHIND', this.#trouble, { retryable: true });
      if (this.#isMissing) return;
    }
  }

  /**
   * The hash of one of the ledger's records. Null: the record was deleted or lost. Undefined: it is not available yet.
   */
  async hashOf(n: number): Promise<string | null | undefined> {
    // The files may still have other records under the numbers of the unwritten lines.
    const isWritten = n <= this.#directory.records && n < (this.#waiting[0]?.n ?? Number.POSITIVE_INFINITY);
    if (!this.#isOpen || this.#anchor !== undefined || !isWritten) return undefined;
    const mark = markOf((await this.#directory.read(n)).lines[0] ?? '');
    return mark?.records === n ? mark.hash : null;
  }

  /** Deletes old files now, as `keepDays` does when a file begins. Returns their number. */
  async deleteOld(nowMs: number, keepDays: number): Promise<number> {
    // Otherwise a crash could leave nothing but an empty file.
    await this.keep();
    return this.#isClosed || this.#isStepProvisional ? 0 : this.#directory.deleteOld(nowMs, keepDays);
  }

  /** Writes the waiting lines, and returns the range of the files, also if no command has been applied in this run. */
  async open(): Promise<UsagePage> {
    this.#begin();
    await this.#work;
    return this.read(this.#directory.records + 1);
  }

  /** Opens the files, and returns the last record that they had before this run. It waits while the disk fails. */
  async lastBeforeRun(): Promise<UsageMark | undefined> {
    if (!this.#isOpen)
      await new Promise<void>((resolve) => {
        this.#onOpened = resolve;
        this.#begin();
      });
    // A single server fetches nothing, so it begins to serve with its files at rest.
    while (this.#work !== undefined && this.#peers.others().length === 0) await this.#work;
    return this.#directory.found;
  }

  /** Reads records from this one on. */
  async read(from: number): Promise<UsagePage> {
    if (!this.#isOpen) throw new LicError('NOT_READY', 'The usage record is not open yet.', { retryable: true });
    return this.#directory.read(from);
  }

  notices(): readonly Notice[] {
    return [...this.#writingNotices(), ...this.#directory.quarantine.notices()];
  }

  #writingNotices(): readonly Notice[] {
    if (this.#trouble !== null) return [notice('USAGE_NOT_WRITTEN', this.#trouble)];
    if (!this.#isMissing) return [];
    return [
      notice(
        'USAGE_INCOMPLETE',
        `This server has ${this.#directory.records} of ${this.#parts.ledger.usage().records} usage records, and is fetching the rest from the other servers.`,
      ),
    ];
  }

  /** Writes the waiting lines if that is possible immediately, and closes the directory. */
  async close(): Promise<void> {
    if (this.#gathering !== undefined) this.#begin();
    this.#isClosed = true;
    this.#retry?.cancel();
    this.#quarantineCheck?.cancel();
    await this.#work;
    await this.#directory.close().catch(() => {});
  }

  #begin(): void {
    this.#gathering?.cancel();
    this.#gathering = undefined;
    this.#isMoreToDo = true;
    if (this.#work !== undefined || this.#retry !== undefined || this.#isClosed) return;
    this.#isMoreToDo = false;
    this.#work = this.#run().then(() => {
      this.#work = undefined;
      this.#watchQuarantine();
      if (this.#isMoreToDo) this.#begin();
    });
  }

  async #run(): Promise<void> {
    try {
      if (!this.#isOpen) await this.#open();
      this.#isOpen = true;
      while (await this.#step()) this.#trouble = null;
      this.#trouble = null;
    } catch (error) {
      const why = `The usage record can't be written: ${errorMessage(error)} Seats are still granted, and the write will be retried.`;
      if (this.#trouble === null)
        this.#parts.logger.warn('cannot write the usage record yet', { code: errorCode(error), why });
      this.#trouble = why;
      this.#later();
    }
  }

  /** Logs new files, and ends the notice once an administrator has moved them away. */
  #watchQuarantine(): void {
    const { quarantine } = this.#directory;
    if (quarantine.names.length === 0 || this.#isClosed) return;
    const files = quarantine.names.filter((name) => !this.#logged.includes(name));
    if (files.length > 0) this.#parts.logger.warn('usage records were set aside or lost', { files });
    this.#logged = quarantine.names;
    const check = async (): Promise<void> => {
      // The notice stays while the directory can't be listed.
      await quarantine.refresh().catch(() => {});
      this.#quarantineCheck = undefined;
      this.#watchQuarantine();
    };
    this.#quarantineCheck ??= this.#parts.runtime.setTimer(quarantineCheckMs, () => void check(), { keepAlive: false });
  }

  async #open(): Promise<void> {
    await this.#directory.open();
    this.#onOpened?.();
  }

  #later(): void {
    if (this.#isClosed) return;
    this.#retry = this.#parts.runtime.setTimer(retryMs, () => {
      this.#retry = undefined;
      this.#begin();
    });
  }

  /** Returns whether there may be more to do. */
  async #step(): Promise<boolean> {
    const directory = this.#directory;
    if (this.#toSync > this.#synced && directory.records >= this.#toSync) {
      const { records } = directory;
      await directory.sync();
      this.#synced = records;
    }
    const anchor = this.#anchor;
    const next = this.#waiting[0];
    if (anchor !== undefined && anchor.records <= directory.records) {
      if (await this.#isAt(anchor)) this.#anchor = undefined;
      else await this.#quarantineFrom(directory.startOf(anchor.records));
      return true;
    }
    const wanted = next?.n ?? (anchor === undefined ? 0 : anchor.records + 1);
    if (wanted > directory.records + 1) return !this.#isClosed && this.#fetch(wanted);
    this.#isMissing = false;
    if (next === undefined) return this.#toSync > this.#synced && directory.records >= this.#toSync;
    if (next.n <= directory.records) await this.#compare(next.n);
    else await this.#write(next);
    return true;
  }

  async #isAt({ records, hash }: Pick<UsageHead, 'records' | 'hash'>): Promise<boolean> {
    if (records === this.#directory.records) return hash === this.#directory.hash;
    if (records < this.#directory.first) return true;
    return !contradicts((await this.#directory.read(records)).lines, { records, hash });
  }

  /**
   * Drops lines that the log has replayed and the directory has. Where the log has lost entries, its new lines replace
   * those of the directory.
   */
  async #compare(from: number): Promise<void> {
    const { first, lines } = await this.#directory.read(from);
    if (from < first) {
      this.#drop(Math.min(first - from, this.#waiting.length));
      return;
    }
    let same = 0;
    while (same < lines.length && this.#waiting[same]?.line === lines[same]) same++;
    const isOther = same < lines.length && same < this.#waiting.length;
    this.#drop(same);
    if (isOther) await this.#quarantineFrom(from + same);
    else if (same === 0) throw new LicError('USAGE_RECORD_UNREADABLE', `Record ${from} can't be read.`);
  }

  async #write(next: AddedLine): Promise<void> {
    const directory = this.#directory;
    if (!this.#isJoined && directory.records > 0) {
      const hashes = hashesOf(directory.hash, next.line);
      if (hashes?.found !== hashes?.expected) return this.#quarantineFrom(directory.startOf(directory.records));
    }
    this.#isJoined = true;
    // A snapshot may have been restored between two of the waiting lines.
    let count = 1;
    while (count < batchLines && this.#waiting[count]?.n === next.n + count) count++;
    const lines = this.#waiting.slice(0, count);
    await directory.append(lines);
    this.#drop(count);
    const { keepDays } = this.#parts.usage;
    this.#isDeletionDue ||= lines.some(({ file }) => file !== undefined);
    if (keepDays === undefined || !this.#isDeletionDue || this.#isStepProvisional) return;
    this.#isDeletionDue = false;
    await directory.deleteOld(timeOf(lines.at(-1)!.line), keepDays);
  }

  get #isStepProvisional(): boolean {
    return this.#parts.ledger.summary().timeSteps.provisional !== null;
  }

  /** Quarantines the directory's records from record `n` on, since they don't lead to the ledger's last record. */
  async #quarantineFrom(n: number): Promise<void> {
    this.#parts.logger.warn('setting aside usage records that are no longer in the log', { from: n });
    this.#isJoined = false;
    this.#synced = 0;
    // If this fails half-way, the directory has to be read again.
    this.#isOpen = false;
    await this.#directory.cut(n);
    this.#isOpen = true;
  }

  /** Fetches the missing records before `wanted`. */
  async #fetch(wanted: number): Promise<boolean> {
    this.#isMissing = true;
    this.#isJoined = false;
    const fetched = await fetchMissing(this.#directory, this.#peers);
    const isAlone = this.#peers.others().length === 0;
    if (fetched === 'changed') {
      // The log can't replay these records, and the peers may be lost before the next snapshot syncs them.
      this.#toSync = Math.max(this.#toSync, wanted - 1);
      this.#asked = 0;
      return true;
    }
    if (fetched === 'later' || (fetched === 'nowhere' && !isAlone && ++this.#asked <= askedMax)) {
      this.#later();
      return false;
    }
    // All servers have deleted or lost them.
    const next = fetched === 'nowhere' ? wanted : Math.min(fetched.next, wanted);
    this.#parts.logger.warn('usage records are missing on all servers', {
      from: this.#directory.records + 1,
      through: next - 1,
    });
    // A record that merely begins later is what `keepDays` leaves.
    if (fetched === 'nowhere' || this.#directory.records > 0)
      await this.#directory.quarantine.noteLost(this.#directory.records + 1, next - 1);
    this.#asked = 0;
    this.#directory.skipTo(next);
    this.#isJoined = true;
    if (next > (this.#anchor?.records ?? 0)) this.#anchor = undefined;
    return true;
  }

  #drop(count: number): void {
    for (const { line } of this.#waiting.splice(0, count)) this.#waitingChars -= line.length;
  }
}
