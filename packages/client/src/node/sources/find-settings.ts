import { readdirSync } from 'node:fs';
import { isLicError, type LicError } from '@lic/interfaces';
import { orError } from '../../errors/errors.ts';
import { invalid, mustBe } from '../../options/arguments.ts';
import { originOf } from '../../options/servers-origin.ts';
import type { TransportChoice } from '../../options/transport-choice.ts';
import {
  isVendorName,
  licenseDirectories,
  locationsOf,
  notConfigured,
  type SettingLocation,
} from '../setting-locations.ts';
import type { NodeClientOptions } from './node-options.ts';
import { locate, parseSetting, type Setting } from './setting.ts';

/** A setting with an entry or an error. Its paths are absolute. */
export interface FoundSetting extends Setting {
  /** The variable or file that the setting is from, for the option `serversOrigin`. */
  readonly origin?: string | undefined;
  readonly isGeneral?: boolean | undefined;
  readonly error?: LicError;
}

/** Where a client looks for seats. */
export interface SourcePlan {
  /** The license directories, if the product searches them. */
  readonly directories: readonly string[];
  readonly settings: readonly FoundSetting[];
  /** The product's trial, unless a setting rules it out. */
  readonly trial: string | undefined;
}

export const isLicenseFileName = (name: string): boolean => /^[^.].*\.lic$/i.test(name);

/** Reads the settings. Throws the errors that stop the whole client (docs/reference/local-licenses.md). */
export function findSettings(options: NodeClientOptions, transports: TransportChoice): SourcePlan {
  const { vendor, vendorKey, localLicenses, trial } = options;
  const directories =
    localLicenses && vendorKey !== undefined && isVendorName(vendor) ? licenseDirectories(vendor) : [];
  const own = ownSetting(options, transports);
  const locations = own.length > 0 || vendor === undefined ? [] : locationsOf(vendor);
  const settingsIn = (location: SettingLocation) =>
    found(() => [parseSetting(location.read(), location.name, location.directory)], location, transports);
  const settings = [...own, ...locations.flatMap(settingsIn)];
  const [first] = settings;
  if (first?.error && !first.isGeneral && (own.length > 0 || !directories.some(hasLicenseFile))) throw first.error;
  if (first === undefined && directories.length === 0 && trial === undefined)
    throw vendor === undefined
      ? invalid('servers', 'Set either the "vendor" option or a non-empty "servers" list.')
      : notConfigured(locations);
  if (vendorKey !== undefined)
    return { directories, settings, trial: settings.every(({ isGeneral }) => isGeneral) ? trial : undefined };
  if (first?.paths.length !== 0)
    throw invalid('vendorKey', "The vendor's public key is required to verify a license file.");
  // Without the key, a client would take another vendor's servers for its own.
  return { directories, settings: [first], trial: undefined };
}

function ownSetting({ servers = [], serversOrigin }: NodeClientOptions, transports: TransportChoice) {
  const entries = [servers].flat();
  if (entries.some((entry) => typeof entry !== 'string'))
    throw mustBe('servers', 'a string or a list of strings', servers);
  const name = serversOrigin ?? (typeof servers === 'string' ? undefined : originOf(servers));
  // A whole address in a list is left to the transports, since a custom one has a syntax of its own.
  const parse = (entry: string): Setting =>
    entry !== servers && /^[^\s,;:]+:\/\/[^\s,;]+$/.test(entry)
      ? { addresses: [entry], paths: [] }
      : parseSetting(entry, name);
  return found(() => entries.map(parse), { name }, transports);
}

/** Parses and checks one setting. The result is empty if the setting has no entry. */
function found(
  parse: () => readonly Setting[],
  { name, isGeneral, directory }: Partial<SettingLocation>,
  { transportFor }: TransportChoice,
): readonly FoundSetting[] {
  const setting = orError(() => {
    const parts = parse();
    const addresses = parts.flatMap((part) => part.addresses);
    for (const address of addresses) transportFor(address, name);
    return { addresses, paths: parts.flatMap((part) => part.paths).map((path) => locate(path, directory)) };
  });
  if (isLicError(setting)) return [{ addresses: [], paths: [], isGeneral, error: setting }];
  const { addresses, paths } = setting;
  const [, file] = /\/([\w.-]+\.lic):/i.exec(addresses.join()) ?? [];
  const origin = file
    ? `${name ?? "the product's setting"} (${file} was treated as a host name because no such file exists)`
    : name;
  return addresses.length + paths.length > 0 ? [{ addresses, paths, isGeneral, origin }] : [];
}

function hasLicenseFile(directory: string): boolean {
  try {
    return readdirSync(directory).some(isLicenseFileName);
  } catch {
    return false;
  }
}
