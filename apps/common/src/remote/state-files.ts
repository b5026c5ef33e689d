import { readdir, readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type * as z from 'zod';

/** The directory in which `lic login` keeps the user's files of one kind. */
export const stateDirectory = (kind: string): string =>
  join(process.env['XDG_STATE_HOME'] || join(homedir(), '.local', 'state'), 'lic', kind);

/** Skips what it can't read: commands that need no sign-in must work without a home directory. */
export async function readStateFiles<Saved extends object>(
  kind: string,
  schema: z.ZodType<Saved>,
): Promise<readonly (Saved & { readonly path: string })[]> {
  const read = async (path: string) => [{ ...schema.parse(JSON.parse(await readFile(path, 'utf8'))), path }];
  try {
    const directory = stateDirectory(kind);
    const names = (await readdir(directory)).filter((name) => name.endsWith('.json'));
    return (await Promise.all(names.map((name) => read(join(directory, name)).catch(() => [])))).flat();
  } catch {
    return [];
  }
}
