import type { ClientOptions, ProductClient } from '@lic/client';
import { createClient, type NodeClientOptions } from '@lic/client/node';
import { fileKinds } from '../files/file-kinds.ts';
import { readText } from '../files/read-file.ts';
import { usageError } from '../system/usage-error.ts';
import { accessAs, type ConnectOptions, clientOptions, type Purpose, settingOf } from './server-list.ts';

/** Options of the commands that can take seats without servers. */
export interface LocalLicenseOptions {
  readonly localLicenses?: boolean;
  /** The file of the trial license. */
  readonly trial?: string;
  readonly licenseStore?: string;
}

type SeatClientOptions = ConnectOptions & Purpose & LocalLicenseOptions;

/** As `clientOptions`, but the list of servers may name license files, as in a product. */
export async function seatClientOptions(
  options: SeatClientOptions,
): Promise<NodeClientOptions & Pick<ClientOptions, 'identity'>> {
  // A whole address may have a form that only this option accepts.
  if (options.servers?.split(',').every((entry) => entry.includes('://'))) return clientOptions(options);
  const { localLicenses, licenseStore } = options;
  const { addresses, paths } = settingOf(options);
  const isConfigured = addresses.length + paths.length > 0 || options.dir !== undefined;
  const trial =
    isConfigured || options.trial === undefined ? undefined : await readText(options.trial, fileKinds.license);
  if (paths.length === 0 && trial === undefined) return clientOptions(options);
  const access = await accessAs(options);
  if (access.insecure) throw usageError('A license file needs --vendor-key or LIC_VENDOR_KEY.');
  return { ...access, servers: [...paths, ...addresses], localLicenses, trial, licenseStore };
}

export async function seatClient(options: SeatClientOptions): Promise<ProductClient> {
  return createClient(await seatClientOptions(options));
}
