import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import type { VerifiedLicenses } from '@lic/core';
import { ledgerVersions, oldestReleaseFor } from '@lic/core/internal/ledger';
import { restoredLedgerVersion } from '@lic/server-app/internal';
import type { Backup } from './read-backup.ts';

/** How far the servers can be rolled back after a restore. */
export interface RestoreRollback {
  /** Whether the restore itself activates a newer ledger version than the backup's. */
  readonly isRaised: boolean;
  readonly text: string;
}

/**
 * Undefined if the backup has the newest ledger version, and this server holds no upgrade. The data that the restore
 * replaces is gone, so only the administrator knows whether the backup has a newer version than that data had.
 */
export function rollbackAfterRestore(
  { ledger }: Pick<Backup, 'ledger'>,
  license: VerifiedLicenses,
  { holdUpgrade }: Pick<ServerConfig, 'holdUpgrade'>,
): RestoreRollback | undefined {
  const backupVersion = ledger.summary().ledgerVersion;
  const version = restoredLedgerVersion(ledger, license);
  if (version > backupVersion) {
    const cause = `The restore raises the ledger version from ${backupVersion} to ${version}, even with \`holdUpgrade\`, because the license file has shorter leases than the backup's license.`;
    return { isRaised: true, text: `${cause} After the restore, ${limitOf(version)}.` };
  }
  const found = `The backup has ledger version ${version}.`;
  if (holdUpgrade) return { isRaised: false, text: `${found} After the restore, ${limitOf(version)}.` };
  const { max } = ledgerVersions;
  if (version === max) return undefined;
  // A rebuilt machine has a new configuration, so the hold is easily lost.
  const upgrade = `Unless a server has \`holdUpgrade\`, version ${max} is activated once all servers run this release.`;
  return { isRaised: false, text: `${found} ${upgrade} From then on, ${limitOf(max)}.` };
}

function limitOf(ledgerVersion: number): string {
  return `no server can run a release older than ${oldestReleaseFor(ledgerVersion)}`;
}
