import type { FeatureUse, Usage } from '@lic/protocol/api';

/** November 2026, UTC. */
export const november = { from: '2026-11-01T00:00:00.000Z', to: '2026-12-01T00:00:00.000Z' };
const nobody = { times: 0, people: 0 };

/** The row of a feature that has ten floating seats throughout November, and that nobody used. */
export function featureRow(fields: Partial<FeatureUse> = {}): FeatureUse {
  const { licensed = 10, peak = 0 } = fields;
  return {
    ...{ feature: 'cad', version: '1', kind: 'floating', licensed, counts: [{ from: november.from, licensed }] },
    ...{ peak, peakAt: null, level95: peak, level99: peak, busyMs: 0, fullMs: 0, seatMs: 0, users: peak, grants: peak },
    ...{ waited: { ...nobody, ms: 0 }, denied: { capacity: nobody, policy: nobody, other: nobody }, peopleShort: 0 },
    ...fields,
  };
}

/** The fields of a row in which so many people were denied once. */
export function denied(cause: keyof FeatureUse['denied'], people: number): Partial<FeatureUse> {
  return {
    denied: { capacity: nobody, policy: nobody, other: nobody, [cause]: { times: people, people } },
    peopleShort: cause === 'capacity' ? people : 0,
  };
}

/** A summary of November. */
export function summaryWith(fields: Partial<Usage>): Usage {
  const lists = {
    features: [],
    longHolds: [],
    pools: [],
    users: [],
    groups: [],
    projects: [],
    denials: [],
    waits: [],
    units: [],
  };
  return { ...november, zone: 'UTC', target: 99, ...lists, cut: false, skipped: 0, ...fields };
}
