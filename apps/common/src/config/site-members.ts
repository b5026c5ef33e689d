// A machine's configurations are the list of its site: the first vendor's, and `NAME/config.yaml` beside it for each
// further vendor. Nothing is registered anywhere, so no list can be out of date.

import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { splitLicenses } from '@lic/core';
import type { SiteMember } from '@lic/protocol/internal/api';
import * as z from 'zod';
import { fileKinds } from '../files/file-kinds.ts';
import { parseYaml } from '../files/parse-yaml.ts';
import { readText } from '../files/read-file.ts';
import { readVendorKey } from '../keys/key-files.ts';
import { readLicenses } from '../keys/license-input.ts';
import { services } from '../system/services/this-system.ts';
import { configSchema } from './config-keys.ts';
import { configuredServers } from './configured-servers.ts';
import { isClosed, readableConfig } from './public-copy.ts';
import type { ServerConfig } from './server-config.ts';
import { siteTriadsMax } from './site-config.ts';

/** The name of a further vendor's configuration in its directory. */
export const vendorConfigName = 'config.yaml';

/** The first vendor's server has directories of these names where those of a further vendor are. */
export const reservedNames: ReadonlySet<string> = new Set(['data', 'log', 'usage']);

type MemberConfig = Pick<ServerConfig, 'license' | 'vendorKey' | 'servers' | 'site'>;

/** The part of a license that says where its servers are. The servers prove it when they are asked. */
const licenseSchema = z.object({
  vendor: z.string(),
  servers: z.array(z.object({ rank: z.int(), name: z.string(), address: z.string(), key: z.string() })),
});

/** The absolute path of the first vendor's configuration on the machine of the configuration at `path`. */
export function firstConfigPath(path: string, { site }: Pick<ServerConfig, 'site'>): string {
  // Without a package's sample, a configuration in a subdirectory of the standard place may be the only one.
  const isPackagedSite = !services.isSelfInstalled && services.standardService(resolve(path)) !== undefined;
  return site?.first ?? (isPackagedSite ? services.firstConfig : resolve(path));
}

/** The files that may be configurations of the site, the first vendor's first, each with the time of its last change. */
export async function siteFiles(first: string): Promise<readonly { path: string; changedMs: number }[]> {
  const names = await readdir(dirname(first)).catch((): string[] => []);
  const paths = [first, ...names.sort().map((name) => join(dirname(first), name, vendorConfigName))];
  const found: { path: string; changedMs: number }[] = [];
  // One call at a time, so that a disk that hangs takes only one thread of a server's pool.
  for (const path of paths) {
    const stats = await stat(path).catch(() => undefined);
    if (stats !== undefined) found.push({ path, changedMs: stats.mtimeMs });
  }
  return found;
}

/** The directories that may have a further vendor's configuration, of which this account can't read even a copy. */
export async function closedDirectories(first: string): Promise<readonly string[]> {
  const names = await readdir(dirname(first)).catch((): string[] => []);
  const closed: string[] = [];
  for (const name of names.filter((one) => !reservedNames.has(one)).sort()) {
    const config = join(dirname(first), name, vendorConfigName);
    if ((await isClosed(config)) && (await textOf(config)) === '') closed.push(dirname(config));
  }
  return closed;
}

/**
 * The triads of the site. Never rejects: one whose files can't be read has no servers.
 *
 * @param own The absolute path of the configuration that asks.
 */
export async function siteMembers(first: string, own: string): Promise<readonly SiteMember[]> {
  const paths = new Set([...(await siteFiles(first)).map(({ path }) => path), own]);
  const members: SiteMember[] = [];
  for (const path of paths) members.push(...(await membersIn(path, { first, isOwn: path === own })));
  return [...members, ...(await othersOf(first))].slice(0, siteTriadsMax);
}

/** The triad of the configuration at `path`, if that belongs to the site. */
export async function membersIn(
  path: string,
  { first, isOwn }: { first: string; isOwn: boolean },
): Promise<SiteMember[]> {
  const unreadable = { vendor: basename(dirname(path)), vendorKeys: [], servers: [], isOwn };
  const text = await textOf(path);
  const config = memberConfigOf(text, path);
  if (config === undefined) return isOwn || namesVendorKey(text) ? [unreadable] : [];
  if (!isOwn && firstConfigPath(path, config) !== first) return [];
  return [await memberOf(config, isOwn).catch(() => unreadable)];
}

/** Other programs' files have no vendor key, and neither has the packages' sample. */
export const namesVendorKey = (text: string): boolean => /^[^#\n]*\bvendorKey\b/m.test(text);

/** What this account can read of a configuration. Empty if that is nothing. */
export async function textOf(path: string): Promise<string> {
  return readText(await readableConfig(path), fileKinds.configuration).catch(() => '');
}

/** Other keys are ignored, so that a mistake in them, or a key of a newer version, hides no triad. */
function memberConfigOf(text: string, path: string): MemberConfig | undefined {
  const { license, vendorKey, servers, site } = configSchema((file) => resolve(dirname(path), file)).shape;
  try {
    return z.object({ license, vendorKey, servers, site }).parse(parseYaml(text));
  } catch {
    return undefined;
  }
}

async function memberOf(config: MemberConfig, isOwn: boolean): Promise<SiteMember> {
  const license = licenseSchema.parse(JSON.parse(splitLicenses(await readLicenses(config.license))[0]));
  return {
    vendor: license.vendor,
    vendorKeys: await Promise.all(config.vendorKey.map(readVendorKey)),
    servers: configuredServers(config, license).map(({ key, addresses }) => ({ key, addresses: [...addresses] })),
    isOwn,
  };
}

async function othersOf(first: string): Promise<SiteMember[]> {
  const site = memberConfigOf(await textOf(first), first)?.site;
  const others = (site?.others ?? []).map(({ vendor, servers, vendorKey }) =>
    readVendorKey(vendorKey).then(
      (key) => ({ vendor, vendorKeys: [key], servers: servers.map((one) => ({ addresses: [one] })), isOwn: false }),
      () => ({ vendor, vendorKeys: [], servers: [], isOwn: false }),
    ),
  );
  return Promise.all(others);
}
