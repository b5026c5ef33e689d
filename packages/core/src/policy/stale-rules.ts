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
  readonly #ofAll: LicenseBounds;
  readonly #ofUnexpired: LicenseBounds;
  /** The last expiry among the expired entries that have served each feature. */
  readonly #expiriesMs = new Map<string, number>();

  /** @param timeMs License time. */
  constructor(features: readonly LicenseFeature[], timeMs: number) {
    const supplied = unpackFeatures(features);
    const isUnexpired = (one: Pick<LicenseFeature, 'expiresAt' | 'graceDays'>) => timeMs < featureGraceEndMs(one);
    this.#ofAll = new LicenseBounds(features, { rules: [] });
    // If everything has expired, the site needs a renewal, and no other policy.
    this.#ofUnexpired = supplied.some(isUnexpired)
      ? new LicenseBounds(features.filter(isUnexpired), { rules: [] })
      : this.#ofAll;
    for (const expired of supplied.filter((one) => !isUnexpired(one)))
      for (const name of featureNames([expired]))
        this.#expiriesMs.set(name, Math.max(this.#expiriesMs.get(name) ?? 0, featureGraceEndMs(expired)));
  }

  /** Why a rule is stale; undefined if it is not. It names features, and no subject. O(versions of the feature). */
  reasonOf(rule: PolicyRule): string | undefined {
    const mismatch = this.#ofUnexpired.mismatchOf(rule);
    if (mismatch === undefined) return undefined;
    const expiryMs = this.#expiriesMs.get(rule.feature);
    const isDueToExpiry = expiryMs !== undefined && this.#ofAll.mismatchOf(rule) === undefined;
    return isDueToExpiry ? `after ${endText(expiryMs)}, ${mismatch}` : mismatch;
  }
}
