import type { LicenseFeature } from '@lic/core';
import { type Day, dateOf, dayOf } from '../input/calendar.ts';
import type { Holding } from '../journal/entries.ts';

/** The longest period that counts as monthly. A first one may be stretched to a billing day. */
const monthlyDaysMax = 45;

/**
 * Gives the entries of a monthly subscription a start in the past. Servers take it for the start of the paid period,
 * and don't warn 30 days before its end. The start is before today, so that a slow clock denies nothing.
 */
export function withPeriodStart(
  entries: readonly LicenseFeature[],
  holdings: readonly Holding[],
  today: Day,
): readonly LicenseFeature[] {
  const renewing = holdings.filter(({ renews }) => renews);
  const isMonthly = ({ from, until }: Holding): boolean => dayOf(until) - dayOf(from) < monthlyDaysMax;
  if (renewing.length === 0 || !renewing.every(isMonthly)) return entries;
  const first = Math.min(today, ...renewing.map(({ from }) => dayOf(from)));
  const last = dayOf(renewing[0]?.until);
  return entries.map((entry) => {
    const end = dayOf(entry.expiresAt);
    return entry.startsAt === undefined && end <= last
      ? { ...entry, startsAt: dateOf(Math.min(first, end) - 1) }
      : entry;
  });
}
