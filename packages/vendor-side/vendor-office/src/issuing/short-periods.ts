import type { LicenseFeature } from '@lic/core';
import { dateOf, dayOf } from '../input/calendar.ts';
import type { Holding } from '../journal/entries.ts';
import type { OrderContext } from './holdings/account.ts';

/** The longest period that counts as monthly. A first one may be stretched to a billing day. */
const monthlyDaysMax = 45;

/**
 * Gives the entries of a monthly subscription a start in the past. Servers take it for the start of the paid period,
 * and don't warn 30 days before its end. The start is before today, so that a slow clock denies nothing.
 */
export function withPeriodStart(
  entries: readonly LicenseFeature[],
  holdings: readonly Holding[],
  { today, subscription }: OrderContext,
): readonly LicenseFeature[] {
  // A holding spans all of a shop's consecutive periods.
  const renewing = holdings
    .filter(({ renews }) => renews)
    .flatMap((one): Pick<Holding, 'from' | 'until'>[] => {
      const paid = one.isPeriod === true ? (subscription?.paid ?? []).filter(({ until }) => until === one.until) : [];
      return paid.length > 0 ? paid : [one];
    });
  const isMonthly = ({ from, until }: Pick<Holding, 'from' | 'until'>): boolean =>
    dayOf(until) - dayOf(from) < monthlyDaysMax;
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
