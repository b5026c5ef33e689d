import { compareVersions, type License, type LicenseFeature } from '@lic/core';
import { licenseLimits } from '@lic/core/internal';
import type { Day } from '../../input/calendar.ts';
import { firstDayOf, graceEndOf, withMembers } from '../features.ts';
import { type Period, subtractPeriods } from '../periods.ts';
import type { Group } from './group-entries.ts';

/** The seats or the overdraft of an entry, as far as they are not matched yet. */
interface Seats<Owner> {
  readonly owner: Owner;
  readonly kind: string;
  readonly version: string;
  readonly last: Day;
  unmatched: readonly Period[];
}

/**
 * Matches each seat of the replaced licenses, on each day, with a seat of its own in the new ones. The successors of a
 * license are the groups that continue it or got any of its seats. Seats that a correction takes away have no match.
 */
export function successorsOf(
  replaced: readonly License[],
  groups: readonly Group[],
  today: Day,
): Map<License, Set<Group>> {
  const successors = new Map(
    replaced.map((license) => [license, new Set(groups.filter((one) => one.continues === license))]),
  );
  const offers = new Map<string, Seats<Group>[]>();
  // Short entries come first, so that long ones are left for the seats that need them, and inherit few ids.
  for (const seats of seatsOf(groups, today).sort(
    (a, b) => compareVersions(a.version, b.version) || a.last - b.last || 0,
  ))
    offers.set(seats.kind, [...(offers.get(seats.kind) ?? []), seats]);
  const preferences: ((old: Seats<License>, next: Seats<Group>) => boolean)[] = [
    (old, next) => next.owner.continues === old.owner,
    (old, next) => next.last === old.last,
    (old, next) => successors.get(old.owner)?.has(next.owner) === true,
    (old, next) => next.last > old.last,
    () => true,
  ];
  const olds = seatsOf(replaced, today).map((old) => ({
    old,
    choices: (offers.get(old.kind) ?? []).filter(({ version }) => compareVersions(version, old.version) >= 0),
  }));
  // Seats with few choices come first, so that as many as possible are matched. Versions that an update joins have the
  // same choices, so each takes its own successor before another version can.
  for (const count of new Set(olds.map(({ choices }) => choices.length).sort((a, b) => a - b)))
    for (const isPreferred of preferences)
      for (const { old, choices } of olds.filter((one) => one.choices.length === count))
        for (const next of choices) {
          if (!isPreferred(old, next) || !overlap(old, next)) continue;
          [old.unmatched, next.unmatched] = [
            subtractPeriods(old.unmatched, next.unmatched),
            subtractPeriods(next.unmatched, old.unmatched),
          ];
          successors.get(old.owner)?.add(next.owner);
        }
  return successors;
}

function overlap(old: Seats<License>, next: Seats<Group>): boolean {
  return old.unmatched.some((a) => next.unmatched.some((b) => a.first <= b.last && b.first <= a.last));
}

function seatsOf<Owner extends { readonly features: readonly LicenseFeature[] }>(
  owners: readonly Owner[],
  today: Day,
): Seats<Owner>[] {
  return owners.flatMap((owner) =>
    owner.features.flatMap(withMembers).flatMap((entry) => {
      const { name, version, count, overdraft = 0 } = entry;
      const [first, last] = [firstDayOf(entry, today), graceEndOf(entry)];
      const amounts = { count: count === 'uncounted' ? licenseLimits.countMax : count, overdraft };
      return Object.entries(amounts)
        .filter(([, amount]) => amount > 0 && first <= last)
        .map(([field, amount]) => ({
          owner,
          kind: `${name} ${field}`,
          version,
          last,
          unmatched: [{ first, last, amount }],
        }));
    }),
  );
}
