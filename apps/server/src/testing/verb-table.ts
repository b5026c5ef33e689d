import { adminSchema, isPublicVerb, roleFor } from '@lic/protocol';
import * as z from 'zod';

/** The reference of all administrative verbs of the protocol, as a table in Markdown. */
export function verbTable(): string {
  const rows = adminSchema.shape.request.options.map((schema) => {
    const [does = '', result = ''] = (schema.description ?? '').split('. Result: ');
    const fields = Object.entries<z.ZodType>(schema.shape).filter(([name]) => name !== 'verb');
    const role = isPublicVerb(schema.shape.verb.value) ? 'none' : `\`${roleFor(schema.shape.verb.value)}\``;
    return `| \`${schema.shape.verb.value}\` | ${fields.map(fieldText).join(', ')} | ${role} | ${does} | ${result} |`;
  });
  return ['| verb | fields | role | what it does | `result` |', '|---|---|---|---|---|', ...rows].join('\n');
}

function fieldText([name, schema]: readonly [string, z.ZodType]): string {
  const text = `\`${name}\`${schema.safeParse(undefined).success ? '?' : ''}`;
  const inner = schema instanceof z.ZodOptional ? (schema.unwrap() as z.ZodType) : schema;
  const description = schema.description ?? inner.description;
  return description === undefined ? text : `${text} (${description})`;
}
