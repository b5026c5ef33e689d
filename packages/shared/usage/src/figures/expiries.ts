import type { SeatStep } from '@lic/core';
import { licensedRows, rowKey } from '../tracking/terms.ts';

const paidCount = ({ count, withoutGrace }: SeatStep): number =>
  withoutGrace ?? (count === 'uncounted' ? Number.POSITIVE_INFINITY : count);

/** The UTC day of the moment before `endMs`. */
export const lastDayBefore = (endMs: number): string => new Date(endMs - 1).toISOString().slice(0, 'YYYY-MM-DD'.length);

/**
 * By the key of each row that expires, the last day before its count next falls. For a row that has lapsed at `atMs`, or
 * has seats in their grace period, that day is in the past.
 */
export function expiriesOf(licenses: readonly string[] | undefined, atMs: number): Map<string, string> {
  const days = new Map<string, string>();
  for (const { id, timeline } of licensedRows(licenses) ?? []) {
    const { steps } = timeline;
    const falls = steps.filter((step, at) => paidCount(step) < paidCount(steps[at - 1] ?? step));
    const isPast = ({ fromMs }: SeatStep) => fromMs < atMs;
    const now = steps.findLast(isPast);
    const isOverdue = now?.count === 0 || now?.withoutGrace !== undefined;
    const fall = isOverdue ? falls.findLast(isPast) : falls.find((step) => !isPast(step));
    if (fall !== undefined) days.set(rowKey(id), lastDayBefore(fall.fromMs));
  }
  return days;
}
