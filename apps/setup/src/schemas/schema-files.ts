import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import type { SchemaKind } from '@lic/common/src/files/schema-kinds.ts';

/** Where the Debian package and the RPM install the schemas. */
const installedDirectory = '/usr/share/lic/schemas';

/**
 * The schema of a file, as its comment names it. A package keeps the schema of its own configurations up to date. Any
 * other file may be edited on another machine, so its schema is beside it, under a name that no other program uses.
 */
function schemaLocation(kind: SchemaKind, file: string): string {
  const name = `${kind}.schema.json`;
  const installed = join(installedDirectory, name);
  return resolve(file).startsWith('/etc/lic/') && existsSync(installed) ? installed : `./lic-${name}`;
}

/** The first line of a YAML file, which leads editors to its schema. Unlike a key, every release ignores it. */
export function schemaComment(kind: SchemaKind, file: string): string {
  return `# yaml-language-server: $schema=${schemaLocation(kind, file)}\n`;
}

/** Writes the schema that the {@link schemaComment} of this file names, unless a package has installed it. */
export async function writeSchemaFor(kind: SchemaKind, file: string): Promise<void> {
  const location = schemaLocation(kind, file);
  if (!location.startsWith('./')) return;
  const { jsonSchemaText } = await import('./json-schemas.ts');
  await replaceFile(join(dirname(file), location), await jsonSchemaText(kind));
}

/** Gives a new file its schema. Only a file that is named as YAML can have the comment, so any other stays as it is. */
export async function addSchemaTo(kind: SchemaKind, file: string): Promise<void> {
  if (!/\.ya?ml$/i.test(file)) return;
  await writeSchemaFor(kind, file);
  await writeFile(file, schemaComment(kind, file) + (await readFile(file, 'utf8')));
}
