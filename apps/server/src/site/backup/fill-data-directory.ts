import { fileLogStore, nodeFileSystem } from '@lic/consensus';
import { encodeConfiguration } from '@lic/consensus/internal';
import { isLicError, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { type Restored, restoreDataFolder } from '@lic/server-app/internal';
import { logDirectory, usageDirectory } from '../../config/data-paths.ts';
import { usageLinesIn } from './backup-file.ts';
import type { RestorePlan } from './plan-restore.ts';
import type { Backup } from './read-backup.ts';
import { checkRestoreRoom } from './restore-room.ts';

/** Writes a backup into a data directory that the caller has locked. Throws `FOLDER_NOT_EMPTY` if that has a log. */
export async function fillDataDirectory(
  data: string,
  { file, backup, plan }: { readonly file: string; readonly backup: Backup; readonly plan: RestorePlan },
): Promise<Restored> {
  await checkRestoreRoom(data, backup);
  return restoreDataFolder({
    runtime,
    store: fileLogStore({ directory: logDirectory(data), runtime }),
    encodeConfiguration,
    usage: { fileSystem: nodeFileSystem(runtime), folder: usageDirectory(data) },
    self: plan.key,
    license: plan.license,
    ledger: backup.ledger,
    usageLines: usageLinesIn(file),
  }).catch((error: unknown) => {
    if (!isLicError(error, 'FOLDER_NOT_EMPTY')) throw error;
    throw new LicError(
      error.code,
      `${error.message} Continue from that data with lic recover, or move ${logDirectory(data)} away.`,
    );
  });
}
