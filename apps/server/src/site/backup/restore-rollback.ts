import type { VerifiedLicenses } from '@lic/core';
import { oldestReleaseFor } from '@lic/core/internal';
import { restoredLedgerVersion } from '@lic/server-app/internal';
import type { ServerConfig } from '../../config/server-config.ts';
import type { Backup } from './read-backup.ts';

/** How far the servers can be rolled back after a restore. */
export interface RestoreRollback {
  /** Whether the restore itself activates a newer ledger version than the backup's. */
  readonly isRaised: boolean;
  readonly text: string;
}

/**
 * Undefined if the restore keeps the backup's ledger version, and this server holds no upgrade. The data that it
 * replaces is gone, so only the administrator knows whether the backup has a newer version than that data had.
 */
export function rollbackAfterRestore(
  { ledger }: Pick<Backup, 'ledger'>,
  license: VerifiedLicenses,
  { holdUpgrade }: Pick<ServerConfig, 'holdUpgrade'>,
): RestoreRollback | undefined {
  const backupVersion = ledger.summary().ledgerVersion;
  const version = restoredLedgerVersion(ledger, license);
  const isRaised = version > backupVersion;
  if (!isRaised && !holdUpgrade) return undefined;
  const oldestRelease = oldestReleaseFor(version);
  const cause = isRaised
    ? `The restore raises the ledger version from ${backupVersion} to ${version}, even with \`holdUpgrade\`, because the license file has shorter leases than the backup's license.`
    : `The backup has ledger version ${version}.`;
  const limit = `After the restore, no server can run a release older than ${oldestRelease}.`;
  return { isRaised, text: `${cause} ${limit}` };
}
