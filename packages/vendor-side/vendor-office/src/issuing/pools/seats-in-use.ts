import { compareVersions, type LicenseFeature } from '@lic/core';
import type { Cause } from '../../causes/cause.ts';
import type { PoolName } from '../../causes/seat-warnings.ts';
import { type Day, dateOf } from '../../input/calendar.ts';
import { type Concern, concernsOf, type FeatureRemark } from '../concern.ts';
import { firstDayOf, graceEndOf, poolOf } from '../features.ts';
import { type Period, sumPeriods } from '../periods.ts';
import type { PoolChange } from './pool-change.ts';
import type { Pool } from './pools.ts';

// Servers count use by pool. They move it only when a file removes its pool, and only to the next version of that pool
// (docs/reference/license-file.md, "A new version"). If seats move in any other way, their use stays behind.

/** A pool as a source of one feature: its own, or one that its suite or tokens serve. */
interface Supply {
  readonly key: string;
  readonly terms: LicenseFeature;
  readonly feature: string;
  /** The version of `feature` that it serves. */
  readonly version: string;
  readonly seats: readonly Period[];
}

/** A remark about a later day. The next file repeats it if any of its fields has changed. */
interface LaterRemark extends FeatureRemark {
  /** The last usable day of a pool whose seats all move. Its jobs end after that day. */
  readonly poolEnd?: Day;
}

/**
 * Warns where the next file would end seats in use or grant them twice, unless the last file did so too.
 *
 * @param former The features of all editions that the customer ever had.
 */
export function inUseConcerns({ before, after, today }: PoolChange, former: readonly LicenseFeature[]): Concern[] {
  const [old, next] = [suppliesIn(before.entries, today), suppliesIn(after.entries, today)];
  const atLoad = [...next].flatMap(([feature, supplies]) => {
    const olds = old.get(feature) ?? [];
    if (new Set([...olds, ...supplies].map(({ key }) => key)).size === 1) return [];
    // The customer may load the file on any day.
    const days = new Set(olds.flatMap(({ seats }) => seats.map(({ first }) => first)));
    return [...[...days].flatMap((day) => leftBehind(olds, supplies, day)), ...takenBack(olds, supplies, former)];
  });
  const laterIn = (pools: readonly Pool[]) =>
    [...suppliesOf(pools).values()].flatMap((all) => laterChanges(all, today));
  const known = new Set(laterIn(asSigned(before)).map((one) => JSON.stringify(one)));
  return concernsOf('inUse', [...atLoad, ...laterIn(after.pools).filter((one) => !known.has(JSON.stringify(one)))]);
}

/** Returns the pools with the grace periods of their file, which may be those of a holding that has since ended. */
function asSigned({ pools, entries }: PoolChange['before']): Pool[] {
  const longest = new Map<string, number>();
  const graceDaysOf = (one: Pick<LicenseFeature, 'name' | 'version' | 'graceDays'>): number =>
    Math.max(one.graceDays ?? 0, longest.get(poolOf(one)) ?? 0);
  for (const entry of entries) longest.set(poolOf(entry), graceDaysOf(entry));
  return pools.map((pool) => ({ ...pool, terms: { ...pool.terms, graceDays: graceDaysOf(pool.terms) } }));
}

/**
 * Groups supplies by the feature that they serve, the lowest pool first. A stock has one counter for all versions, and
 * is left out.
 */
function suppliesOf(pools: readonly Pick<Supply, 'terms' | 'seats'>[]): Map<string, Supply[]> {
  const supplies = new Map<string, Supply[]>();
  for (const { terms, seats } of pools.toSorted((a, b) => compareVersions(a.terms.version, b.terms.version))) {
    if (terms.metered === 'once') continue;
    for (const { name: feature, version } of [terms, ...(terms.suite ?? terms.tokens ?? [])])
      supplies.set(feature, [...(supplies.get(feature) ?? []), { key: poolOf(terms), terms, feature, version, seats }]);
  }
  return supplies;
}

/** The supplies of a file, with their grace periods. */
function suppliesIn(entries: readonly LicenseFeature[], today: Day): Map<string, Supply[]> {
  const pools = new Map<string, { terms: LicenseFeature; seats: Period[] }>();
  for (const terms of entries) {
    const pool = pools.get(poolOf(terms)) ?? { terms, seats: [] };
    const amount = terms.count === 'uncounted' ? Infinity : terms.count;
    pool.seats.push({ first: firstDayOf(terms, today), last: graceEndOf(terms), amount });
    pools.set(poolOf(terms), pool);
  }
  return suppliesOf([...pools.values()]);
}

function countOn({ seats }: Supply, day: Day): number {
  return seats.reduce((sum, { first, last, amount }) => (first <= day && day <= last ? sum + amount : sum), 0);
}

function successorsOf({ name, version }: LicenseFeature, supplies: readonly Supply[]): Supply[] {
  return supplies.filter(({ terms }) => terms.name === name && compareVersions(terms.version, version) >= 0);
}

/** The pool that the use of `old` counts against once the file is loaded. */
function successorOf(old: Supply, supplies: readonly Supply[], day: Day): Supply | undefined {
  const successors = successorsOf(old.terms, supplies);
  const [lowest] = successors;
  if (lowest?.key === old.key || old.terms.metered !== undefined) return lowest;
  return successors.find((one) => countOn(one, day) > 0) ?? lowest;
}

/** Another pool that could serve the checkouts of `old` on a day. */
function substituteFor(old: Supply, supplies: readonly Supply[], day: Day): Supply | undefined {
  return supplies.find(
    (one) => one.key !== old.key && compareVersions(one.version, old.version) >= 0 && countOn(one, day) > 0,
  );
}

function leftBehind(olds: readonly Supply[], supplies: readonly Supply[], day: Day): FeatureRemark[] {
  const successors = olds
    .filter((old) => countOn(old, day) > 0)
    .map((old) => ({ old, successor: successorOf(old, supplies, day) }));
  const inherited = ({ key }: Supply): number =>
    successors.reduce((sum, { old, successor }) => (successor?.key === key ? sum + countOn(old, day) : sum), 0);
  const grown = supplies.find((one) => countOn(one, day) > inherited(one));
  return successors.flatMap(({ old, successor }) => {
    const left = successor === undefined ? 0 : countOn(successor, day);
    if (successor !== undefined && left >= inherited(successor)) return [];
    const to = grown ?? (left === 0 ? substituteFor(old, supplies, day) : undefined);
    return to === undefined ? [] : moved(old, to, { isWhole: left === 0 });
  });
}

/**
 * Finds use that would fall back to a lower version's pool. Use remembers the version that it began with, and always
 * counts against the lowest pool that serves that version.
 */
function takenBack(
  olds: readonly Supply[],
  supplies: readonly Supply[],
  former: readonly LicenseFeature[],
): FeatureRemark[] {
  return former.flatMap((origin) => {
    const [[from], [to, higher]] = [successorsOf(origin, olds), successorsOf(origin, supplies)];
    if (!from || !to || !higher || compareVersions(to.terms.version, from.terms.version) >= 0) return [];
    const cause: Cause = { code: 'useGoesBack', source: nameOf(from), target: nameOf(to), higher: nameOf(higher) };
    return { feature: from.feature, cause };
  });
}

/** What happens on the days when a pool's paid seats drop. */
function laterChanges(supplies: readonly Supply[], today: Day): LaterRemark[] {
  if (supplies.length === 1) return [];
  return supplies.flatMap((old) => {
    const { graceDays = 0, metered } = old.terms;
    return sumPeriods(old.seats).flatMap(({ last, amount }) => {
      const end = last + graceDays;
      if (last === Infinity || end < today || countOn(old, last + 1) >= amount) return [];
      const isWhole = !old.seats.some((one) => one.last > last && one.first <= end + 1);
      // The seats are paid until `last`, and usable until `end`.
      const growths = [...new Set([last, end])].flatMap((day) => {
        const grown = supplies.find((one) => one !== old && countOn(one, day + 1) > countOn(one, day));
        return grown === undefined ? [] : { grown, day: dateOf(day + 1) };
      });
      const endsJobs = isWhole && metered === undefined;
      const moves = growths.map(({ grown, day }) => ({
        ...moved(old, grown, { day, isWhole }),
        ...(endsJobs && { poolEnd: end }),
      }));
      const other = endsJobs ? substituteFor(old, supplies.map(withGrace), end + 1) : undefined;
      if (other === undefined || growths.some(({ grown }) => grown.key === other.key)) return moves;
      const cause: Cause = {
        code: 'useEndsWithPool',
        source: nameOf(old),
        target: nameOf(other),
        until: dateOf(end),
        isNamed: old.terms.named !== undefined,
      };
      return [...moves, { feature: old.feature, cause }];
    });
  });
}

function withGrace(supply: Supply): Supply {
  return { ...supply, seats: supply.seats.map((one) => ({ ...one, last: one.last + (supply.terms.graceDays ?? 0) })) };
}

/** Without a `day`, the seats move when the file is loaded. */
function moved(from: Supply, to: Supply, { day, isWhole }: { day?: string; isWhole: boolean }): FeatureRemark {
  const { metered, named, name } = from.terms;
  const cause: Cause = {
    code: 'useStaysBehind',
    source: nameOf(from),
    target: nameOf(to),
    day,
    ...(metered === undefined ? { isWhole, isNamed: named !== undefined } : { metered }),
    isNewVersion: name === to.terms.name,
  };
  return { feature: from.feature, cause };
}

function nameOf({ feature, terms: { name, version } }: Supply): PoolName {
  return name === feature ? { version } : { name, version };
}
