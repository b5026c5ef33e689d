import { bareSchema, keysOf } from '@lic/common/src/config/config-issues.ts';
import { stringify } from 'yaml';
import * as z from 'zod';

/** The reference of all keys of a configuration, as a table in Markdown. Keys within an object have rows of their own. */
export function keyTable(schema: z.ZodType): string {
  return ['| key | type | default | meaning |', '|---|---|---|---|', ...rowsOf(schema, '')].join('\n');
}

function rowsOf(schema: z.ZodType, prefix: string): readonly string[] {
  return Object.entries(keysOf(schema)).flatMap(([key, value]) => {
    if (value.description === undefined) return [];
    const cells = [`\`${prefix}${key}\``, typeOf(value), defaultOf(value), value.description];
    return [`| ${cells.join(' | ')} |`, ...rowsOf(value, `${prefix}${key}.`)];
  });
}

function typeOf(schema: z.ZodType): string {
  const named = schema.meta()?.['type'];
  if (typeof named === 'string') return named;
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault)
    return typeOf(schema.unwrap() as z.ZodType);
  const bare = bareSchema(schema);
  if (bare instanceof z.ZodEnum) return bare.options.map((option) => `\`${option}\``).join(', ');
  if (bare instanceof z.ZodBoolean) return '`true`, `false`';
  if (bare instanceof z.ZodNumber) return bare.format === 'safeint' ? 'whole number' : 'number';
  if (bare instanceof z.ZodArray) return 'list';
  return bare instanceof z.ZodObject ? 'object' : 'text';
}

function defaultOf(schema: z.ZodType): string {
  const named = schema.meta()?.['default'];
  if (typeof named === 'string') return named;
  if (schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault) {
    const value = schema.def.defaultValue;
    return `\`${stringify(value, { collectionStyle: 'flow', flowCollectionPadding: false }).trim()}\``;
  }
  return schema instanceof z.ZodOptional ? 'none' : 'required';
}
