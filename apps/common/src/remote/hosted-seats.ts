import {
  checkedVendorUrl,
  type HostedChoice,
  HostedRoute,
  keyVariable,
  listHostedActivations,
  ProxyFallbackDialer,
  presentRecord,
} from '@lic/client/internal';
import type { VendorProxy } from '@lic/client/node';
import type { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { readVendorKey } from '../keys/key-files.ts';
import { plain, printError } from '../output/print.ts';
import { usageError } from '../system/usage-error.ts';
import { type HostedProfile, listProfiles, presentRecordOf } from './hosted-profiles.ts';
import { sharedRequest } from './shared-request.ts';
import { vendorAt } from './vendor-at.ts';

/**
 * How long a refresh after a refusal may take, ms. All clients ask simultaneously after the hosting secret was
 * replaced.
 */
const refreshWaitMs = 10_000;
/** The least time between two requests to the vendor's service for all clients of one route, ms. */
const refreshPauseMs = 10_000;

/** The options that choose hosted seats. */
interface HostedOptions {
  /** The URL of the vendor's service, or the id of an activation. */
  readonly activation?: string;
  readonly vendor?: string;
  readonly vendorKey?: string;
  readonly isForSeats?: boolean;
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
  /** Present if the seats are those of an administrator's `lic login`. */
  readonly profile: HostedProfile | undefined;
  /** Dials the addresses of a record with an access. */
  readonly ways: ProxyFallbackDialer;
  /** Where the seats are served now. Throws a usage error if the service has several activations here. */
  route(): Promise<HostedRoute>;
  /** Asks the vendor's service again, for a command that runs for long. A failure leaves the route as it is. */
  refreshRoute(): Promise<void>;
  /** Why the seats are not served, if the service has last said that they are being moved. */
  readonly pause: () => LicError | undefined;
}

/** What `--activation` names, or else LIC_ACTIVATION. */
export const namedActivation = ({ activation }: Pick<HostedOptions, 'activation'>): string | undefined =>
  activation?.trim() ?? (process.env['LIC_ACTIVATION']?.trim() || undefined);

/** Finds the hosted seats that the options name, or else those of this user's profiles or this machine's activations. */
export async function findHostedSeats(
  options: HostedOptions,
  proxy: VendorProxy | undefined,
): Promise<HostedSeats | undefined> {
  const named = namedActivation(options);
  const found = await choicesOf(options, proxy);
  if (found.length === 0) return undefined;
  // LIC_VENDOR_KEY is not read, since it may be that of another vendor's servers.
  const own = options.vendorKey === undefined ? undefined : [await readVendorKey(options.vendorKey)];
  const [first, ...others] = found.map((choice) => ({ ...choice, vendorKeys: own ?? choice.vendorKeys }));
  if (first === undefined || others.some((one) => one.vendor !== first.vendor || one.url !== first.url))
    throw ambiguous(found);
  const { profile } = first;
  if (profile !== undefined && others.length > 0) throw ambiguous(found);
  const ways = new ProxyFallbackDialer(proxy);
  let pause: LicError | undefined;
  const onPause = (error: LicError | undefined): void => {
    pause = error;
  };
  const fetchRecord = (waitMs?: number) =>
    profile === undefined
      ? presentRecord(first, proxy, { waitMs, onPause })
      : presentRecordOf(profile, proxy, { waitMs, onPause });
  const fetchRoute = async (waitMs?: number): Promise<HostedRoute> => {
    if (others.length > 0) throw ambiguous(found);
    const lookUp = sharedRequest(() => fetchRecord(refreshWaitMs), refreshPauseMs, runtime);
    return new HostedRoute(await fetchRecord(waitMs), { ways, lookUp });
  };
  const firstRoute = async (): Promise<HostedRoute> => {
    const fetched = await fetchRoute();
    // Each command reports unreachable servers in its own way, so the advice follows whatever it has printed.
    process.once('exit', (code) => {
      const advice = pause?.message ?? ways.advice();
      if (code !== 0 && advice !== undefined) printError(plain(advice));
    });
    return fetched;
  };
  let route: Promise<HostedRoute> | undefined;
  return {
    vendor: first.vendor,
    url: first.url,
    vendorKey: first.vendorKeys.join('\n'),
    isById: named !== undefined && !isUrl(named),
    profile,
    ways,
    route() {
      route ??= firstRoute();
      return route;
    },
    async refreshRoute() {
      route = Promise.resolve(await fetchRoute(refreshWaitMs));
    },
    pause: () => pause,
  };
}

type Choice = HostedChoice & { readonly profile?: HostedProfile };

async function choicesOf(options: HostedOptions, proxy: VendorProxy | undefined): Promise<readonly Choice[]> {
  const named = namedActivation(options);
  const profiles = options.isForSeats === true ? [] : await listProfiles();
  const isNamed = ({ url, record }: HostedProfile): boolean =>
    named === undefined || (isUrl(named) ? url === checkedVendorUrl(named) : record.licenseId === named);
  const chosen = profiles.filter((one) => one.vendor === (options.vendor ?? one.vendor) && isNamed(one));
  if (chosen.length > 0)
    return chosen.map((profile) => {
      const { url, vendor, vendorKeys, record } = profile;
      return { url, vendor, vendorKeys, licenseId: record.licenseId, profile };
    });
  const activated = await listHostedActivations(options.vendor);
  return named === undefined ? activated : choicesNamed(named, activated, proxy);
}

export const isUrl = (text: string): boolean => text.includes('://');

async function choicesNamed(
  named: string,
  activated: readonly HostedChoice[],
  proxy: VendorProxy | undefined,
): Promise<readonly HostedChoice[]> {
  if (!isUrl(named)) {
    const matching = activated.filter(({ licenseId }) => licenseId === named);
    if (matching.length > 0) return matching;
    // The text is left out, since it may be a license key.
    if (/[.:/]/.test(named))
      throw usageError("The vendor's service URL in --activation or LIC_ACTIVATION must begin with https://.");
    throw usageError(
      `--activation and LIC_ACTIVATION must be the URL of the vendor's service (beginning with https://) or the id of a hosted activation. This machine has ${listed(activated) || 'none'}.`,
    );
  }
  const url = checkedVendorUrl(named);
  const atService = activated.filter((one) => one.url === url);
  // Without an activation, this is a job with the key in its variable, which waits for a service that restarts.
  const { vendor, vendorKeys } = atService[0] ?? (await vendorAt(url, proxy, { afterRefusedConnection: true }));
  const variable = keyVariable(vendor);
  if (process.env[variable]?.trim()) return [{ url, vendor, vendorKeys, licenseId: undefined }];
  if (atService.length > 0) return atService;
  throw usageError(
    `This machine is not activated for hosted seats from ${url}. Run \`lic activate ${url} KEY\`, or set ${variable}.`,
  );
}

const listed = (choices: readonly HostedChoice[]): string =>
  choices.map(({ licenseId, vendor }) => `${licenseId} (${vendor})`).join(', ');

const ambiguous = (choices: readonly HostedChoice[]): Error =>
  usageError(`This machine has several hosted activations: ${listed(choices)}. Choose one with --activation ID.`);
