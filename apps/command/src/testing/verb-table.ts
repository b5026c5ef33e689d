import { adminSchema, maySend, rolesFor } from '@lic/protocol/internal';
import { resultSchemaOf } from '@lic/protocol/internal/api';
import * as z from 'zod';

/** A longer result is described only for the first verb that has it. */
const repeatedCharsMax = 100;

/** The reference of all administrative verbs of the protocol, as a table in Markdown. */
export function verbTable(): string {
  const firstWith = new Map<string, string>();
  const rows = adminSchema.shape.request.options.map((schema) => {
    const fields = Object.entries<z.ZodType>(schema.shape).filter(([name]) => name !== 'verb');
    const verb = schema.shape.verb.value;
    const text = resultText(resultSchemaOf(verb));
    const result = firstWith.has(text) ? `as for \`${firstWith.get(text)}\`` : text;
    if (!firstWith.has(text) && text.length > repeatedCharsMax) firstWith.set(text, verb);
    const role = maySend(null, verb) ? 'none' : `\`${rolesFor(verb).join('` or `')}\``;
    return `| \`${schema.shape.verb.value}\` | ${fields.map((field) => fieldText(field, false)).join(', ')} | ${role} | ${schema.description} | ${result} |`;
  });
  return ['| verb | fields | role | what it does | `result` |', '|---|---|---|---|---|', ...rows].join('\n');
}

function resultText(schema: z.core.$ZodType): string {
  if (schema instanceof z.ZodUnion) return schema.options.map(resultText).join('; or ');
  return Object.entries<z.ZodType>((schema as z.ZodObject).shape)
    .map((field) => fieldText(field, true))
    .join(', ');
}

function fieldText([name, schema]: readonly [string, z.ZodType], isResult: boolean): string {
  const text = `\`${name}\`${schema.safeParse(undefined).success ? '?' : ''}`;
  const inner = schema instanceof z.ZodOptional ? (schema.unwrap() as z.ZodType) : schema;
  const row =
    isResult && inner instanceof z.ZodArray && inner.element instanceof z.ZodObject ? inner.element : undefined;
  const rowFields = row && `each with \`${Object.keys(row.shape).join('`, `')}\``;
  const notes = [schema.description ?? inner.description, rowFields].filter((note) => note !== undefined);
  return notes.length === 0 ? text : `${text} (${notes.join('; ')})`;
}
