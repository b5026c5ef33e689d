import { isLicError, LicError } from '@lic/interfaces';
import {
  customerIdSchema,
  type Journal,
  type JournalEntry,
  type JournalScope,
  journalOf,
  parseLine,
} from '@lic/vendor/store';
import type { Database, Value } from './database.ts';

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

/** Reads and parses journals. */
export class Journals {
  readonly #database: Database;
  #cached: { readonly stamp: string; readonly editions: Journal['editions'] } | undefined;

  constructor(database: Database) {
    this.#database = database;
  }

  /** The journals of a scope as one. */
  async some(scope: JournalScope): Promise<Journal> {
    const named = journalsOf(scope);
    const { lines, editions } = await this.#read(
      inScope,
      named,
      scope.mentioning ?? [],
      scope.withSharers ? named : [],
    );
    return { customers: journalOf([...lines].flatMap((one) => this.#parse(...one))).customers, editions };
  }

  /** All journals, a page at a time. With `onDamaged`, a damaged one is reported there and skipped. */
  async *pages(onDamaged?: (error: LicError) => void): AsyncGenerator<Journal> {
    for (let last: string | undefined = ''; last !== undefined; ) {
      const { lines, editions } = await this.#read(inPage, last);
      const entries = [...lines].flatMap((one) => {
        try {
          return this.#parse(...one);
        } catch (error) {
          if (onDamaged === undefined || !isLicError(error, 'JOURNAL_INVALID')) throw error;
          onDamaged(error);
          return [];
        }
      });
      yield { customers: journalOf(entries).customers, editions };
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

  async #read(
    condition: string,
    ...values: Value[]
  ): Promise<{ lines: Map<string, string[]>; editions: Journal['editions'] }> {
    const [first, ...rows] = await this.#database.query<{ journal: string; line: string }>(
      `select '' as journal, 0 as id, (${editionsStamp}) as line
       union all select journal, id, line from lic_lines where journal <> '' and ${condition} order by journal, id`,
      ...values,
    );
    const lines = new Map<string, string[]>();
    for (const { journal, line } of rows) if (lines.get(journal)?.push(line) === undefined) lines.set(journal, [line]);
    return { lines, editions: await this.#editions(first?.line ?? '') };
  }

  async #editions(stamp: string): Promise<Journal['editions']> {
    if (this.#cached?.stamp === stamp) return this.#cached.editions;
    const rows = await this.#database.query<{ line: string }>(
      `select line from lic_lines where journal = '' order by id`,
    );
    const { editions } = journalOf(
      this.#parse(
        '',
        rows.map(({ line }) => line),
      ),
    );
    this.#cached = { stamp, editions };
    return editions;
  }

  #parse(journal: string, lines: readonly string[]): JournalEntry[] {
    const name = `of ${journal || 'the editions'} in ${this.#database.name}`;
    const entries = lines.flatMap((line, index) => (line.trim() === '' ? [] : parseLine(line.trim(), index + 1, name)));
    for (const entry of entries)
      if (entry.type !== 'edition' && entry.customer.toLowerCase() !== journal)
        throw new LicError('JOURNAL_INVALID', `The journal ${name} has lines of ${entry.customer}.`);
    return entries;
  }
}
