import type { StoreEpoch } from '@lic/hosting/internal';
import type { Database } from '@lic/postgres';
import { openStoreEpoch } from './state.ts';

/** Joins the parts from the one that has the first byte, up to the end of the range. */
const readText = `
  select substring(string_agg(bytes, '' order by position) from ($3::bigint - min(position) + 1)::integer for $4::integer) as bytes
  from lic_hosting_files as named, lateral (
    select position, bytes from lic_hosting_file_parts
    where label = $1 and file = named.id and position < $3::bigint + $4::integer and position >= (
      select max(position) from lic_hosting_file_parts where label = $1 and file = named.id and position <= $3::bigint)
  ) as parts
  where label = $1 and name = $2`;

/** The lock makes a takeover wait, so the next owner never lists a file that is about to be removed. */
const pruneText = `
  with released as materialized (
    select label from lic_hosting_customers
    where label = $1 and token is null and $3::bigint = ${openStoreEpoch} for no key update),
  removed as (
    delete from lic_hosting_files as stored using released
    where stored.label = released.label and name = any ($2) returning id),
  parts as (delete from lic_hosting_file_parts where label = $1 and file in (select id from removed))
  select id from removed`;

interface FileRange {
  readonly label: string;
  readonly name: string;
  readonly position: number;
  readonly length: number;
}

/** Reads a range of a usage file. The result is shorter at the file's end, and empty if there is no such file. */
export async function readFileRange(database: Database, range: FileRange): Promise<Uint8Array> {
  const { label, name, position, length } = range;
  const [row] = await database.read<{ bytes: Uint8Array | null }>(
    readText,
    label,
    name,
    String(position),
    String(length),
  );
  return new Uint8Array(row?.bytes ?? []);
}

/** Reads the names of a customer's usage files that are not empty. */
export async function listFiles(database: Database, label: string): Promise<string[]> {
  const text = 'select name from lic_hosting_files where label = $1 and size > 0';
  return (await database.read<{ name: string }>(text, label)).map(({ name }) => name);
}

/** Removes usage files of a customer that no process has, and returns how many it has removed. */
export async function pruneFiles(
  database: Database,
  { label, names, epoch }: { readonly label: string; readonly names: readonly string[]; readonly epoch: StoreEpoch },
): Promise<number> {
  return (await database.write(pruneText, label, names, String(epoch))).length;
}
