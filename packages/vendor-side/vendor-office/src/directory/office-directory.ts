import { existsSync } from 'node:fs';
import { appendFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { errorCode, LicError, type Logger, type Runtime } from '@lic/interfaces';
import { runtime as systemRuntime } from '@lic/runtime';
import type { ErasureEntry } from '../journal/entries.ts';
import { type Journal, journalOf } from '../journal/journal.ts';
import { catalogName } from '../store/documents.ts';
import { officeMerging, unlessDiskFull } from '../store/faults.ts';
import {
  type JournalScope,
  type OfficeChange,
  OfficeStore,
  type RestoreState,
  type RestoreWatch,
  type Reversions,
  type StoredItem,
} from '../store/office-store.ts';
import { AcknowledgedCopy, isSame, replaceOrRemove } from './acknowledged-copy.ts';
import { AnchorWatch } from './anchor-watch.ts';
import { ChangeQueue } from './change-queue.ts';
import { CustomerJournals } from './customer-journals.ts';
import { ifMissing, writeDurably } from './durable-files.ts';
import { exportDirectory } from './export-directory.ts';
import { isInGit, unfinishedGitOperation } from './git-state.ts';
import { ignoreOfficeSecrets } from './ignore-rules.ts';
import { importDirectory } from './import-directory.ts';
import { JournalIndex } from './journal-index.ts';
import { JournalWriter } from './journal-writer.ts';
import {
  customerJournal,
  editionsJournal,
  isWorkingFile,
  mergeRules,
  rootJournal,
  secretName,
  workName,
} from './layout.ts';
import { assertOfficePath, officeMissing } from './local-path.ts';
import type { Lock } from './lock.ts';
import { isMigrated } from './migration.ts';
import { MovedLine } from './moved-line.ts';
import { OfficeFiles } from './office-files.ts';
import { hasServicePid } from './pid-locks.ts';
import { Repairs } from './repairs.ts';
import { hasService, ServiceLock } from './service-lock.ts';
import { Staging } from './staging.ts';

/**
 * The default store of an {@link Office}: a directory of text files, for git.
 *
 * All changes share one lock. Readers need none, because a journal is replaced atomically.
 *
 * Each change is also written to a copy that git can't reach, and readers merge the two, as this folder's README
 * describes. Entries for several journals are committed to the root journal, and then moved as in a migration.
 */
export class OfficeDirectory extends OfficeStore {
  /** The path of the office directory. */
  readonly path: string;
  readonly name: string;
  readonly runtime: Runtime;
  readonly restoreWatch: RestoreWatch = new AnchorWatch(this);
  override readonly secretPath: string;
  readonly #files: OfficeFiles;
  readonly #copy: AcknowledgedCopy;
  readonly #repairs: Repairs;
  readonly #staging: Staging;
  readonly #index: JournalIndex;
  readonly #movedLine: MovedLine;
  readonly #writer: JournalWriter;
  readonly #queue = new ChangeQueue(this, () => this.#prepare());
  /** Present while this instance serves the office. */
  #service: ServiceLock | undefined;
  /** Gets the repairs. A service replaces it with its own log. */
  #logger: Logger | undefined;
  #isRestoreDeclared = false;

  /**
   * Refers to the office at `path`, without reading it yet. `runtime` defaults to the platform's. `logger` is
   * warned of each repair of the working files.
   *
   * @throws `USAGE` if `path` has no office and looks like a URL, `host:path` or a connection string.
   */
  constructor(path: string, runtime: Runtime = systemRuntime, logger?: Logger) {
    super();
    assertOfficePath(path);
    this.path = path;
    this.name = path;
    this.secretPath = join(path, secretName);
    this.runtime = runtime;
    this.#logger = logger;
    this.#files = new OfficeFiles(path);
    this.#copy = new AcknowledgedCopy(this, this.#files);
    this.#staging = new Staging(this);
    this.#movedLine = new MovedLine(path);
    this.#index = new JournalIndex(this.#files, runtime, () => this.#service !== undefined);
    this.#repairs = new Repairs(this, { files: this.#files, copy: this.#copy, index: this.#index });
    this.#writer = new JournalWriter(this, {
      files: this.#files,
      copy: this.#copy,
      staging: this.#staging,
      repairs: this.#repairs,
      assertNoMerge: () => this.#assertNoMerge(),
      logger: () => this.#logger,
    });
  }

  journal(scope?: JournalScope): Promise<Journal> {
    return this.#outsideMerge(async () => {
      this.assertExists();
      await this.#copy.tryToCreate();
      const journal = await this.#read(scope);
      await this.#completeCommitted();
      const erased = [...journal.customers.values()].filter(({ erasure }) => erasure).map(({ customer }) => customer);
      await this.#index.auditCustomers(erased);
      if (erased.length > 0) await this.#completeErasures();
      if (this.#service !== undefined && scope !== undefined) await this.#keepPulled(journal);
      return journal;
    });
  }

  async *journalParts(onDamaged?: (error: LicError) => void): AsyncGenerator<Journal> {
    this.assertExists();
    if (this.#files.has(editionsJournal)) {
      this.#assertNoMerge();
      await this.#copy.tryToCreate();
      await this.#index.auditAll();
      await this.#completeErasures();
      yield* new CustomerJournals(this.#files, this.#files.entries(rootJournal)).each(onDamaged);
      await this.#outsideMerge(() => this.#completeCommitted());
    } else yield await this.journal();
  }

  override async *journalStamps(): AsyncGenerator<ReadonlyMap<string, string>> {
    this.assertExists();
    this.#assertNoMerge();
    if (!this.#files.has(editionsJournal)) {
      yield* super.journalStamps();
      return;
    }
    await this.#copy.tryToCreate();
    const unmoved = journalOf(this.#files.entries(rootJournal)).customers.keys();
    yield* this.#index.stamps();
    yield new Map(Array.from(unmoved, (customer) => [customer.toLowerCase(), '']));
    this.#assertNoMerge();
  }

  override damage(): Promise<LicError[]> {
    return this.#outsideMerge(async () =>
      this.#files.has(editionsJournal) ? new CustomerJournals(this.#files, []).damage(this.#index) : [],
    );
  }

  override reversions(): Promise<Reversions> {
    return this.#outsideMerge(async () => {
      await this.#index.auditAll();
      await this.#completeErasures();
      return { files: await this.#repairs.reverted(), repairs: this.#repairs.recent() };
    });
  }

  /** The next {@link serve} discards the acknowledged copy, so that the office has only what its working files have. */
  override acceptLosses(): void {
    this.#isRestoreDeclared = true;
  }

  async change<Result>(
    decide: (journal: Journal) => Promise<OfficeChange<Result>>,
    scope?: JournalScope,
  ): Promise<Result> {
    this.assertExists();
    return this.#locked(async (lock) => {
      const journal = await this.#outsideMerge(() => this.#read(scope));
      const change = await decide(journal);
      if (change.entries.length === 0) await this.#keepPulled(journal);
      else await this.#index.auditCustomers(scope?.customers ?? []);
      await this.#writer.append(lock, change);
      await change.afterwards?.();
      return change.result;
    }, scope?.customers[0]);
  }

  override async replaceJournal(erasure: ErasureEntry): Promise<void> {
    this.assertExists();
    await this.#locked((lock) => this.#writer.replace(lock, erasure));
  }

  read(document: string): Promise<Buffer | undefined> {
    return this.#outsideMerge(async () => {
      this.#movedLine.assertAbsent();
      const contents = this.#files.document(document);
      if (contents === undefined) this.assertExists();
      return contents;
    });
  }

  /** Reads a file that an entry of the journal names. A missing one throws Node's `ENOENT`. */
  override async readFile(file: string): Promise<string> {
    this.#movedLine.assertAbsent();
    return this.#outsideMerge(
      async () => this.#files.document(file)?.toString() ?? readFile(join(this.path, file), 'utf8'),
    );
  }

  async write(document: string, contents: string | Uint8Array | undefined): Promise<void> {
    this.assertExists();
    const bytes = contents === undefined ? undefined : Buffer.from(contents);
    await this.#locked(async (lock) => {
      lock.assertHeld();
      this.#assertNoMerge();
      if (!isWorkingFile(document)) return replaceOrRemove(this, document, bytes);
      if (isSame(this.#files.document(document), bytes)) return undefined;
      await this.#writer.repair(lock);
      this.#copy.noteRecent([document]);
      return this.#copy.write(document, bytes);
    });
  }

  async list(folder: string): Promise<string[]> {
    this.assertExists();
    return this.#outsideMerge(() => this.#files.list(folder));
  }

  locate(document: string): string {
    return this.#files.locate(document);
  }

  /** A directory allows one service. */
  async serve(logger?: Logger): Promise<() => Promise<void>> {
    this.assertExists();
    const service = new ServiceLock(this);
    try {
      await this.#locked(() => service.take()).catch(unlessDiskFull);
      // A full disk refuses the office's lock, but a second service must still be noticed.
      await service.take().catch(unlessDiskFull);
      if (this.#isRestoreDeclared) await this.#discardCopy();
    } catch (error) {
      await service.release();
      throw error;
    }
    this.#service = service;
    this.#logger = logger ?? this.#logger;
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
      await receive(exportDirectory(this.#files, lock));
      if (movedTo === undefined) return undefined;
      const state = await this.restoreWatch.read();
      await this.#copy.create();
      const contents = this.#movedLine.added(this.#files.journal(rootJournal), movedTo);
      await this.#writer.commit(lock, { file: rootJournal, contents });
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
    return this.#locked((lock) => this.#writer.migrate(lock));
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
    if (!this.#files.has(catalogName)) throw officeMissing(this.path);
  }

  override assertMigrated(): void {
    if (this.#files.has(editionsJournal)) return;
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
    return this.#queue.run(work, customer);
  }

  /** Runs first whenever the lock is taken. */
  async #prepare(): Promise<void> {
    // A move may have closed the office while this change waited.
    this.#movedLine.assertAbsent();
    this.#staging.create();
    const ignore = join(this.path, workName, '.gitignore');
    if ((await readFile(ignore, 'utf8').catch(() => '')) === '') await writeDurably(ignore, '*\n');
    await ignoreOfficeSecrets(this.path);
    await this.#service?.take();
    await this.#copy.tryToCreate();
    await this.#staging.settle();
    await this.#copy.keepCatalog();
  }

  async #discardCopy(): Promise<void> {
    this.#isRestoreDeclared = false;
    if (!existsSync(join(this.path, catalogName))) throw officeMissing(this.path);
    const discard = async (): Promise<void> => this.#copy.discard();
    // Nothing can be recorded on a full disk, so the lock is not needed there.
    await this.#locked(discard).catch((error: unknown) => {
      unlessDiskFull(error);
      return discard();
    });
  }

  /** An answer that rests on pulled lines acknowledges them. It is still given if they can't be copied now. */
  async #keepPulled({ customers }: Journal): Promise<void> {
    const journals = [rootJournal, ...Array.from(customers.keys(), customerJournal)];
    const pulled = journals.filter((file) => this.#files.hasPulledLines(file));
    if (pulled.length === 0 || unfinishedGitOperation(this.path) !== undefined) return;
    await this.#locked((lock) => this.#repairs.keepPulled(pulled, () => this.#writer.assertMayWrite(lock))).catch(
      (error: unknown) => ['EROFS', 'OFFICE_BUSY'].includes(errorCode(error)) || unlessUnwritable(error),
    );
  }

  async #read(scope: JournalScope | undefined): Promise<Journal> {
    const entries = this.#files.entries(rootJournal);
    if (!isMigrated(this.#files)) return journalOf(entries);
    const journals = new CustomerJournals(this.#files, entries);
    return scope === undefined ? journals.all() : journals.some(scope, this.#index);
  }

  /** Completes a change that was interrupted after its commit, so that each file of the journal exists. */
  async #completeCommitted(): Promise<void> {
    if (!(await this.#staging.hasCommittedDocuments())) return;
    await this.#locked(async () => {}).catch(unlessUnwritable);
  }

  /** Removes the data of erased customers that a pull or a crash has left, without waiting for the next change. */
  async #completeErasures(): Promise<void> {
    if ((await this.#repairs.pendingErasures().catch(() => [])).length === 0) return;
    await this.#locked((lock) => this.#repairs.completeErasures(() => this.#writer.assertMayWrite(lock))).catch(
      unlessUnwritable,
    );
  }
}

/** A file that can't be written must not stop the readers of all other customers. */
function unlessUnwritable(error: unknown): void {
  if (errorCode(error) !== 'EACCES') unlessDiskFull(error);
}
