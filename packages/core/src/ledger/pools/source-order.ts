import { compareParsed, readVersion } from '../../license/feature-versions.ts';
import type { SuppliedFeature } from '../../license/packages.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { type CoveredFeature, coveredKey } from '../state/pool-terms.ts';
import type { Grant, Pool, Source } from '../state/records.ts';
import { featureOf, nothingCovered } from './pools.ts';
import { versionOf } from './sources.ts';

/** The other features that a pool's seats can serve under the license. */
export function coveredBy({ suite = [], tokens = [] }: SuppliedFeature): ReadonlyMap<string, CoveredFeature> {
  if (suite.length === 0 && tokens.length === 0) return nothingCovered;
  const all = [...suite.map((one) => ({ ...one, tokens: 1 })), ...tokens].map(({ name, version, tokens: price }) => ({
    feature: name,
    version: readVersion(version)!,
    price,
  }));
  return new Map(all.map((one) => [coveredKey(one.feature, one.version), one]));
}

/**
 * Finds the sources of each feature, in the order of use: its own seats, then suites, then tokens. Each group is sorted
 * by version, then by license order. O(pools and what they cover).
 */
export function findSources(state: LedgerState): void {
  for (const feature of state.features.values())
    feature.sources = feature.pools.map((pool) => ({ pool, covered: undefined, lower: undefined }));
  const isLater = (a: Source, b: Source): number =>
    Number(a.pool.isOfTokens) - Number(b.pool.isOfTokens) || compareParsed(versionOf(a), versionOf(b));
  const found = new Map<string, Source[]>();
  for (const source of state.licensed.flatMap(sourcesOf)) {
    const { feature } = source.covered!;
    const sources = found.get(feature);
    if (sources === undefined) found.set(feature, [source]);
    else sources.push(source);
  }
  for (const [name, sources] of found) featureOf(state, name).sources.push(...sources.sort(isLater));
}

function sourcesOf(pool: Pool): readonly Source[] {
  const sorted = [...pool.covered.values()].sort((a, b) => compareParsed(a.version, b.version));
  return sorted.map((covered, at) => ({
    pool,
    covered,
    lower: sorted.findLast(({ feature }, before) => before < at && feature === covered.feature)?.version,
  }));
}

/** Whether the license no longer covers the grant. */
export function isUnlicensed({ pool, covered, origin }: Pick<Grant, 'pool' | 'covered' | 'origin'>): boolean {
  // The grant has moved with its share to a version below the one that it was taken from.
  if (origin !== undefined && compareParsed(origin.pool, pool.version) > 0) return true;
  return pool.isRemoved || (covered !== undefined && !pool.covered.has(coveredKey(covered.feature, covered.version)));
}
