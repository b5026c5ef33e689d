import { plain } from '@lic/interfaces/internal';

/** The value of a cell. */
export type CsvValue = string | number | boolean | null | undefined;

/**
 * Spreadsheets run a text with such a start as a formula, and clients choose their own names (OWASP, CSV Injection).
 */
const formulaStart = /^[=+\-@＝＋－＠]/;

/** A line of CSV (RFC 4180) that is safe to open and to print. */
export const csvRow = (values: readonly CsvValue[]): string => `${values.map(cell).join(',')}\r\n`;

function cell(value: CsvValue): string {
  if (value === undefined || value === null) return '';
  if (typeof value !== 'string') return String(value);
  const shown = plain(value);
  const text = formulaStart.test(shown) ? `'${shown}` : shown;
  return /[",]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
