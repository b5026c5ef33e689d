import { existsSync } from 'node:fs';
import { Questions } from '@lic/common/src/command-line/questions.ts';
import { hostIn, portIn } from '@lic/common/src/config/address.ts';
import { configuredServers } from '@lic/common/src/config/configured-servers.ts';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { type License, verifyLicenses } from '@lic/core';
import { vendorKeyPath } from '@lic/server/src/site/local-site.ts';
import { draftConfig, type GivenLicense } from '../configure/draft-config.ts';
import { checkAndWrite, type ServerFiles } from '../configure/write-server.ts';
import { isTriadOf } from '../vendors/choose-addresses.ts';
import { draftVendor } from '../vendors/draft-vendor.ts';
import type { Issued, SetupTask } from './obtain-license.ts';
import { addressed } from './own-rank.ts';

/** Writes the server's files, unless this machine serves the vendor already. Returns the configuration's path. */
export async function configureServer(
  task: SetupTask,
  { license: licenseText, vendorKey }: Pick<Issued, 'license' | 'vendorKey'>,
): Promise<string> {
  const { license } = await verifyLicenses(licenseText, vendorKey);
  let path = task.site.find((server) => isTriadOf(license, server))?.path;
  if (path === undefined) {
    const files = await draft(task, { license, licenseText, vendorKey });
    if ((await checkAndWrite(files, { advice: 'Fix the errors, and rerun the command.' })) === undefined)
      throw usageError('The license was issued, but this server is not configured yet.');
    path = files.config;
  }
  if (!existsSync(vendorKeyPath(path))) await replaceFile(vendorKeyPath(path), `${vendorKey}\n`);
  return path;
}

async function draft({ first, site, name, servers: list }: SetupTask, given: GivenLicense): Promise<ServerFiles> {
  const licensed = configuredServers({}, given.license);
  if (list !== undefined) checkOrder(list, licensed);
  if (site.length === 0) {
    using questions = new Questions(process.stdin);
    return { ...(await draftConfig({ config: first, servers: list, web: true }, questions, given)), config: first };
  }
  // A license from a clerk may have the first vendor's ports. Free ones are then chosen, as in `lic site add`.
  const used = new Set(site.flatMap((one) => one.servers).flatMap(({ addresses }) => addresses.map(portIn)));
  const isFree = licensed.every(({ address }) => !used.has(portIn(address)));
  const servers = list ?? (isFree ? licensed.map(({ address }) => address).join() : undefined);
  const drafted = await draftVendor(first, given, { name, servers });
  return { ...drafted, config: drafted.path, licenseText: given.licenseText };
}

/** A list may give the servers other addresses than the license has, but not each other's. */
function checkOrder(list: string, licensed: readonly License['servers'][number][]): void {
  const hosts = licensed.map(({ address }) => hostIn(address));
  const typed = addressed(list).map(({ address }) => hostIn(address));
  if (typed.some((host, at) => host !== hosts[at] && hosts.includes(host)))
    throw usageError(`The order of --servers differs from the order in the license: ${hosts.join()}. Omit --servers.`);
}
