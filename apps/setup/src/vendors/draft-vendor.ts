import { existsSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { hostIn, portIn } from '@lic/common/src/config/address.ts';
import { configuredServers } from '@lic/common/src/config/configured-servers.ts';
import { addressServers } from '@lic/common/src/config/server-addresses.ts';
import { readServerConfig, type ServerConfig } from '@lic/common/src/config/server-config.ts';
import { reservedNames, siteMembers, vendorConfigName } from '@lic/common/src/config/site-members.ts';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { parseYaml } from '@lic/common/src/files/parse-yaml.ts';
import { readText } from '@lic/common/src/files/read-file.ts';
import { readIdentity } from '@lic/common/src/keys/key-files.ts';
import { transportsWith } from '@lic/common/src/remote/server-list.ts';
import { askSite, reachOf, triadsIn } from '@lic/common/src/remote/site-survey.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { checkServerIdentity } from '@lic/core';
import type { SiteMember } from '@lic/protocol/internal/api';
import { listenAddresses, wildcardFor } from '@lic/server/src/check/address-families.ts';
import { isTaken } from '@lic/server/src/check/check-network.ts';
import * as z from 'zod';
import { type GivenLicense, licenseName, readExisting, yamlOf } from '../configure/draft-config.ts';
import { assertRepeated } from '../configure/repeated-setup.ts';
import { chooseAddresses, isTriadOf } from './choose-addresses.ts';
import { sharedSettings } from './shared-settings.ts';

/** The options of `lic site add` that decide what is written. */
export interface VendorOptions {
  readonly name?: string;
  readonly servers?: string;
  readonly data?: string;
  readonly force?: boolean;
}

/**
 * Builds the configuration of a further vendor's server on this machine. `isAgreed` is false if another machine may
 * choose other ports. Throws usage errors.
 *
 * @param first The absolute path of the first vendor's configuration.
 */
export async function draftVendor(first: string, given: GivenLicense, options: VendorOptions) {
  const { license, licenseText, vendorKey } = given;
  const site = await readServerConfig(first);
  const directory = directoryOf(first, license.vendor, options.name);
  const path = join(directory, vendorConfigName);
  const local = await siteMembers(first, first);
  const isRepeat = existsSync(path) && options.force !== true;
  if (isRepeat && !local.some((member) => isTriadOf(license, member)))
    throw usageError(`${path} already exists. Replace it with --force, or choose another --name.`);
  if (!existsSync(path) && local.some((member) => isTriadOf(license, member)))
    throw usageError(
      `This machine already has a license server for ${license.vendor}. Load the license into the existing server with \`lic license add\`.`,
    );

  // The machine's key is copied, so that it can later be replaced for one vendor at a time.
  const identityFrom = existsSync(join(directory, 'identity.key')) ? undefined : site.identity;
  const own = checkServerIdentity(license, await readIdentity(identityFrom ?? join(directory, 'identity.key')));
  const hasWeb = site.listen.some((address) => /^wss?:/.test(address));
  const { servers, isAgreed } =
    options.servers === undefined
      ? await agreedAddresses(license, local, hasWeb)
      : { servers: addressServers(options.servers, configuredServers({}, license), hasWeb), isAgreed: true };
  const addresses = servers.find(({ name }) => name === own.name)?.addresses ?? [];
  checkUnused(
    addresses,
    local.filter((member) => !isTriadOf(license, member)),
  );
  const shared = sharedSettings(await readText(first, fileKinds.configuration), first);
  const bound = boundHost(site);
  const wanted = {
    license: licenseName,
    vendorKey: vendorKey.includes('\n') ? vendorKey.split('\n') : vendorKey,
    identity: 'identity.key',
    data: options.data ?? services.standardService(path)?.data ?? 'data',
    listen: await listenAddresses(
      addresses,
      bound === '0.0.0.0' ? await wildcardFor(hostIn(addresses[0] ?? '')) : bound,
    ),
    servers,
    site: { first: relative(directory, first) },
  };
  const licensePath = join(directory, licenseName);
  if (isRepeat)
    await assertRepeated({ config: path, existing: await readExisting(path), wanted, licensePath, licenseText });
  const yaml = yamlOf({ ...wanted, ...shared, ...((await holdsUpgrade(path)) && { holdUpgrade: true }) }, path);
  return { path, yaml, isRepeat, identityFrom, server: own.name, servers, isAgreed, takenOver: Object.keys(shared) };
}

/** Replacing a configuration must not finalize its upgrade, which can't be undone. Its other keys may be invalid. */
function holdsUpgrade(path: string): Promise<boolean> {
  return readText(path, fileKinds.configuration)
    .then((text) => z.object({ holdUpgrade: z.literal(true) }).safeParse(parseYaml(text)).success)
    .catch(() => false);
}

/** The directory of a further vendor. Its name is also that of its service. */
export function directoryOf(first: string, vendor: string, name = vendor.replaceAll(/[^\w-]+/g, '-')): string {
  if (/^\w[\w-]{0,63}$/.test(name) && !reservedNames.has(name)) return join(dirname(first), name);
  throw usageError(
    `${JSON.stringify(name)} is not a valid directory and service name. Use --name to choose one made of letters and digits.`,
  );
}

/** Each machine's first server knows the configurations there, and its port is already open in the firewalls. */
async function agreedAddresses(license: GivenLicense['license'], local: readonly SiteMember[], hasWeb: boolean) {
  const reach = local.filter(({ isOwn }) => isOwn).map((member) => reachOf(member, transportsWith()));
  const answers = (await Promise.all(reach.map(({ servers, access }) => askSite(servers, access)))).flat();
  const members = [...local, ...triadsIn(answers)];
  const { servers, isAdopted } = await chooseAddresses({ license, members, hasWeb, isTaken });
  return { servers, isAgreed: isAdopted || (answers.length > 0 && answers.every((answer) => 'site' in answer)) };
}

/** Binding does not show this: the other server may be stopped, and it has the same identity key. */
export function checkUnused(addresses: readonly string[], others: readonly SiteMember[]): void {
  const endpoint = (address: string): string => `${hostIn(address)} ${portIn(address)}`;
  for (const { vendor, servers } of others) {
    const used = new Set(servers.flatMap((server) => server.addresses.map(endpoint)));
    const twice = addresses.find((address) => used.has(endpoint(address)));
    if (twice !== undefined) throw usageError(`${twice} belongs to ${vendor}. Choose other ports, or omit --servers.`);
  }
}

/** The interface that the first vendor's server is restricted to, if any. */
function boundHost({ listen }: ServerConfig): string | undefined {
  const hosts = new Set(listen.map(hostIn));
  const [host] = hosts;
  return hosts.size === 1 ? host : undefined;
}
