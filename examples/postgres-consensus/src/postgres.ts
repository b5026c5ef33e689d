import { LicError, type LogEntry } from '@lic/interfaces';
import postgres from 'postgres';
import { type Database, firstLease, type Lease, type Snapshot } from './database.ts';

const pageEntriesMax = 1_000;

/** With an unencoded `@`, `/`, `?` or `#`, a part of the password would count as the host, and so appear in errors. */
const urlPattern = /^postgres(ql)?:\/\/([^@/?#]*@)?[^@]+$/;

/** The SQLSTATEs of a failed login, an unknown database or schema, and a missing permission. */
const refusals = /^(28...|3D000|3F000|42501)$/;

/** All tables but the log have one row. The lock lets several servers run this at once. */
const createTables = `
  select pg_advisory_xact_lock(hashtext('lic_triad'));
  create table if not exists lic_triad (id int primary key, record bytea not null);
  create table if not exists lic_lease (id int primary key, lease jsonb not null);
  create table if not exists lic_snapshot (id int primary key, head jsonb not null, state bytea not null);
  create table if not exists lic_log (
    index bigint primary key, term int not null, kind text not null, data bytea not null, unique (kind, index));
  insert into lic_lease values (1, '${JSON.stringify(firstLease)}') on conflict do nothing`;

type PageRow = { lease: Lease; termId: string | null } & (LogEntry | { index: null });

/** The only file that knows PostgreSQL. Each call is one statement, so a frozen server holds no open transaction. */
export function openPostgres(url: string): Database {
  const sql = connect(url);
  let hasTables = false;
  const ensureTables = async (): Promise<void> => {
    if (!hasTables) await sql.unsafe(createTables).simple();
    hasTables = true;
  };

  return {
    async join(proposal) {
      try {
        await ensureTables();
        const [{ record }] = await sql<[{ record: Uint8Array }]>`
          insert into lic_triad values (1, ${proposal})
          on conflict (id) do update set record = lic_triad.record returning record`;
        return record;
      } catch (error) {
        if (error instanceof postgres.PostgresError && refusals.test(error.code))
          throw new LicError('CONSENSUS_REFUSED', `PostgreSQL refuses this server: ${error.message}.`);
        throw error;
      }
    },

    async read(afterIndex) {
      await ensureTables();
      const rows = await sql<PageRow[]>`
        select lease, page.index::float8, term, kind, data, (
          select convert_from(data, 'UTF8') from lic_log
          where kind = 'noop' and index <= ${afterIndex} order by index desc limit 1) as "termId"
        from lic_lease left join (
          select * from lic_log where index > ${afterIndex} order by index limit ${pageEntriesMax}) page on true
        where id = 1 order by page.index`;
      const entries = rows.filter((row) => row.index !== null);
      return { lease: rows[0]?.lease ?? firstLease, termId: rows[0]?.termId ?? '', entries };
    },

    async swap({ expectedStamp, lease, entries }) {
      const rows = await sql`
        with swapped as (
          update lic_lease set lease = ${JSON.stringify(lease)}::text::jsonb
          where lease->>'stamp' in (${expectedStamp}, ${lease.stamp}) returning id
        ), appended as (
          insert into lic_log select entry.* from swapped, unnest(
            ${entries.map(({ index }) => index)}::bigint[], ${entries.map(({ term }) => term)}::int[],
            ${entries.map(({ kind }) => kind)}::text[], ${entries.map(({ data }) => data)}::bytea[]) entry
          on conflict do nothing
        )
        select id from swapped`;
      return rows.length === 1;
    },

    async save({ state, ...head }, compactIndex) {
      await sql`
        with saved as (
          insert into lic_snapshot select 1, ${JSON.stringify(head)}::text::jsonb, ${state}::bytea from lic_lease
          where lease->>'termId' = ${head.termId} and (lease->'index')::bigint >= ${head.index}
          on conflict (id) do update set head = excluded.head, state = excluded.state
          where lic_snapshot.head->'index' < excluded.head->'index' returning id
        )
        delete from lic_log using saved where index <= ${compactIndex} and kind <> 'noop'`;
    },

    async load() {
      const [row] = await sql<{ head: Omit<Snapshot, 'state'>; state: Uint8Array }[]>`
        select head, state from lic_snapshot`;
      if (row === undefined) throw new Error('the log has a gap, and there is no snapshot');
      return { ...row.head, state: row.state };
    },

    close: () => sql.end({ timeout: 0 }),
  };
}

/** The driver connects when a statement needs it, and so again after a restart of the database. */
function connect(url: string): postgres.Sql {
  if (!URL.canParse(url) || !urlPattern.test(url)) throw invalidUrl();
  try {
    return postgres(url, {
      // The second connection saves snapshots.
      max: 2,
      connect_timeout: 5,
      query_timeout: 15,
      backoff: 0.1,
      onnotice: false,
      // A stand-by that lags would look like a restored log.
      target_session_attrs: 'primary',
      connection: { synchronous_commit: 'on' },
    });
  } catch {
    // The driver's error may quote the password.
    throw invalidUrl();
  }
}

function invalidUrl(): LicError {
  const form = 'postgres://USER:PASSWORD@HOST:PORT/DATABASE, with special characters percent-encoded';
  return new LicError('OPTION_INVALID', `The consensus setting "url" must have the form ${form}.`);
}
