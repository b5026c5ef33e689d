import { dayMs } from '@lic/runtime/internal/durations';
import { virtualEpochMs } from '@lic/runtime/internal/virtual';
import type { SeededRandom } from '@lic/testkit';
import type { Feature } from '../cluster/cluster-license.ts';
import { supportedUntil } from './identities.ts';

/** The probability of each license term. */
const shares = {
  overdraft: 0.2,
  sharing: 0.2,
  sharersMax: 0.5,
  linger: 0.15,
  minimum: 0.15,
  support: 0.15,
  vendorData: 0.2,
  disconnect: 0.35,
  uncounted: 0.05,
  time: 0.15,
  version: 0.15,
  borrow: 0.5,
  returns: 0.25,
  named: 0.5,
} as const;

/** Licensed periods begin and end within this time from the start of a run. */
const periodMsMax = 12_000;

/**
 * Generates the terms of features. The first feature is permanent, so there is always something to check out. A feature
 * may have a second version with seats of its own.
 */
export function generateTerms(random: SeededRandom, features: readonly Feature[]): Feature[] {
  return features.flatMap((feature, at) => {
    const own = random.fork(feature.name);
    const lends = own.fork('borrow');
    const isUncounted = own.chance(shares.uncounted);
    const drawn: Feature = {
      ...feature,
      ...(isUncounted ? { count: 'uncounted' as const } : {}),
      ...(own.chance(shares.overdraft) && !isUncounted ? { overdraft: own.between(1, 2) } : {}),
      ...(own.chance(shares.sharing) ? generateSharing(own) : {}),
      ...(own.chance(shares.linger) ? { lingerSeconds: own.between(1, 2) } : {}),
      ...(own.chance(shares.minimum) ? { minimumSeconds: own.between(1, 3) } : {}),
      ...(own.chance(shares.support) ? { supportedUntil } : {}),
      ...(own.chance(shares.vendorData) ? { vendorData: `modules=${feature.name}` } : {}),
      ...(own.chance(shares.disconnect) ? { reclaim: 'disconnect' as const } : {}),
      ...(lends.chance(shares.borrow)
        ? { borrow: { longestSeconds: lends.between(2, 5), countMax: lends.between(1, 3), ...generateReturns(lends) } }
        : {}),
      ...(own.chance(shares.time) && at > 0 ? generatePeriod(own) : {}),
    };
    const isTwice = own.chance(shares.version);
    return isTwice ? [drawn, { ...feature, version: `${at + 1}.5`, count: own.between(1, 2) }] : [drawn];
  });
}

/** The limit is at least the seats of a traveller's borrow, so that it is the servers that refuse a return. */
function generateReturns(random: SeededRandom): Pick<NonNullable<Feature['borrow']>, 'returnsMax' | 'returnsPer'> {
  return random.chance(shares.returns) ? { returnsMax: random.between(2, 4), returnsPer: 'day' } : {};
}

function generateSharing(random: SeededRandom): Pick<Feature, 'sharedBy' | 'sharersMax'> {
  const sharedBy = random.pick<NonNullable<Feature['sharedBy']>>([['host'], ['user', 'host'], ['display'], ['key']]);
  return { sharedBy, ...(random.chance(shares.sharersMax) ? { sharersMax: random.between(2, 3) } : {}) };
}

/** Generates a period that begins late, expires early, or expires after a grace period. */
function generatePeriod(random: SeededRandom): Pick<Feature, 'startsAt' | 'expiresAt' | 'graceDays'> {
  const instant = (ms: number): string => new Date(virtualEpochMs + ms).toISOString();
  const atMs = Math.floor(random.float() * periodMsMax);
  switch (random.pick(['starts', 'expires', 'grace'])) {
    case 'starts':
      return { startsAt: instant(atMs) };
    case 'expires':
      return { expiresAt: instant(atMs) };
    default:
      return { expiresAt: instant(atMs - dayMs), graceDays: 1 };
  }
}

/** The feature with named users. */
export const namedFeature = 'draft';

/** Generates either no feature, or one with more named users than seats. */
export function generateNamed(random: SeededRandom): readonly Feature[] {
  if (!random.chance(shares.named)) return [];
  const named = { changesMax: random.between(0, 6), per: 'day' as const };
  const leaseSeconds = random.pick([1, 2]);
  const sharersMax = random.chance(shares.sharersMax) ? { sharersMax: random.between(1, 2) } : {};
  return [{ name: namedFeature, version: '1.0', count: random.between(1, 2), leaseSeconds, ...sharersMax, named }];
}

/** Whether a feature is always active. */
export function isPermanent({ startsAt, expiresAt }: Feature): boolean {
  return startsAt === undefined && expiresAt === undefined;
}

/** The features of several license files, each once. */
export function addedUp(features: readonly Feature[]): readonly Feature[] {
  const pools = new Map<string, Feature>();
  for (const feature of features) {
    const key = `${feature.name} ${feature.version}`;
    const known = pools.get(key);
    const isUncounted = known?.count === 'uncounted' || feature.count === 'uncounted';
    const overdraft = (known?.overdraft ?? 0) + (feature.overdraft ?? 0);
    pools.set(key, {
      ...feature,
      count: isUncounted ? 'uncounted' : Number(known?.count ?? 0) + Number(feature.count),
      ...(overdraft > 0 ? { overdraft } : {}),
    });
  }
  return [...pools.values()];
}

/** The same license with a slightly higher version of some features, also in packages, suites and tokens. */
export function withNewVersions(random: SeededRandom, features: readonly Feature[]): Feature[] {
  const steps = new Map<string, number>();
  const raised = <One extends Pick<Feature, 'name' | 'version'>>(one: One): One => {
    const step = steps.get(one.name) ?? random.between(0, 2);
    steps.set(one.name, step);
    return step === 0 ? one : { ...one, version: `${one.version}.${step}` };
  };
  return features.map((feature) => ({
    ...raised(feature),
    ...(feature.package && { package: feature.package.map(raised) }),
    ...(feature.suite && { suite: feature.suite.map(raised) }),
    ...(feature.tokens && { tokens: feature.tokens.map(raised) }),
  }));
}
