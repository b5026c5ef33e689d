import { join } from 'node:path';
import type { LicError } from '@lic/interfaces';
import { customerIdSchema, type JournalEntry, type LicenseEntry } from '../journal/entries.ts';
import { type CustomerHistory, type Journal, journalOf } from '../journal/journal.ts';
import { termsOf } from '../journal/lines.ts';
import { damageOf, type OnDamaged, skipDamaged } from '../store/faults.ts';
import type { JournalScope } from '../store/office-store.ts';
import { parseLines } from './journal-files.ts';
import type { JournalIndex } from './journal-index.ts';
import { customerJournal, editionsJournal, journalFor } from './layout.ts';
import type { OfficeFiles } from './office-files.ts';

/**
 * One reading of an office in which each customer has a journal. Entries only move from the root journal to the
 * others, and editions move first. So a reader without a lock misses nothing if it reads the root journal first.
 */
export class CustomerJournals {
  readonly #files: OfficeFiles;
  /** The root journal's entries, by the journal that they belong in. */
  readonly #unmoved = new Map<string, JournalEntry[]>();
  #editions: Journal['editions'];
  /** The error of a line of the editions that can't be read. It matters only to those who hold a missing edition. */
  #editionsDamage: LicError | undefined;

  constructor(files: OfficeFiles, rootEntries: readonly JournalEntry[]) {
    this.#files = files;
    for (const entry of rootEntries) {
      const file = journalFor(entry);
      this.#unmoved.set(file, [...(this.#unmoved.get(file) ?? []), entry]);
    }
    this.#editions = this.#readEditions();
  }

  /** Each customer's journal in turn. With `onDamaged`, a damaged one is reported there and skipped. */
  async *each(onDamaged?: OnDamaged): AsyncGenerator<Journal> {
    if (this.#editionsDamage !== undefined) skipDamaged(this.#editionsDamage, onDamaged);
    const unread = new Set(this.#unmoved.keys());
    for (const shard of await this.#files.shards())
      for (const file of await this.#files.journalsIn(shard)) {
        unread.delete(file);
        try {
          yield this.#journalOf(this.#entriesOf(file));
        } catch (error) {
          skipDamaged(error, onDamaged);
        }
      }
    for (const file of unread) yield this.#journalOf(this.#entriesOf(file));
  }

  /** All journals as one. */
  async all(): Promise<Journal> {
    const histories: CustomerHistory[] = [];
    for await (const { customers } of this.each()) histories.push(...customers.values());
    const firstMs = ({ licenses: [first] }: CustomerHistory): number => (first ? Date.parse(first.at) : 0);
    histories.sort((a, b) => firstMs(a) - firstMs(b) || (a.customer < b.customer ? -1 : 1));
    return { customers: new Map(histories.map((one) => [one.customer, one])), editions: this.#editions };
  }

  /** The journals of a scope as one. */
  async some({ customers, mentioning = [], withSharers }: JournalScope, index: JournalIndex): Promise<Journal> {
    const named = new Set(customers.filter((name) => customerIdSchema.safeParse(name).success).map(customerJournal));
    const entries = [...named].flatMap((file) => this.#entriesOf(file));
    const terms = withSharers === true ? [...mentioning, ...entries.flatMap(termsOf)] : mentioning;
    if (terms.length === 0) return this.#journalOf(entries);

    const wanted = new Set(terms);
    const isWanted = (entry: JournalEntry): boolean => termsOf(entry).some((term) => wanted.has(term));
    const findOthers = async (): Promise<JournalEntry[]> => {
      const found = new Set(await index.search(terms));
      for (const [file, unmoved] of this.#unmoved) if (unmoved.some(isWanted)) found.add(file);
      return [...found].filter((file) => !named.has(file)).flatMap((file) => this.#entriesOf(file));
    };
    // One owner settles a look-up. That nobody has a term, or nobody else, depends on all journals.
    const owners = customers.length === 0 ? await findOthers() : [];
    if (owners.some(isWanted)) return this.#journalOf(owners);
    const hasAudited = await index.auditAll();
    return this.#journalOf(customers.length === 0 && !hasAudited ? owners : [...entries, ...(await findOthers())]);
  }

  /** The errors of the editions, and of the journals that the index knows to be damaged. */
  async damage(index: JournalIndex): Promise<LicError[]> {
    const errors = this.#editionsDamage === undefined ? [] : [this.#editionsDamage];
    for (const file of await index.damaged())
      try {
        this.#entriesOf(file);
      } catch (error) {
        skipDamaged(error, (damage) => errors.push(damage));
      }
    return errors;
  }

  #journalOf(entries: readonly JournalEntry[]): Journal {
    const lacksEdition = (entry: JournalEntry): entry is LicenseEntry =>
      entry.type === 'license' && entry.holdings.some(({ edition }) => !this.#editions.has(edition));
    // Another process may have sold a new edition since the editions were read.
    if (entries.some(lacksEdition)) this.#editions = this.#readEditions();
    const lacking = this.#editionsDamage && entries.find(lacksEdition)?.customer;
    if (lacking !== undefined)
      throw damageOf(lacking, `An edition of ${lacking} is missing. ${this.#editionsDamage?.message}`);
    return { customers: journalOf(entries).customers, editions: this.#editions };
  }

  #entriesOf(file: string): JournalEntry[] {
    return [...this.#files.customerEntries(file), ...(this.#unmoved.get(file) ?? [])];
  }

  #readEditions(): Journal['editions'] {
    const path = join(this.#files.path, editionsJournal);
    const lines = parseLines(this.#files.journal(editionsJournal), path, {
      onDamaged: (error) => (this.#editionsDamage ??= error),
    });
    const entries = Array.from(lines, ({ entry }) => entry);
    // A customer's line here would be missing from that customer's journal, so the strict reading refuses it.
    if (entries.some(({ type }) => type !== 'edition')) this.#files.customerEntries(editionsJournal);
    return journalOf([...entries, ...(this.#unmoved.get(editionsJournal) ?? [])]).editions;
  }
}
