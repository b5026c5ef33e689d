import type { Database } from '@lic/postgres';

/** Joins the parts from the one that has the first byte, up to the end of the range. */
const readText = `
  select substring(string_agg(bytes, '' order by position) from ($3::bigint - min(position) + 1)::integer for $4::integer) as bytes
  from lic_hosting_files as named, lateral (
    select position, bytes from lic_hosting_file_parts
    where label = $1 and file = named.id and position < $3::bigint + $4::integer and position >= (
      select max(position) from lic_hosting_file_parts where label = $1 and file = named.id and position <= $3::bigint)
  ) as parts
  where label = $1 and name = $2`;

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
