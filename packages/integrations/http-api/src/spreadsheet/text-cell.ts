import { plain } from '@lic/interfaces/internal';

/** Texts that a spreadsheet would turn into a number, a date or a truth value, such as `007` and `mar1`. */
const convertible =
  /^(?:[\d.][\w .,:/%+-]*|true|false|(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[ ./-]?\d+)$/i;
/** Texts that get an apostrophe in front: formulas (OWASP, CSV Injection), and what would be read as having got one. */
const needsApostrophe = /^(?:'*[=+\-@＝＋－＠]|'+\d)/;

/** A cell of CSV that a spreadsheet neither converts nor runs. */
export function textCell(text: string): string {
  const marked = withTextMarks(plain(text));
  return /[",;|]/.test(marked) ? `"${marked.replaceAll('"', '""')}"` : marked;
}

function withTextMarks(text: string): string {
  if (convertible.test(text)) return `="${text}"`;
  return needsApostrophe.test(text) ? `'${text}` : text;
}

/** A cell without the marks that keep it as text in a spreadsheet. */
export function withoutTextMarks(cell: string): string {
  return cell.replace(/^="(.*)"$/, '$1').replace(/^'(?='*[\d=+\-@＝＋－＠])/, '');
}

/** A CSV file of cells that are already escaped. Excel reads UTF-8 only after a byte order mark. */
export function spreadsheetOf(rows: readonly (readonly string[])[]): string {
  return `\ufeff${rows.map((cells) => `${cells.join(',')}\r\n`).join('')}`;
}
