import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { SchemaKind } from '@lic/common/src/files/schema-kinds.ts';
import { inRepository } from '@lic/support/repository';
import { Ajv, type ValidateFunction } from 'ajv';
import { parse } from 'yaml';

/** Strict about unknown keywords. Formats are only hints, since zod adds a pattern to those that matter. */
const ajv = new Ajv({ validateFormats: false, strictTypes: false, strictTuples: false });
const validators = new Map<string, ValidateFunction>();

export function shippedSchemaPath(kind: SchemaKind): string {
  return inRepository(`apps/server/schemas/${kind}.schema.json`);
}

function errorsBy(schemaPath: string, value: unknown): readonly string[] {
  const text = readFileSync(schemaPath, 'utf8');
  const validate = validators.get(text) ?? ajv.compile(JSON.parse(text) as object);
  validators.set(text, validate);
  // The round trip drops undefined properties, as a file would.
  validate(JSON.parse(JSON.stringify(value)));
  return (validate.errors ?? []).map(({ instancePath, message }) => `${instancePath} ${message}`);
}

/** What a JSON Schema validator finds in a value. */
export function schemaErrors(kind: SchemaKind, value: unknown): readonly string[] {
  return errorsBy(shippedSchemaPath(kind), value);
}

/** What an editor finds in a YAML file, with the schema that its comment names. Throws if there is none. */
export function editorErrors(file: string): readonly string[] {
  const text = readFileSync(file, 'utf8');
  const [, location] = /^# yaml-language-server: \$schema=(.+)\n/.exec(text) ?? [];
  if (location === undefined) throw new Error(`${file} names no schema`);
  return errorsBy(resolve(dirname(file), location), parse(text));
}
