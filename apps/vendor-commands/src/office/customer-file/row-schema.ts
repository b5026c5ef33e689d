import { lostValue } from '@lic/http-api/internal';
import * as z from 'zod';
import { type DateOrder, readLastDay } from './last-day.ts';

/** What databases and people write in the place of nothing. */
export const placeholder = /^(?:|null|none|n\/?a|\\N|[-–—])$/i;

const kept = z
  .string()
  .refine(
    (cell) => !lostValue.test(cell),
    'a spreadsheet has replaced the value with a rounded number or an error. Restore the original value, and format the column as text',
  );
const needed = kept.min(1, 'it is empty');
const optional = kept.transform((cell) => (placeholder.test(cell) ? undefined : cell));

/** One key may have spaces and punctuation too, so two parts of the cell must each look like a whole key. */
function hasSeveralKeys(cell: string): boolean {
  const dashed = cell.split(/[\s,;|/&+]+/).filter((part) => part.length >= 8 && /\w-\w/.test(part));
  const hasTwins = (separator: RegExp, charsMin: number): boolean => {
    const lengths = cell
      .split(separator)
      .map((part) => part.trim().length)
      .filter((length) => length >= charsMin);
    return new Set(lengths).size < lengths.length;
  };
  return dashed.length > 1 || hasTwins(/[,;|]| [/&+] /, 6) || hasTwins(/\s/, 12);
}

const key = optional.refine(
  (cell) => cell === undefined || !hasSeveralKeys(cell),
  'the cell seems to contain several keys. Give each its own row. If it is one key, remove its spaces, line breaks and dashes',
);

/** `25.00` is a formatted 25, but `25.000` is 25 000 in many countries. */
const seats = z
  .string()
  .normalize('NFKC')
  .overwrite((cell) => cell.replaceAll(/[ '’](?=\d{3})/g, ''))
  .regex(
    /^0*[1-9]\d{0,8}(?:[.,]00?)?$/,
    'expected a whole number above 0, without a thousands separator. For unlimited seats, choose a number, as in --map seats:unlimited=1000',
  )
  .transform((cell) => Number.parseInt(cell, 10));

const kind = z
  .string()
  .transform((cell) => cell.toLowerCase().replace(/^(?:desktop|server)$/, '$&s'))
  .pipe(z.enum(['desktops', 'hosted', 'servers'], 'expected desktops, hosted or servers'));

/**
 * The form of a row's cells; the office checks their meaning. No message quotes a cell, because any cell of a damaged
 * row may hold a key.
 */
export function rowSchema(dateOrder: DateOrder | undefined) {
  const until = z.string().transform((cell, context) => {
    const reading = readLastDay(cell, dateOrder);
    if ('day' in reading) return reading.day;
    context.addIssue(reading.problem);
    return z.NEVER;
  });
  return z.object({
    customer: needed,
    licensee: z.string().transform((cell) => cell.replaceAll(/\s+/g, ' ')),
    email: optional,
    key,
    product: needed,
    seats,
    until,
    kind,
    subscription: optional,
    has_servers: optional.pipe(z.stringbool('expected yes or no').optional()),
  });
}
