import { assertLive, type Mailboxes, type RunningProcess, runningMs, sharedMailboxes } from '@lic/hosting/internal';
import type { Runtime } from '@lic/interfaces';
import { type Database, settingsOf } from '@lic/postgres';
import { connect } from './connect.ts';
import { describeCustomers } from './customers.ts';
import { readDocument, swapDocument } from './documents.ts';
import { msSince } from './state.ts';
import { hasTables } from './tables.ts';

/** The way to the processes of a database. Unlike a process, a command creates no tables and declares no restore. */
export function postgresMailboxes(url: string, runtime: Runtime): Mailboxes {
  const database = connect(settingsOf(url), runtime);
  return sharedMailboxes({
    name: database.name,
    processes: () => runningProcesses(database),
    describe: (labels) => describeCustomers(database, labels),
    readDocument: (key) => readDocument(database, key),
    swapDocument: (key, expected, contents) => swapDocument(database, key, { expected, contents }),
    close: () => database.close(),
  });
}

async function runningProcesses(database: Database): Promise<RunningProcess[]> {
  if (!(await hasTables(database))) assertLive(database.name, undefined);
  return database.read<RunningProcess>(
    `select id, is_ready as "isReady", ${msSince('confirmed_at')} as "silentMs" from lic_hosting_processes
     where confirmed_at >= now() - interval '${runningMs} ms'`,
  );
}
