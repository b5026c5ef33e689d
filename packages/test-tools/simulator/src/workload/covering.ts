import { unpackFeatures } from '@lic/core/internal';
import type { SeededRandom } from '@lic/testkit';
import type { Feature } from '../cluster/cluster-license.ts';

/** The share of licenses with packages, suites or tokens, and the probability of each. */
const shares = { covering: 0.3, suite: 0.6, tokens: 0.6, package: 0.4, terms: 0.3 } as const;

/** Only packages bring seats of this version. */
export const packagedVersion = '8.0';

type Covered = Pick<Feature, 'name' | 'version'>;

/** Features that have no seats of their own. */
const unowned: readonly Covered[] = [
  { name: 'view', version: '1.0' },
  { name: 'mesh', version: '3.0' },
];

/** Adds packages, suites and tokens that provide or cover some of the features, and some new ones. */
export function generateCovering(random: SeededRandom, features: readonly Feature[]): readonly Feature[] {
  if (!random.chance(shares.covering)) return features;
  const some = (): readonly Covered[] => {
    const own = features.filter(() => random.chance(0.6)).map(({ name, version }) => ({ name, version }));
    return [...own, ...unowned.filter((_, at) => at === 0 || random.chance(0.5))];
  };
  const terms = (): Partial<Feature> => ({
    leaseSeconds: random.pick([1, 2]),
    ...(random.chance(shares.terms) ? { overdraft: random.between(1, 2) } : {}),
    ...(random.chance(shares.terms) ? { lingerSeconds: random.between(1, 2) } : {}),
    ...(random.chance(shares.terms) ? { borrow: { longestSeconds: 5, countMax: random.between(1, 4) } } : {}),
  });
  const drawn: Feature[] = [...features];
  if (random.chance(shares.suite))
    drawn.push({
      name: 'studio',
      version: '1.0',
      count: random.between(1, 3),
      suite: [...some()],
      ...(random.chance(shares.terms) ? { sharedBy: ['host'] } : {}),
      ...terms(),
    });
  if (random.chance(shares.tokens)) {
    const priced = some().map((one) => ({ ...one, tokens: random.between(1, 3) }));
    const [first] = priced;
    // A later version costs more.
    const later = { ...first!, version: '9.0', tokens: first!.tokens + 1 };
    drawn.push({ name: 'units', version: '1.0', count: random.between(3, 8), tokens: [...priced, later], ...terms() });
  }
  if (random.chance(shares.package)) {
    const brought = features
      .slice(0, 1)
      .map(({ name }) => ({ name, version: packagedVersion, seats: random.between(1, 2) }));
    drawn.push({
      name: 'starter',
      version: '1.0',
      count: 1,
      package: [...brought, ...unowned.slice(0, 1)],
      ...terms(),
    });
  }
  return drawn;
}

/** The features of a license that have seats of their own, without those of named users. */
export function owned(features: readonly Feature[]): readonly Feature[] {
  const forAll = features.filter(({ named }) => named === undefined);
  return unpackFeatures(forAll).map(({ fromPackage: _fromPackage, ...feature }) => feature);
}

/** All features that a product can check out, each with the seats that one suite or one pool of tokens can provide. */
export function askable(features: readonly Feature[]): readonly Feature[] {
  const pools = owned(features);
  const covered = pools.flatMap(({ suite = [], tokens = [], count, borrow }) =>
    [...suite.map((one) => ({ ...one, tokens: 1 })), ...tokens].map(({ name, version, tokens: price }): Feature => {
      const seats = count === 'uncounted' ? count : Math.max(1, Math.floor(count / price));
      return { name, version, count: seats, ...(borrow === undefined ? {} : { borrow }) };
    }),
  );
  return [...pools, ...covered];
}
