import type { VendorKeys } from '@lic/core';
import { invalid, mustBe } from '../../options/arguments.ts';
import { checkedKeys } from '../../options/vendor-keys.ts';
import { isVendorName } from '../setting-places.ts';
import { checkedVendorUrl } from './vendor-request.ts';

/** The license that a key has given to this machine. */
export interface Activation {
  readonly licenseId: string;
  readonly licensee: string;
  /** The end of what was paid for, without grace. It is absent for a permanent license. */
  readonly paidUntilMs?: number | undefined;
  /** When the file stops working unless it is refreshed. It is absent if the file never ends. */
  readonly fileEndsAtMs?: number | undefined;
  /** Whether the file ends soon, and before the paid end. The product should then ask the user to go online. */
  readonly isRunningOut: boolean;
  /** The error code of this client's last refresh, if that has failed. */
  readonly problem?: string | undefined;
}

/**
 * A client's calls for license keys (docs/reference/activation.md). They need the option `activation`. Those that
 * contact the vendor reject with its refusal, such as `NO_PLACES`, or with `ACTIVATION_UNAVAILABLE`.
 */
export interface ActivationCalls {
  /** Takes one of the key's places for this machine, and saves the license. A repeated call takes no further place. */
  activate(key: string): Promise<Activation>;
  /** Lists this machine's activations by license id, without the network. */
  activations(): Promise<readonly Activation[]>;
  /** Fetches a new file for each activation now. The client also does that by itself. Rejects with `NOT_ACTIVATED`. */
  refresh(): Promise<readonly Activation[]>;
  /** Releases this machine's place, by default for every key, and removes the files. Rejects with `NOT_ACTIVATED`. */
  deactivate(licenseId?: string): Promise<void>;
  /** Returns the text that a user without a network exchanges on the vendor's page for a license to `install`. */
  activationRequest(key: string): Promise<string>;
}

/** Throws `INVALID_ARGUMENT` unless these options allow activation. */
export function checkActivation(options: {
  readonly activation: string;
  readonly vendor: string | undefined;
  readonly vendorKey: VendorKeys | undefined;
  readonly proxy: unknown;
}): void {
  const { activation, vendor, vendorKey = [], proxy } = options;
  checkedVendorUrl(activation);
  if (!isVendorName(vendor)) throw mustBe('vendor', "the vendor's name, to activate a license", vendor);
  checkedKeys(vendorKey);
  // The message leaves the value out, since a proxy's URL may contain a password.
  if (proxy !== undefined && typeof proxy !== 'function')
    throw invalid('proxy', '"proxy" must be the result of httpProxy(url).');
}
