import { errorMessage, isLicError, LicError } from '@lic/interfaces';
import type { Database, Value } from '@lic/postgres';
import {
  customerIdSchema,
  type Journal,
  type JournalEntry,
  type JournalScope,
  journalOf,
  parseLine,
} from '@lic/vendor/store';

/** A page has this many lines, and the rest of its last journal. */
const pageLines = 1000;

/** Changes with the editions. Their last id would not do, since they take no lock and so commit in any order. */
const editionsStamp = `select concat_ws(' ', count(*), sum(id),
  (select hashtext(line) from lic_lines where journal = '' order by id desc limit 1)) from lic_lines where journal = ''`;

const inScope = `journal = any ($1 || array(
  select journal from lic_terms where term = any ($2 || array(select term from lic_terms where journal = any ($3)))))`;

const inPage = `journal > $1 and journal <= (
  select max(journal) from (select journal from lic_lines where journal > $1 order by journal limit ${pageLines}) as page)`;

/** The journals of a scope's customers. A name that no customer can have has none. */
export function journalsOf({ customers }: JournalScope): string[] {
  return customers.filter((name) => customerIdSchema.safeParse(name).success).map((name) => name.toLowerCase());
}

interface Editions {
  readonly editions: Journal['editions'];
  /** The error of the first unreadable line. It stops only the customers who hold an edition that is missing. */
  readonly damage: LicError | undefined;
}

/** Reads and parses journals. */
export class Journals {
  readonly #database: Database;
  #cached: (Editions & { readonly stamp: string }) | undefined;

  constructor(database: Database) {
    this.#database = database;
  }

  /** The journals of a scope as one. */
  async some(scope: JournalScope): Promise<Journal> {
    const named = journalsOf(scope);
    const { lines, ...known } = await this.#read(
      inScope,
      named,
      scope.mentioning ?? [],
      scope.withSharers ? named : [],
    );
    const { customers } = journalOf([...lines].flatMap((one) => this.#parse(...one, known)));
    return { customers, editions: known.editions };
  }

  /** All journals, a page at a time. With `onDamaged`, a damaged one is reported there and skipped. */
  async *pages(onDamaged?: (error: LicError) => void): AsyncGenerator<Journal> {
    const skip = (error: unknown): [] => {
      if (onDamaged === undefined || !isLicError(error, 'JOURNAL_INVALID')) throw error;
      onDamaged(error);
      return [];
    };
    for (let last: string | undefined = ''; last !== undefined; ) {
      const { lines, ...known } = await this.#read(inPage, last);
      if (last === '' && known.damage !== undefined) skip(known.damage);
      const entries = [...lines].flatMap((one) => {
        try {
          return this.#parse(...one, known);
        } catch (error) {
          return skip(error);
        }
      });
      yield { customers: journalOf(entries).customers, editions: known.editions };
      last = [...lines.keys()].at(-1);
    }
  }

  /** All journals as one. */
  async all(): Promise<Journal> {
    const parts: Journal[] = [];
    for await (const part of this.pages()) parts.push(part);
    const histories = parts.flatMap(({ customers }) => [...customers.values()]);
    const firstMs = ({ licenses: [first] }: (typeof histories)[number]): number => (first ? Date.parse(first.at) : 0);
    histories.sort((a, b) => firstMs(a) - firstMs(b) || (a.customer < b.customer ? -1 : 1));
    return {
      customers: new Map(histories.map((one) => [one.customer, one])),
      editions: parts.at(-1)?.editions ?? new Map(),
    };
  }

  async #read(condition: string, ...values: Value[]): Promise<Editions & { lines: Map<string, string[]> }> {
    const [first, ...rows] = await this.#database.read<{ journal: string; line: string }>(
      `select '' as journal, 0 as id, (${editionsStamp}) as line
       union all select journal, id, line from lic_lines where journal <> '' and ${condition} order by journal, id`,
      ...values,
    );
    const lines = new Map<string, string[]>();
    for (const { journal, line } of rows) if (lines.get(journal)?.push(line) === undefined) lines.set(journal, [line]);
    return { lines, ...(await this.#editions(first?.line ?? '')) };
  }

  async #editions(stamp: string): Promise<Editions> {
    // A repair in place need not change the stamp.
    if (this.#cached?.stamp === stamp && this.#cached.damage === undefined) return this.#cached;
    const text = `select line from lic_lines where journal = '' order by id`;
    let damage: LicError | undefined;
    const entries = (await this.#database.read<{ line: string }>(text)).flatMap(({ line }, index) => {
      try {
        return this.#entryOf('', line, index);
      } catch (error) {
        damage ??= new LicError('JOURNAL_INVALID', errorMessage(error));
        return [];
      }
    });
    this.#cached = { stamp, editions: journalOf(entries).editions, damage };
    return this.#cached;
  }

  #parse(journal: string, lines: readonly string[], { editions, damage }: Editions): JournalEntry[] {
    try {
      const entries = lines.flatMap((line, index) => this.#entryOf(journal, line, index));
      const isLacking = (entry: JournalEntry): boolean =>
        entry.type === 'license' && entry.holdings.some(({ edition }) => !editions.has(edition));
      if (damage === undefined || !entries.some(isLacking)) return entries;
      throw new Error(`An edition of ${journal} is missing. ${damage.message}`);
    } catch (error) {
      throw new LicError('JOURNAL_INVALID', errorMessage(error), { details: { customer: journal } });
    }
  }

  #entryOf(journal: string, line: string, index: number): JournalEntry | [] {
    if (line.trim() === '') return [];
    const name = `of ${journal || 'the editions'} in ${this.#database.name}`;
    const entry = parseLine(line.trim(), index + 1, name);
    if (entry.type === 'edition' || entry.customer.toLowerCase() === journal) return entry;
    throw new LicError(
      'JOURNAL_INVALID',
      `The journal ${name} contains entries for ${entry.customer}, which belong in another journal.`,
    );
  }
}
