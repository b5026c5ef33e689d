import { endOf, type StoredItem, summarizeLog } from '@lic/hosting/internal';
import type { Database } from '@lic/postgres';
import { columnOf } from '../columns.ts';

type Items<Kind> = readonly Extract<StoredItem, { readonly kind: Kind }>[];

/** The tables with the customers' logs, documents and usage records. */
export const dataTables = ['logs', 'snapshots', 'entries', 'documents', 'files', 'file_parts'].map(
  (name) => `lic_hosting_${name}`,
);

/** Removes all data, in the caller's transaction. A process that still has a customer finds that it was deposed. */
export async function clearTables(database: Database): Promise<void> {
  for (const table of dataTables) await database.query(`delete from ${table}`);
  await database.query(
    'update lic_hosting_customers set term = term + 1, token = null, owner = null, is_in_use = false, last_index = 0',
  );
  await database.query('update lic_hosting set ledger_version = 0');
}

/** Adds items, in the caller's transaction. */
export async function importItems(database: Database, items: readonly StoredItem[]): Promise<void> {
  const logs = items.filter((item) => item.kind === 'log');
  const documents = items.filter((item) => item.kind === 'document');
  const pieces = items.filter((item) => item.kind === 'usage');
  if (logs.length > 0) {
    await insertCustomers(database, logs);
    await insertLogs(database, logs);
  }
  if (documents.length > 0) await insertDocuments(database, documents);
  if (pieces.length > 0) await insertPieces(database, pieces);
}

/** A customer with sessions is in use, so that some process frees its seats even if no client comes back. */
async function insertCustomers(database: Database, logs: Items<'log'>): Promise<void> {
  const summaries = await Promise.all(logs.map(({ contents }) => summarizeLog(contents)));
  await database.query(
    `insert into lic_hosting_customers (label, term, taken_at, handed_at, is_in_use, last_index)
     select label, 1, clock_timestamp(), clock_timestamp(), is_in_use, last_index
     from unnest($1, $2::boolean[], $3::bigint[]) as given (label, is_in_use, last_index)
     on conflict (label) do update set
       handed_at = excluded.handed_at, is_in_use = excluded.is_in_use, last_index = excluded.last_index`,
    columnOf(logs, ({ label }) => label),
    columnOf(summaries, ({ mayHaveSessions }) => mayHaveSessions),
    columnOf(logs, ({ contents }) => endOf(contents).index),
  );
  await database.query(
    'update lic_hosting set ledger_version = $1::integer where ledger_version < $1::integer',
    String(Math.max(...summaries.map(({ ledgerVersion }) => ledgerVersion))),
  );
}

async function insertLogs(database: Database, logs: Items<'log'>): Promise<void> {
  await database.query(
    `insert into lic_hosting_logs select label, decode(base64, 'base64') from unnest($1, $2) as given (label, base64)`,
    columnOf(logs, ({ label }) => label),
    columnOf(logs, ({ record }) => record),
  );

  const snapshots = logs.flatMap(({ label, contents: { snapshot } }) => (snapshot ? [{ label, ...snapshot }] : []));
  const chunks = snapshots.flatMap(({ label, chunks: all }) => all.map((data) => ({ label, data })));
  await database.query(
    `with chunks as (select * from unnest($4, $5) with ordinality as listed (label, base64, number))
     insert into lic_hosting_snapshots
     select label, index, term, array(select decode(base64, 'base64') from chunks where label = given.label order by number)
     from unnest($1, $2::bigint[], $3::bigint[]) as given (label, index, term)`,
    ...(['label', 'index', 'term'] as const).map((key) => columnOf(snapshots, (snapshot) => snapshot[key])),
    ...(['label', 'data'] as const).map((key) => columnOf(chunks, (chunk) => chunk[key])),
  );

  const entries = logs.flatMap(({ label, contents }) => contents.entries.map((entry) => ({ label, ...entry })));
  await database.query(
    `insert into lic_hosting_entries select label, index, term, decode(base64, 'base64')
     from unnest($1, $2::bigint[], $3::bigint[], $4) as given (label, index, term, base64)`,
    ...(['label', 'index', 'term', 'data'] as const).map((key) => columnOf(entries, (entry) => entry[key])),
  );
}

async function insertDocuments(database: Database, documents: Items<'document'>): Promise<void> {
  await database.query(
    `insert into lic_hosting_documents select label, name, decode(base64, 'base64')
     from unnest($1, $2, $3) as given (label, name, base64)`,
    columnOf(documents, ({ label }) => label ?? ''),
    columnOf(documents, ({ name }) => name),
    columnOf(documents, ({ contents }) => contents),
  );
}

async function insertPieces(database: Database, pieces: Items<'usage'>): Promise<void> {
  await database.query(
    `with
       given as (
         select label, name, position, decode(base64, 'base64') as bytes
         from unnest($1, $2, $3::bigint[], $4) as listed (label, name, position, base64)),
       named as (
         insert into lic_hosting_files (label, name, size)
         select label, name, max(position + length(bytes)) from given group by label, name
         on conflict (label, name) do update set size = excluded.size
         returning label, name, id)
     insert into lic_hosting_file_parts
     select label, id, position, bytes from given join named using (label, name) where length(bytes) > 0`,
    ...(['label', 'name', 'position', 'bytes'] as const).map((key) => columnOf(pieces, (piece) => piece[key])),
  );
}
