// The steps of a replacement that read or change a server's files. They run as the owner of those files.
import { existsSync } from 'node:fs';
import { readdir, rename, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { hasSharedLog, isEtcd } from '@lic/common/src/config/consensus-config.ts';
import { carriedBackupPath, logDirectory, usageDirectory } from '@lic/common/src/config/data-paths.ts';
import { writeConfig } from '@lic/common/src/config/private-config.ts';
import { localAddress } from '@lic/common/src/config/server-addresses.ts';
import { readServerConfig, type ServerConfig } from '@lic/common/src/config/server-config.ts';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { makeDirectory } from '@lic/common/src/files/make-directory.ts';
import { readText } from '@lic/common/src/files/read-file.ts';
import { identityName, loadOrMakeIdentity, readIdentity, writeNew } from '@lic/common/src/keys/key-files.ts';
import { readLicenses } from '@lic/common/src/keys/license-input.ts';
import { plain, print } from '@lic/common/src/output/print.ts';
import { ed25519Scheme, parseLicense, splitLicenses } from '@lic/core';
import { runtime } from '@lic/runtime';
import { readInstance } from '@lic/server/src/backup/stored-instance.ts';
import { lockDataDirectory } from '@lic/server/src/daemon/data-lock.ts';
import { isReplacing, type LocalServer } from '@lic/server/src/site/local-site.ts';
import { parseDocument } from 'yaml';
import type { InstalledServer } from './facts.ts';
import { restoringPath } from './given-backup.ts';
import { isBoundElsewhere } from './plan-request.ts';
import type { MoveAsideStep } from './steps.ts';
import { answerAt } from './survey.ts';

const licenseIn = (text: string) => parseLicense(splitLicenses(text)[0]);

/**
 * Whether a configured server needs the vendor again: it has not joined yet, has a part of a backup, has lost its
 * identity key, is on another machine than its license says, or shall become one of three.
 */
export async function needsVendor({ path, servers, record }: LocalServer, list: string | undefined): Promise<boolean> {
  if (servers.length === 0) return false;
  if (isReplacing(record) || (servers.length === 1 && list?.split(',').length === 3)) return true;
  const config = await readServerConfig(path);
  if (!existsSync(config.identity) || isHalfRestored(config.data)) return true;
  const identity = await readIdentity(config.identity);
  if (!servers.some(({ key }) => key === identity.publicKey)) return true;
  return isBoundElsewhere(licenseIn(await readLicenses(config.license)), identity);
}

/** Reads a server's files, and asks it if it runs. It changes nothing. */
export async function inspectServer({ path, record }: LocalServer): Promise<InstalledServer> {
  const config = await readServerConfig(path);
  const address = localAddress(config.listen[0] ?? '');
  const answer = await answerAt(address);
  const sighting = typeof answer === 'string' ? undefined : answer;
  const licenseText = await readLicenses(config.license);
  return {
    path,
    address,
    license: licenseIn(licenseText),
    licenseText,
    hasLedger: (sighting !== undefined && sighting.role !== 'empty') || (await hasRecords(config.data)),
    storedInstance: await readInstance(config.data),
    isHalfRestored: isHalfRestored(config.data),
    hasSavedData: existsSync(carriedBackupPath(config.data)),
    logPlace: logPlaceOf(config),
    isReplacing: isReplacing(record),
    isRunning: answer !== 'silent',
    sighting,
  };
}

function logPlaceOf(config: ServerConfig): InstalledServer['logPlace'] {
  if (isEtcd(config.consensus)) return 'etcd';
  return hasSharedLog(config) ? 'plugIn' : 'disk';
}

const isHalfRestored = (data: string): boolean => [restoringPath(data), carriedBackupPath(data)].some(existsSync);

/** Every ledger begins with a usage record. The log can't tell, because an empty server has a full-sized segment too. */
async function hasRecords(data: string): Promise<boolean> {
  const directory = usageDirectory(data);
  if (!existsSync(directory) || isHalfRestored(data)) return false;
  for (const name of await readdir(directory)) {
    // A running server may rename a file meanwhile.
    const stats = await stat(join(directory, name)).catch(() => undefined);
    if (stats?.isFile() === true && stats.size > 0) return true;
  }
  return false;
}

/** Moves the log and the usage record of a stopped server into `former-TIME` in its data directory. */
export async function moveDataAside({ path, keepsSavedData }: MoveAsideStep): Promise<void> {
  const { data } = await readServerConfig(path);
  using _lock = await lockDataDirectory(data);
  const aside = join(data, `former-${runtime.now().toFixed(0)}`);
  const parts = [logDirectory(data), usageDirectory(data), restoringPath(data)];
  if (!keepsSavedData) parts.push(carriedBackupPath(data));
  for (const part of parts.filter((one) => existsSync(one))) {
    await makeDirectory(aside);
    await rename(part, join(aside, basename(part)));
    print(plain(`Moved ${part} into ${aside}`));
  }
}

/** Configures a stopped server to store its log on disk. The former configuration is kept, and so is the log in etcd. */
export async function leaveEtcd(path: string): Promise<void> {
  const text = await readText(path, fileKinds.configuration);
  const former = `${path}.former-${runtime.now().toFixed(0)}`;
  await writeNew(former, text, 'private');
  const document = parseDocument(text);
  document.delete('consensus');
  await writeConfig(path, document.toString({ lineWidth: 0 }));
  print(plain(`Removed \`consensus\` from ${path}. The former configuration is in ${former}`));
}

/**
 * Gives the server of a configuration, which need not exist yet, a new identity key. The old key is kept.
 *
 * @param site The servers of this machine, whose keys must stay as they are.
 */
export async function renewIdentity(path: string, site: readonly LocalServer[]): Promise<void> {
  const isConfigured = site.some((server) => server.path === path);
  const keyPath = isConfigured ? (await readServerConfig(path)).identity : join(dirname(path), identityName);
  const others = await Promise.all(site.filter((one) => one.path !== path).map((one) => readServerConfig(one.path)));
  const time = runtime.now().toFixed(0);
  if (basename(keyPath) === identityName && !others.some(({ identity }) => identity === keyPath)) {
    if (existsSync(keyPath)) await rename(keyPath, `${keyPath}.former-${time}`);
    await loadOrMakeIdentity(dirname(keyPath));
  } else {
    // The file is not this server's alone, so its configuration names another one.
    const name = `identity-${time}.key`;
    await writeNew(join(dirname(path), name), (await ed25519Scheme.generate()).privateKeyPem, 'private');
    const document = parseDocument(await readText(path, fileKinds.configuration));
    document.set('identity', name);
    await writeConfig(path, document.toString({ lineWidth: 0 }));
  }
  print(
    plain(
      `The identity key in ${keyPath} belongs to another machine or has been superseded. This server will use a new key.`,
    ),
  );
}
