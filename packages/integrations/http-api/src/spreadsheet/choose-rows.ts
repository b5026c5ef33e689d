import { LicError } from '@lic/interfaces';
import { plural } from '@lic/runtime/internal/text';
import { markReader } from './marks.ts';
import { cellsIn, type Row, refusal, wordOf } from './read-rows.ts';

/** The values of `--only` and `--ignore`, or of the console's fields for them. */
export interface RowChoice {
  /** Each is `HEADING=VALUE,…`. A row is kept if it has one of the values in each of these columns. */
  readonly only?: readonly string[] | undefined;
  /** The headings of the columns whose marks don't count. */
  readonly ignore?: readonly string[] | undefined;
}

/** What a reader knows of its file. */
interface Table {
  /** Begins an error's message. */
  readonly subject: string;
  readonly header: Row | undefined;
  readonly body: readonly Row[];
  /** The indexes of the columns that the reader uses. */
  readonly used: ReadonlySet<number>;
  /** The index of the column with secret keys. */
  readonly keyIndex?: number | undefined;
  /** Whether the reader takes a row as expired anyway. */
  readonly isExpired?: (row: Row) => boolean;
}

/** An unused column that marks rows as revoked, disabled or the like, and that the user has not settled. */
export interface MarkedColumn {
  readonly heading: string;
  readonly rows: readonly Row[];
  /** Sentences that count the marked rows and all values. */
  readonly summary: string;
  /** The entry of `only` that keeps the other rows. It has a placeholder if their values can't be listed. */
  readonly only: string;
}

interface ChosenRows {
  /** The rows that `only` keeps, including the marked ones. */
  readonly kept: readonly Row[];
  readonly excluded: readonly Row[];
  /** For each column of `only`, a sentence that counts the excluded values. */
  readonly exclusions: readonly string[];
  readonly markedColumns: readonly MarkedColumn[];
  /** The indexes of the columns that the choice names. */
  readonly settled: ReadonlySet<number>;
}

interface Column {
  readonly index: number;
  /** A column without a heading goes by its number from 1. */
  readonly heading: string;
}

/** A column of dates or notes has another value in each row. */
const valuesShownMax = 20;
/** A long word with a digit or several dashes, other than a date. */
const keyShape = /(?:^|[^\w-])(?!\d{4}-\d\d-\d\d)(?=[\w-]{12})(?:[\w-]*\d|(?:\w+-){3})/;

/** Applies the user's choice, and finds the marks that it leaves open. Throws `INVALID_ARGUMENT` for a wrong choice. */
export function chooseRows(table: Table, { only = [], ignore = [] }: RowChoice): ChosenRows {
  const { subject, body, used } = table;
  const columns = columnsOf(table);
  const filters = filtersOf(only, columns, table);
  const ignored = ignore.flatMap((heading) => columnsNamed(heading, columns, subject));
  const needed = ignored.find(({ index }) => used.has(index));
  if (needed !== undefined) throw refusal(subject, `the column "${needed.heading}" is in use, so it can't be ignored`);

  const excluded = new Set<Row>();
  const exclusions: string[] = [];
  for (const [column, values] of filters) {
    const rows = body.filter((row) => !values.includes(cellOf(row, column).toLowerCase()));
    for (const row of rows) excluded.add(row);
    if (rows.length > 0)
      exclusions.push(`The column "${column.heading}" excludes ${rowsText(rows)}: ${countsText(rows, column, table)}`);
  }
  const kept = body.filter((row) => !excluded.has(row));
  if (kept.length === 0 && excluded.size > 0)
    throw refusal(subject, ['no row matches the selected values', ...exclusions].join('. '));

  const settled = new Set([...filters.keys(), ...ignored].map(({ index }) => index));
  const open = columns.filter(({ index }) => !used.has(index) && !settled.has(index));
  const markedColumns = open.flatMap((column) => marksIn(kept, column, table) ?? []);
  return { kept, excluded: [...excluded], exclusions: exclusions.map((text) => `${text}.`), markedColumns, settled };
}

function columnsOf({ header, body }: Table): Column[] {
  const length = header?.cells.length ?? body.reduce((most, { cells }) => Math.max(most, cells.length), 0);
  return Array.from({ length }, (_, index) => ({ index, heading: header?.cells[index] || String(index + 1) }));
}

function columnsNamed(heading: string, columns: readonly Column[], subject: string): [Column, ...Column[]] {
  const [first, ...more] = columns.filter((column) => wordOf(column.heading) === wordOf(heading.normalize('NFC')));
  if (first === undefined) throw refusal(subject, `it has no column with the heading "${heading}"`);
  return [first, ...more];
}

/** The chosen values of each column, in lower case. */
function filtersOf(
  only: readonly string[],
  columns: readonly Column[],
  { subject, keyIndex }: Table,
): Map<Column, string[]> {
  const filters = new Map<Column, string[]>();
  for (const entry of only) {
    const [, heading, list] = /^([^=]+)=(.*)$/s.exec(entry) ?? [];
    if (heading === undefined || list === undefined)
      throw new LicError(
        'INVALID_ARGUMENT',
        'Specify the row filter in the form HEADING=VALUE, such as Status=active,trial.',
      );
    const [column, second] = columnsNamed(heading, columns, subject);
    if (second !== undefined) throw refusal(subject, `two columns have the heading "${heading}". Rename one of them`);
    if (column.index === keyIndex)
      throw refusal(subject, "keys are secret, so the key column can't be used to select rows");
    filters.set(column, [...(filters.get(column) ?? []), ...cellsIn(list.toLowerCase())]);
  }
  return filters;
}

function marksIn(rows: readonly Row[], column: Column, table: Table): MarkedColumn | undefined {
  const { heading } = column;
  const markOf = markReader(heading);
  const marked = rows.filter((row) => {
    const mark = markOf(cellOf(row, column));
    return mark === 'ended' || (mark === 'expired' && table.isExpired?.(row) !== true);
  });
  if (marked.length === 0) return undefined;

  const marks = new Set(marked.map((row) => cellOf(row, column).toLowerCase()));
  const others = rows.filter((row) => !marks.has(cellOf(row, column).toLowerCase()));
  const { counts, unlisted } = countValues(others, column, table);
  const values = counts.map(([value]) => (/[",]/.test(value) ? `"${value.replaceAll('"', '""')}"` : value));
  return {
    heading,
    rows: marked,
    summary: `The column "${heading}" marks ${rowsText(marked)} as no longer valid. Values in this column: ${countsText(rows, column, table)}.`,
    only: `${heading}=${others.length === 0 || unlisted > 0 ? 'VALUE,…' : values.join(',')}`,
  };
}

/** The most frequent values, and the number of all other rows. In a file with keys, what may be one is not listed. */
function countValues(rows: readonly Row[], column: Column, { keyIndex }: Table) {
  const all = new Map<string, number>();
  for (const row of rows) {
    const value = cellOf(row, column);
    const key = keyIndex === undefined ? undefined : row.cells[keyIndex];
    const mayBeKey = key !== undefined && (keyShape.test(value) || (key !== '' && value.includes(key)));
    if (!mayBeKey) all.set(value, (all.get(value) ?? 0) + 1);
  }
  const counts = [...all].sort(([, a], [, b]) => b - a).slice(0, valuesShownMax);
  return { counts, unlisted: counts.reduce((rest, [, count]) => rest - count, rows.length) };
}

function countsText(rows: readonly Row[], column: Column, table: Table): string {
  const { counts, unlisted } = countValues(rows, column, table);
  const parts = counts.map(([value, count]) => (value === '' ? `${count} blank` : `${count} "${value}"`));
  if (unlisted > 0) parts.push(`${unlisted} not shown`);
  return parts.join(', ');
}

function cellOf({ cells }: Row, { index }: Column): string {
  return cells[index] ?? '';
}

function rowsText({ length }: readonly Row[]): string {
  return plural(length, 'row');
}
