import { plain, print, printError } from '../../output/print.ts';
import { resolveAccess, resolveServers } from '../../remote/server-list.ts';
import { backupFacts, outcomeOf, printBackup, warnOfDamage } from '../../site/backup/read-backup.ts';
import { takeBackup } from '../../site/backup/take-backup.ts';
import type { AdminOptions } from './admin.ts';

/**
 * `lic backup FILE`: copies the ledger, license, policy and usage record from running servers. Exits with 1 if no
 * server has an undamaged usage record.
 */
export async function backup(file: string, options: AdminOptions): Promise<number> {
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
