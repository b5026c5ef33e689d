import type { LicenseFeature } from '../license.ts';
import { type LicenseIssue, show } from './issues.ts';

/** Fields that a metered feature may have. All others concern seats that a client holds, whereas units are used up. */
const meteredFields: ReadonlySet<string> = new Set([
  'name',
  'version',
  'count',
  'metered',
  'startsAt',
  'expiresAt',
  'days',
  'graceDays',
  'overdraft',
  'supportedUntil',
] satisfies (keyof LicenseFeature)[]);

/**
 * Whether both have units, or both have seats. All versions of a feature must agree, because a product requests one or
 * the other.
 */
export const agreeOnMetering = (a: LicenseFeature, b: LicenseFeature): boolean =>
  (a.metered === undefined) === (b.metered === undefined);

/**
 * Issues of metered features: fields that concern seats, uncounted units, a feature that is metered only in some
 * versions, and packages, suites or token pools that list a metered feature.
 */
export const meterIssues = (features: readonly LicenseFeature[]): readonly LicenseIssue[] => {
  const first = new Map<string, number>();
  const metered = new Set(features.flatMap(({ name, metered: per }) => (per === undefined ? [] : [name])));
  const covered = features.flatMap(({ package: packaged, suite, tokens }, i) =>
    Object.entries({ package: packaged, suite, tokens }).flatMap(([kind, list = []]) =>
      list.flatMap(({ name }, at) =>
        metered.has(name)
          ? [
              {
                path: `features[${i}].${kind}[${at}].name`,
                problem: 'a metered feature, which has no seats',
                expected: 'features that are not metered',
                got: show(name),
              },
            ]
          : [],
      ),
    ),
  );
  const own = features.flatMap((feature, i) => {
    const issues: LicenseIssue[] = [];
    const before = first.get(feature.name);
    if (before === undefined) first.set(feature.name, i);
    else if (!agreeOnMetering(features[before]!, feature))
      issues.push({
        path: `features[${i}].metered`,
        problem: `"${feature.name}" is metered in one version but not in another`,
        expected: `as in features[${before}], ${show(features[before]?.metered)}`,
        got: show(feature.metered),
      });
    if (feature.metered === undefined) return issues;
    if (feature.count === 'uncounted')
      issues.push({
        path: `features[${i}].count`,
        problem: 'a metered feature cannot be uncounted',
        expected: 'a whole number',
        got: show(feature.count),
      });
    for (const [field, value] of Object.entries(feature))
      if (value !== undefined && !meteredFields.has(field))
        issues.push({
          path: `features[${i}].${field}`,
          problem: 'this field applies to seats, but a metered feature has units',
          expected: 'nothing',
          got: show(value),
        });
    return issues;
  });
  return [...own, ...covered];
};
