import { dirname, resolve } from 'node:path';
import type * as z from 'zod';
import { fileKinds } from '../files/file-kinds.ts';
import { readText } from '../files/read-file.ts';
import { parseConfig } from './config-issues.ts';
import { configSchema } from './config-keys.ts';

type Schema = ReturnType<typeof configSchema>;
/** A configuration as written in the file. */
export type ServerConfigFile = z.input<Schema>;
/** A checked configuration: absolute paths, durations in milliseconds, defaults filled in. */
export type ServerConfig = z.output<Schema>;

/** Reads a configuration in YAML or JSON. Throws `CONFIG_INVALID` naming the key, the value and what was expected. */
export async function readServerConfig(path: string): Promise<ServerConfig> {
  return parseServerConfig(await readText(path, fileKinds.configuration), path);
}

/** Validates the text of a configuration. Relative paths in it are resolved against the directory of `path`. */
export function parseServerConfig(text: string, path: string): ServerConfig {
  return parseConfig(
    configSchema((file) => resolve(dirname(path), file)),
    text,
    path,
  );
}
