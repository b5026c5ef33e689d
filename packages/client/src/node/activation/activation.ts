import type { VendorKeys } from '@lic/core';
import { invalid, mustBe } from '../../options/arguments.ts';
import type { AbortOptions } from '../../options/options.ts';
import { checkedKeys } from '../../options/vendor-keys.ts';
import { isVendorName } from '../setting-locations.ts';
import { checkedVendorUrl } from './vendor-request.ts';

/** The license that this machine has received for a license key. Times are milliseconds since the Unix epoch. */
export interface Activation {
  /** The id of this machine's license, which {@link ActivationCalls.deactivate} takes. */
  readonly licenseId: string;
  /** The customer's name in the license. */
  readonly licensee: string;
  /** When the paid period ends, not counting the grace period. Undefined for a permanent license. */
  readonly paidUntilMs?: number | undefined;
  /** When the license file expires unless it is refreshed. Undefined if it never expires. */
  readonly fileEndsAtMs?: number | undefined;
  /** Whether the license file expires soon, before the paid period ends. If so, ask the user to go online. */
  readonly isRunningOut: boolean;
  /** True if the key is for hosted seats. The machine then has no license file, and takes none of the key's places. */
  readonly isHosted?: boolean | undefined;
  /** The error code of this user's last refresh, if that has failed, also in an earlier process. */
  readonly problem?: string | undefined;
}

/**
 * A client's calls for license keys (docs/reference/activation.md).
 *
 * They need the option `activation`. Those that contact the vendor reject with its refusal, such as `NO_PLACES`, or
 * with `ACTIVATION_UNAVAILABLE`. If `options.signal` aborts during such a call, its request completes in the
 * background, so that this machine's files agree with the vendor's records.
 */
export interface ActivationCalls {
  /**
   * Activates a license key on this machine, and saves the license for later checkouts. The machine takes one of the
   * key's places; activating it again takes no further place. The client then refreshes the license automatically.
   * A key for hosted seats works on any number of machines, whose checkouts then share those seats.
   *
   * @throws The vendor's refusal, such as `LICENSE_KEY_INVALID`, `LICENSE_KEY_UNKNOWN`, `NO_PLACES` or `SALE_ENDED`;
   * `ACTIVATION_UNAVAILABLE` if the service gives no usable answer within 30 s; or `STORE_FAILED` if the license can't
   * be saved.
   * @example
   * ```js
   * import { createClient } from '@lic/client/node';
   * import { tls } from '@lic/transport-tcp';
   *
   * const activation = 'https://keys.example.com';
   * const client = createClient({ vendor: 'acme', vendorKey, transports: [tls()], activation });
   * const { licensee } = await client.activate(key);
   * await client.withLicense('compare', () => console.log(`Licensed to ${licensee}.`));
   * await client.close();
   * ```
   */
  activate(key: string, options?: AbortOptions): Promise<Activation>;
  /** Lists this machine's activations of all the vendor's products, sorted by license id. It needs no network. */
  activations(): Promise<readonly Activation[]>;
  /**
   * Fetches a new license file for each activation immediately, for example after a renewal. If one is refreshed, the
   * vendor's final refusal of another, as after a refund, is only that one's `problem`.
   *
   * @throws `NOT_ACTIVATED` if this machine has no activation.
   */
  refresh(options?: AbortOptions): Promise<readonly Activation[]>;
  /**
   * Releases one activation, which frees its slot for another machine, and removes its license files. The machine may
   * also have activations of the vendor's other products, so the call must say which one it means.
   *
   * @param idOrFeature - The activation's license id, or else a feature that only this product uses.
   * @throws `NOT_ACTIVATED` if there is no such activation; `ACTIVATION_AMBIGUOUS` if several have the feature, with
   * their ids in `details.licenseIds`; or `STORE_FAILED` if this user can't remove the record. Nothing is released then,
   * unless the message says so.
   */
  deactivate(idOrFeature: string, options?: AbortOptions): Promise<void>;
  /**
   * Creates the activation request for a machine without a network. The user exchanges this text on the vendor's page
   * for a license, which the product passes to {@link NodeClient.install}.
   */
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
