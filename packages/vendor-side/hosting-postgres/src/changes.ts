import type { CustomerChange, Operation } from '@lic/hosting/internal';
import type { Database } from '@lic/postgres';
import { columnOf } from './columns.ts';
import { openStoreEpoch } from './state.ts';

/** What the statement needs of an operation, besides its kind and its items. */
interface Arguments {
  /** The `lastIndex` that the customer must have, and the one that it gets. */
  readonly follows?: number | undefined;
  readonly lastIndex?: number | undefined;
  readonly isInUse?: boolean;
  readonly name?: string;
  readonly newName?: string;
  /** Of a snapshot, or in a file. */
  readonly position?: number;
  readonly term?: number;
  readonly bytes?: Uint8Array;
}

/** An entry, or a chunk of a snapshot, with the token of its change. */
interface Item {
  readonly token: string;
  readonly index: number;
  readonly term: number | undefined;
  readonly data: Uint8Array;
}

/**
 * `made` has the changes that pass all checks, and has updated their customers' rows. `locked` takes those rows in the
 * order of their labels, as a takeover does. If it has waited for one, it checks the newest version of that row.
 */
const checks = `
  given as (
    select * from unnest(
      $1, $2::bigint[], $3, $4::bigint[], $5, $6::bigint[], $7::bigint[], $8::boolean[], $9, $10, $11::bigint[], $12::bigint[], $13
    ) as given (label, epoch, token, hold_ms, kind, follows, last_index, is_in_use, name, new_name, position, term, base64)),
  items as (select * from unnest($14, $15::bigint[], $16::bigint[], $17) as items (token, index, term, base64)),
  locked as materialized (
    select given.* from given join lic_hosting_customers as stored using (label, token)
    where given.epoch = ${openStoreEpoch} and (follows is null or follows = stored.last_index)
      and (kind <> 'appendFile'
        or position = (select size from lic_hosting_files where label = given.label and name = given.name))
    order by stored.label for no key update of stored),
  made as (
    update lic_hosting_customers as stored set
      hold_ms = coalesce(locked.hold_ms, stored.hold_ms),
      last_index = coalesce(locked.last_index, stored.last_index),
      is_in_use = coalesce(locked.is_in_use, stored.is_in_use),
      token = case when kind = 'release' then null else stored.token end,
      owner = case when kind = 'release' then null else owner end,
      handed_at = case when kind = 'release' then clock_timestamp() else handed_at end
    from locked where stored.label = locked.label
    returning locked.*)`;

/** SQL that removes those rows of a table that belong to a customer in `made`, and meet a condition. */
function remove(table: string, condition = 'true'): string {
  return `delete from ${table} as stored using made where stored.label = made.label and ${condition}`;
}

/** SQL that removes the parts of the file that a column of `made` names. */
function removeParts(nameColumn: 'name' | 'new_name'): string {
  const id = `(select id from lic_hosting_files where label = made.label and name = made.${nameColumn})`;
  return remove('lic_hosting_file_parts', `stored.file = ${id}`);
}

/**
 * SQL that stores the entries of the changes in `made`. It overwrites those that a cut replaces, and any beyond
 * `last_index`, which are left over if a removal has waited for an append that it could not see yet.
 */
const putEntries = `insert into lic_hosting_entries
  select label, index, items.term, decode(items.base64, 'base64') from made join items using (token)
  on conflict (label, index) do update set term = excluded.term, data = excluded.data`;

/**
 * What each operation does besides `checks`. In these statements, `made` has only the changes of that kind. They all see
 * the tables as they were before, and no two of them touch the same row.
 */
const effects: Readonly<Record<Operation['kind'], readonly string[]>> = {
  found: [`insert into lic_hosting_logs select label, decode(base64, 'base64') from made on conflict do nothing`],
  append: [putEntries],
  compact: [
    `insert into lic_hosting_snapshots
     select label, position, term, array(select decode(base64, 'base64') from items where token = made.token order by index)
     from made
     on conflict (label) do update set index = excluded.index, term = excluded.term, chunks = excluded.chunks`,
    remove('lic_hosting_entries', 'stored.index <= made.position'),
  ],
  cutLog: [putEntries, remove('lic_hosting_entries', 'stored.index > made.last_index')],
  writeDocument: [
    `insert into lic_hosting_documents select label, name, decode(base64, 'base64') from made
     on conflict (label, name) do update set contents = excluded.contents`,
  ],
  createFile: [
    'insert into lic_hosting_files select label, name from made on conflict (label, name) do update set id = excluded.id, size = 0',
    removeParts('name'),
  ],
  appendFile: [
    `insert into lic_hosting_file_parts
     select label, id, position, decode(base64, 'base64') from made join lic_hosting_files using (label, name)
     where base64 <> ''`,
    `update lic_hosting_files as stored set size = position + length(decode(base64, 'base64'))
     from made where stored.label = made.label and stored.name = made.name`,
  ],
  renameFile: [
    `insert into lic_hosting_files
     select label, new_name, id, size from made join lic_hosting_files using (label, name) where name <> new_name
     on conflict (label, name) do update set id = excluded.id, size = excluded.size`,
    remove('lic_hosting_files', 'stored.name = made.name and made.name <> new_name'),
    `${removeParts('new_name')}
       and exists (select from lic_hosting_files where label = made.label and name = made.name and name <> new_name)`,
  ],
  removeFile: [remove('lic_hosting_files', 'stored.name = made.name'), removeParts('name')],
  erase: ['logs', 'snapshots', 'entries', 'documents', 'files', 'file_parts'].map((name) =>
    remove(`lic_hosting_${name}`),
  ),
  release: [],
};

/** Makes changes in one statement, and returns for each whether it was made. */
export async function writeChanges(database: Database, changes: readonly CustomerChange[]): Promise<boolean[]> {
  const changeKeys = ['label', 'epoch', 'token', 'holdMs'] as const;
  const argumentKeys = ['follows', 'lastIndex', 'isInUse', 'name', 'newName', 'position', 'term', 'bytes'] as const;
  const itemKeys = ['token', 'index', 'term', 'data'] as const;
  const allArguments = changes.map(({ operation }) => argumentsOf(operation));
  const items = changes.flatMap(itemsOf);

  const rows = await database.write<{ token: string }>(
    statementFor(new Set(changes.map(({ operation }) => operation.kind))),
    ...changeKeys.map((key) => columnOf(changes, (change) => change[key])),
    columnOf(changes, ({ operation }) => operation.kind),
    ...argumentKeys.map((key) => columnOf(allArguments, (given) => given[key])),
    ...itemKeys.map((key) => columnOf(items, (item) => item[key])),
  );
  const made = new Set(rows.map(({ token }) => token));
  return changes.map(({ token }) => made.has(token));
}

/** The statement has only the effects that a batch needs, since behind a pooler the server plans it each time. */
function statementFor(kinds: ReadonlySet<Operation['kind']>): string {
  const steps = [...kinds]
    .sort()
    .flatMap((kind) =>
      effects[kind].map(
        (effect, at) => `${kind}_${at} as (with made as (select * from made where kind = '${kind}') ${effect})`,
      ),
    );
  return `with ${[checks, ...steps].join(',\n')} select token from made`;
}

function argumentsOf(operation: Operation): Arguments {
  switch (operation.kind) {
    case 'found':
      return { bytes: operation.record };
    case 'append': {
      const [first] = operation.entries;
      return { follows: first && first.index - 1, lastIndex: operation.entries.at(-1)?.index };
    }
    case 'compact':
      return { position: operation.snapshot.index, term: operation.snapshot.term };
    case 'writeDocument':
      return { name: operation.name, bytes: operation.contents };
    case 'renameFile':
      return { name: operation.from, newName: operation.to };
    case 'erase':
      return { lastIndex: 0 };
    case 'cutLog':
      return { lastIndex: operation.lastIndex + operation.entries.length };
    case 'createFile':
    case 'appendFile':
    case 'removeFile':
    case 'release':
      return operation;
  }
}

function itemsOf({ token, operation }: CustomerChange): Item[] {
  if (operation.kind === 'append' || operation.kind === 'cutLog')
    return operation.entries.map(({ index, term, data }) => ({ token, index, term, data }));
  if (operation.kind !== 'compact') return [];
  return operation.snapshot.chunks.map((data, index) => ({ token, index, term: undefined, data }));
}
