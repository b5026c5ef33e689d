import { dayMs } from '@lic/runtime/internal/durations';
import { type LicenseIssue, show } from './checks/issues.ts';
import type { License, LicenseFeature, Terms } from './license.ts';
import { featureEndMs } from './validity.ts';

/** The issues of a license with servers that uses fields meant for licenses without servers. */
export function standaloneIssues({ servers, hostId, features }: Terms): readonly LicenseIssue[] {
  if (servers.length === 0) return [];
  const issue = (path: string, value: unknown, expected: string): LicenseIssue[] =>
    value === undefined ? [] : [{ path, problem: 'only for a license without servers', expected, got: show(value) }];
  return [
    ...issue('hostId', hostId, 'a hostId in the entry of each server'),
    ...features.flatMap(({ days }, i) => issue(`features[${i}].days`, days, 'expiresAt')),
  ];
}

/** Converts each feature's `days` to an `expiresAt`. If a feature has both fields, the earlier expiry applies. */
export function withFirstUse(license: License, firstUseMs: number): License {
  const dated = (feature: LicenseFeature): LicenseFeature => {
    const endMs = firstUseMs + (feature.days ?? Infinity) * dayMs;
    return endMs < featureEndMs(feature) ? { ...feature, expiresAt: new Date(endMs).toISOString() } : feature;
  };
  return { ...license, features: license.features.map(dated) };
}
