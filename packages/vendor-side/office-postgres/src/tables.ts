import { LicError } from '@lic/interfaces';
import { type Database, whyTooOld } from '@lic/postgres';

export const schemaVersion = 1;

const definitions = [
  // The only row. `restore` is valid only where `stamp` is: see `StampWatch`.
  'create table lic_office (version integer primary key, stamp text, restore jsonb, moved_to text)',
  // `journal` is the customer's name in lower case, or empty for the editions.
  `create table lic_lines (
     journal text collate "C", id bigint generated always as identity, line text not null, primary key (journal, id))`,
  'create table lic_terms (term text collate "C", journal text collate "C", primary key (term, journal))',
  'create index on lic_terms (journal)',
  'create table lic_documents (folder text collate "C", name text collate "C", contents bytea not null, primary key (folder, name))',
  `insert into lic_office (version) values (${schemaVersion})`,
];

/** A line of a journal, with the terms by which it is found. */
export interface Line {
  readonly journal: string;
  readonly line: string;
  readonly terms: readonly string[];
}

/** Creates the tables in the first schema of the search path, in the caller's transaction. Throws `USAGE` if it can't take an office. */
export async function createTables(database: Database): Promise<void> {
  const tooOld = await whyTooOld(database);
  if (tooOld !== undefined) throw new LicError('USAGE', tooOld);
  await database.query(`select pg_advisory_xact_lock(hashtextextended('lic ' || current_schema(), 0))`);
  const [found] = await database.query<{ isTaken: boolean; encoding: string }>(
    `select exists (select from pg_tables where schemaname = current_schema() and tablename = 'lic_office') as "isTaken",
       current_setting('server_encoding') as encoding`,
  );
  if (found?.isTaken) throw new LicError('USAGE', `${database.name} already contains an office.`);
  if (found?.encoding !== 'UTF8') throw new LicError('USAGE', `${database.name} must use the UTF8 encoding.`);
  await Promise.all(definitions.map((definition) => database.query(definition)));
}

/** Appends lines to their journals, in the caller's transaction. */
export async function insertLines(database: Database, lines: readonly Line[]): Promise<void> {
  await database.query(
    `with terms as (insert into lic_terms (term, journal) select * from unnest($3, $4) on conflict do nothing)
     insert into lic_lines (journal, line)
     select journal, line from unnest($1, $2) with ordinality as given (journal, line, number) order by number`,
    lines.map(({ journal }) => journal),
    lines.map(({ line }) => line),
    lines.flatMap(({ terms }) => terms),
    lines.flatMap(({ journal, terms }) => terms.map(() => journal)),
  );
}

/** Replaces or removes a document, in the caller's transaction. */
export async function putDocument(
  database: Database,
  document: string,
  contents: string | Uint8Array | undefined,
): Promise<void> {
  await (contents === undefined
    ? database.query('delete from lic_documents where folder = $1 and name = $2', ...keyOf(document))
    : database.query(
        'insert into lic_documents values ($1, $2, $3) on conflict (folder, name) do update set contents = excluded.contents',
        ...keyOf(document),
        Buffer.from(contents),
      ));
}

/** A document's folder, which is empty at the top, and its name there. */
export function keyOf(document: string): [folder: string, name: string] {
  const slash = document.lastIndexOf('/');
  return [document.slice(0, Math.max(slash, 0)), document.slice(slash + 1)];
}
