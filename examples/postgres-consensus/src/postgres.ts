import { LicError, type LogEntry } from '@lic/interfaces';
import postgres from 'postgres';
import { openConnections } from './connections.ts';
import { causesOf, type Database, firstLease, type Lease, type Snapshot } from './database.ts';

const pageEntriesMax = 1_000;

/** The SQLSTATEs of a failed login, an unknown database or schema, and a missing permission. */
const refusals = /^(28...|3D000|3F000|42501)$/;

type PageRow = { lease: Lease; termId: string | null } & (LogEntry | { index: null });

/** The log in PostgreSQL. All tables but `lic_log` have one row. A call that outlives `timeoutMs` rejects. */
export function openPostgres(url: string, timeoutMs = 15_000): Database {
  const { run: sql, close } = openConnections(url, timeoutMs);
  let hasTables = false;
  const ensureTables = async (): Promise<void> => {
    if (hasTables) return;
    // Even `if not exists` needs the right to create tables. The lock lets several servers run this simultaneously.
    await sql`do $$ begin
      if (select count(*) from pg_tables where schemaname = current_schema()
          and tablename in ('lic_triad', 'lic_lease', 'lic_snapshot', 'lic_log')) = 4 then return; end if;
      perform pg_advisory_xact_lock(hashtext('lic_triad'));
      create table if not exists lic_triad (id int primary key, record bytea not null);
      create table if not exists lic_lease (id int primary key, lease jsonb not null);
      create table if not exists lic_snapshot (id int primary key, head jsonb not null, state bytea not null);
      create table if not exists lic_log (
        index bigint primary key, term int not null, kind text not null, data bytea not null, unique (kind, index));
    end $$`;
    await sql`
      insert into lic_lease select 1, ${JSON.stringify(firstLease)}::jsonb
      where not exists (select from lic_lease) on conflict do nothing`;
    hasTables = true;
  };

  return {
    async join(proposal) {
      try {
        await ensureTables();
        const [row] = await sql<{ record: Uint8Array }>`
          insert into lic_triad values (1, ${proposal})
          on conflict (id) do update set record = lic_triad.record returning record`;
        if (row === undefined) throw new Error('the table lic_triad has no record');
        return row.record;
      } catch (error) {
        for (const cause of causesOf(error))
          if (cause instanceof postgres.PostgresError && refusals.test(cause.code))
            throw new LicError('CONSENSUS_REFUSED', `PostgreSQL refuses this server: ${cause.message}.`);
        throw error;
      }
    },

    async read(afterIndex) {
      await ensureTables();
      const rows = await sql<PageRow>`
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
      const heads = entries.map(({ index, term, kind }) => ({ index, term, kind }));
      const rows = await sql`
        with swapped as (
          update lic_lease set lease = ${JSON.stringify(lease)}::jsonb
          where lease->>'stamp' in (${expectedStamp}, ${lease.stamp}) returning id
        ), appended as (
          insert into lic_log select entry.* from swapped, rows from (
            jsonb_to_recordset(${JSON.stringify(heads)}::jsonb) as (index bigint, term int, kind text),
            unnest(${entries.map(({ data }) => data)})) entry
          on conflict do nothing
        )
        select id from swapped`;
      return rows.length === 1;
    },

    async save({ state, ...head }, compactIndex) {
      await sql`
        with saved as (
          insert into lic_snapshot select 1, ${JSON.stringify(head)}::jsonb, ${state} from lic_lease
          where lease->>'termId' = ${head.termId} and (lease->'index')::bigint >= ${head.index}
          on conflict (id) do update set head = excluded.head, state = excluded.state
          where lic_snapshot.head->'index' < excluded.head->'index' returning id
        )
        delete from lic_log using saved where index <= ${compactIndex} and kind <> 'noop'`;
    },

    async load() {
      const [row] = await sql<{ head: Omit<Snapshot, 'state'>; state: Uint8Array }>`
        select head, state from lic_snapshot`;
      if (row === undefined) throw new Error('the log has a gap, and there is no snapshot');
      return { ...row.head, state: row.state };
    },

    close,
  };
}
