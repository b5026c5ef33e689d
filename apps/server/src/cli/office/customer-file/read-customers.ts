import { hasSurplusCells, isData, type Row, readRows, refusal } from '@lic/http-api/internal';
import type { CustomerRow, RowProblem } from '@lic/vendor/internal';
import type * as z from 'zod';
import { type ByColumn, type ColumnOptions, columns, type Layout, layoutOf } from './columns.ts';
import type { DateOrder } from './last-day.ts';
import { rowSchema } from './row-schema.ts';

interface ReadOptions extends ColumnOptions {
  readonly dateOrder?: DateOrder | undefined;
}

/** A file of customers, as it was understood. */
export interface CustomerFile {
  /** The rows without problems. */
  readonly rows: readonly CustomerRow[];
  readonly problems: readonly RowProblem[];
  readonly warnings: readonly RowProblem[];
  /** The headings of the columns that were not read. */
  readonly ignoredColumns: readonly string[];
}

/** Reads a file of customers. Throws `FILE_ENCODING` or `INVALID_ARGUMENT` if it can't tell the rows and columns. */
export function readCustomers(bytes: Uint8Array, subject: string, options: ReadOptions = {}): CustomerFile {
  const sheet = readRows(bytes, subject);
  const layout = layoutOf(sheet.rows, subject, options);
  const { header } = layout;
  const body = sheet.rows.filter((row) => isData(row, header));
  if (body.length === 0) throw refusal(subject, 'it has no rows below its header');

  const schema = rowSchema(options.dateOrder);
  const rows: CustomerRow[] = [];
  const problems: RowProblem[] = [];
  for (const row of body) {
    const line = row.number;
    const damage = damageOf(row, header);
    const parsed = schema.safeParse(cellsOf(row, layout, options.defaults));
    if (damage !== undefined) problems.push({ line, code: 'ROW_DAMAGED', message: damage });
    else if (parsed.success) rows.push(customerRow(line, parsed.data));
    else problems.push(...parsed.error.issues.map((issue) => cellProblem(line, issue)));
  }
  const used = new Set(layout.indexes.values());
  return {
    rows,
    problems,
    warnings: sheet.encoding === 'Windows-1252' ? encodingWarnings(rows) : [],
    ignoredColumns: header.cells.filter((heading, index) => heading !== '' && !used.has(index)),
  };
}

function damageOf(row: Row, header: Row): string | undefined {
  if (hasSurplusCells(row, header))
    return 'The row has more cells than there are headings. Put quotation marks around a cell that contains the delimiter.';
  if (row.cells.filter((cell) => cell !== '').length === 1)
    return 'The row has only one cell. If it is a note or a total, delete it.';
  return undefined;
}

function cellsOf({ cells }: Row, { indexes }: Layout, defaults: ByColumn<string> = {}): ByColumn<string> {
  const texts: ByColumn<string> = {};
  for (const column of columns) {
    const index = indexes.get(column);
    const cell = index === undefined ? undefined : cells[index];
    texts[column] = cell || defaults[column] || '';
  }
  return texts;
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
