import { isLicError } from '@lic/interfaces';
import { decodeBase64url } from '../../crypto/base64.ts';
import { publicKeyToDer, rsaBits } from '../../crypto/public-key.ts';
import { parseVersion } from '../feature-versions.ts';
import type { License, LicenseFeature, LicenseServer, Terms } from '../license.ts';
import { standaloneIssues } from '../standalone.ts';
import { featureEndMs, featureStartMs } from '../validity.ts';
import { type LicenseIssue, show } from './issues.ts';
import { meterIssues } from './meter-checks.ts';
import { packageIssues } from './package-checks.ts';

/** One issue for each item whose key an earlier item already has. */
const duplicates = <Item>(
  items: readonly Item[],
  keyOf: (item: Item) => string,
  issue: (index: number, before: number) => LicenseIssue,
): LicenseIssue[] => {
  const first = new Map<string, number>();
  return items.flatMap((item, i) => {
    const key = keyOf(item);
    const before = first.get(key);
    if (before !== undefined) return [issue(i, before)];
    first.set(key, i);
    return [];
  });
};

const duplicateServers = (servers: readonly LicenseServer[], field: 'rank' | 'name' | 'key'): LicenseIssue[] =>
  duplicates(
    servers,
    (server) => String(server[field]),
    (i, before) => ({
      path: `servers[${i}].${field}`,
      problem: `the same as servers[${before}].${field}`,
      expected: `a unique ${field} for each server`,
      got: show(servers[i]?.[field]),
    }),
  );

const keyIssue = ({ key }: LicenseServer, i: number): LicenseIssue[] => {
  try {
    publicKeyToDer(key);
    return [];
  } catch (error) {
    if (!isLicError(error, 'KEY_INVALID')) throw error;
    return [
      {
        path: `servers[${i}].key`,
        problem: 'not an Ed25519 public key',
        expected: 'the key that "lic identity" prints on that server',
        got: show(key),
      },
    ];
  }
};

/**
 * Ranks must be consecutive, starting at 1. Duplicates are reported separately, so it is enough that no rank exceeds
 * the number of servers.
 */
const rankIssues = (servers: readonly LicenseServer[]): LicenseIssue[] =>
  servers.flatMap(({ rank }, i) => {
    const expected = `ranks from 1 to ${servers.length}, the number of servers`;
    return rank <= servers.length
      ? []
      : [{ path: `servers[${i}].rank`, problem: 'a rank is left out', expected, got: show(rank) }];
  });

const serverIssues = (servers: readonly LicenseServer[]): LicenseIssue[] => [
  ...rankIssues(servers),
  ...duplicateServers(servers, 'rank'),
  ...duplicateServers(servers, 'name'),
  ...duplicateServers(servers, 'key'),
  ...servers.flatMap(keyIssue),
];

/**
 * Fields that `named` excludes: they concern seats that move from user to user, or tokens, which never belong to a
 * user.
 */
const fieldsExcludedByNamed = ['overdraft', 'sharedBy', 'lingerSeconds', 'minimumSeconds', 'tokens'] as const;

/** Fields that need another field, which the vendor has probably forgotten, or that contradict another field. */
const dependencyIssues = (feature: LicenseFeature, i: number): LicenseIssue[] => {
  const { count, overdraft, expiresAt, days, graceDays, sharedBy, sharersMax, named } = feature;
  const issues: LicenseIssue[] = [];
  const add = (field: keyof LicenseFeature, problem: string, expected: string): void => {
    issues.push({ path: `features[${i}].${field}`, problem, expected, got: show(feature[field]) });
  };
  if (graceDays !== undefined && expiresAt === undefined && days === undefined)
    add('graceDays', 'a grace period for a feature that never expires', 'expiresAt in the same feature');
  if (overdraft !== undefined && count === 'uncounted')
    add('overdraft', 'overdraft for an uncounted feature', 'a count that is a number');
  if (sharersMax !== undefined && sharedBy === undefined && named === undefined)
    add('sharersMax', 'a sharing limit for seats that are not shared', 'sharedBy or named in the same feature');
  if (sharersMax === 1 && named === undefined) add('sharersMax', 'a limit of 1 allows no sharing', 'at least 2');
  if (new Set(sharedBy).size < (sharedBy?.length ?? 0)) add('sharedBy', 'a value is listed twice', 'each of them once');
  if (named === undefined) return issues;
  if (count === 'uncounted') add('count', 'named users for an uncounted feature', 'a count that is a number');
  for (const field of fieldsExcludedByNamed)
    if (feature[field] !== undefined) add(field, 'not allowed with named users', 'either this field or named');
  return issues;
};

/** A limit on early returns has a period, unless it allows none. */
const returnIssues = ({ borrow }: LicenseFeature, i: number): LicenseIssue[] => {
  const { returnsMax = 0, returnsPer } = borrow ?? {};
  if (returnsMax > 0 === (returnsPer !== undefined)) return [];
  const [problem, expected] =
    returnsMax > 0
      ? ['a limit on early returns without a period', '"day", "month" or "year"']
      : ['a period without a number of early returns', 'returnsMax of at least 1, or no period'];
  return [{ path: `features[${i}].borrow.returnsPer`, problem, expected, got: show(returnsPer) }];
};

const featureIssues = (features: readonly LicenseFeature[]): LicenseIssue[] => [
  ...duplicates(
    features,
    // `partOf` is in the key, because a feature that a suite covers may also have seats of its own.
    ({ name, version, partOf = '' }) => `${name} ${parseVersion(version).join('.')} ${partOf}`,
    (i, before) => ({
      path: `features[${i}].version`,
      problem: `the same feature and version as features[${before}] (12 and 12.0 are the same)`,
      expected: 'each version of a feature once',
      got: `${show(features[i]?.name)} ${show(features[i]?.version)}`,
    }),
  ),
  ...features.flatMap((feature, i) =>
    featureStartMs(feature) < featureEndMs(feature)
      ? []
      : [
          {
            path: `features[${i}].expiresAt`,
            problem: 'the feature expires before it starts',
            expected: `later than startsAt, ${show(feature.startsAt)}`,
            got: show(feature.expiresAt),
          },
        ],
  ),
  ...features.flatMap(dependencyIssues),
  ...features.flatMap(returnIssues),
  ...packageIssues(features),
  ...meterIssues(features),
];

/** Issues of terms that the schema can't express: rules that involve several fields, servers or features. */
export const termsIssues = (terms: Terms): readonly LicenseIssue[] => [
  ...serverIssues(terms.servers),
  ...featureIssues(terms.features),
  ...standaloneIssues(terms),
];

const supersedesIssues = ({ id, supersedes = [] }: License): LicenseIssue[] =>
  supersedes.includes(id)
    ? [{ path: 'supersedes', problem: 'the license itself', expected: 'ids of other licenses', got: show(id) }]
    : [];

/**
 * Issues of a license that the schema can't express. Only the length of the signature is checked: `verifyLicense`
 * verifies it.
 */
export const licenseIssues = (license: License): readonly LicenseIssue[] => {
  const { alg, value } = license.signature;
  const bytes = decodeBase64url(value)?.length ?? 0;
  const [least, most] = alg === 'Ed25519' ? [64, 64] : [rsaBits.min / 8, rsaBits.max / 8];
  const issues = [...termsIssues(license), ...supersedesIssues(license)];
  if (bytes >= least && bytes <= most) return issues;
  return [
    ...issues,
    {
      path: 'signature.value',
      problem: 'not a signature of this algorithm',
      expected: `the base64url of ${least === most ? least : `${least} to ${most}`} bytes`,
      got: show(value),
    },
  ];
};
