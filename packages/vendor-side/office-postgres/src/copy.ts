import type { Database } from '@lic/postgres';
import { parseLine, type StoredItem, targetNotEmpty, termsOf } from '@lic/vendor/store';
import { marksFolder } from './marks.ts';
import { createTables, insertLines, keyOf, type Line } from './tables.ts';

/** The size at which an import sends what it has collected. */
const batchBytes = 500_000;

/** Reads all journals and documents, in the caller's transaction. */
export async function* exportTables(database: Database): AsyncGenerator<StoredItem> {
  const journals = 'select journal, json_agg(line order by id) as lines from lic_lines group by journal';
  yield* rowsOf(database, 'lic_each_journal', `${journals} order by journal`);
  const documents = `select concat_ws('/', nullif(folder, ''), name) as document, contents from lic_documents
    where folder <> '${marksFolder}'`;
  yield* rowsOf(database, 'lic_each_document', documents);
}

async function* rowsOf(database: Database, cursor: string, query: string): AsyncGenerator<StoredItem> {
  await database.query(`declare ${cursor} no scroll cursor for ${query}`);
  for (let isLast = false; !isLast; ) {
    const rows = await database.query<StoredItem>(`fetch 200 from ${cursor}`);
    isLast = rows.length === 0;
    yield* rows;
  }
}

/** Creates the tables and fills them, in the caller's transaction. Throws `USAGE` if the database has an office. */
export async function importTables(database: Database, items: AsyncIterable<StoredItem>): Promise<void> {
  const [found] = await database.query(`select where to_regclass('lic_office') is not null`);
  if (found !== undefined) throw targetNotEmpty(database.name, 'an office');
  await createTables(database);
  let [batch, bytes]: [StoredItem[], number] = [[], 0];
  for await (const item of items) {
    batch.push(item);
    bytes += 'document' in item ? item.contents.length : item.lines.reduce((sum, line) => sum + line.length, 0);
    if (bytes < batchBytes) continue;
    await insert(database, batch);
    [batch, bytes] = [[], 0];
  }
  await insert(database, batch);
  // Until the next autovacuum, the planner would otherwise take the tables for small ones. The documents are left out,
  // because they may be few now, and each change adds one.
  await database.query('analyze lic_lines, lic_terms');
}

async function insert(database: Database, items: readonly StoredItem[]): Promise<void> {
  const lines = items.flatMap((item): Line[] =>
    'journal' in item ? item.lines.map((line) => ({ journal: item.journal, line, terms: termsIn(line) })) : [],
  );
  const documents = items.filter((item) => 'document' in item);
  await insertLines(database, lines);
  await database.query(
    `insert into lic_documents select folder, name, decode(contents, 'base64')
     from unnest($1, $2, $3) as given (folder, name, contents) on conflict do nothing`,
    documents.map(({ document }) => keyOf(document)[0]),
    documents.map(({ document }) => keyOf(document)[1]),
    documents.map(({ contents }) => Buffer.from(contents).toString('base64')),
  );
}

/** Any string of a damaged or newer line may be a term. Its key must not become unknown, now or after a repair. */
function termsIn(line: string): readonly string[] {
  try {
    return termsOf(parseLine(line.trim(), 0, ''));
  } catch {
    return line.split('"').filter((text) => /^\w.{0,200}$/.test(text));
  }
}
