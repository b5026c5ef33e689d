import type * as z from 'zod';
import type { CustomerStorage } from '../storage/hosting-storage.ts';

/** Reads a document of JSON. Undefined if it is missing or damaged. Throws the errors of the storage. */
export async function readDocument<Value>(
  storage: Pick<CustomerStorage, 'read'>,
  document: string,
  schema: z.ZodType<Value>,
): Promise<Value | undefined> {
  const bytes = await storage.read(document);
  return bytes === undefined ? undefined : parseDocument(bytes, schema);
}

/** Undefined if the document is damaged. */
export function parseDocument<Value>(bytes: Uint8Array, schema: z.ZodType<Value>): Value | undefined {
  try {
    return schema.parse(JSON.parse(new TextDecoder().decode(bytes)));
  } catch {
    return undefined;
  }
}

/** Replaces a document of JSON. */
export function writeDocument(storage: Pick<CustomerStorage, 'write'>, document: string, value: object): Promise<void> {
  return storage.write(document, new TextEncoder().encode(JSON.stringify(value)));
}
