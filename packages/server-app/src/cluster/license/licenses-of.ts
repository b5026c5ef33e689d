import type { InstallCommand, VerifiedLicenses } from '@lic/core';

/**
 * The licenses as fields of a log command. `others` is left out where there are none, since it needs a later ledger
 * version.
 */
export function licensesOf({
  texts: [license, ...others],
  hash,
}: Pick<VerifiedLicenses, 'texts' | 'hash'>): Pick<InstallCommand, 'license' | 'others' | 'licenseHash'> {
  return { license, ...(others.length === 0 ? {} : { others }), licenseHash: hash };
}
