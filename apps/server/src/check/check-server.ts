import { existsSync } from 'node:fs';
import { constants, readdir, stat } from 'node:fs/promises';
import { whyTokenIsRefused } from '@lic/common/src/config/admin-token.ts';
import { hasSharedLog } from '@lic/common/src/config/consensus-config.ts';
import { logDirectory, usageDirectory } from '@lic/common/src/config/data-paths.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { certificatePath } from '@lic/common/src/keys/certificate.ts';
import { type IdentityFile, readIdentity, readVendorKey } from '@lic/common/src/keys/key-files.ts';
import { readLicenses } from '@lic/common/src/keys/license-input.ts';
import { checkServerIdentity, type License, verifyLicenses } from '@lic/core';
import { featureGraceEndMs, needsSharedLog } from '@lic/core/internal';
import { errorMessage, isLicError, LicError } from '@lic/interfaces';
import { noticeLine } from '@lic/protocol/internal';
import { runtime } from '@lic/runtime';
import { readAlerts } from '../daemon/alerts/read-alerts.ts';
import { readCertificateFiles } from '../daemon/certificate-files.ts';
import { certificateProblems } from '../daemon/certificate-notices.ts';
import { ListeningNotices } from '../daemon/listening-notices.ts';
import { readConfiguredTls, usesOwnCertificate } from '../daemon/live-settings.ts';
import { logOptions } from '../daemon/log-options.ts';
import { readLdapSettings } from '../daemon/read-directory.ts';
import { readSignIn } from '../daemon/read-sign-in.ts';
import { checkData } from './check-data.ts';
import { checkDataVersion } from './check-data-version.ts';
import { checkFirewall } from './check-firewall.ts';
import { checkListening, checkServers } from './check-network.ts';
import { type Finding, failed, passed, warning } from './finding.ts';
import { checkUpgrade } from './upgrade/check-upgrade.ts';

/** Options of {@link checkServer}. */
export interface CheckOptions {
  /** Used in place of the configured license files. */
  readonly licenseText?: string;
  /** The file of the configuration. With it, the findings include what the upgrade to this release changes. */
  readonly path?: string;
}

/**
 * Checks everything that a configuration refers to, with the permissions of this process. It writes nothing, and the
 * server may be running.
 */
export async function checkServer(
  config: ServerConfig,
  { licenseText, path }: CheckOptions = {},
): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  const attempt = async <Value>(key: string, work: Promise<Value>): Promise<Value | undefined> =>
    work.catch((error: unknown) => void findings.push(failed(key, error)));
  const check = async (key: string, work: Promise<readonly Finding[]>): Promise<void> =>
    void findings.push(...((await attempt(key, work)) ?? []));

  const vendorKeys = await attempt('vendorKey', Promise.all(config.vendorKey.map(readVendorKey)));
  let license: License | undefined;
  try {
    const text = licenseText ?? (await readLicenses(config.license));
    if (vendorKeys !== undefined) ({ license } = await verifyLicenses(text, vendorKeys));
  } catch (error) {
    findings.push(
      !isLicError(error, 'CRYPTO_UNSUPPORTED') && (await hasLog(config))
        ? warning('license', `${errorMessage(error)} The server starts with the license in its log.`)
        : failed('license', error),
    );
  }
  if (license !== undefined) findings.push(...checkLicense(license, config));
  const identity = await attempt('identity', readIdentity(config.identity));
  if (identity !== undefined) await check('identity', checkIdentity(identity, license));
  await check('data', checkData(config));
  const tokenProblem = await whyTokenIsRefused(config.data);
  if (tokenProblem !== undefined) findings.push(warning('data', tokenProblem));
  const log = await attempt('consensus', logOptions(config));
  const stored = log && (await checkDataVersion(config));
  findings.push(...(stored?.findings ?? []));
  await attempt('alerts', readAlerts(config.alerts));
  if (config.signIn !== undefined) await attempt('signIn', readSignIn(config.signIn));
  const directory = (await attempt('directory', checkDirectory(config))) ?? [];
  findings.push(...directory);
  await check('tls', checkTls(config));
  findings.push(...(await checkCertificates(config)));
  findings.push(...(await checkListening(config.listen, identity?.publicKey)));
  findings.push(...(await checkFirewall(config.listen)));
  if (license !== undefined) findings.push(...(await checkServers(config, license, { key: identity?.publicKey })));
  if (path !== undefined && stored !== undefined) {
    const isDirectoryReadable = directory.some(({ level }) => level === 'ok');
    findings.push(...(await checkUpgrade({ path, config, isDirectoryReadable }, stored.upgrade)));
  }
  return findings;
}

/** Whether the server has run before. A failed start leaves the log directory, but no usage record. */
async function hasLog(config: ServerConfig): Promise<boolean> {
  const records = await readdir(usageDirectory(config.data)).catch(() => []);
  return !hasSharedLog(config) && existsSync(logDirectory(config.data)) && records.length > 0;
}

function checkLicense(license: License, config: ServerConfig): readonly Finding[] {
  const findings = [passed('license', `${license.id} for ${license.licensee}, signed by ${license.vendor}`)];
  const expired = license.features.filter((feature) => featureGraceEndMs(feature) <= runtime.now()).length;
  if (expired > 0)
    findings.push(
      warning(
        'license',
        `Expired features: ${expired} of ${license.features.length}. Run \`lic inspect\` for details.`,
      ),
    );
  const limit = hasSharedLog(config) ? null : needsSharedLog(license);
  if (limit !== null) findings.push(failed('consensus', new LicError('SERVERS_NEED_SHARED_LOG', limit)));
  return findings;
}

async function checkIdentity(identity: IdentityFile, license: License | undefined): Promise<readonly Finding[]> {
  const own = license && checkServerIdentity(license, identity);
  const isPublic = process.platform !== 'win32' && ((await stat(identity.path)).mode & constants.S_IROTH) !== 0;
  return [
    passed('identity', own === undefined ? identity.publicKey : `this server is ${own.name}, rank ${own.rank}`),
    ...(isPublic ? [warning('identity', `The key is world-readable. Run chmod 600 ${identity.path}`)] : []),
  ];
}

/** A server starts without its directory, so one that does not answer is only a warning. */
async function checkDirectory({ directory }: ServerConfig): Promise<readonly Finding[]> {
  if (directory === undefined) return [];
  const { ldapDirectory } = await import('@lic/directory-ldap');
  return ldapDirectory({ ...(await readLdapSettings(directory)), runtime })
    .read([], new AbortController().signal)
    .then(
      () => [passed('directory', `${directory.base} is readable`)],
      (error: unknown) => [warning('directory', errorMessage(error))],
    );
}

async function checkTls(config: ServerConfig): Promise<readonly Finding[]> {
  const made = certificatePath(config.data);
  const files = config.tls ?? (usesOwnCertificate(config) && existsSync(made) ? { cert: made, key: made } : undefined);
  if (files !== undefined) await readConfiguredTls(files);
  return new ListeningNotices(runtime, config, { certificates: [] })
    .list()
    .map((notice) => warning('tls', noticeLine(notice)));
}

async function checkCertificates(config: ServerConfig): Promise<readonly Finding[]> {
  return certificateProblems(await readCertificateFiles(config), runtime.now()).map(({ key, notice, locksOut }) => {
    const [topKey = key] = key.split('.');
    const line = noticeLine(notice);
    return locksOut ? failed(topKey, new LicError('CONFIG_INVALID', line)) : warning(topKey, line);
  });
}
