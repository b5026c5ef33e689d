import type { VendorKeys } from '@lic/core';
import { runtime } from '@lic/runtime';
import { checkOptions, mustBe } from '../../options/arguments.ts';
import { namesOf } from '../../options/option-names.ts';
import { checkedKeys } from '../../options/vendor-keys.ts';

/** Options of {@link installLicense}. */
export interface InstallLicenseOptions {
  /** The content of a license file, or of a mail with a license. */
  readonly text: string | Uint8Array;
  /** The vendor's public key (the text of `vendor.pub`), or a list of keys. */
  readonly vendorKey: VendorKeys;
  /** Whose license directory gets the license. Default: the user's, or the machine's if that can't be written. */
  readonly scope?: 'user' | 'machine';
}

/**
 * Verifies and saves a license without a client, as an installer needs to, and resolves to the file's path.
 *
 * It works and fails like {@link NodeClient.install}, but takes the vendor's name from the license. The command
 * `lic install` does the same.
 */
export async function installLicense(options: InstallLicenseOptions): Promise<string> {
  checkOptions(options, 'installLicense', namesOf<InstallLicenseOptions>({ text: true, vendorKey: true, scope: true }));
  const { text, scope } = options;
  if (![undefined, 'user', 'machine'].includes(scope)) throw mustBe('scope', "'user' or 'machine'", scope);
  const parts = { vendorKey: checkedKeys(options.vendorKey), revoked: {}, localLicenses: true, runtime, scope };
  return (await import('./install.ts')).install(text, parts);
}
