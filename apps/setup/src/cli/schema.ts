import type { SchemaKind } from '@lic/common/src/files/schema-kinds.ts';
import { writeOut } from '@lic/common/src/output/print.ts';
import { jsonSchemaText } from '../schemas/json-schemas.ts';

/** `lic schema KIND`: prints a JSON Schema. */
export async function printSchema(kind: SchemaKind): Promise<number> {
  writeOut(await jsonSchemaText(kind));
  return 0;
}
