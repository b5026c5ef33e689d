import { compareVersions, type Entitlements } from '@lic/core';
import { dateOf, type SeatSource } from '../grants/grant.ts';

/** A feature that a verified license provides. */
export interface LicensedFeature {
  /** The feature's name. */
  readonly feature: string;
  /** The licensed version. */
  readonly version: string;
  /** When the feature expires, not counting its grace period. Undefined if it is permanent. */
  readonly expiresAt: Date | undefined;
  /** The vendor's data for the product, from the license. */
  readonly vendorData: string | undefined;
  /** The customer's name in the license. */
  readonly licensee: string;
  /** The id of the license that provides the feature. */
  readonly licenseId: string;
  /** Where the license comes from: servers, a license file or the trial. */
  readonly source: SeatSource;
}

/** Lists the features of a license, sorted by name, version and expiry. */
export function listFeatures(entitlements: Entitlements, source: SeatSource): readonly LicensedFeature[] {
  return [...entitlements]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([feature, pools]) =>
      pools
        .flatMap(({ pool, version }) => pool.parts.map((part) => ({ ...part, pool, version })))
        .sort((a, b) => compareVersions(a.version, b.version) || a.expiresAtMs - b.expiresAtMs)
        .map(({ pool, version, expiresAtMs, license }) => ({
          feature,
          version,
          expiresAt: dateOf(expiresAtMs),
          vendorData: pool.terms.vendorData,
          licensee: license.licensee,
          licenseId: license.id,
          source,
        })),
    );
}
