import { isEtcd } from '@lic/common/src/config/consensus-config.ts';
import { logDirectory, usageDirectory } from '@lic/common/src/config/data-paths.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { fileLogStore, nodeFileSystem } from '@lic/consensus';
import { encodeConfiguration } from '@lic/consensus/internal';
import { isLicError, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { type Restored, restoreDataFolder, restoreSharedLog } from '@lic/server-app/internal';
import { usageLinesIn } from './backup-file.ts';
import { seedEtcd } from './etcd-log.ts';
import type { RestorePlan } from './plan-restore.ts';
import type { Backup } from './read-backup.ts';
import { checkRestoreRoom } from './restore-room.ts';

/**
 * Writes a backup into a data directory that the caller has locked, and into etcd if the log is there. Throws
 * `FOLDER_NOT_EMPTY` or `RESTORE_NOT_POSSIBLE` if there is a log already.
 */
export async function fillDataDirectory(
  { data, consensus }: Pick<ServerConfig, 'data' | 'consensus'>,
  { file, backup, plan }: { readonly file: string; readonly backup: Backup; readonly plan: RestorePlan },
): Promise<Restored> {
  await checkRestoreRoom(data, backup);
  const options = {
    runtime,
    usage: { fileSystem: nodeFileSystem(runtime), folder: usageDirectory(data) },
    license: plan.license,
    ledger: backup.ledger,
    usageLines: usageLinesIn(file),
  };
  if (isEtcd(consensus)) return restoreSharedLog({ ...options, seed: (seed) => seedEtcd(consensus, seed) });
  const store = fileLogStore({ directory: logDirectory(data), runtime });
  return restoreDataFolder({ ...options, store, encodeConfiguration, self: plan.key }).catch((error: unknown) => {
    if (!isLicError(error, 'FOLDER_NOT_EMPTY')) throw error;
    throw new LicError(
      error.code,
      `${error.message} Continue from that data with lic recover, or move ${logDirectory(data)} away.`,
    );
  });
}
