import type { Database } from './database.ts';

/** The oldest major version that is tested. */
const versionMin = 15;

/** Other sessions that stream the log have a database, as logical replication does, or make a backup. */
const selectStandbys = `select from pg_stat_replication as sender join pg_stat_activity as session using (pid)
  where session.datid is null and sender.application_name not in ('pg_basebackup', 'pg_receivewal')`;

/** Resolves to a sentence if the server is older than lic needs. */
export async function whyTooOld(database: Database): Promise<string | undefined> {
  const [row] = await database.query<{ major: number }>(
    `select current_setting('server_version_num')::integer / 10000 as major`,
  );
  if (row === undefined || row.major >= versionMin) return undefined;
  return `${database.name} runs PostgreSQL ${row.major}, but lic requires ${versionMin} or newer. Upgrade the database.`;
}

/** Describes each setting under which a crash or a failover can lose a commit that was answered. */
export async function durabilityWarnings(database: Database): Promise<string[]> {
  const rows = await database.query<{ name: string; value: string }>(
    'select name, current_setting(name) as value from unnest($1) as name',
    ['fsync', 'synchronous_commit', 'synchronous_standby_names'],
  );
  const settings = new Map(rows.map(({ name, value }) => [name, value]));
  const warnings = ['fsync', 'synchronous_commit']
    .filter((name) => settings.get(name) === 'off')
    .map((name) => `${database.name} has ${name} off, so a crash can lose acknowledged changes.`);

  const waitsForStandby =
    settings.get('synchronous_standby_names') !== '' &&
    settings.get('synchronous_commit') !== 'off' &&
    settings.get('synchronous_commit') !== 'local';
  if (!waitsForStandby && (await hasStandbys(database)))
    warnings.push(
      `${database.name} has a standby, but its commits don't wait for one, so a failover can lose acknowledged changes. Set synchronous_standby_names, and keep synchronous_commit on.`,
    );
  return warnings;
}

/** The answer is no for a role that may not see the senders of the write-ahead log. */
async function hasStandbys(database: Database): Promise<boolean> {
  const [maySee] = await database.query(
    `select where has_table_privilege('pg_stat_replication', 'select')
       and has_function_privilege('pg_stat_get_wal_senders()', 'execute')`,
  );
  return maySee !== undefined && (await database.query(selectStandbys)).length > 0;
}
