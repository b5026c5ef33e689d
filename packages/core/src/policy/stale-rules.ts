import type { LicenseFeature } from '../license/license.ts';
import { featureNames, unpackFeatures } from '../license/packages.ts';
import { endText, featureGraceEndMs } from '../license/validity.ts';
import type { PolicyRule } from './document.ts';
import { LicenseBounds } from './license-bounds.ts';

/**
 * Finds *stale* rules: their feature is not licensed, has expired, or has no seats of the kind that the rule is about.
 * A renewal or an expiry causes that without any change of the policy.
 */
export class StaleRules {
  readonly #features: readonly LicenseFeature[];
  readonly #ofUnexpired: LicenseBounds;
  /** Built for the first rule that names an expired feature. */
  #ofAll: LicenseBounds | undefined;
  /** The last expiry among the expired entries that have served each feature. */
  readonly #expiriesMs = new Map<string, number>();

  /** @param timeMs License time. */
  constructor(features: readonly LicenseFeature[], timeMs: number) {
    const unexpired: LicenseFeature[] = [];
    const expired: LicenseFeature[] = [];
    for (const one of features) (timeMs < featureGraceEndMs(one) ? unexpired : expired).push(one);
    this.#features = features;
    const hasSeats = unexpired.some(({ partOf }) => partOf === undefined);
    // If everything has expired, the site needs a renewal, and no other policy.
    this.#ofUnexpired = new LicenseBounds(hasSeats ? unexpired : features, { rules: [] });
    for (const one of unpackFeatures(expired))
      for (const name of featureNames([one]))
        this.#expiriesMs.set(name, Math.max(this.#expiriesMs.get(name) ?? 0, featureGraceEndMs(one)));
  }

  /** Why a rule is stale; undefined if it is not. It names features, and no subject. O(versions of the feature). */
  reasonOf(rule: PolicyRule): string | undefined {
    const mismatch = this.#ofUnexpired.mismatchOf(rule);
    if (mismatch === undefined) return undefined;
    const expiryMs = this.#expiriesMs.get(rule.feature);
    if (expiryMs === undefined) return mismatch;
    this.#ofAll ??= new LicenseBounds(this.#features, { rules: [] });
    const isDueToExpiry = this.#ofAll.mismatchOf(rule) === undefined;
    return isDueToExpiry ? `after ${endText(expiryMs)}, ${mismatch}` : mismatch;
  }
}
