import type { Restore, RestoreState, RestoreWatch } from '@lic/vendor/store';
import type { Database } from './database.ts';

/**
 * Identifies the office's table. A dump gets another table, a database from a template another database, and another
 * cluster another identifier. A stand-by keeps all three, and so does a backup of the cluster's files.
 */
const stamp = `concat_ws(' ', (select system_identifier from pg_control_system()),
  (select oid from pg_database where datname = current_database()), 'lic_office'::regclass::oid)`;

/** Notices a copy of a database: the state counts only in the table that it was written to. */
export class StampWatch implements RestoreWatch {
  readonly #database: Database;

  constructor(database: Database) {
    this.#database = database;
  }

  async read(): Promise<RestoreState | undefined> {
    const [row] = await this.#database.query<{ restore: Restore | null }>(
      `select restore from lic_office where stamp = ${stamp}`,
    );
    return row && { restore: row.restore ?? undefined };
  }

  async write({ restore }: RestoreState): Promise<void> {
    const text = `update lic_office set stamp = ${stamp}, restore = $1::jsonb`;
    await this.#database.transaction(() => this.#database.query(text, JSON.stringify(restore ?? null)));
  }

  advance(): Promise<void> {
    return Promise.resolve();
  }

  async incarnation(): Promise<string | undefined> {
    // The name of a WAL file begins with the timeline. The control file has it only after the next checkpoint.
    const [row] = await this.#database.query<{ value: string }>(
      `select concat_ws(' ', ${stamp}, left(pg_walfile_name(pg_current_wal_lsn()), 8),
         pg_relation_filenode('lic_office'), extract(epoch from pg_postmaster_start_time())) as value`,
    );
    return row?.value;
  }
}
