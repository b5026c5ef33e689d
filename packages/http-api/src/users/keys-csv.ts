import { csvRow } from '@lic/core';
import type { NewKey } from './issue-keys.ts';

/** Names that a spreadsheet would turn into a number, a date or a truth value, such as `007` and `mar1`. */
const convertible =
  /^(?:[\d.][\w .:/%+-]*|true|false|(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[ ./-]?\d+)$/i;

/** Names and their keys for a spreadsheet. Excel reads UTF-8 only after a byte order mark. */
export function keysCsv(keys: readonly Pick<NewKey, 'name' | 'text'>[]): string {
  const rows = keys.map(({ name, text }) =>
    convertible.test(name) ? `"=""${name}""",${csvRow([text])}` : csvRow([name, text]),
  );
  return `\ufeff${csvRow(['name', 'key'])}${rows.join('')}`;
}

/** A cell without the marks that keep it as text in a spreadsheet. */
export function withoutTextMarks(cell: string): string {
  return cell.replace(/^="(.*)"$/, '$1').replace(/^'(?=[\d=+\-@＝＋－＠])/, '');
}
