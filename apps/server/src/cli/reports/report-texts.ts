import { plain, print, printTable, style } from '@lic/common/src/output/print.ts';
import { hourMs } from '@lic/runtime/internal/durations';
import { plural } from '@lic/runtime/internal/text';

/** The maximum number of names in one cell. */
const namedMax = 3;

/** Formats times to the minute in a time zone: `2026-12-17 08:00`. */
export function localTimes(timeZone: string): (time: string | number) => string {
  const format = new Intl.DateTimeFormat('sv-SE', { timeZone, dateStyle: 'short', timeStyle: 'short' });
  return (time) => format.format(new Date(time));
}

export function hoursText(ms: number): string {
  const hours = ms / hourMs;
  return hours.toFixed(hours < 100 ? 1 : 0);
}

/** `12,345.60`. */
export const amountText = (cents: number): string =>
  (cents / 100).toLocaleString('en-US', { minimumFractionDigits: 2 });

/** A licensed count. */
export const countText = (count: number | null): string => (count === null ? 'uncounted' : String(count));

/** A figure that needs attention unless it is 0. */
export const warningText = (value: number, text = String(value)): string => (value === 0 ? '-' : style('yellow', text));

/** The first few names with their figures. */
export function mostText(rows: readonly (readonly [name: string, figure: number | string])[]): string {
  const named = rows.slice(0, namedMax).map(([name, figure]) => `${plain(name) || '?'} ${figure}`);
  const others = rows.length - named.length;
  return others === 0 ? named.join(', ') : `${named.join(', ')}, ${plural(others, 'other')}`;
}

/** A table of a report. */
export interface Section {
  readonly title: string;
  /** A name that ends in `>` is that of a column of numbers, which is aligned right. */
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** Further rows are left to the CSV table `csv`. */
  readonly cut?: { readonly rowsMax: number; readonly csv: string };
}

/** Prints a table with its title; nothing if it is empty. */
export function showSection({ title, head, rows, cut }: Section): void {
  if (rows.length === 0) return;
  print('');
  print(style('bold', title));
  const right = new Set(head.flatMap((name, at) => (name.endsWith('>') ? [at] : [])));
  const names = head.map((name) => name.replace(/>$/, ''));
  printTable(names, rows.slice(0, cut?.rowsMax), right);
  if (cut !== undefined && rows.length > cut.rowsMax) print(style('dim', `… use --csv ${cut.csv} for the full list`));
}
