import type { OpenLicense, OpenLicenseOptions } from './open-license.ts';

/**
 * Opens a license without servers, such as a trial or a single seat.
 *
 * Use it in a browser or with a custom store; otherwise prefer `createClient` of `@lic/client/node`, which finds such
 * licenses by itself. An expired license opens, and denies checkouts.
 *
 * @throws An error with one of these codes:
 * - `LICENSE_INVALID`, `LICENSE_SIGNATURE`: the text is not a license, was changed, or is another vendor's.
 * - `LICENSE_REVOKED`: `revoked` lists the license.
 * - `LICENSE_NEEDS_SERVERS`: the license names servers. `details.servers` has their addresses.
 * - `HOST_ID_MISMATCH`: the license is bound to another machine.
 * - `HOST_ID_UNKNOWN`: the license is bound to a machine, and the store has no `machine`.
 * - `CLOCK_SET_BACK`: the clock is more than a day behind the date of issue, or behind the time that has certainly
 *   passed.
 * - `LICENSE_STORE_INVALID`: a trial or metered units need the store, which was changed or damaged.
 * - `STORE_FAILED`: they need the store, which can't be read or written. Checkouts and consumptions may throw this too.
 * - `STORE_IN_USE`: other processes kept the store busy for a minute, or a program on Windows kept it open for 10 s.
 * - `INVALID_ARGUMENT`: an option is invalid or unknown.
 * @example
 * ```js
 * import { openLicense } from '@lic/client';
 * import { fileLicenseStore } from '@lic/client/node';
 *
 * const license = await openLicense({ text, vendorKey, store: fileLicenseStore('/home/ann/.acme/licenses.store') });
 * await license.withLicense('compare', ({ signal }) => compare(left, right, { signal }));
 * await license.close();
 * ```
 */
export async function openLicense<Feature extends string = string>(
  options: OpenLicenseOptions,
): Promise<OpenLicense<Feature>> {
  // The code contains the whole ledger, which a product that only uses servers should not have to load.
  return (await import('./open-license.ts')).openLicense(options);
}
