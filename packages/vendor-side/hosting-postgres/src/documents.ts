import type { DocumentKey } from '@lic/hosting/internal';
import type { Database } from '@lic/postgres';
import { isWritable } from './state.ts';

const isDocument = 'label = $1 and name = $2';
const mayWrite = `exists (select from lic_hosting where ${isWritable})`;

export async function readDocument(database: Database, key: DocumentKey): Promise<Uint8Array | undefined> {
  const [row] = await database.read<{ contents: Uint8Array }>(
    `select contents from lic_hosting_documents where ${isDocument}`,
    key.label ?? '',
    key.name,
  );
  return row && new Uint8Array(row.contents);
}

/** Replaces a document if it has the expected contents. Undefined stands for a document that does not exist. */
export async function swapDocument(
  database: Database,
  key: DocumentKey,
  { expected, contents }: Record<'expected' | 'contents', Uint8Array | undefined>,
): Promise<boolean> {
  const isWritten = async (text: string, ...bytes: readonly Uint8Array[]): Promise<boolean> => {
    const rows = await database.write(`${text} returning name`, key.label ?? '', key.name, ...bytes);
    return rows.length > 0;
  };
  if (expected === undefined) {
    if (contents === undefined) return (await readDocument(database, key)) === undefined;
    const insert = `insert into lic_hosting_documents select $1, $2, $3 where ${mayWrite} on conflict do nothing`;
    return isWritten(insert, contents);
  }
  const isExpected = `${isDocument} and contents = $3 and ${mayWrite}`;
  if (contents === undefined) return isWritten(`delete from lic_hosting_documents where ${isExpected}`, expected);
  return isWritten(`update lic_hosting_documents set contents = $4 where ${isExpected}`, expected, contents);
}
