import type { LicenseFeature } from '@lic/core';
import { dayMs, hourMs } from '@lic/runtime/internal/durations';
import { type Day, dateOf, dayAt, dayOf } from '../input/calendar.ts';
import type { Holding } from '../journal/entries.ts';

// The office counts days in UTC, but a shop in Tokyo sells "from today" while that date is still tomorrow in UTC. So
// seats that follow nothing begin as soon as their first day has begun anywhere. Only the file has these extra hours:
// the journal, the plan and the packing of licenses count in paid days.

/** How far the first time zone, UTC+14, is ahead of UTC. */
const firstZoneAheadMs = 14 * hourMs;

/** The latest day that has begun anywhere at a date or an instant. For a `startsAt`, this is the first paid day. */
export function latestDayAt(at: string): Day {
  return dayAt(Date.parse(at) + firstZoneAheadMs);
}

/** Lets the entries that follow nothing begin in UTC+14. The starts of `entries` must be dates. */
export function withEarlyStarts(entries: readonly LicenseFeature[], holdings: readonly Holding[]): LicenseFeature[] {
  const starts = new Set(entries.flatMap(({ startsAt }) => (startsAt === undefined ? [] : dayOf(startsAt))));
  const freshDays = [...starts].filter((day) => !isRenewalDay(day, holdings));
  const servedBefore = new Map(freshDays.map((day) => [day, namesServedOn(day - 1, entries)]));
  return entries.map((entry) => {
    // The start of a stock identifies its counter, so it must be the same in every file.
    if (entry.startsAt === undefined || entry.metered === 'once') return entry;
    const first = dayOf(entry.startsAt);
    const served = servedBefore.get(first);
    if (served === undefined || beginsMeterPeriod(first, entry)) return entry;
    // Seats of the day before, also those in their grace period, would add to the early ones.
    if (servedNames(entry).some((name) => served.has(name))) return entry;
    const startsAt = new Date(first * dayMs - firstZoneAheadMs).toISOString().replace('.000', '');
    return { ...entry, startsAt };
  });
}

/** The reverse of {@link withEarlyStarts}. */
export function withPaidStart(entry: LicenseFeature): LicenseFeature {
  return entry.startsAt === undefined ? entry : { ...entry, startsAt: dateOf(latestDayAt(entry.startsAt)) };
}

/** Whether one paid period follows another on this day. All that it changes, even a new feature, waits for midnight. */
function isRenewalDay(day: Day, holdings: readonly Holding[]): boolean {
  if (holdings.some(({ until }) => dayOf(until) === day - 1)) return true;
  // A holding spans all of a shop's consecutive periods, so it need not end where the next period begins.
  const periods = holdings.filter(({ isPeriod }) => isPeriod === true);
  const isRunning = periods.some(({ from, until }) => dayOf(from) < day && day <= dayOf(until));
  return isRunning && periods.some(({ from }) => dayOf(from) === day);
}

/** Whether units are reset on this day. The evening before would bring all units of a month or year that nobody bought. */
function beginsMeterPeriod(day: Day, { metered }: LicenseFeature): boolean {
  const date = dateOf(day);
  return (metered === 'month' && date.endsWith('-01')) || (metered === 'year' && date.endsWith('-01-01'));
}

function grantsOn(day: Day, { startsAt, expiresAt, graceDays = 0 }: LicenseFeature): boolean {
  return (startsAt === undefined || dayOf(startsAt) <= day) && day <= dayOf(expiresAt) + graceDays;
}

function namesServedOn(day: Day, entries: readonly LicenseFeature[]): ReadonlySet<string> {
  return new Set(entries.filter((entry) => grantsOn(day, entry)).flatMap(servedNames));
}

/** The features whose checkouts an entry serves, in any version. */
function servedNames({ name, suite = [], tokens = [] }: LicenseFeature): string[] {
  return [name, ...[...suite, ...tokens].map((member) => member.name)];
}
