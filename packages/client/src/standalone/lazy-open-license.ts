import type { OpenLicense, OpenLicenseOptions } from './open-license.ts';

/**
 * Opens a trial or single-seat license: one with `"servers": []`. An expired license opens, and denies checkouts.
 * Throws `INVALID_ARGUMENT`, `LICENSE_INVALID`, `LICENSE_SIGNATURE`, `LICENSE_REVOKED`, `LICENSE_NEEDS_SERVERS`,
 * `HOST_ID_MISMATCH`, `HOST_ID_UNKNOWN`, `CLOCK_SET_BACK`, `LICENSE_STORE_INVALID`, and `STORE_FAILED`.
 */
export async function openLicense(options: OpenLicenseOptions): Promise<OpenLicense> {
  // The code contains the whole ledger, which a product that only uses servers should not have to load.
  return (await import('./open-license.ts')).openLicense(options);
}
