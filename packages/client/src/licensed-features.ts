import { compareVersions, type Entitlements } from '@lic/core';
import { dateOf, type SeatSource } from './grant.ts';

/** A feature that a verified license provides. */
export interface LicensedFeature {
  readonly feature: string;
  readonly version: string;
  /** Without the grace period. Undefined if it is permanent. */
  readonly expiresAt: Date | undefined;
  readonly vendorData: string | undefined;
  readonly licensee: string;
  readonly licenseId: string;
  readonly source: SeatSource;
}

/** Sorted by name, version and expiry. */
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
