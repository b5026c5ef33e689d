import type { VendorKeys } from '@lic/core';
import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { unlessAborted } from '../../calls/aborts.ts';
import { checkOptions, checkSignal, mustBe } from '../../options/arguments.ts';
import { namesOf } from '../../options/option-names.ts';
import type { AbortOptions } from '../../options/options.ts';
import { licenseDirectories } from '../setting-locations.ts';
import { thisMachine } from '../this-machine.ts';
import { type Activation, checkActivation } from './activation.ts';
import type { VendorProxy } from './vendor-request.ts';

/** Options of {@link activateLicense}. */
export interface ActivateLicenseOptions extends AbortOptions {
  /** The URL of the vendor's service. */
  readonly activation: string;
  /** The license key, as the user has typed it. */
  readonly key: string;
  /** The vendor's name, as in its licenses. */
  readonly vendor: string;
  /** The vendor's public key (the text of `vendor.pub`), or a list of keys. */
  readonly vendorKey: VendorKeys;
  /** The HTTP proxy for the request, from `httpProxy(url)`. Default: that of `HTTPS_PROXY`, if it works. */
  readonly proxy?: VendorProxy;
  /** Whose license directory gets the license. Default: the user's, or the machine's if that can't be written. */
  readonly scope?: 'user' | 'machine';
}

const names = namesOf<ActivateLicenseOptions>({
  activation: true,
  key: true,
  vendor: true,
  vendorKey: true,
  proxy: true,
  scope: true,
  signal: true,
});

/**
 * Activates a license key on this machine without a client, as an installer needs to.
 *
 * It works and fails like {@link ActivationCalls.activate}. The command `lic activate` does the same.
 *
 * @example
 * ```js
 * import { activateLicense } from '@lic/client/node';
 *
 * await activateLicense({ activation: 'https://keys.example.com', key, vendor: 'acme', vendorKey, scope: 'machine' });
 * ```
 */
export async function activateLicense(options: ActivateLicenseOptions): Promise<Activation> {
  checkOptions(options, 'activateLicense', names);
  const { activation, key, vendor, vendorKey, proxy, scope, signal } = options;
  checkActivation({ activation, vendor, vendorKey, proxy });
  if (![undefined, 'user', 'machine'].includes(scope)) throw mustBe('scope', "'user' or 'machine'", scope);
  const product = { vendor, vendorKey, revoked: {}, localLicenses: true, url: activation, proxy };
  const machine = { directories: licenseDirectories(vendor), scope, identity: thisMachine.identity() };
  const { Activations } = await import('./activations.ts');
  checkSignal(signal);
  const activations = new Activations({ ...product, ...machine, runtime, logger: silentLogger });
  return unlessAborted(activations.activate(key), signal);
}
