import { existsSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { ErasureEntry } from '../journal/entries.ts';
import { withOrders } from '../journal/erasures.ts';
import { lineOf } from '../journal/lines.ts';
import { folders } from '../store/documents.ts';
import {
  type Documents,
  eraseDocuments,
  isAfterErasure,
  shopOrderFolders,
  unseenPayments,
} from '../store/erased-documents.ts';
import { type AcknowledgedCopy, isSame, replaceOrRemove } from './acknowledged-copy.ts';
import { type Location, replaceDurably } from './durable-files.ts';
import { parseLines, readBytes, readIfPresent, withLines } from './journal-files.ts';
import { copyOf, erasedVersionsName, isWorkingFile, replacedVersionsOf, rootJournal, workName } from './layout.ts';
import { erasureMark, mergeJournal } from './merge-journal.ts';
import { type OfficeFiles, versionOf } from './office-files.ts';
import { isDirectory } from './stored-documents.ts';

/**
 * Carries out the erasures that a directory's journals have. The copy of a journal gets its erasure last, so an
 * interrupted erasure looks like a pulled one, and both are completed in the same way.
 */
export class Erasures {
  readonly #office: Location;
  readonly #files: OfficeFiles;
  readonly #copy: AcknowledgedCopy;

  constructor(office: Location, files: OfficeFiles, copy: AcknowledgedCopy) {
    this.#office = office;
    this.#files = files;
    this.#copy = copy;
  }

  /** Whether a journal has an erasure that its copy does not reflect yet. */
  isPending(journal: string): boolean {
    const merged = this.#files.journal(journal);
    if (!merged.includes(erasureMark)) return false;
    const copy = readBytes(this.#at(copyOf(journal)));
    return !isSame(merged, copy) && existsSync(this.#at(copyOf('')));
  }

  /** Which of these journals and the root journal have an erased customer whose documents a later merge has brought. */
  async withLeftovers(erased: readonly string[]): Promise<string[]> {
    const inRoot = this.#files.journal(rootJournal).includes(erasureMark) ? [rootJournal] : [];
    if (erased.length + inRoot.length === 0 || !existsSync(this.#at(copyOf('')))) return [];
    const owners = await this.#documentOwners();
    // The names come first, so that this need not read the journals of all erased customers.
    const lowerCaseOwners = new Set(Array.from(owners, (owner) => owner.toLowerCase()));
    const candidates = [...inRoot, ...erased.filter((file) => lowerCaseOwners.has(basename(file, '.jsonl')))];
    return candidates.filter((file) =>
      erasuresIn(this.#files.journal(file)).some(({ customer }) => owners.has(customer)),
    );
  }

  /** Removes the documents of a journal's erased customers, and their lines from its copy. The caller holds the lock. */
  async complete(journal: string, assertAllowed: () => void): Promise<void> {
    if (!this.#files.journal(journal).includes(erasureMark)) return;
    const documents: Documents = {
      read: async (document) => this.#files.document(document),
      list: async (folder) => (await this.#namesIn(folder)).filter((name) => !this.#isKept(folder, name)),
      write: (document, contents) => {
        assertAllowed();
        if (contents === undefined) return this.#remove(document);
        return replaceDurably(this.#office, document, contents);
      },
    };
    await this.#recordPayments(journal, documents, assertAllowed);
    const merged = this.#files.journal(journal);
    for (const erasure of erasuresIn(merged)) await eraseDocuments(documents, erasure);
    // A crash may have left the draft of any file behind.
    for (const name of readdirSync(this.#at(workName)))
      if (/^draft(?:-\d+)?$/.test(name)) rmSync(this.#at(`${workName}/${name}`));
    assertAllowed();
    await replaceDurably(this.#office, copyOf(journal), merged);
  }

  /** Counts the unseen payments as overridden. It writes the working file, so that git takes the report to all clones. */
  async #recordPayments(journal: string, documents: Documents, assertAllowed: () => void): Promise<void> {
    const lines: string[] = [];
    for (const erasure of erasuresIn(this.#files.journal(journal))) {
      const extended = withOrders(erasure, [], await unseenPayments(documents, erasure));
      if (extended.overridden?.length !== erasure.overridden?.length) lines.push(lineOf(extended));
    }
    if (lines.length === 0) return;
    const contents = mergeJournal(journal, withLines(readBytes(this.#at(journal)), lines), Buffer.alloc(0));
    assertAllowed();
    await replaceDurably(this.#office, journal, contents);
  }

  /** The customers with a document that git can bring without a line of the journal. */
  async #documentOwners(): Promise<Set<string>> {
    const owners = new Set(await this.#files.names(folders.statements));
    for (const name of await this.#files.names(`${folders.shop}/subscriptions`)) owners.add(basename(name, '.json'));
    for (const folder of shopOrderFolders)
      for (const name of await this.#files.names(folder))
        if (!this.#isKept(folder, name)) owners.add(name.replace(/\+.*/, ''));
    return owners;
  }

  /** An invoice from after the erasure stays, so that a clerk sees it, or so that it stays dismissed. */
  #isKept(folder: string, name: string): boolean {
    return folder.endsWith('invoices') && isAfterErasure(this.#files.document(`${folder}/${name}`));
  }

  /** The names of a folder's documents, and of those that it once had. */
  async #namesIn(folder: string): Promise<string[]> {
    const present = await this.#files.names(folder);
    const former = await this.#files.names(replacedVersionsOf(folder));
    return [...new Set([...present, ...former])].filter((name) => !isDirectory(this.#files, `${folder}/${name}`));
  }

  /** Removes a document with its name. Only the hashes of its versions stay, so that git can't bring one back. */
  async #remove(document: string): Promise<void> {
    if (!isWorkingFile(document)) return replaceOrRemove(this.#office, document, undefined);
    const versions = [document, copyOf(document)]
      .flatMap((file) => readIfPresent(this.#at(file)) ?? [])
      .map((contents) => versionOf(document, contents));
    const replaced = readBytes(this.#at(replacedVersionsOf(document))).toString();
    const list = readBytes(this.#at(erasedVersionsName));
    const added = [...new Set([...versions, ...replaced.split('\n')])].filter((one) => !list.includes(one));
    if (added.length > 0) await replaceDurably(this.#office, erasedVersionsName, withLines(list, added));
    this.#copy.forgetRecent(document);
    for (const file of [replacedVersionsOf(document), copyOf(document), document]) {
      await replaceOrRemove(this.#office, file, undefined);
      const folder = dirname(this.#at(file));
      if (existsSync(folder) && readdirSync(folder).length === 0) rmdirSync(folder);
    }
    return undefined;
  }

  #at(file: string): string {
    return join(this.#office.path, file);
  }
}

function erasuresIn(journal: Buffer): ErasureEntry[] {
  const entries = Array.from(parseLines(journal, '', { onDamaged: () => {} }), ({ entry }) => entry);
  return entries.filter((entry) => entry.type === 'erasure');
}
