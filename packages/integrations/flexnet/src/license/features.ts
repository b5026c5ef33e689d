import type { LicenseFeature } from '@lic/core';
import { licenseLimits, parseVersion } from '@lic/core/internal';
import { groupBy } from '../conversion/group-by.ts';
import type { FeatureNames } from './feature-names.ts';
import type { Notes } from './notes.ts';
import type { Seats } from './seats.ts';
import { readTraits, type Traits } from './traits.ts';
import { isPlainVersion } from './versions.ts';

interface Part extends Seats {
  readonly traits: Traits;
}

/**
 * Converts seats to features. Seats of one feature and version form one pool.
 *
 * @returns One list of features per license. A list has each feature and version once, so seats with different periods
 * need several licenses.
 */
export function readFeatures(seats: readonly Seats[], names: FeatureNames, notes: Notes): readonly LicenseFeature[][] {
  const parts = seats.map((one): Part => {
    const name = names.of(one);
    const traits = readTraits(one.entry.attributes, one.suite !== undefined, notes);
    const count = traits.isForSite ? 'uncounted' : one.count;
    if (one.suite === undefined) return { ...one, name, count, traits };
    const suite = one.suite.map((covered) => ({ ...covered, name: names.of({ ...covered, entry: one.entry }) }));
    return { ...one, name, count, traits, suite: covering(suite, name) };
  });
  const pools = groupBy(parts, ({ name, version }) => `${name} ${parseVersion(version).join('.')}`);
  noteVersions(seats, notes);
  const lists: LicenseFeature[][] = [];
  for (const pool of pools.values()) {
    // Seats with another period need another license, and so do too many features.
    let at = 0;
    for (const feature of readPool(pool, notes)) {
      const entries = [feature, ...partsOf(feature)];
      while ((lists[at]?.length ?? 0) + entries.length > licenseLimits.featuresMax && lists[at] !== undefined) at += 1;
      const list = lists[at];
      if (list === undefined) lists.push(entries);
      else list.push(...entries);
      at += 1;
    }
  }
  return lists;
}

/** The features of a suite, each once, without the suite itself. */
function covering(suite: NonNullable<Seats['suite']>, name: string): NonNullable<Seats['suite']> {
  const keyOf = (one: Pick<Seats, 'name' | 'version'>): string => `${one.name} ${parseVersion(one.version).join('.')}`;
  return [...new Map(suite.filter((one) => one.name !== name).map((one) => [keyOf(one), one])).values()];
}

/** Lists the features of a suite in the terms, with as many seats as can be in use. */
function partsOf({ name: partOf, count, suite = [] }: LicenseFeature): readonly LicenseFeature[] {
  return suite.map(({ name, version }) => ({ name, version, count, partOf }));
}

function readPool(pool: readonly Part[], notes: Notes): readonly LicenseFeature[] {
  const parts = withoutNodeLocked(pool, notes);
  noteAbsorbed(parts, notes);
  const common = readCommon(parts, notes);
  const periods = groupBy(parts, ({ entry }) => `${entry.startsAt} ${entry.expiresAt}`);
  // The license that lasts longest comes first.
  const inOrder = [...periods.values()].sort((a, b) => expiryOf(b).localeCompare(expiryOf(a)));
  return inOrder.flatMap((same, i): readonly LicenseFeature[] => {
    const [first] = same;
    if (first === undefined) return [];
    const { name, version, entry } = first;
    const count = same.some((part) => part.count === 'uncounted')
      ? 'uncounted'
      : sum(same, (part) => Number(part.count));
    const overdraft = count === 'uncounted' ? 0 : sum(same, ({ traits }) => traits.overdraft);
    if (Number(count) > licenseLimits.countMax)
      notes.add(
        entry.line,
        entry.keyword,
        `${count} seats is more than a license allows. The count was reduced to ${licenseLimits.countMax}.`,
      );
    if (i > 0)
      notes.add(
        entry.line,
        entry.keyword,
        `The start or expiration date differs from that of the other seats of ${name} ${version}. The seats from this line therefore go in a separate terms file. Sign that file too, and load both licenses.`,
      );
    return [
      {
        name,
        version: parts[0]?.version ?? version,
        count: count === 'uncounted' ? count : Math.min(count, licenseLimits.countMax),
        ...(entry.startsAt === undefined ? {} : { startsAt: entry.startsAt }),
        ...(entry.expiresAt === undefined ? {} : { expiresAt: entry.expiresAt }),
        ...(overdraft === 0 ? {} : { overdraft: Math.min(overdraft, licenseLimits.countMax) }),
        ...common,
      },
    ];
  });
}

/** Drops uncounted seats with a HOSTID if the pool has other seats, which would otherwise become uncounted too. */
function withoutNodeLocked(pool: readonly Part[], notes: Notes): readonly Part[] {
  const isNodeLocked = ({ count, traits }: Part): boolean => count === 'uncounted' && traits.isBound;
  if (pool.every(isNodeLocked)) return pool;
  for (const part of pool.filter(isNodeLocked))
    notes.add(
      part.entry.line,
      part.entry.keyword,
      `This line was omitted. It allows uncounted use of ${part.name} on one machine (HOSTID), but lic puts all seats of a feature in one pool, so the feature would become unlimited on every machine.`,
    );
  return pool.filter((part) => !isNodeLocked(part));
}

/** Notes counted seats that are in one pool with uncounted ones, since they add nothing. */
function noteAbsorbed(pool: readonly Part[], notes: Notes): void {
  const uncounted = pool.find(({ count }) => count === 'uncounted');
  if (uncounted === undefined) return;
  for (const { name, count, entry } of pool.filter((part) => part.count !== 'uncounted')) {
    const why = `These ${count} seats of ${name} have no effect, because ${notes.nameOf(uncounted.entry.line)} makes the feature uncounted.`;
    notes.add(entry.line, entry.keyword, why);
  }
}

/** The common properties of a pool. If lines differ, the strictest applies. */
function readCommon(parts: readonly Part[], notes: Notes): Partial<LicenseFeature> {
  const all = parts.map(({ traits }) => traits);
  const [first] = parts;
  const noteDifferences = (field: string, text: (traits: Traits) => string, result: string): void => {
    for (const { entry, traits } of parts)
      if (first !== undefined && text(traits) !== text(first.traits))
        notes.add(
          entry.line,
          field,
          `This value differs from the value in ${notes.nameOf(first.entry.line)}. Because lic puts the seats of both lines in one pool, ${result}.`,
        );
  };
  const sharedBy = all.some((traits) => traits.sharedBy.length === 0)
    ? []
    : (['user', 'host', 'key'] as const).filter((by) => all.some((traits) => traits.sharedBy.includes(by)));
  noteDifferences(
    'DUP_GROUP',
    ({ sharedBy: by }) => by.join(' '),
    sharedBy.length === 0 ? 'they are not shared' : `they are shared by ${sharedBy.join(' and ')}`,
  );
  const lingerSeconds = Math.max(...all.map((traits) => traits.lingerSeconds));
  noteDifferences('LINGER', (traits) => `${traits.lingerSeconds}`, `they linger for ${lingerSeconds} seconds`);
  const borrowable = parts.filter(({ traits }) => traits.borrowSeconds > 0);
  const longestSeconds = Math.min(...borrowable.map(({ traits }) => traits.borrowSeconds));
  const countMax = borrowable.some(({ count }) => count === 'uncounted')
    ? licenseLimits.countMax
    : Math.min(
        sum(borrowable, ({ count }) => Number(count)),
        licenseLimits.countMax,
      );
  if (borrowable.length > 0)
    noteDifferences(
      'BORROW',
      (traits) => `${traits.borrowSeconds}`,
      `${countMax} may be borrowed, for ${longestSeconds / 3600} hours`,
    );
  const vendorData = all.every((traits) => traits.vendorData === first?.traits.vendorData)
    ? first?.traits.vendorData
    : undefined;
  noteDifferences(
    'VENDOR_STRING',
    (traits) => traits.vendorData ?? '',
    'vendorData is omitted. To keep both values, give the features different names',
  );
  const suite = first?.suite ?? [];
  return {
    ...(suite.length === 0 ? {} : { suite: [...suite] }),
    ...(sharedBy.length === 0 ? {} : { sharedBy }),
    ...(lingerSeconds === 0 ? {} : { lingerSeconds }),
    ...(borrowable.length === 0 ? {} : { borrow: { longestSeconds, countMax } }),
    ...(vendorData === undefined ? {} : { vendorData }),
  };
}

/**
 * Notes that versions are compared differently, unless both orders agree: they do if versions have at most one digit
 * after the dot.
 */
function noteVersions(seats: readonly Seats[], notes: Notes): void {
  const odd = seats.find(({ version }) => !isPlainVersion(version));
  if (odd === undefined) return;
  const why = `lic compares versions number by number, not as decimals: 1.10 is newer than 1.9. The product must request a version with as many digits as the one in the license (${odd.version}).`;
  notes.add(odd.entry.line, odd.entry.keyword, why);
}

function expiryOf([first]: readonly Part[]): string {
  return first?.entry.expiresAt ?? '9999-12-31';
}

function sum<Item>(items: readonly Item[], seatsOf: (item: Item) => number): number {
  return items.reduce((total, item) => total + seatsOf(item), 0);
}
