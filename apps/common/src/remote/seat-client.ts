import type { ClientOptions, ProductClient } from '@lic/client';
import type { NodeClientOptions } from '@lic/client/node';
import type { Runtime } from '@lic/interfaces';
import { readLicenseText } from '../files/read-file.ts';
import { usageError } from '../system/usage-error.ts';
import { clientOfSources, type Routed } from './routed-clients.ts';
import {
  accessAs,
  type ConnectOptions,
  clientOptions,
  forSeats,
  hostedSeatsOf,
  originOf,
  type Purpose,
  settingOf,
} from './server-list.ts';

/** The option of the commands that can search as a product does. */
export interface VendorOption {
  /** The vendor whose settings and license directories are used. */
  readonly vendor?: string;
}

/** Options of the commands that can take seats without servers. */
export interface LocalLicenseOptions extends VendorOption {
  readonly localLicenses?: boolean;
  /** The file of the trial license. */
  readonly trial?: string;
  readonly licenseStore?: string;
}

type SeatClientOptions = ConnectOptions & Purpose & LocalLicenseOptions;

/** As `clientOptions`, but the list of servers may name license files, as in a product. */
export async function seatClientOptions(
  given: SeatClientOptions,
): Promise<Routed<NodeClientOptions> & Pick<ClientOptions, 'identity'>> {
  const options = forSeats(given);
  const { localLicenses, licenseStore } = options;
  const isNamed = (options.servers || options.dir) !== undefined;
  const trial = await readTrial(options, isNamed || originOf(options) !== undefined);
  // The client verifies the trial.
  const vendor = options.vendor ?? /"vendor"[^"]+"([a-z\d][\w.-]*)"/i.exec(trial ?? '')?.[1];
  const local = { vendor, localLicenses, licenseStore };
  const hosted = await hostedSeatsOf(vendor === options.vendor ? options : { ...options, vendor });
  if (hosted?.isById) return clientOptions(options);
  if (hosted !== undefined) {
    const access = await accessAs({ ...options, vendorKey: hosted.vendorKey });
    return { ...access, ...local, trial, vendor: hosted.vendor, activation: hosted.url };
  }
  if (vendor !== undefined && !isNamed) return { ...(await accessAs(options)), ...local, trial };
  // A whole address may have a form that only this option accepts.
  const isWhole = options.servers?.split(',').every((entry) => entry.includes('://'));
  const { addresses, paths } = isWhole ? { addresses: [], paths: [] } : settingOf(options);
  if (paths.length === 0 && (isNamed || trial === undefined)) return { ...(await clientOptions(options)), ...local };
  const access = await accessAs(options);
  if (access.insecure)
    throw usageError(
      "The vendor's public key is required to verify a license file. Use --vendor-key or LIC_VENDOR_KEY.",
    );
  const servers = [...paths.map((path) => `"${path}"`), ...addresses];
  return {
    ...access,
    ...local,
    servers,
    serversOrigin: originOf(options),
    trial: paths.length === 0 ? trial : undefined,
  };
}

/** A missing trial does not stop a command that has another source. */
async function readTrial({ trial }: SeatClientOptions, hasOtherSource: boolean): Promise<string | undefined> {
  if (trial === undefined) return undefined;
  try {
    return await readLicenseText(trial);
  } catch (error) {
    if (hasOtherSource) return undefined;
    throw error;
  }
}

export async function seatClient(options: SeatClientOptions, runtime?: Runtime): Promise<ProductClient> {
  const toServers = await seatClientOptions(options);
  return clientOfSources({ ...toServers, ...(runtime && { runtime }) });
}
