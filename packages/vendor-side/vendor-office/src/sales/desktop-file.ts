import type { LicenseFeature } from '@lic/core';
import { LicError } from '@lic/interfaces';
import { dayMs, hourMs } from '@lic/runtime/internal/durations';
import { type Day, dateOf, dayOf } from '../input/calendar.ts';
import { featuresFor, firstDayOf, graceEndOf, lastDayIn, poolOf } from '../issuing/features.ts';
import { expanded } from '../issuing/holdings/recorded.ts';
import { localFeatures } from '../issuing/local-license.ts';
import { sumPeriods } from '../issuing/periods.ts';
import { paidUntil, type SaleState } from '../issuing/places/sale.ts';
import { bestTerms } from '../issuing/pools/best-terms.ts';
import { poolsOf } from '../issuing/pools/pools.ts';

/**
 * What a desktop's file grants at most until `lastDay`, and when the client refreshes it. Pure.
 *
 * A final file must serve without another refresh: it keeps today's counts to its end, and is never urgent for its age.
 *
 * @throws `NEEDS_CLERK` if nothing begins by then.
 */
export function desktopFile(
  { head, sides, history, editions }: SaleState,
  at: string,
  lastDay: Day,
  { isFinal = false } = {},
) {
  const [nowMs, today] = [Date.parse(at), dayOf(at)];
  const bySide = sides
    .filter(({ sale }) => sale?.machines !== undefined)
    .map((side) => {
      const sold = poolsOf(expanded(side, history.licenses, editions), { editions, today });
      return featuresFor(sold, side.stocks ?? [], today).entries.flatMap((one) => localFeatures([one], side, today));
    });
  const entries = bySide.flat();
  const pools = byPool(entries);
  const current = bySide.flatMap((side) =>
    [...byPool(side).values()].map((pool) => currentEntry(pool, today, isFinal)),
  );
  const features = [...byPool(current).values()]
    .map((offers) => offers.reduce((a, b) => coveringBoth(a, b, today)))
    .flatMap((one) => (firstDayOf(one, today) <= lastDay ? endingBy(one, lastDay) : []));
  const changes = entries.flatMap((one) => [firstDayOf(one, today), dayOf(one.expiresAt) + 1]);
  const nextChange = Math.min(...changes.filter((day) => day > today));
  if (entries.length === 0) throw new LicError('SALE_ENDED', 'The license has expired. Ask the vendor to renew it.');
  if (features.length === 0)
    throw new LicError(
      'NEEDS_CLERK',
      `The license starts on ${dateOf(nextChange)} UTC. Activate the license on or after ${dateOf(nextChange - lastDay + today)} UTC, or ask the vendor for an earlier start date.`,
    );
  const cutShort = features.filter((one) => graceEndOf(one) < lastDayIn(pools.get(poolOf(one)) ?? []));
  const fileEndsAtMs = (Math.min(lastDayIn(features), ...cutShort.map(graceEndOf)) + 1) * dayMs;
  const paidUntilMs = (dayOf(paidUntil(head) ?? undefined) + 1) * dayMs;
  const lastThirdMs = nowMs + Math.floor((Math.min(fileEndsAtMs - nowMs, 3660 * dayMs) * 2) / 3);
  const agedAtMs = isFinal ? nowMs + 36_600 * dayMs : lastThirdMs;
  // A record that is due immediately would pause the client.
  const urgentAtMs = Math.max(nowMs + hourMs, Math.min(agedAtMs, nextChange * dayMs, paidUntilMs));
  const times = {
    issuedAtMs: nowMs,
    ...(paidUntilMs !== Infinity && { paidUntilMs }),
    ...(fileEndsAtMs !== Infinity && { fileEndsAtMs }),
    refreshAtMs: Math.min(nowMs + dayMs, urgentAtMs),
    urgentAtMs,
  };
  return { features, times };
}

function byPool(entries: readonly LicenseFeature[]): Map<string, LicenseFeature[]> {
  const pools = new Map<string, LicenseFeature[]>();
  for (const entry of entries) pools.set(poolOf(entry), [...(pools.get(poolOf(entry)) ?? []), entry]);
  return pools;
}

/** One entry that takes nothing from what either side of a fork grants of a pool. */
function coveringBoth(a: LicenseFeature, b: LicenseFeature, today: Day): LicenseFeature {
  const { startsAt } = firstDayOf(a, today) < firstDayOf(b, today) ? a : b;
  const { startsAt: _, ...longer } = dayOf(a.expiresAt) > dayOf(b.expiresAt) ? a : b;
  const count = a.count === 'uncounted' || b.count === 'uncounted' ? 'uncounted' : Math.max(a.count, b.count);
  const entry: LicenseFeature = { ...bestTerms(longer, [a, b]), ...(startsAt !== undefined && { startsAt }), count };
  if (count === 'uncounted') delete entry.overdraft;
  return entry;
}

/**
 * Reduces a pool to one entry. A local license has one count for a feature: today's, until it drops. The entry then
 * lasts for the grace period, and at least a day, in which a refresh brings the lower count without a gap.
 */
function currentEntry(pool: readonly LicenseFeature[], today: Day, isFinal: boolean): LicenseFeature {
  const first = Math.min(...pool.map((one) => firstDayOf(one, today)));
  const longest = (entries: readonly LicenseFeature[]) =>
    entries.reduce((a, b) => (dayOf(b.expiresAt) > dayOf(a.expiresAt) ? b : a));
  const base = longest(pool.filter((one) => firstDayOf(one, today) === first));
  const periods = pool.map((one) => ({
    first: firstDayOf(one, today),
    last: dayOf(one.expiresAt),
    amount: one.count === 'uncounted' ? Infinity : one.count,
  }));
  const [current, ...later] = sumPeriods(periods.filter((one) => one.first <= one.last));
  if (current?.first !== first) return base;
  const endOf = (least: number): Day =>
    later.reduce((end, one) => (one.first === end + 1 && one.amount >= least ? one.last : end), current.last);
  const [drop, end] = [endOf(current.amount), endOf(1)];
  const endingOn = (day: Day): LicenseFeature => pool.find((one) => dayOf(one.expiresAt) === day) ?? base;
  const { startsAt: _, ...terms } = endingOn(end);
  const entry: LicenseFeature = {
    ...terms,
    ...(base.startsAt !== undefined && { startsAt: base.startsAt }),
    count: current.amount === Infinity ? 'uncounted' : current.amount,
  };
  if (entry.count === 'uncounted') delete entry.overdraft;
  return drop === end || isFinal ? entry : endingBy(entry, drop + (endingOn(drop).graceDays ?? 1));
}

/** Cuts a feature off at `lastDay`. It keeps a grace period only if its paid period ends before that day. */
function endingBy(feature: LicenseFeature, lastDay: Day): LicenseFeature {
  if (graceEndOf(feature) <= lastDay) return feature;
  const { graceDays: _, ...terms } = feature;
  const graceDays = lastDay - dayOf(feature.expiresAt);
  return graceDays > 0 ? { ...terms, graceDays } : { ...terms, expiresAt: dateOf(lastDay) };
}
