import { join } from 'node:path';
import { errorCode, type Logger } from '@lic/interfaces';
import { SerialQueue } from '@lic/runtime/internal/async';
import * as z from 'zod';
import { catalogName, fingerprintName, parseJsonDocument } from '../store/documents.ts';
import type { Repair } from '../store/office-store.ts';
import { type AcknowledgedCopy, isSame, replaceOrRemove, workingDocuments } from './acknowledged-copy.ts';
import { type Location, replaceDurably } from './durable-files.ts';
import { Erasures } from './erasures.ts';
import { readIfPresent } from './journal-files.ts';
import type { JournalIndex } from './journal-index.ts';
import { copyOf, editionsJournal, rootJournal, workName } from './layout.ts';
import type { OfficeFiles } from './office-files.ts';
import { filesNamedIn, isDirectory } from './stored-documents.ts';

const repairsName = `${workName}/repairs.json`;
const repairsSchema = z.array(z.object({ at: z.string(), fileCount: z.number() }));
/** How long a repair is reported. */
const reportedMs = 86_400_000;
/** The most files that the log names for one repair. */
const loggedFilesMax = 20;

interface Parts {
  readonly files: OfficeFiles;
  readonly copy: AcknowledgedCopy;
  readonly index: JournalIndex;
}

/**
 * Makes the working files and the acknowledged copy agree again after a git command. Only a change that writes working
 * files anyway may do so, since `git stash pop` and `git pull` refuse to overwrite a changed file.
 */
export class Repairs {
  readonly #office: Location;
  readonly #files: OfficeFiles;
  readonly #copy: AcknowledgedCopy;
  readonly #index: JournalIndex;
  readonly #erasures: Erasures;
  readonly #keeping = new SerialQueue();

  constructor(office: Location, { files, copy, index }: Parts) {
    this.#office = office;
    this.#files = files;
    this.#copy = copy;
    this.#index = index;
    this.#erasures = new Erasures(office, files, copy);
  }

  /** Working files that lack acknowledged changes. Of the documents, it checks only a few. */
  async reverted(): Promise<string[]> {
    const journals = (await this.#differingJournals()).filter((file) => this.#files.stateOf(file) === 'reverted');
    return [...journals, ...this.#sampledDocuments().filter((document) => this.#isReverted(document))];
  }

  /** The repairs of the last day. */
  recent(): Repair[] {
    const all = parseJsonDocument(this.#read(repairsName), repairsSchema) ?? [];
    return all.filter(({ at }) => this.#office.runtime.now() - Date.parse(at) < reportedMs);
  }

  /** The journals with an erasure that a pull has brought or has added documents to, or that a crash has interrupted. */
  async pendingErasures(): Promise<string[]> {
    const pulled = (await this.#differingJournals()).filter((file) => this.#erasures.isPending(file));
    return [...new Set([...pulled, ...(await this.#journalsWithLeftovers())])];
  }

  /** Carries out the {@link pendingErasures}. The caller holds the lock. */
  async completeErasures(assertAllowed: () => void): Promise<void> {
    for (const file of await this.pendingErasures()) await this.#erasures.complete(file, assertAllowed);
    // The index drops the erased terms when it is next used.
    await this.#index.differing();
  }

  /** Writes back what the working files lack, and adds to the copy what a pull has brought. The caller holds the lock. */
  async run(assertAllowed: () => void, logger: Logger | undefined): Promise<void> {
    await this.#copy.create();
    const journals = await this.#differingJournals();
    // An erased customer's documents would otherwise look like a loss.
    for (const file of new Set([...journals, ...(await this.#journalsWithLeftovers())]))
      await this.#erasures.complete(file, assertAllowed).catch(unlessDenied);
    const documents = new Set(this.#sampledDocuments());
    for (const file of journals) for (const named of filesNamedIn(this.#files.journal(file))) documents.add(named);
    const hasLoss =
      journals.some((file) => this.#files.stateOf(file) === 'reverted') ||
      [...documents].some((document) => this.#isReverted(document));
    if (hasLoss) for await (const document of workingDocuments(this.#files)) documents.add(document);

    const repaired: string[] = [];
    // Documents come first, so that the journals still show the loss after a crash.
    for (const document of documents)
      if (await this.#alignDocument(document, assertAllowed).catch(unlessDenied)) repaired.push(document);
    for (const file of journals)
      if (await this.#alignJournal(file, assertAllowed).catch(unlessDenied)) repaired.push(file);
    if (repaired.length === 0) return;
    const fields = { fileCount: repaired.length, files: repaired.slice(0, loggedFilesMax).join(' ') };
    logger?.warn("wrote back acknowledged changes that were missing from the office's files", fields);
    await this.#record(repaired.length);
  }

  /** Adds what a pull has brought for these journals to the copy, and touches no working file. The caller holds the lock. */
  keepPulled(journals: readonly string[], assertAllowed: () => void): Promise<void> {
    // Concurrent readers may share one lock, and with it one draft.
    return this.#keeping.run(async () => {
      await this.#copy.create();
      for (const file of [editionsJournal, ...journals].filter((one) => this.#files.hasPulledLines(one))) {
        // Once the copy has an erasure, it counts as complete.
        await this.#erasures.complete(file, assertAllowed);
        const contents = this.#files.journal(file);
        assertAllowed();
        for (const named of filesNamedIn(contents)) await this.#copy.keep(named, this.#files.document(named));
        await replaceDurably(this.#office, copyOf(file), contents);
      }
    });
  }

  async #alignDocument(document: string, assertAllowed: () => void): Promise<boolean> {
    if (isDirectory(this.#files, document)) return false;
    const contents = this.#files.document(document);
    const isReverted = !isSame(this.#read(document), contents);
    if (!isReverted && isSame(this.#read(copyOf(document)), contents)) return false;
    assertAllowed();
    if (isReverted) await replaceOrRemove(this.#office, document, contents);
    else await this.#copy.keep(document, contents);
    return isReverted;
  }

  async #alignJournal(file: string, assertAllowed: () => void): Promise<boolean> {
    const isReverted = this.#files.stateOf(file) === 'reverted';
    const contents = this.#files.journal(file);
    assertAllowed();
    if (isReverted) await replaceDurably(this.#office, file, contents);
    if (!isSame(this.#read(copyOf(file)), contents)) await replaceDurably(this.#office, copyOf(file), contents);
    return isReverted;
  }

  async #differingJournals(): Promise<string[]> {
    const journals = [editionsJournal, rootJournal, ...(await this.#index.differing())];
    return journals.filter((file) => this.#files.stateOf(file) !== 'same');
  }

  async #journalsWithLeftovers(): Promise<string[]> {
    return (await this.#erasures.withLeftovers(await this.#index.erased()).catch(unlessDenied)) || [];
  }

  #sampledDocuments(): string[] {
    return [...new Set([catalogName, fingerprintName, ...this.#copy.recent()])];
  }

  #isReverted(document: string): boolean {
    try {
      return !isDirectory(this.#files, document) && !isSame(this.#read(document), this.#files.document(document));
    } catch (error) {
      return unlessDenied(error);
    }
  }

  #record(fileCount: number): Promise<void> {
    const repair: Repair = { at: new Date(this.#office.runtime.now()).toISOString(), fileCount };
    return replaceDurably(this.#office, repairsName, `${JSON.stringify([...this.recent(), repair])}\n`);
  }

  #read(file: string): Buffer | undefined {
    return readIfPresent(join(this.#office.path, file));
  }
}

/** One file with wrong permissions must not stop the changes of all other customers. */
function unlessDenied(error: unknown): false {
  if (errorCode(error) === 'EACCES') return false;
  throw error;
}
