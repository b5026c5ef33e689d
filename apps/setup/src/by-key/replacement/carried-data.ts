// A single server's data goes into its new triad by way of a backup in its data directory. While that file exists, it
// is the server's only valid data: no server starts there, and a repeated `lic setup` continues from it.
import { rm } from 'node:fs/promises';
import { hasSharedLog } from '@lic/common/src/config/consensus-config.ts';
import { carriedBackupPath } from '@lic/common/src/config/data-paths.ts';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { plain, print } from '@lic/common/src/output/print.ts';
import { nodeFileSystem } from '@lic/consensus';
import { errorCode, errorMessage, LicError } from '@lic/interfaces';
import { backupFacts, printBackup, warnOfDamage } from '@lic/server/src/backup/read-backup.ts';
import { backUpStoppedServer } from '@lic/server/src/backup/stopped-server.ts';
import { lockDataDirectory } from '@lic/server/src/daemon/data-lock.ts';
import { restoreFrom } from './given-backup.ts';

/** Saves the data of the stopped single server with this configuration. */
export async function saveOwnData(path: string): Promise<void> {
  const config = await readServerConfig(path);
  const { data } = config;
  using _lock = await lockDataDirectory(data);
  await backUpStoppedServer(config, carriedBackupPath(data)).catch((cause: unknown) => {
    const isDamage = ['LOG_DAMAGED', 'BACKUP_INVALID'].includes(errorCode(cause));
    const discard = hasSharedLog(config) ? `remove \`consensus\` from ${path}, move` : 'move';
    const hint = isDamage
      ? `Start the single server, run \`lic recover\`, and rerun this command. Or ${discard} the log and usage directories out of ${data}, and rerun this command with --backup FILE.`
      : 'Fix this, and rerun the command.';
    const message = `The single server's data can't be carried over: ${errorMessage(cause)} ${hint}`;
    throw new LicError('RESTORE_NOT_POSSIBLE', message, { cause });
  });
}

/** Restores the saved data under the server's new license. */
export async function restoreOwnData(path: string): Promise<void> {
  const config = await readServerConfig(path);
  using _lock = await lockDataDirectory(config.data);
  const file = carriedBackupPath(config.data);
  const { backup, plan, rollback } = await restoreFrom(file, config, path);
  await rm(file);
  // If the file came back after a power cut, it would replace what the triad has done since.
  await nodeFileSystem().syncFolder(config.data);
  const facts = backupFacts(backup);
  print(plain(`${plan.name} continues with the data of the single server:`));
  printBackup(facts);
  if (rollback !== undefined) print(rollback.text);
  warnOfDamage(facts);
}
