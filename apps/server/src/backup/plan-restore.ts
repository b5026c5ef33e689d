import { configuredServers } from '@lic/common/src/config/configured-servers.ts';
import { hasSharedLog, isEtcd } from '@lic/common/src/config/consensus-config.ts';
import { wantedSettingsOf } from '@lic/common/src/config/ledger-settings.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { readIdentity, readVendorKey } from '@lic/common/src/keys/key-files.ts';
import { probeWelcome, stalledText } from '@lic/common/src/remote/probe.ts';
import {
  checkServerIdentity,
  joinLicenses,
  type LedgerSettings,
  type VerifiedLicenses,
  verifyLicenses,
} from '@lic/core';
import { needsSharedLog } from '@lic/core/internal';
import { errorCode, LicError } from '@lic/interfaces';
import { licenseFiles } from '../daemon/license-file.ts';
import { checkEtcdEmpty } from './etcd-log.ts';
import type { Backup } from './read-backup.ts';
import { wrongUserAdvice } from './wrong-user.ts';

/** The server that a backup is restored as, and the license that it will have. */
export interface RestorePlan {
  readonly name: string;
  readonly key: string;
  readonly license: VerifiedLicenses;
  /** The settings of the server's configuration, which the wait after the restore covers too. */
  readonly wantedSettings: Partial<LedgerSettings>;
}

/** A plan that the other servers of the license allow. */
export interface CheckedRestorePlan extends RestorePlan {
  /** The other servers that did not answer. They may still run, behind a network failure. */
  readonly silent: readonly string[];
}

const notPossible = (why: string): LicError => new LicError('RESTORE_NOT_POSSIBLE', why);

/** Changes nothing. Throws `RESTORE_NOT_POSSIBLE`, and the errors of licenses and keys. */
export async function planRestore({ ledger }: Backup, config: ServerConfig): Promise<CheckedRestorePlan> {
  const { consensus } = config;
  const { kind } = consensus;
  if (hasSharedLog(config) && !isEtcd(consensus))
    throw notPossible(
      `This server stores the replicated log in ${kind}. Restore a backup of ${kind} instead, or configure the server to store the log on disk.`,
    );
  const wrongUser = await wrongUserAdvice(config.data, 'lic restore ...');
  if (wrongUser !== undefined) throw notPossible(wrongUser);
  const identity = await readIdentity(config.identity);
  const vendorKey = await Promise.all(config.vendorKey.map(readVendorKey));
  const planFor = async (text: string): Promise<RestorePlan> => {
    const license = await verifyLicenses(text, vendorKey);
    const { name, key } = checkServerIdentity(license.license, identity);
    return { name, key, license, wantedSettings: wantedSettingsOf(config) };
  };
  const [inBackup, inFile] = await Promise.allSettled([
    planFor(joinLicenses(ledger.licenseTexts())),
    licenseFiles(config.license).readLicense().then(planFor),
  ]);
  const plan = newerOf(inBackup, inFile);
  const limit = needsSharedLog(plan.license.license);
  if (limit !== null && !isEtcd(consensus)) throw new LicError('SERVERS_NEED_SHARED_LOG', limit);
  const silent = await checkAllGone(plan, config);
  if (isEtcd(consensus)) await checkEtcdEmpty(consensus);
  return { ...plan, silent: silent.filter((name) => name !== plan.name) };
}

/** The vendor may have signed another license since the backup, for example for new identity keys. */
function newerOf(inBackup: PromiseSettledResult<RestorePlan>, inFile: PromiseSettledResult<RestorePlan>): RestorePlan {
  if (inFile.status === 'rejected') {
    if (inBackup.status === 'fulfilled') return inBackup.value;
    throw errorCode(inFile.reason) === 'ENOENT' ? inBackup.reason : inFile.reason;
  }
  const issuedMs = ({ license }: RestorePlan): number =>
    Math.max(...license.licenses.map(({ issuedAt }) => Date.parse(issuedAt)));
  return inBackup.status === 'fulfilled' && issuedMs(inBackup.value) >= issuedMs(inFile.value)
    ? inBackup.value
    : inFile.value;
}

/**
 * A server that still belongs to a triad has newer data than the backup, and would grant the same seats. Returns the
 * names of the servers that did not answer.
 */
async function checkAllGone({ license }: RestorePlan, config: ServerConfig): Promise<readonly string[]> {
  const servers = await Promise.all(
    configuredServers(config, license.license).map(async ({ name, addresses }) => ({
      name,
      answers: await Promise.all(addresses.map(probeWelcome)),
    })),
  );
  const running = servers
    .filter(({ answers }) => answers.some((answer) => typeof answer === 'object' && answer.instance !== null))
    .map(({ name }) => name);
  if (running.length > 0)
    throw notPossible(
      `These servers are running and have data: ${running.join(', ')}. If two servers have data, they resync an empty one automatically. If only one does, run \`lic recover\` on it. ` +
        'To restore the backup anyway, stop the running servers and move the log and usage directories out of their data directories.',
    );
  const stalled = servers
    .filter(({ answers }) => answers.includes('stalled') && answers.every((answer) => typeof answer === 'string'))
    .map(({ name }) => name);
  if (stalled.length > 0) throw notPossible(stalledText(stalled));
  return servers.filter(({ answers }) => answers.every((answer) => answer === 'silent')).map(({ name }) => name);
}
