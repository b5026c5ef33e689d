import { parseVersion } from '../license/feature-versions.ts';
import type { License } from '../license/license.ts';
import { licensesInForce } from '../license/license-set.ts';
import { type SuppliedFeature, unpackFeatures } from '../license/packages.ts';
import { type Sharing, sharingOf } from '../license/sharing.ts';
import { featureEndMs, featureGraceEndMs, featureStartMs } from '../license/validity.ts';

/** The fields of a license file that say what it allows. */
export type EntitlingLicense = Pick<License, 'id' | 'licensee' | 'supersedes' | 'features'>;

/** The seats or units that one license file adds to a pool. */
export interface EntitledPart {
  readonly license: EntitlingLicense;
  /** The number of licensed seats or units; Infinity if they are uncounted. */
  readonly count: number;
  readonly overdraft: number;
  readonly startsAtMs: number;
  /** The expiry, without the grace period; Infinity if it is permanent. */
  readonly expiresAtMs: number;
  /** The end of the grace period. */
  readonly endsAtMs: number;
}

/** The seats or units of one version of a feature, from all license files. */
export interface EntitledPool {
  /** Feature and version, the same for all spellings of the version. */
  readonly key: string;
  /** The entry of the first part. The parts differ only in counts and dates. */
  readonly terms: SuppliedFeature;
  readonly sharing: Sharing;
  readonly parts: EntitledPart[];
}

/** A pool that can serve one version of a feature. */
export interface EntitledSource {
  readonly pool: EntitledPool;
  /** The version of the feature that is served, as the license writes it. */
  readonly version: string;
  /** Suite seats or tokens for each seat of the feature. Undefined if the pool is the feature's own. */
  readonly price: number | undefined;
}

/** What a set of licenses allows: the sources of each feature, by its name. */
export type Entitlements = ReadonlyMap<string, readonly EntitledSource[]>;

/** Indexes a verified set of licenses for `checkCoverage`. O(features). */
export function entitlementsOf(licenses: readonly EntitlingLicense[]): Entitlements {
  const sources = new Map<string, EntitledSource[]>();
  const add = (feature: string, source: EntitledSource): void => {
    const others = sources.get(feature);
    if (others === undefined) sources.set(feature, [source]);
    else others.push(source);
  };
  const pools = poolsOf(licenses);
  for (const pool of pools) add(pool.terms.name, { pool, version: pool.terms.version, price: undefined });
  for (const pool of pools) {
    const { suite = [], tokens = [] } = pool.terms;
    for (const { name, version } of suite) add(name, { pool, version, price: 1 });
    for (const { name, version, tokens: price } of tokens) add(name, { pool, version, price });
  }
  return sources;
}

function poolsOf(licenses: readonly EntitlingLicense[]): readonly EntitledPool[] {
  const pools = new Map<string, EntitledPool>();
  for (const license of licensesInForce(licenses))
    for (const terms of unpackFeatures(license.features)) {
      const key = `${terms.name} ${parseVersion(terms.version).join('.')}`;
      const pool = pools.get(key) ?? { key, terms, sharing: sharingOf(terms), parts: [] };
      pools.set(key, pool);
      pool.parts.push({
        license,
        count: terms.count === 'uncounted' ? Infinity : terms.count,
        overdraft: terms.overdraft ?? 0,
        startsAtMs: featureStartMs(terms),
        expiresAtMs: featureEndMs(terms),
        endsAtMs: featureGraceEndMs(terms),
      });
    }
  return [...pools.values()];
}
