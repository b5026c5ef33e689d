import { dayMs } from '@lic/runtime/internal/durations';

/** The days from one date to another, including both. A missing date leaves that end open. */
export interface Period {
  readonly startsAt: string | undefined;
  readonly expiresAt: string | undefined;
}

const lastDate = '9999-12-31';

/** The first day, in a form that can be compared. */
export function startOf({ startsAt }: Period): string {
  return startsAt ?? '';
}

/** The last day, in a form that can be compared. */
export function expiryOf({ expiresAt }: Period): string {
  return expiresAt ?? lastDate;
}

/** The day of an instant, in UTC. */
export function dateAt(atMs: number): string {
  return new Date(atMs).toISOString().slice(0, 10);
}

/** The days that are in both periods; undefined if there are none. */
export function overlapOf(a: Period, b: Period): Period | undefined {
  const { startsAt } = startOf(a) > startOf(b) ? a : b;
  const { expiresAt } = b.expiresAt === undefined || expiryOf(a) < expiryOf(b) ? a : b;
  const overlap = { startsAt, expiresAt };
  return startOf(overlap) <= expiryOf(overlap) ? overlap : undefined;
}

/** Divides all time into consecutive periods, within which none of the given ones begins or ends. */
export function spansOf(periods: readonly Period[]): readonly Period[] {
  const shifted = (date: string, days: number): string => dateAt(Date.parse(date) + days * dayMs);
  const changes = periods.flatMap((period) => [
    ...(period.startsAt === undefined ? [] : [period.startsAt]),
    ...(expiryOf(period) === lastDate ? [] : [shifted(expiryOf(period), 1)]),
  ]);
  const starts = [...new Set(changes)].sort();
  return [undefined, ...starts].map((startsAt, at) => {
    const next = starts[at];
    return { startsAt, expiresAt: next === undefined ? undefined : shifted(next, -1) };
  });
}
