import { existsSync, readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { inRepository } from '@lic/support/repository';
import { expect, it } from 'vitest';

/** The static imports of a source file: neither types nor what it loads later. */
function importsOf(path: string): readonly string[] {
  const source = readFileSync(path, 'utf8');
  return [...source.matchAll(/^(?:import|export) (?!type )[^;]*?from '([^']+)';$/gms)].map(([, from = '']) => from);
}

/** The packages that are loaded with a source file. */
function packagesOf(path: string, seen = new Set<string>()): ReadonlySet<string> {
  if (seen.has(path)) return seen;
  seen.add(path);
  for (const from of importsOf(path)) {
    if (from.startsWith('.')) packagesOf(resolve(dirname(path), from), seen);
    else if (from.includes('/src/')) packagesOf(inRepository(from.replace('@lic', 'apps')), seen);
    else seen.add(from);
  }
  return seen;
}

it('loads few modules for a job that has an agent', () => {
  const loaded = ['apps/command/src/main.ts', 'apps/jobs/src/cli/run.ts'].flatMap((file) => [
    ...packagesOf(inRepository(file)),
  ]);
  const packages = new Set(loaded.filter((name) => !name.startsWith('node:') && !existsSync(name)));
  expect([...packages].sort()).toEqual([
    '@commander-js/extra-typings',
    '@lic/interfaces',
    '@lic/runtime',
    '@lic/runtime/internal/async',
    '@lic/runtime/internal/durations',
    '@lic/runtime/internal/files',
    '@lic/runtime/internal/input',
    '@lic/runtime/internal/running-process',
    '@lic/runtime/internal/text',
  ]);
});
