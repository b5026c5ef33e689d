import { checkClientSettings, checkOptions, invalid, mustBe } from '../../options/arguments.ts';
import { namesOf, optionNames } from '../../options/option-names.ts';
import type { ClientOptions, Identity, TrustOptions } from '../../options/options.ts';
import { checkActivation } from '../activation/activation.ts';
import type { VendorProxy } from '../activation/vendor-request.ts';
import { thisMachine } from '../this-machine.ts';

/** Where a product's seats may come from. */
export interface SourceOptions {
  /** The vendor's name as in its licenses, for its license directories, and its settings if `servers` has no entry. */
  readonly vendor?: string;
  /** The product's own setting: servers, license files and directories, as a list or as the customer has typed them. */
  readonly servers?: string | readonly string[];
  /** Accepts licenses without servers and searches the license directories. Default false: they are easier to abuse. */
  readonly localLicenses?: boolean;
  /** The text of a license without servers that the product ships. A setting for this vendor rules it out. */
  readonly trial?: string;
  /** The path of the store for licenses without servers. Default: the one that all the vendor's products share. */
  readonly licenseStore?: string;
  /** The URL of the vendor's service for license keys. It implies `localLicenses`. Without it, the vendor is never contacted. */
  readonly activation?: string;
  /** The proxy for that service, from `httpProxy(url)`. Default: the proxy of the transports. */
  readonly proxy?: VendorProxy;
}

/** Options of `createClient` of `@lic/client/node`. */
export type NodeClientOptions = TrustOptions &
  SourceOptions &
  Omit<ClientOptions, keyof TrustOptions | 'servers' | 'identity'> & {
    /** Default: the login name and the name of this machine. */
    readonly identity?: Identity;
  };

const ownNames = namesOf<SourceOptions>({
  vendor: true,
  servers: true,
  localLicenses: true,
  trial: true,
  licenseStore: true,
  activation: true,
  proxy: true,
});

/** Validates the options, and returns those that the clients of all settings' servers share. */
export function commonOptions(options: NodeClientOptions): ClientOptions {
  checkOptions(options, 'createClient', new Set([...optionNames.createClient, ...ownNames]));
  const { vendor, activation, proxy, localLicenses, trial, licenseStore, ...rest } = options;
  const { vendorKey, identity = thisMachine.identity() } = options;
  if (activation !== undefined) checkActivation({ activation, vendor, vendorKey, proxy });
  else if (proxy !== undefined)
    throw invalid('proxy', '"proxy" serves only "activation". For servers, write tls({ proxy }).');
  if (localLicenses !== undefined && typeof localLicenses !== 'boolean')
    throw mustBe('localLicenses', 'true or false', localLicenses);
  if (trial !== undefined && (typeof trial !== 'string' || !trial.includes('{')))
    throw mustBe('trial', 'the text of a license file', trial);
  if (licenseStore !== undefined && (typeof licenseStore !== 'string' || licenseStore === ''))
    throw mustBe('licenseStore', 'the path of a file', licenseStore);
  const common: ClientOptions = { ...rest, identity, servers: [] };
  checkClientSettings(common);
  return common;
}
