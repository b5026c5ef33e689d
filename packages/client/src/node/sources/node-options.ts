import { checkClientSettings, checkOptions, invalid, mustBe } from '../../options/arguments.ts';
import { namesOf, optionNames } from '../../options/option-names.ts';
import type { ClientOptions, Identity, TrustOptions } from '../../options/options.ts';
import { checkActivation } from '../activation/activation.ts';
import type { VendorProxy } from '../activation/vendor-request.ts';
import { thisMachine } from '../this-machine.ts';

/** The options of {@link createClient} that decide where a product's seats may come from. */
export interface SourceOptions {
  /**
   * The vendor's name, as in its licenses. It names the license directories. If `servers` has no entry, the client also
   * tries each of this vendor's settings that {@link serversFrom} lists.
   */
  readonly vendor?: string;
  /**
   * The product's own setting: servers, license files and directories, as a list or as the customer has typed them.
   * {@link parseSetting} checks such a text.
   */
  readonly servers?: string | readonly string[];
  /**
   * Whether the client accepts licenses without servers, and searches the license directories. Default: false, because
   * such licenses are easier to abuse.
   */
  readonly localLicenses?: boolean;
  /**
   * The text of a trial license that the product ships. It is the last source that a checkout tries, and its days count
   * from its first grant. It is not used if `servers` or a setting specific to this vendor has an entry.
   */
  readonly trial?: string;
  /**
   * The path of the file that records the use of licenses without servers. Default: a store that all the vendor's
   * products share. If the product has used `openLicense` before, pass that store's path, or trials start again.
   */
  readonly licenseStore?: string;
  /**
   * The URL of the vendor's service for license keys. It implies `localLicenses`. Without it, the vendor is never
   * contacted. With it, the client also takes a key for hosted seats from a variable, such as `ACME_LICENSE_KEY`.
   *
   * Requests trust Node's certificate authorities, `NODE_EXTRA_CA_CERTS` and the system's store; on Windows and macOS,
   * that store needs Node 22.15. Close the client before the program ends, or Node may wait up to 30 s for a refresh
   * that is still connecting.
   */
  readonly activation?: string;
  /** The HTTP proxy for the `activation` service, from `httpProxy(url)`. Default: the transports', else `HTTPS_PROXY`. */
  readonly proxy?: VendorProxy;
}

/** Options of {@link createClient}: those of the client in `@lic/client`, and the {@link SourceOptions}. */
export type NodeClientOptions = TrustOptions &
  SourceOptions &
  Omit<ClientOptions, keyof TrustOptions | 'servers' | 'identity'> & {
    /** The user and host that hold the seats. Default: the login name and the name of this machine. */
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

/** Validates the options, and returns the part that is passed to the client of each set of servers. */
export function commonOptions(options: NodeClientOptions): ClientOptions {
  checkOptions(options, 'createClient', new Set([...optionNames.createClient, ...ownNames]));
  const { vendor, activation, proxy, localLicenses, trial, licenseStore, ...rest } = options;
  const { vendorKey, identity = thisMachine.identity() } = options;
  if (activation !== undefined) checkActivation({ activation, vendor, vendorKey, proxy });
  else if (proxy !== undefined)
    throw invalid('proxy', '"proxy" applies only to "activation". For servers, use tls({ proxy }).');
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
