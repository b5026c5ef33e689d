import { resolve } from 'node:path';
import { checkClientSettings, checkOptions, invalid, mustBe } from '../../options/arguments.ts';
import { namesOf, optionNames } from '../../options/option-names.ts';
import type { ClientOptions, Identity, TrustOptions } from '../../options/options.ts';
import { findSetting, notConfigured } from '../servers-from.ts';
import { thisMachine } from '../this-machine.ts';
import { parseSetting, type Setting } from './setting.ts';

/** Where a product's seats may come from. */
export interface SourceOptions {
  /** The vendor's name as in its licenses, by which the site's variable or file is found if `servers` has no entry. */
  readonly vendor?: string;
  /** The product's own setting: servers, license files and directories, as a list or as the customer has typed them. */
  readonly servers?: string | readonly string[];
  /** Accepts licenses without servers from the setting. Default false, because they are easier to abuse. */
  readonly localLicenses?: boolean;
  /** The text of a license without servers that the product ships. It is used only if the setting has no entry. */
  readonly trial?: string;
  /** The path of the store for licenses without servers. Default: the one that all the vendor's products share. */
  readonly licenseStore?: string;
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
});

/** Validates the options, and finds the setting. `common` are the options of a client of servers. */
export function readOptions(options: NodeClientOptions) {
  checkOptions(options, 'createClient', new Set([...optionNames.createClient, ...ownNames]));
  const { vendor: _, localLicenses, trial, licenseStore, identity = thisMachine.identity(), ...rest } = options;
  if (localLicenses !== undefined && typeof localLicenses !== 'boolean')
    throw mustBe('localLicenses', 'true or false', localLicenses);
  if (trial !== undefined && (typeof trial !== 'string' || !trial.includes('{')))
    throw mustBe('trial', 'the text of a license file', trial);
  if (licenseStore !== undefined && (typeof licenseStore !== 'string' || licenseStore === ''))
    throw mustBe('licenseStore', 'the path of a file', licenseStore);
  const { addresses, paths } = settingOf(options);
  const common: ClientOptions = { ...rest, identity, servers: addresses };
  checkClientSettings(common);
  return { common, files: { paths: paths.map((path) => resolve(path)), localLicenses, trial, licenseStore } };
}

function settingOf({ vendor, servers = [], trial }: SourceOptions): Setting {
  const entries = [servers].flat();
  if (entries.some((entry) => typeof entry !== 'string')) throw mustBe('servers', 'a text or a list of texts', servers);
  // A whole address in a list is left to the transports, since a custom one has a syntax of its own.
  const parsed = entries.map((entry) =>
    entry !== servers && /^\w+:\/\/[^\s,;]+$/.test(entry) ? { addresses: [entry], paths: [] } : parseSetting(entry),
  );
  const own = { addresses: parsed.flatMap((one) => one.addresses), paths: parsed.flatMap((one) => one.paths) };
  if (hasEntry(own)) return own;
  const found = vendor === undefined ? undefined : findSetting({ vendor }, parseSetting, hasEntry);
  if (found !== undefined || trial !== undefined) return found ?? own;
  throw vendor === undefined
    ? invalid('servers', 'Pass "vendor", or "servers" with an entry.')
    : notConfigured({ vendor });
}

const hasEntry = ({ addresses, paths }: Setting): boolean => addresses.length + paths.length > 0;
