import type { ClientOptions } from '@lic/client';
import {
  checkedVendorUrl,
  type HostedChoice,
  HostedWays,
  keyVariable,
  listHostedActivations,
  presentRecord,
} from '@lic/client/internal';
import type { VendorProxy } from '@lic/client/node';
import { readVendorKey } from '../keys/key-files.ts';
import { printError } from '../output/print.ts';
import { usageError } from '../system/usage-error.ts';
import { refreshableAccess } from './follow-access.ts';
import { vendorAt } from './vendor-at.ts';

/** How long a refresh after a refusal may take, ms. All clients ask at once after the hosting secret was replaced. */
const refreshWaitMs = 10_000;

/** The options that choose hosted seats. */
interface HostedOptions {
  /** The URL of the vendor's service, or the id of an activation. */
  readonly activation?: string;
  readonly vendor?: string;
  readonly vendorKey?: string;
}

/** The hosted seats that a command may use. */
export interface HostedSeats {
  readonly vendor: string;
  /** The URL of the vendor's service. */
  readonly url: string;
  /** The vendor's public keys, one on each line. */
  readonly vendorKey: string;
  /** Whether the user has named one activation. */
  readonly isById: boolean;
  /** Dials the addresses of a record with an access. */
  readonly ways: HostedWays;
  /** Where the seats are served now. Throws a usage error if the service has several activations here. */
  route(): Promise<Route>;
}

type Route = Pick<ClientOptions, 'servers' | 'access'>;

/** What `--activation` names, or else LIC_ACTIVATION. */
export const namedActivation = ({ activation }: Pick<HostedOptions, 'activation'>): string | undefined =>
  activation ?? (process.env['LIC_ACTIVATION'] || undefined);

/** Finds the hosted seats that the options name, or else those of this machine's activations. */
export async function findHostedSeats(
  options: HostedOptions,
  proxy: VendorProxy | undefined,
): Promise<HostedSeats | undefined> {
  const named = namedActivation(options);
  const activated = await listHostedActivations(options.vendor);
  const found = named === undefined ? activated : await choicesNamed(named, activated, proxy);
  if (found.length === 0) return undefined;
  // LIC_VENDOR_KEY is not read, since it may be that of another vendor's servers.
  const own = options.vendorKey === undefined ? undefined : [await readVendorKey(options.vendorKey)];
  const [first, ...others] = found.map((choice) => ({ ...choice, vendorKeys: own ?? choice.vendorKeys }));
  if (first === undefined || others.some((one) => one.vendor !== first.vendor || one.url !== first.url))
    throw ambiguous(found);
  const ways = new HostedWays(proxy);
  let route: Promise<Route> | undefined;
  const fetchRoute = async (): Promise<Route> => {
    if (others.length > 0) throw ambiguous(found);
    const { addresses, access } = await presentRecord(first, proxy);
    // Each command reports unreachable servers in its own way, so the advice follows whatever it has printed.
    process.once('exit', (code) => {
      const advice = code === 0 ? undefined : ways.advice();
      if (advice !== undefined) printError(advice);
    });
    const fetchAccess = async () => (await presentRecord(first, proxy, refreshWaitMs)).access;
    return { servers: addresses, access: access && refreshableAccess(access, fetchAccess) };
  };
  return {
    vendor: first.vendor,
    url: first.url,
    vendorKey: first.vendorKeys.join('\n'),
    isById: named !== undefined && !isUrl(named),
    ways,
    route() {
      route ??= fetchRoute();
      return route;
    },
  };
}

const isUrl = (text: string): boolean => text.includes('://');

async function choicesNamed(
  named: string,
  activated: readonly HostedChoice[],
  proxy: VendorProxy | undefined,
): Promise<readonly HostedChoice[]> {
  if (!isUrl(named)) {
    const matching = activated.filter(({ licenseId }) => licenseId === named);
    if (matching.length > 0) return matching;
    // The text is left out, since it may be a license key.
    throw usageError(
      `--activation and LIC_ACTIVATION take the URL of the vendor's service, or the id of a hosted activation. This machine has ${listed(activated) || 'none'}.`,
    );
  }
  const url = checkedVendorUrl(named);
  const atService = activated.filter((one) => one.url === url);
  const { vendor, vendorKeys } = atService[0] ?? (await vendorAt(url, proxy));
  const variable = keyVariable(vendor);
  if (process.env[variable]?.trim()) return [{ url, vendor, vendorKeys, licenseId: undefined }];
  if (atService.length > 0) return atService;
  throw usageError(`This machine has no hosted seats from ${url}. Run lic activate ${url} KEY, or set ${variable}.`);
}

const listed = (choices: readonly HostedChoice[]): string =>
  choices.map(({ licenseId, vendor }) => `${licenseId} (${vendor})`).join(', ');

const ambiguous = (choices: readonly HostedChoice[]): Error =>
  usageError(`This machine has several hosted activations: ${listed(choices)}. Choose one with --activation ID.`);
