import { isLicError, type LicError } from '@lic/interfaces';
import { customerIdSchema, type JournalEntry } from '../journal/entries.ts';
import { type CustomerHistory, type Journal, journalOf } from '../journal/journal.ts';
import { termsOf } from '../journal/lines.ts';
import type { JournalScope } from '../store/office-store.ts';
import { journalsIn, readCustomerEntries, shardsIn } from './journal-files.ts';
import type { JournalIndex } from './journal-index.ts';
import { customerJournal, editionsJournal, journalFor } from './layout.ts';

/**
 * One reading of an office in which each customer has a journal. Entries only move from the root journal to the
 * others, and editions move first. So a reader without a lock misses nothing if it reads the root journal first.
 */
export class CustomerJournals {
  readonly #office: string;
  /** The root journal's entries, by the journal that they belong in. */
  readonly #unmoved = new Map<string, JournalEntry[]>();
  #editions: Journal['editions'];

  constructor(office: string, rootEntries: readonly JournalEntry[]) {
    this.#office = office;
    for (const entry of rootEntries) {
      const file = journalFor(entry);
      this.#unmoved.set(file, [...(this.#unmoved.get(file) ?? []), entry]);
    }
    this.#editions = this.#readEditions();
  }

  /** Each customer's journal in turn. With `onDamaged`, a damaged one is reported there and skipped. */
  async *each(onDamaged?: (error: LicError) => void): AsyncGenerator<Journal> {
    const unread = new Set(this.#unmoved.keys());
    for (const shard of await shardsIn(this.#office))
      for (const file of await journalsIn(this.#office, shard)) {
        unread.delete(file);
        try {
          yield this.#journalOf(this.#entriesOf(file));
        } catch (error) {
          if (onDamaged === undefined || !isLicError(error, 'JOURNAL_INVALID')) throw error;
          onDamaged(error);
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
    const found = new Set(await index.search(terms));
    for (const [file, unmoved] of this.#unmoved)
      if (unmoved.flatMap(termsOf).some((term) => terms.includes(term))) found.add(file);
    const others = [...found].filter((file) => !named.has(file));
    return this.#journalOf([...entries, ...others.flatMap((file) => this.#entriesOf(file))]);
  }

  #journalOf(entries: readonly JournalEntry[]): Journal {
    // Another process may have sold a new edition since the editions were read.
    const hasNewEdition = entries.some(
      (entry) => entry.type === 'license' && entry.holdings.some(({ edition }) => !this.#editions.has(edition)),
    );
    if (hasNewEdition) this.#editions = this.#readEditions();
    return { customers: journalOf(entries).customers, editions: this.#editions };
  }

  #entriesOf(file: string): JournalEntry[] {
    return [...readCustomerEntries(this.#office, file), ...(this.#unmoved.get(file) ?? [])];
  }

  #readEditions(): Journal['editions'] {
    return journalOf(this.#entriesOf(editionsJournal)).editions;
  }
}
