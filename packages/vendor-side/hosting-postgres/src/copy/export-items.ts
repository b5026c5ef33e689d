import type { StoredItem } from '@lic/hosting/internal';
import type { Database } from '@lic/postgres';
import { loadCustomers } from '../customers.ts';

const logsAtOnce = 25;
const documentsAtOnce = 500;
const piecesAtOnce = 50;
/** The many small parts of a usage file are joined into pieces of about this size. */
const pieceBytes = 262_144;

const documentsText = `select 'document' as kind, nullif(label, '') as label, name, contents from lic_hosting_documents
  order by label, name`;

const piecesText = `select 'usage' as kind, label, name, coalesce(start, 0)::float8 as position, coalesce(joined, '') as bytes
  from lic_hosting_files as named left join lateral (
    select min(position) as start, string_agg(bytes, '' order by position) as joined from lic_hosting_file_parts
    where label = named.label and file = named.id group by position / ${pieceBytes}) as pieces on true
  order by label, name, start`;

/** Reads all data, in the caller's transaction, which has one snapshot or has locked the tables. */
export async function* exportItems(database: Database): AsyncGenerator<StoredItem> {
  const logs = { cursor: 'lic_each_log', text: 'select label from lic_hosting_logs order by label', count: logsAtOnce };
  for await (const page of pagesOf<{ label: string }>(database, logs)) {
    const labels = page.map(({ label }) => label);
    for (const { label, record, contents } of await loadCustomers(database, labels))
      if (record !== undefined) yield { kind: 'log', label, record, contents };
  }
  const documents = { cursor: 'lic_each_document', text: documentsText, count: documentsAtOnce };
  const pieces = { cursor: 'lic_each_piece', text: piecesText, count: piecesAtOnce };
  for (const query of [documents, pieces]) for await (const page of pagesOf<StoredItem>(database, query)) yield* page;
}

export async function hasCustomers(database: Database): Promise<boolean> {
  const rows = await database.query(
    `select where exists (select from lic_hosting_logs) or exists (select from lic_hosting_files)
       or exists (select from lic_hosting_documents where label <> '')`,
  );
  return rows.length > 0;
}

async function* pagesOf<Row extends object>(
  database: Database,
  { cursor, text, count }: { readonly cursor: string; readonly text: string; readonly count: number },
): AsyncGenerator<readonly Row[]> {
  await database.query(`declare ${cursor} no scroll cursor for ${text}`);
  for (;;) {
    const rows = await database.query<Row>(`fetch ${count} from ${cursor}`);
    if (rows.length === 0) break;
    yield rows;
  }
  await database.query(`close ${cursor}`);
}
