import { usageError } from '@lic/common/src/system/usage-error.ts';
import { type Row, refusal, sampleRows, wordOf } from '@lic/http-api/internal';

/** The columns of a file of customers, in the order of an export. */
export const columns = [
  'customer',
  'licensee',
  'email',
  'key',
  'product',
  'seats',
  'until',
  'kind',
  'subscription',
  'has_servers',
] as const;

export type Column = (typeof columns)[number];
export type ByColumn<Value> = Partial<Record<Column, Value>>;

/** What the user says about another system's columns. */
export interface ColumnOptions {
  /** The file's headings for our columns. */
  readonly headings?: ByColumn<string>;
  /** The values of empty cells, and of columns that the file lacks. */
  readonly defaults?: ByColumn<string>;
}

/** A file's header, and the position of each of our columns in it. */
export interface Layout {
  readonly header: Row;
  readonly indexes: ReadonlyMap<Column, number>;
}

/** `key` is required because an import changes no existing customer, so it can't add overlooked keys later. */
const required: readonly Column[] = ['customer', 'key', 'product', 'seats', 'until', 'kind'];

/** Other headings that have only one meaning, as `wordOf` gives them. */
const synonyms: ByColumn<readonly string[]> = {
  customer: ['customerid', 'customernumber'],
  email: ['emailaddress'],
  key: ['licensekey', 'licencekey'],
  seats: ['quantity'],
  until: ['validuntil', 'expires', 'expiry', 'expirydate', 'expirationdate'],
  subscription: ['subscriptionid'],
};

/** Messages quote the header, so a row with a key must not pass for it because of a cell such as "subscription". */
const knownHeadingsMin = 3;

/** Reads the `COLUMN=TEXT` values of an option. */
export function byColumn(option: string, pairs: readonly string[] = []): ByColumn<string> {
  const texts: ByColumn<string> = {};
  for (const pair of pairs) {
    const column = columns.find((name) => pair.toLowerCase().startsWith(`${name}=`));
    if (column === undefined)
      throw usageError(`${option} must begin with a column and "=". The columns are ${columns.join(', ')}.`);
    if (column in texts) throw usageError(`${option} specifies the column ${column} twice.`);
    texts[column] = pair
      .slice(column.length + 1)
      .trim()
      .normalize('NFC');
  }
  return texts;
}

/** For each column, the replacements of its values, by the value in lower case. */
export type ValueMaps = ByColumn<Map<string, string>>;

/** Reads the `COLUMN:OLD=NEW` values of `--map`. */
export function valueMapsOf(entries: readonly string[] = []): ValueMaps {
  const maps: ValueMaps = {};
  for (const entry of entries) {
    const [, name, old, replacement] = /^(\w+):(.+)=(.*)$/.exec(entry.normalize('NFC')) ?? [];
    const column = columns.find((one) => one === name?.toLowerCase());
    if (column === undefined || old === undefined || replacement === undefined)
      throw usageError(`--map must have the form COLUMN:OLD=NEW. The columns are ${columns.join(', ')}.`);
    const map = maps[column] ?? new Map<string, string>();
    const value = old.trim().toLowerCase();
    if (map.has(value)) throw usageError(`--map specifies a value of the column ${column} twice.`);
    maps[column] = map.set(value, replacement.trim());
  }
  return maps;
}

/** Finds the header among the first rows. Throws `INVALID_ARGUMENT` if a column is missing or ambiguous. */
export function layoutOf(rows: readonly Row[], subject: string, options: ColumnOptions): Layout {
  const { headings = {}, defaults = {} } = options;
  const sample = rows.slice(0, sampleRows);
  const found = sample.map((row) => columns.filter((column) => indexesOf(column, row, headings).length > 0));
  const counts = found.map(({ length }) => length);
  const best = counts.indexOf(Math.max(...counts));
  const header = sample[best];
  const present = found[best];
  if (header === undefined || present === undefined) throw refusal(subject, 'it is empty');

  const shown = present.length < knownHeadingsMin ? '' : `. Its headings are ${quotedList(header.cells)}`;
  const absent = columns.filter((column) => !present.includes(column));
  const misnamed = absent.flatMap((column) => headings[column] ?? []);
  if (misnamed.length > 0) throw refusal(subject, `it has no column with the heading ${quotedList(misnamed)}${shown}`);
  const missing = absent.filter((column) => required.includes(column) && defaults[column] === undefined);
  if (missing.length > 0)
    throw refusal(subject, `it has no heading for ${missing.join(', ')}${shown}. ${adviceOn(missing)}`);

  const indexes = new Map<Column, number>();
  for (const column of present) {
    const [index, second] = indexesOf(column, header, headings);
    if (second !== undefined) throw refusal(subject, `two of its headings map to ${column}. Rename one of them`);
    indexes.set(column, index!);
  }
  const exposed = present.find((column) => column !== 'key' && indexes.get(column) === indexes.get('key'));
  if (exposed !== undefined)
    throw refusal(subject, `keys are secret, so their column can't also be used for ${exposed}`);
  return { header, indexes };
}

function indexesOf(column: Column, { cells }: Row, headings: ByColumn<string>): number[] {
  const among = (words: readonly string[]) =>
    cells.flatMap((cell, index) => (words.includes(wordOf(cell)) ? index : []));
  const chosen = headings[column];
  if (chosen !== undefined) return among([wordOf(chosen)]);
  const exact = among([wordOf(column)]);
  return exact.length > 0 ? exact : among(synonyms[column] ?? []);
}

function adviceOn(missing: readonly Column[]): string {
  const advice = `Specify each heading, as in --column ${missing[0]}="HEADING", or give all rows a value with --default COLUMN=VALUE`;
  return missing.includes('key') ? `${advice}. Use --default key= if the customers have no keys` : advice;
}

/** Lists the headings that are not empty. */
export function quotedList(headings: readonly string[]): string {
  return headings
    .filter((heading) => heading !== '')
    .map((heading) => `"${heading}"`)
    .join(', ');
}
