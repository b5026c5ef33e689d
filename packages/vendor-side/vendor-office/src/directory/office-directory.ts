import { AsyncLocalStorage } from 'node:async_hooks';
import { existsSync } from 'node:fs';
import { appendFile, mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { errorCode, LicError, type Runtime } from '@lic/interfaces';
import { runtime as systemRuntime } from '@lic/runtime';
import { KeyedMutex, SerialQueue } from '@lic/runtime/internal/async';
import { syncDirectory } from '@lic/runtime/internal/files';
import { type Journal, journalOf } from '../journal/journal.ts';
import { lineOf } from '../journal/lines.ts';
import { catalogName } from '../store/documents.ts';
import { officeMerging, unlessDiskFull } from '../store/faults.ts';
import {
  type JournalScope,
  type OfficeChange,
  OfficeStore,
  type RestoreState,
  type RestoreWatch,
  type StoredItem,
} from '../store/office-store.ts';
import { AnchorWatch } from './anchor-watch.ts';
import { CustomerJournals } from './customer-journals.ts';
import { ifMissing, moveDurably, replaceAllDurably, replaceDurably, writeDurably } from './durable-files.ts';
import { exportDirectory } from './export-directory.ts';
import { isInGit, unfinishedGitOperation } from './git-state.ts';
import { importDirectory } from './import-directory.ts';
import { readBytes, readEntries, readIfPresent, withLines } from './journal-files.ts';
import { JournalIndex } from './journal-index.ts';
import { editionsJournal, journalFor, mergeRules, rootJournal, secretName, shardOf, workName } from './layout.ts';
import { assertOfficePath } from './local-path.ts';
import { acquireLock, type Lock } from './lock.ts';
import { isMigrated, migrationSteps, type Replacement } from './migration.ts';
import { MovedLine } from './moved-line.ts';
import { hasServicePid } from './pid-locks.ts';
import { hasService, ServiceLock } from './service-lock.ts';

/** The locks that the running code holds, by the absolute path of their office. A released lock is removed. */
const heldLocks = new AsyncLocalStorage<Map<string, Lock>>();

/**
 * The default store of an {@link Office}: a directory of text files, for git.
 *
 * All changes share one lock. Readers need none, because a journal is replaced atomically.
 *
 * A change stages one longer journal first, and then its files. Renaming the journal commits it. So after a crash,
 * staged files beside a staged journal are discarded, and staged files without one are moved into place. Entries for
 * several journals are committed to the root journal, and then moved as in a migration.
 */
export class OfficeDirectory extends OfficeStore {
  /** The path of the office directory. */
  readonly path: string;
  readonly name: string;
  readonly runtime: Runtime;
  readonly restoreWatch: RestoreWatch = new AnchorWatch(this);
  override readonly secretPath: string;
  readonly #staging: string;
  readonly #stagedJournal: string;
  readonly #index: JournalIndex;
  readonly #movedLine: MovedLine;
  /** This process's changes. Many contenders for the lock file would starve each other. */
  readonly #queue = new SerialQueue();
  /** Each customer has one change in the queue, so that a busy one delays another by one change. */
  readonly #turns = new KeyedMutex();
  /** Present while this instance serves the office. */
  #service: ServiceLock | undefined;

  /**
   * Refers to the office at `path`, without reading it yet. `runtime` defaults to the platform's.
   *
   * @throws `USAGE` if `path` has no office and looks like a URL, `host:path` or a connection string.
   */
  constructor(path: string, runtime: Runtime = systemRuntime) {
    super();
    assertOfficePath(path);
    this.path = path;
    this.name = path;
    this.secretPath = join(path, secretName);
    this.runtime = runtime;
    this.#staging = join(path, workName, 'staged');
    this.#stagedJournal = join(this.#staging, rootJournal);
    this.#movedLine = new MovedLine(path);
    this.#index = new JournalIndex(path, runtime);
  }

  journal(scope?: JournalScope): Promise<Journal> {
    return this.#outsideMerge(async () => {
      this.assertExists();
      const journal = await this.#read(scope);
      await this.#completeCommitted();
      return journal;
    });
  }

  async *journalParts(onDamaged?: (error: LicError) => void): AsyncGenerator<Journal> {
    this.assertExists();
    if (this.#hasCustomerJournals()) {
      this.#assertNoMerge();
      yield* new CustomerJournals(this.path, readEntries(join(this.path, rootJournal))).each(onDamaged);
      await this.#outsideMerge(() => this.#completeCommitted());
    } else yield await this.journal();
  }

  override async *journalStamps(): AsyncGenerator<ReadonlyMap<string, string>> {
    this.assertExists();
    this.#assertNoMerge();
    if (!this.#hasCustomerJournals()) {
      yield* super.journalStamps();
      return;
    }
    const unmoved = journalOf(readEntries(join(this.path, rootJournal))).customers.keys();
    yield* this.#index.stamps();
    yield new Map(Array.from(unmoved, (customer) => [customer.toLowerCase(), '']));
    this.#assertNoMerge();
  }

  override damage(): Promise<LicError[]> {
    return this.#outsideMerge(async () =>
      this.#hasCustomerJournals() ? new CustomerJournals(this.path, []).damage(this.#index) : [],
    );
  }

  async change<Result>(
    decide: (journal: Journal) => Promise<OfficeChange<Result>>,
    scope?: JournalScope,
  ): Promise<Result> {
    this.assertExists();
    return this.#locked(async (lock) => {
      const change = await decide(await this.#outsideMerge(() => this.#read(scope)));
      await this.#append(lock, change);
      await change.afterwards?.();
      return change.result;
    }, scope?.customers[0]);
  }

  read(document: string): Promise<Buffer | undefined> {
    return this.#outsideMerge(async () => {
      this.#movedLine.assertAbsent();
      const contents = readIfPresent(this.locate(document));
      if (contents === undefined) this.assertExists();
      return contents;
    });
  }

  /** Reads a file that an entry of the journal names. A missing one throws Node's `ENOENT`. */
  override async readFile(file: string): Promise<string> {
    this.#movedLine.assertAbsent();
    return this.#outsideMerge(() => readFile(this.locate(file), 'utf8'));
  }

  async write(document: string, contents: string | Uint8Array | undefined): Promise<void> {
    this.assertExists();
    const path = this.locate(document);
    await this.#locked(async (lock) => {
      lock.assertHeld();
      this.#assertNoMerge();
      if (contents !== undefined) await replaceDurably(this, document, contents);
      else if (existsSync(path)) await rm(path).then(() => syncDirectory(dirname(path)));
    });
  }

  async list(folder: string): Promise<string[]> {
    this.assertExists();
    const found = await this.#outsideMerge(() =>
      readdir(this.locate(folder), { withFileTypes: true }).catch(ifMissing([])),
    );
    return found.filter((one) => !one.isDirectory()).map(({ name }) => name);
  }

  locate(document: string): string {
    return join(this.path, document);
  }

  /** A directory allows one service. */
  async serve(): Promise<() => Promise<void>> {
    this.assertExists();
    const service = new ServiceLock(this);
    try {
      await this.#locked(() => service.take()).catch(unlessDiskFull);
      // A full disk refuses the office's lock, but a second service must still be noticed.
      await service.take().catch(unlessDiskFull);
    } catch (error) {
      await service.release();
      throw error;
    }
    this.#service = service;
    return () => {
      if (this.#service === service) this.#service = undefined;
      return service.release();
    };
  }

  /** Changes wait for the whole export, but readers do not. */
  async export(
    receive: (items: AsyncIterable<StoredItem>) => Promise<void>,
    movedTo?: string,
  ): Promise<RestoreState | undefined> {
    this.assertExists();
    return this.#locked(async (lock) => {
      await receive(exportDirectory(this.path, lock));
      if (movedTo === undefined) return undefined;
      const state = await this.restoreWatch.read();
      await this.#commit(lock, { file: rootJournal, contents: this.#movedLine.added(movedTo) });
      return state;
    });
  }

  import(items: AsyncIterable<StoredItem>): Promise<void> {
    return importDirectory(this, items);
  }

  /** A directory without a service may be a clerk's clone, whose changes reach the service later. */
  isServed(): boolean {
    return this.#service !== undefined || hasService(this);
  }

  /** Previews ask this without the office's lock, so testing the service's lock could make a starting service fail. */
  override mayBeClone(): boolean {
    return isInGit(this.path) && this.#service === undefined && !hasServicePid(this);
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

  /** Throws `OFFICE_MISSING` unless the directory has a catalog, or `OFFICE_MOVED`. */
  assertExists(): void {
    this.#movedLine.assertAbsent();
    if (existsSync(join(this.path, catalogName))) return;
    throw new LicError(
      'OFFICE_MISSING',
      `${this.path} is not a vendor's office: it has no ${catalogName}. Specify the office with --office or LIC_OFFICE, or create one: lic office init --vendor NAME`,
    );
  }

  override assertMigrated(): void {
    if (this.#hasCustomerJournals()) return;
    throw new LicError('ORDER_INVALID', 'License keys require a journal for each customer. Run: lic office migrate');
  }

  /**
   * A service must not act on files that git is about to replace: paid keys are missing from them, and an abort deletes
   * what is added. Clerks may, since they resolve the conflicts.
   */
  #assertNoMerge(): void {
    const mark = this.#service && unfinishedGitOperation(this.path);
    if (mark !== undefined) throw officeMerging(mark);
  }

  /** Reads between two calls of `#assertNoMerge`. The second one's error replaces that of the reading. */
  async #outsideMerge<Result>(read: () => Promise<Result>): Promise<Result> {
    this.#assertNoMerge();
    return read().finally(() => this.#assertNoMerge());
  }

  /** Runs `work` under the lock, which the caller may hold already. */
  #locked<Result>(work: (lock: Lock) => Promise<Result>, customer = ''): Promise<Result> {
    const held = heldLocks.getStore()?.get(resolve(this.path));
    if (held !== undefined) return work(held);
    return this.#turns.run(customer.toLowerCase(), () => this.#queue.run(() => this.#withLock(work)));
  }

  async #withLock<Result>(work: (lock: Lock) => Promise<Result>): Promise<Result> {
    const lock = await acquireLock(this);
    const held = new Map(heldLocks.getStore()).set(resolve(this.path), lock);
    try {
      // A move may have closed the office while this change waited.
      this.#movedLine.assertAbsent();
      await mkdir(this.#staging, { recursive: true });
      const ignore = join(this.path, workName, '.gitignore');
      if ((await readFile(ignore, 'utf8').catch(() => '')) === '') await writeDurably(ignore, '*\n');
      await this.#service?.take();
      await this.#settle();
      return await heldLocks.run(held, work, lock);
    } finally {
      held.clear();
      await lock.release();
    }
  }

  async #append(lock: Lock, { entries, files }: OfficeChange<unknown>): Promise<void> {
    const last = entries.at(-1);
    if (last === undefined) return;
    const lines = entries.map(lineOf);
    const appendTo = (file: string): Promise<void> =>
      this.#commit(lock, { file, contents: withLines(readBytes(join(this.path, file)), lines) }, files);
    this.#assertNoMerge();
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
      await replaceAllDurably(this, step, () => {
        lock.assertHeld();
        this.#assertNoMerge();
      });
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
    this.#assertNoMerge();
    await moveDurably(this.#stagedJournal, join(this.path, journal.file), this.runtime);
    await this.#settle();
  }

  /** Completes a change that was interrupted after its commit, so that each file of the journal exists. */
  async #completeCommitted(): Promise<void> {
    if ((await this.#stagedFiles()).length === 0 || existsSync(this.#stagedJournal)) return;
    // A file that can't be moved must not stop the readers of all other customers.
    await this.#locked(async () => {}).catch(
      (error: unknown) => errorCode(error) === 'EACCES' || unlessDiskFull(error),
    );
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
