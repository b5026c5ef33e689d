import { configSchema } from '@lic/common/src/config/config-keys.ts';
import type { SchemaKind } from '@lic/common/src/files/schema-kinds.ts';
import { licenseLimits, licenseServerSchema, termsSchema } from '@lic/core/internal';
import { policyFileSchema } from '@lic/core/internal/policy-text';
import * as z from 'zod';
import { catalogMeanings, type Meanings, termsMeanings } from './key-meanings.ts';

type JsonSchema = z.core.JSONSchema.BaseSchema;

interface Source {
  readonly title: string;
  readonly schema: z.ZodType;
  /** For a schema whose own descriptions say only what is expected. */
  readonly meanings?: Meanings;
}

/** The JSON Schema of a kind of file, as the text of a file. It uses draft 7, which all editors support. */
export async function jsonSchemaText(kind: SchemaKind): Promise<string> {
  const { title, schema, meanings } = await sourceOf(kind);
  const json = z.toJSONSchema(schema, { io: 'input', target: 'draft-7', metadata: new EditorMetadata() });
  if (meanings !== undefined) explain(json, meanings, '');
  const location = { type: 'string', description: 'The location of this schema, for editors. lic ignores it.' };
  const { $schema, properties, ...others } = json;
  return `${JSON.stringify({ $schema, title, ...others, properties: { $schema: location, ...properties } }, null, 2)}\n`;
}

async function sourceOf(kind: SchemaKind): Promise<Source> {
  switch (kind) {
    case 'config':
      return { title: 'lic server configuration', schema: configSchema() };
    case 'policy':
      return { title: 'lic policy', schema: policyFileSchema() };
    case 'terms':
      return { title: 'lic license terms', schema: writtenTermsSchema(), meanings: termsMeanings };
    case 'catalog': {
      const { catalogSchema } = await import('@lic/vendor/internal');
      return { title: 'lic product catalog', schema: catalogSchema, meanings: catalogMeanings };
    }
  }
}

/** `lic triad` fills in the addresses and keys of servers. */
function writtenTermsSchema(): z.ZodType {
  const server = licenseServerSchema.partial({ address: true, key: true });
  return termsSchema.extend({ servers: z.array(server).max(licenseLimits.serversMax) });
}

/** In a configuration's metadata, `type` and `default` are prose for the manual, and descriptions have links into it. */
class EditorMetadata extends z.core.$ZodRegistry<Record<string, unknown>> {
  override get(schema: z.core.$ZodType): Record<string, unknown> {
    const { type, default: byDefault, description, ...keywords } = z.globalRegistry.get(schema) ?? {};
    const isUnstated = typeof byDefault === 'string' && !/\bdefault\b/i.test(description ?? '');
    const text = isUnstated ? `${description} Default: ${byDefault}.` : description;
    return {
      ...keywords,
      ...(type === 'addresses' && { items: { type: 'string', pattern: '^[a-z][a-z0-9+.-]*://\\S+$' } }),
      ...(text !== undefined && { description: text.replaceAll(/\[([^[\]]+)\]\(.*?\)/g, '$1') }),
    };
  }
}

/** Puts the meaning of each key before what is expected of it. */
function explain(schema: JsonSchema, meanings: Meanings, path: string): void {
  for (const [key, value] of Object.entries(schema.properties ?? {})) {
    if (typeof value === 'boolean') continue;
    const expected = value.description === undefined ? [] : [`Expected: ${value.description}.`];
    value.description = [meanings[`${path}${key}`] ?? [], expected].flat().join(' ');
    explain(value, meanings, `${path}${key}.`);
  }
  for (const member of [schema.items, schema.additionalProperties].flat())
    if (typeof member === 'object') explain(member, meanings, path);
}
