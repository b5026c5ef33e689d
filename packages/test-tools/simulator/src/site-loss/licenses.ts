import type { SeededRandom } from '@lic/testkit';
import type { Feature } from '../cluster/cluster-license.ts';

/** The default lease, and the shortest of any feature. */
export const shortLeaseSeconds = 3;

/** How a license can differ from the one before. None changes a number of seats, and none has a longer lease. */
export const licenseChanges = ['shorter leases', 'a wider suite', 'a new name'] as const;

export type LicenseChange = (typeof licenseChanges)[number];

const borrow = { longestSeconds: 10, countMax: 2 };

/** The feature that opens first, and that nothing covers until a reload. */
export const view = { name: 'view', version: '1.0' };

/** The features that only seeds with an administrator have. No reload changes them, and the workers don't ask for them. */
export const returnFeatures = {
  meter: { name: 'render', version: '1.0', count: 100_000, metered: 'once' },
  travel: { name: 'travel', version: '1.0', count: 3, borrow: { longestSeconds: 86_400, countMax: 3 } },
  desk: { name: 'desk', version: '1.0', count: 4, leaseSeconds: 15 },
} as const satisfies Record<string, Feature>;

/** Generates features with different leases. One or more have the longest. */
export function generateFeatures(random: SeededRandom, longLeaseSeconds: number): readonly Feature[] {
  const leases = [shortLeaseSeconds, Math.round(longLeaseSeconds / 2), longLeaseSeconds];
  const pool = (name: string, version: string, leaseSeconds = random.pick(leases)): Feature => ({
    name,
    version,
    count: random.between(1, 3),
    leaseSeconds,
    borrow,
  });
  const mesh = { name: 'mesh', version: '1.0' };
  const covered = random.chance(0.5) ? [mesh] : [mesh, { name: 'compare', version: '1.0' }];
  const covering: Feature = random.chance(0.6)
    ? { ...pool('studio', '1.0', longLeaseSeconds), suite: covered }
    : { ...pool('units', '1.0', longLeaseSeconds), count: 4, tokens: covered.map((one) => ({ ...one, tokens: 2 })) };
  return [
    { ...pool(view.name, view.version, shortLeaseSeconds), count: 1 },
    pool('compare', '1.0'),
    ...(random.chance(0.5) ? [pool('compare', '2.0')] : []),
    covering,
  ];
}

export function withChange(features: readonly Feature[], change: LicenseChange): readonly Feature[] {
  switch (change) {
    case 'shorter leases':
      return features.map((feature) => ({ ...feature, leaseSeconds: shortLeaseSeconds }));
    case 'a wider suite':
      return features.map(coveringView);
    case 'a new name': {
      const leaseSeconds = Math.max(...features.map((feature) => feature.leaseSeconds ?? shortLeaseSeconds));
      return [...features, { name: `extra-${features.length}`, version: '1.0', count: 2, leaseSeconds, borrow }];
    }
  }
}

function coveringView(feature: Feature): Feature {
  const { suite, tokens } = feature;
  if ((suite ?? tokens)?.some(({ name }) => name === view.name)) return feature;
  return {
    ...feature,
    ...(suite && { suite: [...suite, view] }),
    ...(tokens && { tokens: [...tokens, { ...view, tokens: 2 }] }),
  };
}

/** The names that products ask for: all but those of suites and token pools. */
export function productNames(features: readonly Feature[]): readonly string[] {
  const served = features.flatMap(
    (feature): readonly { name: string }[] => feature.suite ?? feature.tokens ?? [feature],
  );
  return [...new Set(served.map(({ name }) => name))];
}
