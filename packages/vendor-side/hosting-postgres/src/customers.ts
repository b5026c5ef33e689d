import type { CustomerMark, CustomerRow, LoadedCustomer, Takeover } from '@lic/hosting/internal';
import type { Database } from '@lic/postgres';
import { columnOf, fromBase64 } from './columns.ts';
import { msSince, openStoreEpoch } from './state.ts';

const labelsAtOnce = 1000;

const markColumns = 'label, term::float8, token, last_index::float8 as "lastIndex"';
const withOwners = 'lic_hosting_customers as customer left join lic_hosting_processes on id = owner';
/** `greatest` ignores the null of a customer without an owner. */
const silentMs = msSince('greatest(handed_at, confirmed_at)');

export async function describeCustomers(database: Database, labels: readonly string[]): Promise<CustomerRow[]> {
  const rows = await database.read<CustomerRow>(
    `select ${markColumns}, owner, ${silentMs} as "silentMs", ${msSince('taken_at')} as "takenAgoMs", contests,
       is_in_use as "isInUse", (select label from lic_hosting_logs where label = customer.label) is not null as "hasLog"
     from ${withOwners} where label = any ($1)`,
    labels,
  );
  return [...rows];
}

/** Those that have waited longest come first. */
export async function findOrphans(database: Database, holdMsMax: number, countMax: number): Promise<string[]> {
  const rows = await database.read<{ label: string }>(
    `select label from ${withOwners} where is_in_use and hold_ms <= $1::float8 and ${silentMs} > hold_ms
     order by greatest(handed_at, confirmed_at), label limit $2::bigint`,
    String(holdMsMax),
    String(countMax),
  );
  return rows.map(({ label }) => label);
}

/** All statements lock customers in the order of their labels, so that no two wait for each other. */
const takeText = `
  insert into lic_hosting_customers as stored (label, term, token, owner, contests, taken_at, handed_at, is_in_use)
  select label, expected_term + 1, token, owner, contests, clock_timestamp(), clock_timestamp(), true
  from unnest($1, $2::bigint[], $3::bigint[], $4, $5, $6::integer[]) as given (label, epoch, expected_term, token, owner, contests)
  where epoch = ${openStoreEpoch}
    and expected_term = coalesce((select term from lic_hosting_customers where label = given.label), 0)
  order by label collate "C"
  on conflict (label) do update set
    term = excluded.term, token = excluded.token, owner = excluded.owner, contests = excluded.contests,
    taken_at = clock_timestamp(), handed_at = clock_timestamp(), is_in_use = true
  where stored.term = excluded.term - 1
  returning label`;

export async function takeCustomers(database: Database, takeovers: readonly Takeover[]): Promise<boolean[]> {
  const keys = ['label', 'epoch', 'expectedTerm', 'token', 'owner', 'contests'] as const;
  const columns = keys.map((key) => columnOf(takeovers, (takeover) => takeover[key]));
  const rows = await database.write<{ label: string }>(takeText, ...columns);
  const taken = new Set(rows.map(({ label }) => label));
  return takeovers.map(({ label }) => taken.has(label));
}

/** One statement has one snapshot. Bytes are in Base64. */
const loadText = `select ${markColumns},
    (select encode(record, 'base64') from lic_hosting_logs where label = customer.label) as record,
    (select json_build_object('index', index, 'term', term, 'chunks', array(
        select encode(chunk, 'base64') from unnest(chunks) with ordinality as listed (chunk, number) order by number))
      from lic_hosting_snapshots where label = customer.label) as snapshot,
    (select coalesce(json_agg(json_build_array(index, term, encode(data, 'base64')) order by index), '[]')
      from lic_hosting_entries where label = customer.label and index <= customer.last_index) as entries,
    (select coalesce(json_agg(json_build_array(name, encode(contents, 'base64'))), '[]')
      from lic_hosting_documents where label = customer.label) as documents,
    (select coalesce(json_agg(json_build_array(name, size)), '[]')
      from lic_hosting_files where label = customer.label) as files
  from lic_hosting_customers as customer where label = any ($1)`;

interface LoadedRow extends CustomerMark {
  readonly record: string | null;
  readonly snapshot: { readonly index: number; readonly term: number; readonly chunks: readonly string[] } | null;
  readonly entries: readonly [index: number, term: number, data: string][];
  readonly documents: readonly [name: string, contents: string][];
  readonly files: readonly [name: string, size: number][];
}

export async function loadCustomers(database: Database, labels: readonly string[]): Promise<LoadedCustomer[]> {
  const rows = await database.read<LoadedRow>(loadText, labels);
  return rows.map(({ record, snapshot, entries, documents, files, ...mark }) => ({
    ...mark,
    record: record === null ? undefined : fromBase64(record),
    contents: {
      snapshot: snapshot === null ? undefined : { ...snapshot, chunks: snapshot.chunks.map(fromBase64) },
      entries: entries.map(([index, term, data]) => ({ index, term, kind: 'command', data: fromBase64(data) })),
    },
    documents: new Map(documents.map(([name, contents]) => [name, fromBase64(contents)])),
    files: new Map(files),
  }));
}

/** Reads the labels of all customers that have a log or a document, in pages. */
export async function* customerLabels(database: Database): AsyncGenerator<string> {
  const page = `where label > $1 order by label limit ${labelsAtOnce}`;
  const text = `(select label from lic_hosting_logs ${page})
    union (select distinct label from lic_hosting_documents ${page}) order by label limit ${labelsAtOnce}`;
  for (let last: string | undefined = ''; last !== undefined; ) {
    const rows: { label: string }[] = await database.read(text, last);
    yield* rows.map(({ label }) => label);
    last = rows.at(-1)?.label;
  }
}
