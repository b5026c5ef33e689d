// The writer of all CSV files, for lic's own packages. It may change in any version.
import { plain } from '@lic/runtime/internal/text';
import Papa from 'papaparse';

/** A name that must also survive being saved by a spreadsheet, which would turn `007` into 7 and `mar1` into a date. */
interface Verbatim {
  readonly verbatim: string;
}

/** The value of a cell. */
export type CsvValue = string | number | boolean | null | undefined;

/** What the writer takes for a cell. */
export type CsvCell = CsvValue | Verbatim;

/** What a spreadsheet runs (OWASP, CSV Injection). It may skip spaces and quotes, and our reader skips apostrophes. */
const formula = `[ "']*[=+\\-@＝＋－＠]`;
/**
 * A spreadsheet that expects semicolons ignores the quotes around our cells, so each semicolon may begin a cell too.
 * Tabs and line breaks never reach the file, because they are escaped as hidden characters.
 */
const beforeFormula = new RegExp(`(?<=^|;)(?=${formula})`, 'g');
const formulaMark = new RegExp(`(?<=^|;)'(?=${formula})`, 'g');

const month = '(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*';
/** Digits with separators, and with the letters of an exponent, a date or a time. */
const numeric = `\\.?\\d(?:[\\d .,:/%+-]|[et](?=[\\d+-])|(?:${month}|[ap]m?)(?![a-z]))*`;
/** What a spreadsheet turns into a number, a date or a truth value, after any apostrophes. */
const convertible = new RegExp(`^'*(?:${numeric}|true|false|${month}[ ./-]?\\d+)$`, 'i');

/** Readers that guess the separator need quotes around the other separators too. */
const quoting: Papa.UnparseConfig = { quotes: (cell: unknown) => /[;|]/.test(String(cell)) };

/** A line of CSV (RFC 4180) that is safe to print, and has no formula if split at commas, semicolons or tabs. */
export function csvRow(values: readonly CsvCell[]): string {
  return `${Papa.unparse([values.map(withTextMarks)], quoting)}\r\n`;
}

/** A CSV file. Excel reads UTF-8 only after a byte order mark. */
export function spreadsheetOf(rows: readonly (readonly CsvCell[])[]): string {
  return `\ufeff${rows.map(csvRow).join('')}`;
}

/** A parsed cell without the marks that keep it as text: our apostrophes, or the formula `="007"` of other programs. */
export function withoutTextMarks(cell: string): string {
  const text = cell.replace(/^="(.*)"$/, '$1');
  return (hasConversionMark(text) ? text.slice(1) : text).replace(formulaMark, '');
}

function withTextMarks(value: CsvCell): CsvValue {
  if (typeof value === 'string') return withFormulaMarks(value);
  if (typeof value !== 'object' || value === null) return value;
  const text = withFormulaMarks(value.verbatim);
  // A name that looks marked gets a mark too, so that it is read back unchanged.
  return convertible.test(text) || hasConversionMark(text) ? `'${text}` : text;
}

function withFormulaMarks(text: string): string {
  return plain(text).replace(beforeFormula, "'");
}

/** Other programs put an apostrophe before any digit. */
function hasConversionMark(text: string): boolean {
  return /^'+\d/.test(text) || (text.startsWith("'") && convertible.test(text));
}
