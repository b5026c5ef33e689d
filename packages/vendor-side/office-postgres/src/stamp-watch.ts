import type { Database } from '@lic/postgres';
import type { Restore, RestoreState, RestoreWatch } from '@lic/vendor/store';

/**
 * Identifies the office's table. A dump gets another table, a database from a template another database, and another
 * cluster another identifier. A standby keeps all three, and so does a backup of the cluster's files.
 */
export const stamp = `concat_ws(' ', (select system_identifier from pg_control_system()),
  (select oid from pg_database where datname = current_database()), 'lic_office'::regclass::oid)`;

/** A restore as the column `restore` has it. */
export interface StoredRestore extends Restore {
  /** The ids of the restores before it. By them, a process tells a further restore from the loss of this one. */
  readonly earlier?: readonly string[];
}

/** Notices a copy of a database: the state counts only in the table that it was written to. */
export class StampWatch implements RestoreWatch {
  readonly #database: Database;

  constructor(database: Database) {
    this.#database = database;
  }

  async read(): Promise<RestoreState | undefined> {
    const [row] = await this.#database.read<{ restore: StoredRestore | null }>(
      `select restore from lic_office where stamp = ${stamp}`,
    );
    if (row === undefined) return undefined;
    if (row.restore === null) return { restore: undefined };
    const { earlier: _earlier, ...restore } = row.restore;
    return { restore };
  }

  write({ restore }: RestoreState): Promise<void> {
    return this.#database.transaction(async () => {
      const [row] = await this.#database.query<{ last: StoredRestore | null }>(
        'select restore as last from lic_office',
      );
      const ids = row?.last ? [...(row.last.earlier ?? []), row.last.id] : [];
      const stored = restore ? { ...restore, earlier: ids.filter((id) => id !== restore.id) } : null;
      await this.#database.query(`update lic_office set stamp = ${stamp}, restore = $1::jsonb`, JSON.stringify(stored));
    });
  }

  advance(): Promise<void> {
    return Promise.resolve();
  }

  /** A restart and a failover both change the server's start time, and a restore of only the data changes the file. */
  async incarnation(): Promise<string | undefined> {
    const [row] = await this.#database.read<{ value: string }>(
      `select concat_ws(' ', ${stamp}, pg_relation_filenode('lic_office'),
         extract(epoch from pg_postmaster_start_time())) as value`,
    );
    return row?.value;
  }
}
