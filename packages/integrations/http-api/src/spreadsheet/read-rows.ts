import { LicError } from '@lic/interfaces';
import { plain, withLineFeeds } from '@lic/runtime/internal/text';
import { type DecodedText, decodeAnyText, type Encoding } from '@lic/text/internal';
import { withoutTextMarks } from '@lic/text/internal/csv';
import Papa from 'papaparse';

/** A row that is not empty. */
export interface Row {
  /** As a spreadsheet counts it. */
  readonly number: number;
  readonly cells: readonly string[];
}

/** The contents of a CSV file. */
interface Sheet {
  readonly rows: Row[];
  readonly encoding: Encoding;
  readonly endsWithLineBreak: boolean;
}

const delimiters = ['\t', ';', ',', '|'];
/** The number of first rows that decide the delimiter, and among which the header must be. */
export const sampleRows = 20;
/** What a spreadsheet saves in the place of a long number or a failed formula. */
export const lostValue = /^(?:\d(?:[.,]\d+)?E\+\d+|#(?:N\/A|[A-Z/\d]+[!?]|#+))$/;
/** What a database exports in the place of an empty cell. */
export const nullValue = /^(?:NULL|null|\\N)$/;
/** A table that was copied from a chat or a wiki may stand between such lines. */
const codeFence = /^```\w*$/;
const totalLabel =
  /^(?:(?:grand |sub-?)?totals?|sum|(?:gesamt|zwischen)?summe|(?:ins)?gesamt|(?:gesamt)?ergebnis)(?:[ :][ \d()]*)?$/i;

/**
 * Decodes a CSV file, whatever its encoding. Throws `FILE_ENCODING`, and `INVALID_ARGUMENT` for a workbook. `subject`
 * begins the error's message.
 */
export async function decodeSheet(bytes: Uint8Array, subject: string): Promise<DecodedText> {
  if (isWorkbook(bytes)) throw refusal(subject, 'it is a workbook. Save it as "CSV UTF-8"');
  return await decodeAnyText(bytes, subject);
}

/** Reads a CSV file, whatever its delimiter. Throws `INVALID_ARGUMENT` for broken quotes. */
export function readRows({ text, encoding }: DecodedText, subject: string): Sheet {
  return { rows: rowsOf(withLineFeeds(text), subject), encoding, endsWithLineBreak: /[\r\n]$/.test(text) };
}

/** A ZIP archive (.xlsx, .ods, .numbers) or a compound file (.xls). */
function isWorkbook(bytes: Uint8Array): boolean {
  return ['PK\x03\x04', '\xd0\xcf\x11\xe0'].includes(String.fromCharCode(...bytes.subarray(0, 4)));
}

function rowsOf(text: string, subject: string): Row[] {
  // Excel reads the delimiter from such a line, and Windows PowerShell writes a type there.
  const [firstLine = '', declared] = /^(?:"?sep=(.)"?|#TYPE .*)\n/i.exec(text) ?? [];
  const table = text.slice(firstLine.length);
  const { data, errors } = parse(table, declared ?? delimiterOf(table));
  const [error] = errors;
  if (error !== undefined) throw refusal(subject, `row ${(error.row ?? 0) + 1} has an unmatched quotation mark`);
  const rows = data.map((cells, index) => ({ number: index + 1, cells: cells.map(cleaned) }));
  return rows.filter(({ cells }) => cells.some((cell) => cell !== '' && !codeFence.test(cell)));
}

/** Papa Parse takes a quotation mark after a space for a part of the cell, so spaces around quoted cells are removed. */
function parse(table: string, delimiter: string, preview = 0): Papa.ParseResult<string[]> {
  const border = `[\\n${delimiter.replace(/\W/, '\\$&')}]`;
  const space = `(?:(?!${border})\\s)*`;
  const quotedCell = new RegExp(`(^|${border})${space}("[^"]*(?:""[^"]*)*")${space}(?=${border}|$)`, 'g');
  return Papa.parse<string[]>(table.replace(quotedCell, '$1$2'), { delimiter, newline: '\n', preview });
}

/** Splits a list with commas as a row of CSV. An empty text is one empty cell. */
export function cellsIn(list: string): string[] {
  const [cells = ['']] = parse(list, ',').data;
  return cells.map(cleaned);
}

/** The delimiter that splits the most rows. Papa Parse's own guess fails for two columns below a title. */
function delimiterOf(table: string): string {
  const splitRows = delimiters.map((delimiter) => {
    const { data } = parse(table, delimiter, sampleRows);
    return data.filter((cells) => cells.length > 1).length;
  });
  return delimiters[splitRows.indexOf(Math.max(...splitRows))]!;
}

function cleaned(cell: string): string {
  const visible = cell.replaceAll(/[\u00ad\u200b\u200e\u200f\ufeff]/g, '').replaceAll(/\p{Zs}/gu, ' ');
  return withoutTextMarks(visible.trim()).normalize('NFC');
}

/** The form in which headings are compared. */
export function wordOf(heading: string): string {
  return heading.toLowerCase().replaceAll(/[\s_:*-]/g, '');
}

/** Joined exports repeat their header. */
export function isData(row: Row, header: Row | undefined): boolean {
  return header === undefined || (row.number > header.number && row.cells.join() !== header.cells.join());
}

/** A delimiter in a cell without quotes shifts the later cells to the right. */
export function hasSurplusCells(row: Row, header: Row): boolean {
  return row.cells.slice(header.cells.length).some((cell) => cell !== '');
}

/** The last row, if all others have more cells. Some programs leave out the empty cells at the end of every row. */
export function shortLastRow(body: readonly Row[], header: Row): Row | undefined {
  const last = body.at(-1);
  if (last === undefined) return undefined;
  return [header, ...body.slice(0, -1)].every(({ cells }) => cells.length > last.cells.length) ? last : undefined;
}

/** Whether a row's name or first cell is a word such as "Total". */
export function looksLikeTotal({ cells }: Row, name: string): boolean {
  return [name, ...cells.slice(0, 1)].some((cell) => totalLabel.test(cell));
}

/** The error for a file that can't be used at all. */
export function refusal(subject: string, why: string): LicError {
  return new LicError('INVALID_ARGUMENT', `${subject} can't be used: ${plain(why)}.`);
}
