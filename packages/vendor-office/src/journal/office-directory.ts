import { existsSync } from 'node:fs';
import { appendFile, mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { LicError, type Runtime } from '@lic/interfaces';
import { runtime as systemRuntime } from '@lic/runtime';
import { syncDirectory } from '@lic/runtime/internal';
import { CustomerJournals, type JournalScope } from './customer-journals.ts';
import { ifMissing, moveDurably, writeDurably } from './durable-files.ts';
import { type JournalEntry, journalEntrySchema } from './entries.ts';
import { type Journal, journalOf } from './journal.ts';
import { readBytes, readEntries, withLines } from './journal-files.ts';
import { JournalIndex } from './journal-index.ts';
import { catalogName, editionsJournal, journalFor, rootJournal, shardOf, workName } from './layout.ts';
import { acquireLock, type Lock } from './lock.ts';
import { isMigrated, migrationSteps, type Replacement } from './migration.ts';

/** The office's `.gitattributes`: a merge keeps both sides' journal lines, and puts no markers into a license. */
const mergeRules = `${rootJournal} merge=union\n*.lic merge=binary\n`;

/** What one command adds to an office. Either all of it is recorded, or nothing. */
export interface OfficeChange<Result> {
  /** Lines to append to the journal. Without any, nothing is written. */
  readonly entries: readonly JournalEntry[];
  /** The texts of the files that the entries name, by their `file`. */
  readonly files?: Readonly<Record<string, string>>;
  /** The value to which {@link OfficeDirectory.change} resolves. */
  readonly result: Result;
  /** A callback that runs after the entries are recorded, while the lock is still held. */
  readonly afterwards?: () => Promise<void>;
}

/**
 * Low-level access to the journals and files of an {@link Office}.
 *
 * Readers need no lock, because a journal is replaced atomically.
 *
 * A change stages one longer journal first, and then its files. Renaming the journal commits it. So after a crash,
 * staged files beside a staged journal are discarded, and staged files without one are moved into place. Entries for
 * several journals are committed to the root journal, and then moved as in a migration.
 */
export class OfficeDirectory {
  /** The path of the office directory. */
  readonly path: string;
  /** The clocks, timers and randomness that the office uses. */
  readonly runtime: Runtime;
  readonly #staging: string;
  readonly #stagedJournal: string;
  readonly #index: JournalIndex;
  /** The tail of this process's queue of changes. Many contenders for the lock file would starve each other. */
  #lastTurn: Promise<unknown> = Promise.resolve();

  /** Refers to the office at `path`, without reading it yet. `runtime` defaults to the platform's. */
  constructor(path: string, runtime: Runtime = systemRuntime) {
    this.path = path;
    this.runtime = runtime;
    this.#staging = join(path, workName, 'staged');
    this.#stagedJournal = join(this.#staging, rootJournal);
    this.#index = new JournalIndex(path, runtime);
  }

  /** Returns the current time in ISO 8601 and UTC, to the second, for the `at` of an entry. */
  now(): string {
    return `${new Date(this.runtime.now()).toISOString().slice(0, 19)}Z`;
  }

  /** Generates random bytes in hex, for an id or a nonce. */
  randomHex(bytes: number): string {
    return Buffer.from(this.runtime.random(bytes)).toString('hex');
  }

  /**
   * Reads the journal of the customers in `scope`. Without a scope, it reads the whole office into memory.
   *
   * @throws `OFFICE_MISSING` or `JOURNAL_INVALID`.
   */
  async journal(scope?: JournalScope): Promise<Journal> {
    this.assertExists();
    const journal = await this.#read(scope);
    await this.#completeCommitted();
    return journal;
  }

  /** Reads the whole journal in parts, so that it need not fit into memory. Each customer is in one part. */
  async *journalParts(): AsyncGenerator<Journal> {
    this.assertExists();
    if (this.#hasCustomerJournals()) {
      yield* new CustomerJournals(this.path, readEntries(join(this.path, rootJournal))).each();
      await this.#completeCommitted();
    } else yield await this.journal();
  }

  /** Reads a file that an entry of the journal names. */
  readFile(file: string): Promise<string> {
    return readFile(join(this.path, file), 'utf8');
  }

  /**
   * Calls `decide` with the current journal while no other command can change it, and records what it returns. Without
   * a scope, it reads the whole office into memory.
   *
   * @throws `OFFICE_BUSY`, the errors of {@link journal}, and those of `decide`.
   */
  async change<Result>(
    decide: (journal: Journal) => Promise<OfficeChange<Result>>,
    scope?: JournalScope,
  ): Promise<Result> {
    this.assertExists();
    return this.#locked(async (lock) => {
      const change = await decide(await this.#read(scope));
      await this.#append(lock, change);
      await change.afterwards?.();
      return change.result;
    });
  }

  /** Runs `work` under the office's lock with the journals of these customers, and records no entry. */
  exclusively<Result>(work: (journal: Journal) => Promise<Result>, ...customers: string[]): Promise<Result> {
    return this.change(async (journal) => ({ entries: [], result: await work(journal) }), { customers });
  }

  /** Gives each customer a journal, and returns whether anything was left to do. Throws as {@link change} does. */
  async migrate(): Promise<boolean> {
    this.assertExists();
    return this.#locked(async (lock) => {
      await this.addMergeRules();
      return this.#moveRootLines(lock);
    });
  }

  /** Tells git how to merge the office, unless `.gitattributes` has a rule for merging the journal. */
  async addMergeRules(): Promise<void> {
    const path = join(this.path, '.gitattributes');
    const text = await readFile(path, 'utf8').catch(ifMissing(''));
    if (!/journal\.jsonl\s.*merge/.test(text)) await appendFile(path, `${text === '' ? '' : '\n'}${mergeRules}`);
  }

  /** Throws `OFFICE_MISSING` unless the directory has a catalog. */
  assertExists(): void {
    if (existsSync(join(this.path, catalogName))) return;
    throw new LicError(
      'OFFICE_MISSING',
      `${this.path} is not a vendor's office: it has no ${catalogName}. Name the office with --office or LIC_OFFICE, or create one: lic office init --vendor NAME`,
    );
  }

  /** Throws `ORDER_INVALID` in an office that releases up to 0.4.0 still use, because they would misread a sale. */
  assertMigrated(): void {
    if (this.#hasCustomerJournals()) return;
    throw new LicError(
      'ORDER_INVALID',
      'License keys need a journal for each customer. Upgrade lic for all clerks, and run: lic office migrate',
    );
  }

  #locked<Result>(work: (lock: Lock) => Promise<Result>): Promise<Result> {
    const turn = this.#lastTurn.then(() => this.#withLock(work));
    this.#lastTurn = turn.catch(() => {});
    return turn;
  }

  async #withLock<Result>(work: (lock: Lock) => Promise<Result>): Promise<Result> {
    const lock = await acquireLock(join(this.path, workName, 'locks'), this.runtime);
    try {
      await mkdir(this.#staging, { recursive: true });
      const ignore = join(this.path, workName, '.gitignore');
      if ((await readFile(ignore, 'utf8').catch(() => '')) === '') await writeDurably(ignore, '*\n');
      await this.#settle();
      return await work(lock);
    } finally {
      await lock.release();
    }
  }

  async #append(lock: Lock, { entries, files }: OfficeChange<unknown>): Promise<void> {
    const last = entries.at(-1);
    if (last === undefined) return;
    const lines = entries.map((entry) => JSON.stringify(journalEntrySchema.parse(entry)));
    const appendTo = (file: string): Promise<void> =>
      this.#commit(lock, { file, contents: withLines(readBytes(join(this.path, file)), lines) }, files);
    await this.addMergeRules();
    if (!this.#hasCustomerJournals()) {
      await appendTo(rootJournal);
      return;
    }
    await this.#moveRootLines(lock);
    if (last.type !== 'edition') await this.#index.beforeChangeOf(shardOf(last.customer));
    await appendTo(new Set(entries.map(journalFor)).size === 1 ? journalFor(last) : rootJournal);
    await this.#moveRootLines(lock);
  }

  #hasCustomerJournals(): boolean {
    return existsSync(join(this.path, editionsJournal));
  }

  async #read(scope: JournalScope | undefined): Promise<Journal> {
    const path = join(this.path, rootJournal);
    const root = readBytes(path);
    const entries = readEntries(path, root);
    if (!isMigrated(this.path, root)) return journalOf(entries);
    const journals = new CustomerJournals(this.path, entries);
    return scope === undefined ? journals.all() : journals.some(scope, this.#index);
  }

  async #moveRootLines(lock: Lock): Promise<boolean> {
    let hasChanged = false;
    for (const step of migrationSteps(this.path)) {
      await this.#commit(lock, step);
      hasChanged = true;
    }
    return hasChanged;
  }

  async #commit(lock: Lock, journal: Replacement, files: OfficeChange<unknown>['files'] = {}): Promise<void> {
    lock.assertHeld();
    await writeDurably(this.#stagedJournal, journal.contents);
    for (const [file, contents] of Object.entries(files))
      await writeDurably(join(this.#staging, encodeURIComponent(file)), contents);
    lock.assertHeld();
    await moveDurably(this.#stagedJournal, join(this.path, journal.file), this.runtime);
    await this.#settle();
  }

  /** Completes a change that was interrupted after its commit, so that each file of the journal exists. */
  async #completeCommitted(): Promise<void> {
    if ((await this.#stagedFiles()).length > 0 && !existsSync(this.#stagedJournal)) await this.#locked(async () => {});
  }

  /** Discards the staged files of an uncommitted change, or moves those of a committed one into place. */
  async #settle(): Promise<void> {
    const isCommitted = !existsSync(this.#stagedJournal);
    for (const name of await this.#stagedFiles())
      if (isCommitted)
        await moveDurably(join(this.#staging, name), join(this.path, decodeURIComponent(name)), this.runtime);
      else await rm(join(this.#staging, name));
    if (isCommitted) return;
    await syncDirectory(this.#staging);
    await rm(this.#stagedJournal);
  }

  async #stagedFiles(): Promise<readonly string[]> {
    const names = await readdir(this.#staging).catch(ifMissing([]));
    return names.filter((name) => name !== rootJournal);
  }
}
