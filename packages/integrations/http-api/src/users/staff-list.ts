import { doubtAbout } from '@lic/core';
import { protocolLimits } from '@lic/protocol';
import {
  hasSurplusCells,
  isData,
  lostValue,
  type Row,
  readRows,
  refusal,
  sampleRows,
  wordOf,
} from '../spreadsheet/read-rows.ts';

interface StaffListOptions {
  /** Begins an error's message: `The list of staff staff.csv`. */
  readonly subject: string;
  /** The heading of the column with the names, or its number from 1 in a list without headings. */
  readonly column?: string | undefined;
}

interface StaffList {
  /** At least one name, and each only once. */
  readonly names: readonly string[];
  /** The heading of the column that was read. */
  readonly heading: string | undefined;
  /** Sentences about rows that may have been misread. */
  readonly warnings: readonly string[];
}

interface Column {
  readonly index: number;
  readonly header?: Row;
}

/** The headings of login names, as `wordOf` gives them. They win over the other headings. */
const loginHeading = /^(?:(?:user|log[io]n|samaccount)(?:names?|id|s)?|uid|benutzer(?:name)?)$/;
const otherHeading = /^(?:names?|account(?:name)?|e?mail(?:address)?|userprincipalname|upn)$/;
const chooseColumn = 'Give the column with the user names the heading "login", or choose the column';

/**
 * Reads the names in a CSV file, or in a text with one name on each line. Throws `FILE_ENCODING`, and
 * `INVALID_ARGUMENT` for a list that is empty, damaged or ambiguous.
 */
export function readStaffList(bytes: Uint8Array, options: StaffListOptions): StaffList {
  const { subject } = options;
  const { rows, encoding } = readRows(bytes, subject);
  const { index, header } = columnOf(rows, options);
  const names = new Set<string>();
  const warnings: string[] = [];
  for (const row of rows.filter((one) => isData(one, header))) {
    const name = row.cells[index] ?? '';
    const damage = damageOf(name, row, header);
    if (damage !== undefined) throw refusal(subject, `row ${row.number} ${damage}`);
    const doubt = name === '' ? 'the name is missing.' : doubtAbout(name, { of: 'user' });
    if (doubt !== undefined) warnings.push(`In row ${row.number}, ${doubt}`);
    if (name !== '') names.add(name);
  }
  if (names.size === 0) throw refusal(subject, 'it has no names');
  const accented = [...names].find((name) => /\P{ASCII}/u.test(name));
  if (encoding === 'Windows-1252' && accented !== undefined)
    warnings.unshift(`The list was read as Windows-1252. If "${accented}" is wrong, save the list as "CSV UTF-8".`);
  return { names: [...names], heading: header?.cells[index], warnings };
}

function columnOf(rows: readonly Row[], { subject, column }: StaffListOptions): Column {
  if (column !== undefined && /^[1-9]\d*$/.test(column)) return { index: Number(column) - 1 };
  const filled = new Set(rows.flatMap((row) => indexesOf(row, (cell) => cell !== '')));
  const headings = (row: Row) =>
    column === undefined ? knownHeadings(row) : indexesOf(row, (cell) => wordOf(cell) === wordOf(column));
  const candidates = column === undefined ? possibleHeaders(rows, filled.size) : rows.slice(0, sampleRows);
  const header = candidates.find((row) => headings(row).length > 0);
  if (header === undefined) {
    if (column !== undefined) throw refusal(subject, `it has no column with the heading "${column}"`);
    if (filled.size > 1) throw refusal(subject, `it has several columns, and no known heading. ${chooseColumn}`);
    const [index = 0] = filled;
    return { index };
  }
  const indexes = headings(header);
  if (indexes.length === 1) return { index: indexes[0]!, header };
  const choices = indexes.map((index) => `"${header.cells[index]}"`).join(' or ');
  throw refusal(subject, `the names may be in the column ${choices}. ${chooseColumn}`);
}

/** Only titles may stand above a header. Otherwise a user named `mail`, or the role `user`, would hide the rows above. */
function possibleHeaders(rows: readonly Row[], columns: number): readonly Row[] {
  const sample = rows.slice(0, sampleRows);
  if (columns === 1) {
    const firstWord = sample.findIndex(({ cells }) => !cells.join('').includes(' '));
    return sample.slice(0, Math.max(0, firstWord) + 1);
  }
  const widths = sample.map((row) => indexesOf(row, (cell) => cell !== '').length);
  const firstFull = widths.indexOf(Math.max(...widths));
  return sample.slice(0, firstFull + 1).filter((_, index) => widths[index]! > 1 || index === firstFull);
}

function knownHeadings(row: Row): number[] {
  const logins = indexesOf(row, (cell) => loginHeading.test(wordOf(cell)));
  return logins.length > 0 ? logins : indexesOf(row, (cell) => otherHeading.test(wordOf(cell)));
}

function indexesOf({ cells }: Row, matches: (cell: string) => boolean): number[] {
  return cells.flatMap((cell, index) => (matches(cell) ? index : []));
}

function damageOf(name: string, row: Row, header: Row | undefined): string | undefined {
  const { nameCharsMax } = protocolLimits;
  if (header !== undefined && hasSurplusCells(row, header)) return 'has more cells than there are headings';
  if (/\p{Cc}/u.test(name)) return 'has a line break or a control character in its name';
  if (name.length > nameCharsMax) return `has a name of more than ${nameCharsMax} characters`;
  if (lostValue.test(name)) return `has "${name}" in the place of a name. Correct it, and format the column as text`;
  return undefined;
}
