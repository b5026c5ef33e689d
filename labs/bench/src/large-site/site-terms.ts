/** The names, the features and the policy of a generated site. */

import type { LicenseFeature } from '@lic/core';
import type { SiteSize } from './site-size.ts';

export const featureName = (index: number): string => `feature-${index}`;
export const userName = (index: number): string => `user${index}`;
export const hostName = (index: number): string => `host${index}`;
export const groupName = (index: number): string => `group-${index}`;

/** The features that the items use. All others are plain. */
export const special = {
  /** Often full, and has a queue. */
  scarce: 'scarce',
  /** The most used one. It has free seats, which can be borrowed. */
  popular: featureName(0),
  named: 'named',
  metered: 'metered',
} as const;

/** The seats of the scarce feature that are not reserved. */
export const scarceSeats = 2;

/** The number of features that have a {@link featureName}. */
export const plainFeatures = ({ features }: SiteSize): number => features - 3;

/** No client renews the held seats, so their leases outlast a run. */
const leaseSeconds = 86_400;

export function siteFeatures(size: SiteSize): readonly LicenseFeature[] {
  const version = '1.0';
  const plain = Array.from({ length: plainFeatures(size) }, (_, index) => ({
    name: featureName(index),
    version,
    count: size.reservations + 20 + (index % 50),
    leaseSeconds,
    expiresAt: `${2100 + (index % 7)}-01-01`,
    ...(index === 0 && { count: size.seats, borrow: { longestSeconds: 86_400, countMax: 10 } }),
  }));
  return [
    ...plain,
    { name: special.scarce, version, count: size.reservations + scarceSeats, leaseSeconds },
    { name: special.named, version, count: size.seats, named: { changesMax: 100, per: 'month' } },
    { name: special.metered, version, count: 1_000_000, metered: 'month' },
  ];
}

/** The two rules of a feature. The last group has no reservation, and is excluded from every tenth feature. */
export function rulesOfFeature(size: SiteSize, index: number): { readonly limited: string; readonly excluded: string } {
  return {
    limited: groupName(index % size.groups),
    excluded: index % 10 === 9 ? groupName(size.groups - 1) : groupName(size.groups - 2),
  };
}

/** The number of features that have rules and a price. */
export const ruledFeatures = (size: SiteSize): number =>
  Math.min(plainFeatures(size), Math.floor((size.rules - size.reservations) / 2));

export function membersOf(size: SiteSize, group: number): readonly string[] {
  const count = Math.ceil((size.members - group) / size.groups);
  return Array.from({ length: count }, (_, index) => userName(group + index * size.groups));
}

export function sitePolicy(size: SiteSize): string {
  const linesOf = (length: number, line: (index: number) => string): string =>
    Array.from({ length }, (_, index) => line(index)).join('\n');
  const groupLines = (group: number): string =>
    `  ${groupName(group)}:\n${membersOf(size, group)
      .map((user) => `    - ${user}`)
      .join('\n')}`;
  const ruleLines = (index: number): string => {
    const { limited, excluded } = rulesOfFeature(size, index);
    return `  ${featureName(index)}:
    max:
      - { group: ${limited}, count: 50 }
    exclude:
      - { group: ${excluded} }`;
  };
  return `policy: 1
groups:
${linesOf(size.groups, groupLines)}
prices:
  currency: EUR
  features:
${linesOf(ruledFeatures(size), (index) => `    ${featureName(index)}: { perYear: ${100 + (index % 40) * 50} }`)}
features:
  '*':
    reserve:
${linesOf(size.reservations, (group) => `      - { group: ${groupName(group)}, count: 1 }`)}
${linesOf(ruledFeatures(size), ruleLines)}
`;
}
