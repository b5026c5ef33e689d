import { hasSurplusCells, type Row, shortLastRow } from '@lic/http-api/internal';
import type { ByColumn, Column, Layout } from './columns.ts';

interface FileForm extends Layout {
  readonly defaults: ByColumn<string>;
  readonly endsWithLineBreak: boolean;
}

/** People who write a file by hand leave these cells out at the end of a row. */
const omissible: readonly Column[] = ['licensee', 'email', 'subscription', 'has_servers'];

/** Finds the rows whose cells can't be trusted, each with the reason. */
export function damagedRows(body: readonly Row[], form: FileForm): Map<Row, string> {
  const damaged = new Map<Row, string>();
  for (const row of body) {
    if (hasSurplusCells(row, form.header))
      damaged.set(
        row,
        'The row has more cells than there are headings. Put quotation marks around a cell that contains the delimiter.',
      );
    else if (row.cells.filter((cell) => cell !== '').length === 1)
      damaged.set(row, 'The row has only one non-empty cell. If the row is a note or a total, delete it.');
    else if (row === body.at(-1) && isCutOff(row, body, form))
      damaged.set(
        row,
        'The last row seems to be truncated. Export the file again. If the row is complete, make sure it has a cell for each heading, and end it with a line break.',
      );
  }
  return damaged;
}

function isCutOff({ cells }: Row, body: readonly Row[], form: FileForm): boolean {
  const { header, indexes, defaults, endsWithLineBreak } = form;
  if (shortLastRow(body, header) !== undefined) {
    const isNeeded = (index: number): boolean => !omissible.some((column) => indexes.get(column) === index);
    return (
      !endsWithLineBreak ||
      header.cells.some((heading, index) => index >= cells.length && heading !== '' && isNeeded(index))
    );
  }
  if (endsWithLineBreak) return false;

  // The file may end in the middle of its last cell.
  const index = cells.length - 1;
  const cell = cells[index]!;
  const [column] = [...indexes].find(([, at]) => at === index) ?? [];
  if (cell === '') return column !== undefined && Boolean(defaults[column]);
  if (column === 'until') return /^\d{4}-\d\d-\d$/.test(cell);
  const above = body.slice(0, -1).flatMap((row) => row.cells[index] || []);
  return column === 'key' && above.length > 0 && above.every((key) => key.length > cell.length);
}
