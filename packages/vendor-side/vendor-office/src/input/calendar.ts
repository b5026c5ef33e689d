import { dayMs } from '@lic/runtime/internal/durations';
import * as z from 'zod';

/** A day in UTC, counted from 1970-01-01. `Infinity` is the last day of something permanent. */
export type Day = number;

/** The day of a date or instant. Undefined, as the end of something permanent, is `Infinity`. */
export function dayOf(date: string | undefined): Day {
  return date === undefined ? Infinity : dayAt(Date.parse(date));
}

/** The day that contains a moment in UTC milliseconds. */
export function dayAt(ms: number): Day {
  return Math.floor(ms / dayMs);
}

/** A cache of formatted dates. Formatting is slow, and a list of customers repeats the same few hundred. */
const dates = new Map<Day, string>();

/** The date of a finite day, such as `2027-01-10`. */
export function dateOf(day: Day): string {
  const date = dates.get(day) ?? new Date(day * dayMs).toISOString().slice(0, 10);
  dates.set(day, date);
  return date;
}

/** How long something is sold for: years, months or days, its last day, or `permanent`. */
export const termSchema = z.union(
  [z.string().regex(/^(?:[1-9]\d?y|[1-9]\d{0,2}m|[1-9]\d{0,3}d|permanent)$/), z.iso.date()],
  'expected a term such as 1y, 18m, 90d, 2027-12-31 or permanent',
);

/**
 * The last day of a term that begins on `first`. Months and years end on the day before the anniversary. If the month
 * is too short for the anniversary, they end on its last day: a month from 31 January ends with February.
 */
export function lastDayOf(first: Day, term: string): Day {
  if (term === 'permanent') return Infinity;
  if (term.includes('-')) return dayOf(term);
  const amount = Number.parseInt(term, 10);
  if (term.endsWith('d')) return first + amount - 1;
  const start = new Date(first * dayMs);
  const [year, month] = [start.getUTCFullYear(), start.getUTCMonth() + amount * (term.endsWith('y') ? 12 : 1)];
  return dayAt(Math.min(Date.UTC(year, month, start.getUTCDate()), Date.UTC(year, month + 1, 1))) - 1;
}
