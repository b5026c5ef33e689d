import { parseVersion } from '../feature-versions.ts';
import { type LicenseFeature, licenseLimits } from '../license.ts';
import { conflictingField } from '../license-set.ts';
import { type SuppliedFeature, unpackFeatures } from '../packages.ts';
import { type LicenseIssue, show } from './issues.ts';

/** Fields that make a feature a package, a suite or a token pool. It can be only one of these. */
const kindsOfFeature = ['package', 'suite', 'tokens'] as const;

/** Issues of packages, suites and token pools: of each entry, and between entries. */
export const packageIssues = (features: readonly LicenseFeature[]): readonly LicenseIssue[] => {
  const suites = features.filter(({ suite }) => suite !== undefined);
  return [
    ...features.flatMap((feature, i) => [
      ...listIssues(feature, `features[${i}]`),
      ...tokenIssues(feature, `features[${i}]`),
      ...seatIssues(feature, `features[${i}]`),
    ]),
    ...conflictIssues(features),
    ...features.flatMap((feature, i) => partOfIssues(feature, suites, `features[${i}]`)),
  ];
};

/**
 * Issues of an entry with `partOf`, which only repeats that a suite covers the feature. That suite must exist, `count`
 * must equal its count, and other fields are not allowed.
 */
const partOfIssues = (
  { partOf, name, version, count, ...others }: LicenseFeature,
  all: readonly LicenseFeature[],
  path: string,
): readonly LicenseIssue[] => {
  if (partOf === undefined) return [];
  const covers = ({ name: suite, suite: list = [] }: LicenseFeature): boolean =>
    suite === partOf && list.some((one) => keyOf(one) === keyOf({ name, version }));
  const suites = all.filter(covers);
  if (suites.length === 0)
    return [
      {
        path: `${path}.partOf`,
        problem: `no suite that covers "${name}" ${version}`,
        expected: 'the name of a suite in this license that lists it',
        got: show(partOf),
      },
    ];
  const issues: LicenseIssue[] = Object.entries(others).flatMap(([field, value]) => {
    const problem = 'this field belongs on the suite, whose seats the feature uses';
    return value === undefined ? [] : [{ path: `${path}.${field}`, problem, expected: 'nothing', got: show(value) }];
  });
  if (!suites.some((suite) => suite.count === count))
    issues.push({
      path: `${path}.count`,
      problem: 'differs from the count of the suite',
      expected: show(suites[0]?.count),
      got: show(count),
    });
  return issues;
};

const listIssues = (feature: LicenseFeature, path: string): readonly LicenseIssue[] => {
  const [kind, other] = kindsOfFeature.filter((one) => feature[one] !== undefined);
  if (kind === undefined) return [];
  if (other !== undefined) {
    const expected = 'one of package, suite and tokens';
    return [{ path: `${path}.${other}`, problem: `beside ${kind}`, expected, got: show(feature[other]) }];
  }
  const seen = new Set<string>();
  return (feature[kind] ?? []).flatMap(({ name, version }, at) => {
    const key = keyOf({ name, version });
    const isTwice = seen.has(key);
    seen.add(key);
    if (!isTwice && name !== feature.name) return [];
    const problem = isTwice ? 'the same feature and version twice' : `the ${kind} itself`;
    const expected = isTwice ? 'each of them once' : 'other features';
    return [{ path: `${path}.${kind}[${at}].name`, problem, expected, got: `${show(name)} ${show(version)}` }];
  });
};

const tokenIssues = (feature: LicenseFeature, path: string): readonly LicenseIssue[] => {
  if (feature.tokens === undefined) return [];
  const { count, sharedBy } = feature;
  const issues: LicenseIssue[] = [];
  if (count === 'uncounted')
    issues.push({
      path: `${path}.count`,
      problem: 'tokens cannot be uncounted',
      expected: 'a number',
      got: show(count),
    });
  if (sharedBy !== undefined) {
    const problem = 'tokens cannot be shared';
    issues.push({ path: `${path}.sharedBy`, problem, expected: 'a suite instead of tokens', got: show(sharedBy) });
  }
  return issues;
};

/** A package must not provide more seats of a feature than a license may have of it. */
const seatIssues = ({ count, package: packaged = [] }: LicenseFeature, path: string): readonly LicenseIssue[] =>
  packaged.flatMap(({ seats }, at) => {
    const where = `${path}.package[${at}].seats`;
    if (seats === undefined) return [];
    if (count === 'uncounted')
      return [
        { path: where, problem: 'a number of seats in an uncounted package', expected: 'nothing', got: show(seats) },
      ];
    const expected = `at most ${licenseLimits.countMax} with the ${count} of the package`;
    return count * seats > licenseLimits.countMax
      ? [{ path: where, problem: 'too many seats', expected, got: show(seats) }]
      : [];
  });

/**
 * Seats of a feature and version add up, whether they are licensed directly or from a package. So their other fields
 * must agree.
 */
const conflictIssues = (features: readonly LicenseFeature[]): readonly LicenseIssue[] => {
  const first = new Map<string, SuppliedFeature>();
  return unpackFeatures(features).flatMap((feature) => {
    const key = keyOf(feature);
    const before = first.get(key);
    if (before === undefined) first.set(key, feature);
    // Two entries without a package are already reported as duplicates.
    if (before === undefined || (before.fromPackage ?? feature.fromPackage) === undefined) return [];
    const field = conflictingField(before, feature);
    if (field === undefined) return [];
    const origin = ({ fromPackage }: SuppliedFeature) =>
      fromPackage === undefined ? 'by itself' : `from ${fromPackage}`;
    const at = features.findIndex(({ name }) => name === (feature.fromPackage ?? feature.name));
    return [
      {
        path: `features[${at}].${field}`,
        problem: `seats of "${feature.name}" ${feature.version} ${origin(feature)} can't add up with those ${origin(before)}`,
        expected: show(before[field]),
        got: show(feature[field]),
      },
    ];
  });
};

const keyOf = ({ name, version }: Pick<LicenseFeature, 'name' | 'version'>): string =>
  `${name} ${parseVersion(version).join('.')}`;
