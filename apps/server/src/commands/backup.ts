import { errorCode, isLicError } from '@lic/interfaces';
import { writeBackup } from '../backup/backup-file.ts';
import { fetchBackup } from '../backup/fetch-backup.ts';
import { type Backup, backupFacts, printBackup, readBackup } from '../backup/read-backup.ts';
import { print } from '../output/print.ts';
import { connect, tokenMissing } from '../servers/ask.ts';
import { resolveAccess, resolveServers } from '../servers/server-list.ts';
import type { AdminOptions } from './admin.ts';

/** `lic backup FILE`: copies ledger, license, policy and usage record from running servers. */
export async function backup(file: string, options: AdminOptions): Promise<number> {
  const facts = backupFacts(await fromAnyServer(file, options));
  if (options.json === true) print(JSON.stringify({ ok: true, file, ...facts }));
  else {
    print(`Wrote ${file}, and read it back:`);
    printBackup(facts);
    print('It has names of users. It has no identity keys and no configuration: keep those apart.');
  }
  return 0;
}

/** Begins again at the next server if one fails, or if control moves. */
async function fromAnyServer(file: string, options: AdminOptions): Promise<Backup> {
  const [servers, access] = [await resolveServers(options), await resolveAccess(options)];
  const failures: unknown[] = [];
  const unreached: unknown[] = [];
  for (const server of servers) {
    if (server.token === undefined) continue;
    const connection = await connect(server, access).catch((error: unknown) => void unreached.push(error));
    if (connection === undefined) continue;
    try {
      return await writeBackup(file, fetchBackup(connection, server.token), readBackup);
    } catch (error) {
      // Another server does not help with this machine's disk.
      if (/^(?:USAGE|E[A-Z]+)$/.test(errorCode(error))) throw error;
      failures.push(error);
    } finally {
      connection.close();
    }
  }
  // The admin token of one server is refused by the others, which says least.
  const telling = failures.filter((error) => !isLicError(error, 'UNAUTHORIZED'));
  throw [...telling, ...failures, ...unreached, tokenMissing()][0];
}
