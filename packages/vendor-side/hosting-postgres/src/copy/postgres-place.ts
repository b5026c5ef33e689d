import type { ReadPlace, StoragePlace } from '@lic/hosting/internal';
import { LicError, type Runtime } from '@lic/interfaces';
import { Database, type Guard, settingsOf } from '@lic/postgres';
import { sleep } from '@lic/runtime/internal/async';
import { dayMs } from '@lic/runtime/internal/durations';
import { errorOf } from '../errors.ts';
import { createTables, hasTables } from '../tables.ts';
import { exportItems, hasCustomers } from './export-items.ts';
import { clearTables, dataTables, importItems } from './import-items.ts';
import { lastConfirmation, readPlaceState, writePlaceState } from './place-state.ts';

const limits = { waitMs: 20_000, idleMs: 20_000, transactionMsMax: dayMs };
const lookEveryMs = 200;

/** A copy also uses tables that are missing, retired or unfinished, and judges their state itself. */
const noGuard: Guard = {
  compare: () => ({
    text: 'select',
    values: [],
    standingOf: () => ({ lacksChanges: false, isRestored: false, lastChangeTimeline: undefined }),
    accept: () => {},
  }),
};

/** A database as the source or the target of a copy. Each `read` and each `change` is one transaction. */
export function postgresPlace(url: string, runtime: Runtime): StoragePlace {
  const settings = settingsOf(url);
  const { name } = settings;
  const database = new Database(settings, {
    ...limits,
    runtime,
    guard: noGuard,
    errorOf: (fault) => errorOf(name, fault),
  });
  return {
    name,
    read: (work) => database.transaction(async () => work(await readable(database)), { isReadOnly: true }),
    async change(work) {
      // The lock would stall a process that runs, so that one is refused before.
      await untilProcessesAreSilent(database, runtime);
      return database.transaction(async () => {
        await lock(database);
        return work({
          ...(await readable(database)),
          setState: (state) => writePlaceState(database, state),
          clear: () => clearTables(database),
          add: (items) => importItems(database, items),
        });
      });
    },
    [Symbol.asyncDispose]: () => database.close(),
  };
}

async function readable(database: Database): Promise<ReadPlace> {
  return {
    state: await readPlaceState(database),
    hasCustomers: () => hasCustomers(database),
    items: () => exportItems(database),
  };
}

/** A process that has just stopped looks alive for a moment. One that runs writes again meanwhile. */
async function untilProcessesAreSilent(database: Database, runtime: Runtime): Promise<void> {
  if (!(await hasTables(database))) return;
  const first = await lastConfirmation(database);
  for (let last = first; last?.isRecent === true; last = await lastConfirmation(database)) {
    if (last.at !== first?.at) throw inUse(database);
    await sleep(runtime, lookEveryMs);
  }
}

/** The write of a process that was frozen or cut off waits for this lock, and then finds the new state. */
async function lock(database: Database): Promise<void> {
  await database.query('set local synchronous_commit = on');
  await createTables(database);
  const tables = ['lic_hosting', 'lic_hosting_processes', 'lic_hosting_customers', ...dataTables];
  await database.query(`lock table ${tables.join(', ')} in exclusive mode`);
  if ((await lastConfirmation(database))?.isRecent === true) throw inUse(database);
}

function inUse({ name }: Database): LicError {
  return new LicError('STORE_IN_USE', `A hosting process is using ${name}. Stop all hosting processes first.`);
}
