import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { plain, print, printError } from '@lic/common/src/output/print.ts';
import type { AdminOptions } from '@lic/common/src/remote/admin.ts';
import { resolveAccess, resolveServers } from '@lic/common/src/remote/server-list.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { backupFacts, outcomeOf, printBackup, serversToCompare, warnOfDamage } from '../../backup/read-backup.ts';
import { addStoppedServer } from '../../backup/stopped-triad.ts';
import { takeBackup } from '../../backup/take-backup.ts';

/** Options of `lic backup`. */
export type BackupOptions = AdminOptions & { readonly stopped?: boolean; readonly config?: string };

/**
 * `lic backup FILE`: copies the ledger, license, policy and usage record from running servers. Exits with 1 if no
 * server has an undamaged usage record.
 */
export async function backup(file: string, options: BackupOptions): Promise<number> {
  if (options.stopped === true) return backupStopped(file, options);
  if (options.config !== undefined) throw usageError('--config can be used only with --stopped.');
  const taken = await takeBackup(file, await resolveServers(options), await resolveAccess(options));
  const { damagedCopies, keptAs } = taken;
  const facts = backupFacts(taken.backup);
  if (options.json === true) print(JSON.stringify({ ...outcomeOf(facts), file, ...facts, damagedCopies, keptAs }));
  else {
    print(`Wrote and verified ${file}:`);
    printBackup(facts);
    print(
      'The backup contains user names. Identity keys and the configuration are not included: back those up separately.',
    );
  }
  for (const { server, record } of damagedCopies)
    printError(
      `Usage record ${record} is damaged or missing on ${plain(server)}, and was copied from another server. ` +
        'Stop the server that has the damaged or missing file, and replace the file with a copy from another server.',
    );
  warnOfDamage(facts);
  if (facts.usageDamage === null) return 0;
  printError(
    "None of the servers that responded has an intact copy of the usage record. To try all servers, authenticate with an administrator's secret, because an admin.token file is valid only on the server that created it.",
  );
  if (keptAs !== undefined) printError(`The previous backup is intact and was kept as ${keptAs}.`);
  return 1;
}

/** `lic backup FILE --stopped`: reads this machine's stopped server, and says which servers the file must still visit. */
async function backupStopped(file: string, { config, json }: BackupOptions): Promise<number> {
  if (config === undefined) throw usageError("Specify the stopped server's configuration with -c FILE.");
  const written = await addStoppedServer(await readServerConfig(config), file);
  const facts = backupFacts(written);
  const remaining = serversToCompare(written);
  if (json === true) print(JSON.stringify({ ...outcomeOf(facts), file, ...facts, remaining }));
  else {
    print(`Wrote and verified ${file}:`);
    printBackup(facts);
    print(
      remaining.length === 0
        ? 'The backup contains every acknowledged change. Keep the servers stopped.'
        : `The backup can't be restored yet. Keep this server stopped, take the file to ${plain(remaining.join(', then to '))}, and run this command there.`,
    );
  }
  warnOfDamage(facts);
  return facts.usageDamage === null ? 0 : 1;
}
