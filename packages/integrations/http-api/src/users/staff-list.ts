import { doubtAbout } from '@lic/core/internal/policy';
import { protocolLimits } from '@lic/protocol/internal';
import type { DecodedText } from '@lic/text/internal';
import { chooseRows, type MarkedColumn, type RowChoice } from '../spreadsheet/choose-rows.ts';
import {
  hasSurplusCells,
  isData,
  looksLikeTotal,
  lostValue,
  nullValue,
  type Row,
  readRows,
  refusal,
  sampleRows,
  shortLastRow,
  wordOf,
} from '../spreadsheet/read-rows.ts';

interface StaffListOptions extends RowChoice {
  /** Begins an error's message: `The list of staff staff.csv`. */
  readonly subject: string;
  /** The heading of the column with the names, or its number from 1 in a list without headings. */
  readonly column?: string | undefined;
}

interface StaffList {
  /** At least one name, and each only once. */
  readonly names: readonly string[];
  /** The names that have a row without a mark. Only they get a key, but a mark alone takes nobody's key away. */
  readonly unmarkedNames: readonly string[];
  readonly markedColumns: readonly MarkedColumn[];
  /** Each marked row, as in `ann (row 3)`. */
  readonly markedRows: readonly string[];
  /** Sentences that count the values which `only` has excluded. */
  readonly exclusions: readonly string[];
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
const chooseColumn = 'Rename the user name column to "login", or choose the column';

/**
 * Reads the names in a CSV file, or in a text with one name on each line. Throws `INVALID_ARGUMENT` for a list that
 * is empty, damaged or ambiguous.
 */
export function readStaffList(file: DecodedText, options: StaffListOptions): StaffList {
  const { subject } = options;
  const { rows, encoding } = readRows(file, subject);
  const { index, header } = columnOf(rows, options);
  const nameOf = (row: Row): string => row.cells[index] ?? '';
  const body = rows.filter((row) => isData(row, header));
  for (const row of body) {
    const damage = damageOf(nameOf(row), row, header);
    if (damage !== undefined) throw refusal(subject, `row ${row.number} ${damage}`);
  }
  // A list may have headings although its column was chosen by number.
  const headings = header ?? rows.slice(0, 1).find((row) => knownHeadings(row).includes(index));
  const table = { subject, header: headings, body, used: new Set([index]) };
  const { kept, exclusions, markedColumns } = chooseRows(table, options);
  const named = kept.filter((row) => nameOf(row) !== '');
  const names = [...new Set(named.map(nameOf))];
  if (names.length === 0) throw refusal(subject, 'it has no names');

  // Callers show only the first warnings, so those that a file has at most a few of come first.
  const warnings: string[] = [];
  const accented = names.find((name) => /\P{ASCII}/u.test(name));
  if (encoding === 'Windows-1252' && accented !== undefined)
    warnings.push(`The list was read as Windows-1252. If "${accented}" is wrong, save the list as "CSV UTF-8".`);
  const short = header && shortLastRow(body, header);
  if (short !== undefined)
    warnings.push(`Row ${short.number} may be truncated: it has fewer cells than the other rows.`);
  for (const row of named.filter((one) => looksLikeTotal(one, nameOf(one))))
    warnings.push(
      `Row ${row.number} looks like a totals row, but "${nameOf(row)}" was read as a user name. If it is not a user name, delete the row.`,
    );
  const doubts = kept.flatMap((row) => doubtOf(nameOf(row), row) ?? []);

  const marked = new Set(markedColumns.flatMap((column) => column.rows));
  return {
    names,
    unmarkedNames: [...new Set(named.filter((row) => !marked.has(row)).map(nameOf))],
    markedColumns,
    markedRows: named.filter((row) => marked.has(row)).map((row) => `${nameOf(row)} (row ${row.number})`),
    exclusions,
    heading: header?.cells[index],
    warnings: [...warnings, ...namesakeWarnings(named, nameOf), ...doubts],
  };
}

function doubtOf(name: string, { number }: Row): string | undefined {
  if (nullValue.test(name))
    return `In row ${number}, "${name}" is treated as a name. If it is not a name, delete the row.`;
  const doubt = name === '' ? 'the name is missing.' : doubtAbout(name, { of: 'user' });
  return doubt && `In row ${number}, ${doubt}`;
}

/** Rows with one name may be several people, unless they have further cells and agree in all of them. */
function namesakeWarnings(rows: readonly Row[], nameOf: (row: Row) => string): string[] {
  const byName = new Map<string, [Row, ...Row[]]>();
  for (const row of rows) {
    const group = byName.get(nameOf(row));
    if (group === undefined) byName.set(nameOf(row), [row]);
    else group.push(row);
  }
  return [...byName].flatMap(([name, group]) => {
    const [first, ...more] = group;
    if (more.every(({ cells }) => cells.length > 1 && cells.join() === first.cells.join())) return [];
    const numbers = group.map(({ number }) => number).join(', ');
    return `Rows ${numbers} have the name "${name}", so they share one key. If they are different people, give each a unique name.`;
  });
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
    if (filled.size > 1) throw refusal(subject, `it has several columns, but no recognized heading. ${chooseColumn}`);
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
  if (lostValue.test(name)) return `has "${name}" instead of a name. Correct it, and format the column as text`;
  return undefined;
}
