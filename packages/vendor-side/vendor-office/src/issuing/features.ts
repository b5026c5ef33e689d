import type { LicenseFeature } from '@lic/core';
import { parseVersion } from '@lic/core/internal';
import { type Cause, refusal } from '../causes/cause.ts';
import { type Day, dateOf, dayOf } from '../input/calendar.ts';
import type { ProductFeature } from '../input/catalog.ts';
import type { Stock } from '../journal/entries.ts';
import { distinct } from './concern.ts';
import { latestDayAt, withEarlyStarts } from './first-days.ts';
import { layersOf, type Period, sumPeriods, withGrace } from './periods.ts';
import { differingTerms, kindTerms } from './pools/best-terms.ts';
import type { Pool } from './pools/pools.ts';

/** One key for all spellings of a feature's version. */
export function poolOf({ name, version }: Pick<LicenseFeature, 'name' | 'version'>): string {
  return `${name} ${parseVersion(version).join('.')}`;
}

/** The first paid day from today on which an entry has begun. */
export function firstDayOf({ startsAt }: LicenseFeature, today: Day): Day {
  return startsAt === undefined ? today : Math.max(today, latestDayAt(startsAt));
}

/** The last day on which an entry grants anything. */
export function graceEndOf({ expiresAt, graceDays = 0 }: LicenseFeature): Day {
  return dayOf(expiresAt) + graceDays;
}

/** The last day on which any of these entries grants anything. */
export function lastDayIn(entries: readonly LicenseFeature[]): Day {
  return entries.reduce((last, entry) => Math.max(last, graceEndOf(entry)), 0);
}

/** Returns an entry and, for a suite, one for each member, whose seats the suite takes over after a repackaging. */
export function withMembers(entry: LicenseFeature): LicenseFeature[] {
  return [entry, ...(entry.suite ?? []).map((member) => ({ ...entry, ...member }))];
}

/** The features of a license file. */
export interface FileFeatures {
  /** The file's feature entries. A feature whose count changes over time has several. */
  readonly entries: readonly LicenseFeature[];
  readonly notes: readonly Cause[];
}

/** The features that grant what the customer has from today on. Throws `ORDER_INVALID` if products conflict. */
export function featuresFor(pools: readonly Pool[], stocks: readonly Stock[], today: Day): FileFeatures {
  const notes = distinct(pools.flatMap(differences));
  const entries = pools.flatMap((pool) =>
    pool.terms.metered === 'once' ? stockEntries(pool, stocks) : seatEntries(pool, today),
  );
  const lasting = entries.filter((entry) => graceEndOf(entry) >= today);
  const holdings = pools.flatMap(({ sources }) => sources.map(({ holding }) => holding));
  return { entries: withEarlyStarts(lasting, holdings), notes };
}

function differences({ sources: [first, ...others] }: Pool): readonly Cause[] {
  return others.flatMap(({ feature, holding: { product, edition } }): Cause[] => {
    if (first === undefined || edition === first.holding.edition) return [];
    const fields = differingTerms(first.feature, feature);
    const difference = { products: [first.holding.product, product] as const, terms: fields, feature: feature.name };
    if (fields.some((field) => kindTerms.includes(field))) throw refusal({ code: 'productsConflict', difference });
    return fields.length === 0 ? [] : [{ code: 'productsDiffer', difference }];
  });
}

function seatEntries({ terms, seats }: Pool, today: Day): LicenseFeature[] {
  const sums = sumPeriods(seats);
  const startOf = ({ first }: Period) => (first > today ? { startsAt: dateOf(first) } : {});
  // Servers add up `named.changesMax` of overlapping entries, so named seats get consecutive ones.
  if (terms.named !== undefined)
    return withGrace(sums, terms.graceDays ?? 0).map((sum, at, all) => {
      // Only days after which nothing is left are marked as grace.
      const graceDays = all[at + 1]?.first === sum.last + 1 ? 0 : Math.min(terms.graceDays ?? 0, sum.last - sum.first);
      const term = { ...sum, last: sum.last - graceDays };
      return {
        ...entryOf({ ...terms, graceDays }, term, { hasOverdraft: false, hasGrace: graceDays > 0 }),
        ...startOf(sum),
      };
    });
  const merged = new Map<string, Period & { readonly isBase: boolean }>();
  for (const layer of layersOf(sums).toReversed()) {
    const key = `${Math.max(layer.first, today)} ${layer.last}`;
    const same = merged.get(key);
    merged.set(key, same === undefined ? layer : { ...same, amount: same.amount + layer.amount });
  }
  return [...merged.values()].map((layer) => ({
    ...entryOf(terms, layer, { hasOverdraft: layer.isBase, hasGrace: true }),
    ...startOf(layer),
  }));
}

/**
 * Builds the entries of a feature metered `once`. The `startsAt` of a stock identifies its counter, so every file
 * repeats it.
 */
function stockEntries({ terms, seats }: Pool, stocks: readonly Stock[]): LicenseFeature[] {
  const last = Math.max(...seats.map((one) => one.last));
  return stocks
    .filter(({ name, count }) => name === terms.name && count > 0)
    .map(({ version, from, count }) => ({
      ...entryOf({ ...terms, version }, { last, amount: count }, { hasOverdraft: true, hasGrace: true }),
      startsAt: from,
    }));
}

function entryOf(
  { name, version, count: _, graceDays, overdraft, ...terms }: ProductFeature,
  { last, amount }: Pick<Period, 'last' | 'amount'>,
  { hasOverdraft, hasGrace }: { readonly hasOverdraft: boolean; readonly hasGrace: boolean },
): LicenseFeature {
  const [isCounted, expires] = [amount !== Infinity, last !== Infinity];
  return {
    name,
    version,
    count: isCounted ? amount : 'uncounted',
    ...terms,
    ...(expires && { expiresAt: dateOf(last) }),
    ...(expires && hasGrace && graceDays !== undefined && { graceDays }),
    ...(isCounted && hasOverdraft && overdraft !== undefined && { overdraft }),
  };
}
