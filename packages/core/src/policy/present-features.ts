import type { LicenseFeature } from '../license/license.ts';
import { featureNames } from '../license/packages.ts';
import { featureGraceEndMs, featureStartMs } from '../license/validity.ts';

/**
 * The licensed features with the seats that they have at a license time, so that an expired add-on does not count. A
 * feature that has no seats at all then keeps those of its other periods.
 */
export function presentFeatures(features: readonly LicenseFeature[], timeMs: number): readonly LicenseFeature[] {
  const isActive = (one: LicenseFeature): boolean => featureStartMs(one) <= timeMs && timeMs < featureGraceEndMs(one);
  const present = featureNames(features.filter(isActive));
  const isServedByOthers = (one: LicenseFeature): boolean => [...featureNames([one])].some((name) => present.has(name));
  return features.map((one) => (!isActive(one) && isServedByOthers(one) ? { ...one, count: 0, overdraft: 0 } : one));
}
