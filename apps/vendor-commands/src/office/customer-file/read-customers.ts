import { markedColumnText } from '@lic/common/src/system/marked-columns.ts';
import {
  chooseRows,
  isData,
  looksLikeTotal,
  type MarkedColumn,
  nullValue,
  type Row,
  type RowChoice,
  readRows,
  refusal,
} from '@lic/http-api/internal';
import type { DecodedText } from '@lic/text/internal';
import type { CustomerRow, ExcludedRow, RowProblem } from '@lic/vendor/internal';
import type * as z from 'zod';
import { type ByColumn, type ColumnOptions, columns, type Layout, layoutOf, type ValueMaps } from './columns.ts';
import { type DateOrder, readLastDay } from './last-day.ts';
import { damagedRows } from './row-damage.ts';
import { placeholder, rowSchema } from './row-schema.ts';

interface ReadOptions extends ColumnOptions, RowChoice {
  readonly maps?: ValueMaps;
  /** A date such as `2027-12-31`. The mark "expired" changes nothing for a row that ends before it. */
  readonly today?: string;
  readonly dateOrder?: DateOrder | undefined;
}

/** A file of customers, as it was understood. */
export interface CustomerFile {
  /** The rows without problems. */
  readonly rows: readonly CustomerRow[];
  readonly problems: readonly RowProblem[];
  readonly warnings: readonly RowProblem[];
  /** The rows that `--only` has excluded. */
  readonly excluded: readonly ExcludedRow[];
  /** Sentences that count their values. */
  readonly exclusions: readonly string[];
  /** The headings of the columns that were not read. */
  readonly ignoredColumns: readonly string[];
}

/** Reads a file of customers. Throws `INVALID_ARGUMENT` if it can't tell the rows and columns. */
export function readCustomers(file: DecodedText, subject: string, options: ReadOptions = {}): CustomerFile {
  const sheet = readRows(file, subject);
  const layout = layoutOf(sheet.rows, subject, options);
  const { header } = layout;
  const body = sheet.rows.filter((row) => isData(row, header));
  if (body.length === 0) throw refusal(subject, 'it has no rows below its header');

  const { defaults = {}, dateOrder, today } = options;
  const textsOf = (row: Row): ByColumn<string> => cellsOf(row, layout, options);
  const isExpired = (row: Row): boolean => {
    const reading = readLastDay(textsOf(row).until ?? '', dateOrder);
    return today !== undefined && 'day' in reading && reading.day !== null && reading.day < today;
  };
  // The status of a damaged row may be missing or in another column, so no option excludes such a row.
  const damaged = damagedRows(body, { ...layout, defaults, endsWithLineBreak: sheet.endsWithLineBreak });
  const whole = body.filter((row) => !damaged.has(row));
  const used = new Set(layout.indexes.values());
  const chosen = chooseRows(
    { subject, header, body: whole, used, keyIndex: layout.indexes.get('key'), isExpired },
    options,
  );

  const schema = rowSchema(dateOrder);
  const rows: CustomerRow[] = [];
  const warnings: RowProblem[] = [];
  const problems = chosen.markedColumns.flatMap(markProblems);
  for (const [{ number }, message] of damaged) problems.push({ line: number, code: 'ROW_DAMAGED', message });
  for (const row of chosen.kept) {
    const line = row.number;
    const texts = textsOf(row);
    const parsed = schema.safeParse(texts);
    if (parsed.success) rows.push(customerRow(line, parsed.data));
    else problems.push(...parsed.error.issues.map((issue) => cellProblem(line, issue)));
    if (looksLikeTotal(row, texts.customer ?? ''))
      warnings.push({
        line,
        code: 'ROW_TOTAL',
        message: 'This appears to be a totals row. Delete it unless it describes a customer.',
      });
  }
  if (sheet.encoding === 'Windows-1252') warnings.push(...encodingWarnings(rows));
  return {
    rows,
    problems,
    warnings,
    excluded: chosen.excluded.map((row) => excludedRow(row.number, textsOf(row))),
    exclusions: chosen.exclusions,
    ignoredColumns: header.cells.filter(
      (heading, index) => heading !== '' && !used.has(index) && !chosen.settled.has(index),
    ),
  };
}

function markProblems(column: MarkedColumn): RowProblem[] {
  const message = markedColumnText(column);
  return column.rows.map(({ number }) => ({ line: number, code: 'ROWS_MARKED', message }));
}

function cellsOf({ cells }: Row, { indexes }: Layout, { defaults = {}, maps = {} }: ReadOptions): ByColumn<string> {
  const texts: ByColumn<string> = {};
  for (const column of columns) {
    const index = indexes.get(column);
    const cell = index === undefined ? '' : (cells[index] ?? '');
    const value = maps[column]?.get(cell.toLowerCase()) ?? cell.replace(nullValue, '');
    texts[column] = value || defaults[column] || '';
  }
  return texts;
}

function excludedRow(line: number, { customer = '', key = '' }: ByColumn<string>): ExcludedRow {
  return { line, customer, ...(!placeholder.test(key) && { key }) };
}

function customerRow(line: number, cells: z.output<ReturnType<typeof rowSchema>>): CustomerRow {
  const { licensee, email, key, subscription, has_servers: hasServers, ...rest } = cells;
  return {
    line,
    ...rest,
    licensee: licensee || rest.customer,
    ...(email !== undefined && { email }),
    ...(key !== undefined && { key }),
    ...(subscription !== undefined && { subscription }),
    ...(hasServers === true && { hasServers }),
  };
}

function cellProblem(line: number, { path, message }: z.core.$ZodIssue): RowProblem {
  const sentence = `${message.charAt(0).toUpperCase()}${message.slice(1)}.`;
  return { line, column: String(path[0]), code: 'CELL_UNREADABLE', message: sentence };
}

/** Code pages can't be told apart, so the user gets a name to check. */
function encodingWarnings(rows: readonly CustomerRow[]): RowProblem[] {
  const row = rows.find(({ licensee }) => /\P{ASCII}/u.test(licensee));
  if (row === undefined) return [];
  const message = `The file was read as Windows-1252. If "${row.licensee}" is wrong, save the file as "CSV UTF-8".`;
  return [{ line: row.line, column: 'licensee', code: 'ENCODING_GUESSED', message }];
}
