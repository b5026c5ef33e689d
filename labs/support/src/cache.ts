// The tests' access to tooling/ci/cache.mjs. That code runs before any package is installed, so it is part of none.
import { existsSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { inRepository } from './repository.ts';

/** Gets an empty directory, and must reject if it fails. */
type Fill = (directory: string) => Promise<unknown>;

interface Modules {
  readonly cache: {
    entryPath(name: string, inputs: readonly string[]): string;
    ensureEntry(path: string, fill: Fill): Promise<string>;
  };
  readonly tools: { toolNamed(name: string): { readonly prefix: string } };
}

function load<Name extends keyof Modules>(name: Name): Modules[Name] {
  const path = inRepository(`tooling/ci/${name}.mjs`);
  return createRequire(path)(path) as Modules[Name];
}

/** A path in a tool of tooling/ci/tools.mjs. It exists if the tool is installed. Throws for an unknown name. */
export function inTool(name: string, ...path: readonly string[]): string {
  const { prefix } = load('tools').toolNamed(name);
  // With the real path, a test keeps its version if another checkout installs a newer one.
  return join(existsSync(prefix) ? realpathSync(prefix) : prefix, ...path);
}

/**
 * Resolves to a directory in the cache of all checkouts, and fills it unless that has been done.
 *
 * @param inputs Everything that determines the files.
 */
export function cached(name: string, inputs: readonly string[], fill: Fill): Promise<string> {
  const cache = load('cache');
  return cache.ensureEntry(cache.entryPath(name, inputs), fill);
}
