import { type License, type VendorKeys, verifyLicense } from '@lic/core';
import { isLicError, LicError } from '@lic/interfaces';
import type { SeatSource } from '../../grant.ts';
import type { Revoked } from '../../options/options.ts';
import { checkNotRevoked, checkUsableHere } from '../../standalone/open-license.ts';
import { fileLicenseStore } from '../file-stores.ts';
import { thisMachine } from '../this-machine.ts';
import { type LicenseText, readLicenses } from './license-files.ts';
import { type LocalSourceParts, localSource } from './local-source.ts';
import type { Source } from './source.ts';
import { defaultStorePath } from './store-path.ts';

interface FileOptions extends Omit<LocalSourceParts, 'store'> {
  /** Absolute. */
  readonly paths: readonly string[];
  /** Used if there are no paths. */
  readonly trial: string | undefined;
  readonly vendorKey: VendorKeys;
  readonly revoked: Revoked;
  readonly localLicenses: boolean | undefined;
  readonly licenseStore: string | undefined;
  /** Those that the product's transports serve. */
  readonly schemes: readonly string[];
}

/** Verifies the license files of a setting. Returns their sources in order, and the servers that they name. */
export async function openFiles(options: FileOptions): Promise<{ sources: Source[]; addresses: string[] }> {
  const { paths, trial = '', licenseStore } = options;
  const read = await Promise.all(paths.map((path) => readLicenses(path)));
  const texts: readonly LicenseText[] = paths.length > 0 ? read.flat() : [{ name: { kind: 'trial' }, text: trial }];
  const files = await Promise.all(
    texts.map(async ({ name, text }) => ({
      name,
      license: isLicError(text) ? text : await usableLicense(text, name, options).catch(asResult),
    })),
  );
  const usable = files.flatMap(({ license }) => (isLicError(license) ? [] : [license]));
  const newestFirst = usable
    .filter(({ servers }) => servers.length === 0)
    .sort((a, b) => Date.parse(b.issuedAt) - Date.parse(a.issuedAt));
  const sources = files.flatMap(({ name, license }): Source[] => {
    if (isLicError(license)) return [{ name, calls: license }];
    if (license !== newestFirst.find(({ vendor, id }) => vendor === license.vendor && id === license.id)) return [];
    const store = fileLicenseStore(licenseStore ?? defaultStorePath(license.vendor));
    return [{ name, calls: localSource(license, name, { ...options, store }) }];
  });
  return { sources, addresses: usable.flatMap((license) => addressesOf(license, options)) };
}

async function usableLicense(text: string, { kind }: SeatSource, options: FileOptions): Promise<License> {
  const license = await verifyLicense(text, options.vendorKey);
  checkNotRevoked(license, options.revoked);
  if (kind === 'file' && license.servers.length > 0) {
    if (addressesOf(license, options).length > 0) return license;
    throw new LicError(
      'ADDRESS_INVALID',
      `License ${license.id} names no server that this product can reach by ${options.schemes.join(' or ')}. Name the servers' addresses instead.`,
    );
  }
  if (kind === 'file' && options.localLicenses !== true)
    throw new LicError(
      'LOCAL_LICENSES_DISABLED',
      `License ${license.id} has no servers, and this product does not accept such licenses. Ask its vendor.`,
    );
  await checkUsableHere(license, thisMachine);
  return license;
}

function addressesOf({ servers }: License, { schemes }: FileOptions): readonly string[] {
  return servers
    .toSorted((a, b) => a.rank - b.rank)
    .map(({ address }) => address)
    .filter((address) => schemes.some((scheme) => address.startsWith(`${scheme}://`)));
}

function asResult(error: unknown): LicError {
  if (isLicError(error)) return error;
  throw error;
}
