// A customer who comes back has a new sale, and a server that still has the files of the old one. A running server
// takes its licenses from its log, so `lic setup` has to load the new sale's first file.
import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pullFailuresPath } from '@lic/common/src/config/data-paths.ts';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { readLicenses } from '@lic/common/src/keys/license-input.ts';
import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { joinLicenses, type License, type LicenseServer, parseLicense, splitLicenses } from '@lic/core';
import { endpointOf, licenseEndMs } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { changeBy } from '@lic/server/src/daemon/pulled-license.ts';
import type { LocalServer, SetupRecord } from '@lic/server/src/site/local-site.ts';
import { continuesSale } from './admission-verb.ts';
import { isRefusal, refusalText } from './load-unattended.ts';
import { OwnServer } from './own-server.ts';
import { admitCommandOn } from './pull-license.ts';
import { canLoad, keysOf } from './replacement/lineage.ts';

/** The file stays until it is loaded, so that a repeated command finishes the work without the vendor. */
const newSalePath = (config: string): string => join(dirname(config), 'new-sale.lic');

const licensesIn = (text: string): License[] => splitLicenses(text).map((one) => parseLicense(one));

const serversIn = (text: string): readonly LicenseServer[] => parseLicense(splitLicenses(text)[0]).servers;

/** Whether the vendor's file is of another sale than a configured server's. `record` is that of its last set-up. */
export async function isNewSale(
  server: OwnServer,
  record: SetupRecord | undefined,
  issued: { readonly customer: string; readonly license: string },
): Promise<boolean> {
  if (record !== undefined) return record.customer !== issued.customer;
  // A server that was set up with a file does not know its customer.
  return !continuesSale(licensesIn(await readLicenses(server.config.license)), licensesIn(issued.license));
}

/** Whether a file names other machines than a configured server's license. */
export function changesMachines({ servers }: LocalServer, license: string): boolean {
  return keysOf(serversIn(license)).join() !== servers.map(({ key }) => key).join();
}

/**
 * Throws `LICENSE_REFUSED` if a server's ledger can't go on under a new sale's file. The repeated command begins a new
 * ledger, so this is the administrator's chance to take a backup.
 */
export async function assertLoadable(local: LocalServer, license: string): Promise<void> {
  const server = await OwnServer.of(local.path);
  if (canLoad(serversIn(await readLicenses(server.config.license)), serversIn(license))) return;
  const backup = server.commandLine('backup', 'FILE');
  throw new LicError(
    'LICENSE_REFUSED',
    `The license was issued, but it changes more than one machine, so the servers must start from scratch. Rerun this command with --backup FILE to keep the policy, the administrators and the usage record. To write that file, start this server, run lic recover if it has no quorum, and then: ${backup}`,
  );
}

/** Whether all licenses of a configured server have ended. */
export async function hasExpired({ path }: LocalServer): Promise<boolean> {
  const config = await readServerConfig(path);
  return licensesIn(await readLicenses(config.license)).every((license) => licenseEndMs(license) <= runtime.now());
}

/** Saves a new sale's file for {@link loadNewSale}. */
export function saveNewSale(server: OwnServer, license: string): Promise<void> {
  return replaceFile(newSalePath(server.path), license);
}

/** What {@link loadNewSale} has done. `license` is the text that it has put into force. */
export type NewSaleOutcome =
  | { readonly kind: 'none' | 'refused' | 'notAdmitted' }
  | { readonly kind: 'loaded'; readonly license: string };

/**
 * Loads a saved file, and prints the result. It may be repeated, and each server of a triad may run it simultaneously.
 */
export async function loadNewSale(server: OwnServer): Promise<NewSaleOutcome> {
  const path = newSalePath(server.path);
  if (!existsSync(path)) return { kind: 'none' };
  const license = await readFile(path, 'utf8');
  const { files } = (await server.ask({ verb: 'licenseFiles' })).result;
  const change = changeBy(license, joinLicenses(files.map(({ text }) => text)), runtime.now());
  // Unlike a pull, this may change addresses, since the machines have just registered them. A new machine still needs
  // the confirmation of its key.
  const knownKeys = new Set(change?.before.flatMap(({ servers }) => keysOf(servers)));
  const stranger = change?.after.flatMap(({ servers }) => servers).find(({ key }) => !knownKeys.has(key));
  if (stranger !== undefined) {
    print(plain(`The new license takes effect when ${endpointOf(stranger.address)} is admitted. Confirm it once:`));
    print(plain(`  ${admitCommandOn(server, stranger.key)}`));
    print(plain(`If the vendor is unreachable, run this instead: ${server.commandLine('license', 'add', path)}`));
    return { kind: 'notAdmitted' };
  }
  const refusal = change && (await addLicense(server, license));
  if (refusal !== undefined) {
    printError(plain(`Warning: the new license was saved, but not loaded. ${refusal}`));
    printError(plain(`Preview it with: ${server.commandLine('license', 'add', path)} --dry-run`));
    return { kind: 'refused' };
  }
  // The pulls of the old sale have failed since it ended.
  await rm(pullFailuresPath(server.config.data), { force: true });
  await rm(path, { force: true });
  print('The new license is active.');
  return { kind: 'loaded', license };
}

/** Returns the reason if the license needs an administrator. */
async function addLicense(server: OwnServer, license: string): Promise<string | undefined> {
  try {
    await server.ask({ verb: 'licenseAdd', license });
    return undefined;
  } catch (error) {
    if (isRefusal(error)) return refusalText(error);
    throw error;
  }
}
