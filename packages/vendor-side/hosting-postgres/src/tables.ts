import { defaultHoldMs } from '@lic/hosting/internal';
import { LicError } from '@lic/interfaces';
import { type Database, whyTooOld } from '@lic/postgres';

export const schemaVersion = 1;

/** SQL for the database's clock, in whole milliseconds since 1970. */
export const nowMs = 'floor(extract(epoch from clock_timestamp()) * 1000)::bigint';

/**
 * SQL that identifies the tables. A dump gets another table, a database from a template another database, and another
 * cluster another identifier. A standby keeps all three, and so does a backup of the cluster's files.
 */
export const stamp = `concat_ws(' ', (select system_identifier from pg_control_system()),
  (select oid from pg_database where datname = current_database()), 'lic_hosting'::regclass::oid)`;

/**
 * The tables by their names. Those whose rows change often have no index but their key, and leave room in each page,
 * so that an update touches no index (a heap-only tuple).
 */
const tables = {
  // The only row. `stamp` is that of the tables in which `epoch` was written. `copy` is the record of a copy
  // that has retired the tables, or has not finished filling them.
  lic_hosting: `(
    version integer primary key, stamp text, epoch bigint not null, has_lost_commits boolean not null default false,
    ledger_version integer not null default 0, moved_to text, copy jsonb)`,
  // One row for each run of a process.
  lic_hosting_processes: `(
    id text collate "C" primary key, beat bigint not null, ledger_version_max integer not null,
    is_ready boolean not null, confirmed_at timestamptz not null) with (fillfactor = 20)`,
  // Each change of a customer locks this row, which is never removed. `handed_at` is its last takeover or release.
  lic_hosting_customers: `(
    label text collate "C" primary key, term bigint not null, token text, owner text collate "C",
    contests integer not null default 0, taken_at timestamptz not null, handed_at timestamptz not null,
    is_in_use boolean not null, hold_ms bigint not null default ${defaultHoldMs}, last_index bigint not null default 0)
    with (fillfactor = 50)`,
  lic_hosting_logs: '(label text collate "C" primary key, record bytea not null)',
  lic_hosting_snapshots: `(
    label text collate "C" primary key, index bigint not null, term bigint not null, chunks bytea[] not null)`,
  lic_hosting_entries: `(
    label text collate "C", index bigint, term bigint not null, data bytea not null, primary key (label, index))`,
  // The label is empty for a document that all processes share.
  lic_hosting_documents: `(
    label text collate "C", name text collate "C", contents bytea not null, primary key (label, name))`,
  // The usage files. Their parts refer to `id`, so that a new name changes no part.
  lic_hosting_files: `(
    label text collate "C", name text collate "C", id uuid not null default gen_random_uuid(),
    size bigint not null default 0, primary key (label, name)) with (fillfactor = 80)`,
  // One row for each append to a file. No part is empty.
  lic_hosting_file_parts: `(
    label text collate "C", file uuid, position bigint, bytes bytea not null, primary key (label, file, position))`,
};

/** Whether the search path has the tables. */
export async function hasTables(database: Database): Promise<boolean> {
  // Unlike `to_regclass`, which asks a cache, this sees tables that were created while the caller waited for a lock.
  const found = await database.query(
    `select from pg_tables where tablename = 'lic_hosting' and schemaname = any (current_schemas(false))`,
  );
  return found.length > 0;
}

/** Whether the tables have all their rows. `pg_restore` adds the keys after the rows. */
export async function areTablesWhole(database: Database): Promise<boolean> {
  const withoutKey = await database.query(
    `select from unnest($1) as name
     where not exists (select from pg_index where indrelid = to_regclass(name) and indisprimary)`,
    Object.keys(tables),
  );
  return withoutKey.length === 0;
}

/**
 * Creates the tables in the first schema of the search path, in the caller's transaction, unless they exist. Resolves to
 * whether it has created them.
 *
 * @throws `USAGE` if the server is too old.
 */
export async function createTables(database: Database): Promise<boolean> {
  const tooOld = await whyTooOld(database);
  if (tooOld !== undefined) throw new LicError('USAGE', tooOld);
  await database.query(`select pg_advisory_xact_lock(hashtextextended('lic_hosting ' || current_schema(), 0))`);
  if (await hasTables(database)) return false;

  await database.query('set local synchronous_commit = on');
  await Promise.all(Object.entries(tables).map(([name, columns]) => database.query(`create table ${name} ${columns}`)));
  await database.query(`insert into lic_hosting (version, stamp, epoch) values (${schemaVersion}, ${stamp}, ${nowMs})`);
  return true;
}
