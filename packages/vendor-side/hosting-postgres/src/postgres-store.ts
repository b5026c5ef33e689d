import type { SharedStore } from '@lic/hosting';
import { LicError, type Logger, type Runtime } from '@lic/interfaces';
import { type Database, settingsOf } from '@lic/postgres';
import { writeChanges } from './changes.ts';
import { connect } from './connect.ts';
import { customerLabels, describeCustomers, findOrphans, loadCustomers, takeCustomers } from './customers.ts';
import { readDocument, swapDocument } from './documents.ts';
import { DurabilityWatch } from './durability-watch.ts';
import { tablesIncomplete } from './errors.ts';
import { confirm, declareRestore, declareRestoreOfCopy, raiseLedgerVersion, reportLoss } from './state.ts';
import { StateGuard } from './state-guard.ts';
import { areTablesWhole, createTables, hasTables } from './tables.ts';
import { listFiles, pruneFiles, readFileRange } from './usage-files.ts';

/** Options of {@link openPostgresStore}. */
export interface PostgresStoreOptions {
  /** The connections always use the platform's clock. */
  readonly runtime: Runtime;
  /** It gets the warnings about the database's settings, and about a copy. */
  readonly logger: Logger;
}

/** The fewest connections of a `Database`: one each for writes, for reads, and for the search for the primary. */
const connectionsMin = 3;

/**
 * Opens the store at a `postgres://` URL, and creates its tables if it has none. If the tables are a copy, as from
 * `pg_restore`, the first process that opens them declares a restore.
 *
 * @throws `USAGE` for a wrong URL, `STORE_MOVED` if the store was moved, `STORE_VERSION` if a newer lic has changed
 * its tables, and `STORE_FAILED` if the database can't be used.
 */
export async function openPostgresStore(url: string, options: PostgresStoreOptions): Promise<SharedStore> {
  const settings = settingsOf(url);
  if (settings.connectionsMax < 2 * connectionsMin)
    throw new LicError('USAGE', `Hosted seats require a pool_max_conns of at least ${2 * connectionsMin} in the URL.`);

  const database = connect({ ...settings, connectionsMax: settings.connectionsMax - connectionsMin }, options.runtime);
  // Heartbeats wait for `confirm`, so it shares no connection with checkouts.
  const confirmGuard = new StateGuard(settings.name);
  const confirming = connect({ ...settings, connectionsMax: connectionsMin }, options.runtime, confirmGuard);
  const durability = new DurabilityWatch(database, options);
  const close = async (): Promise<void> => {
    await Promise.all([database.close(), confirming.close()]);
  };
  try {
    await prepareTables(database, options.logger);
    await durability.checkIfDue();
  } catch (error) {
    await close();
    throw error;
  }

  return {
    name: settings.name,
    async confirm(request) {
      const confirmation = await confirm(confirming, confirmGuard, request);
      void durability.checkIfDue();
      return confirmation;
    },
    reportLoss: (epoch) => reportLoss(database, epoch),
    declareRestore: () => declareRestore(database),
    raiseLedgerVersion: (version) => raiseLedgerVersion(database, version),
    describe: (labels) => describeCustomers(database, labels),
    take: (takeovers) => takeCustomers(database, takeovers),
    load: (labels) => loadCustomers(database, labels),
    write: (changes) => writeChanges(database, changes),
    orphans: ({ holdMsMax, countMax }) => findOrphans(database, holdMsMax, countMax),
    readFile: (label, name, { position, length }) => readFileRange(database, { label, name, position, length }),
    listFiles: (label) => listFiles(database, label),
    pruneFiles: (label, names, epoch) => pruneFiles(database, { label, names, epoch }),
    readDocument: (key) => readDocument(database, key),
    swapDocument: (key, expected, contents) => swapDocument(database, key, { expected, contents }),
    labels: () => customerLabels(database),
    close,
  };
}

async function prepareTables(database: Database, logger: Logger): Promise<void> {
  if (!(await hasTables(database))) await database.transaction(() => createTables(database));
  await database.guard();
  if (!(await areTablesWhole(database))) throw tablesIncomplete(database.name);
  if (await declareRestoreOfCopy(database))
    logger.warn("the database is a copy or was restored, so every customer's server starts in recovery", {
      storage: database.name,
    });
}
