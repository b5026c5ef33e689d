import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import type { Plugin } from 'vitest/config';

const sourceFile = /\.tsx?$/;
const packageName = /^[#@a-z][^:]*$/;

/** The nearest directory with a `package.json`. All of its files resolve a package's name in the same way. */
function packageOf(directory: string): string {
  const parent = dirname(directory);
  return parent === directory || existsSync(join(directory, 'package.json')) ? directory : packageOf(parent);
}

/**
 * Resolves and reads our sources in the main thread, and leaves all else to Vite. Its resolver takes a round trip to
 * another thread for each import, and has no cache unless it watches files.
 */
export function quickResolution(): Plugin {
  const resolvedNames = new Map<string, { id: string } | null>();
  return {
    name: 'lic:quick-resolution',
    enforce: 'pre',
    async resolveId(specifier, importer) {
      if (importer === undefined) return null;
      if (specifier.startsWith('.') && sourceFile.test(specifier)) {
        // Vite's ids have forward slashes, also on Windows.
        const path = join(dirname(importer), specifier).replaceAll(sep, '/');
        return existsSync(path) ? path : null;
      }
      if (!packageName.test(specifier)) return null;
      const key = JSON.stringify([this.environment.name, packageOf(dirname(importer)), specifier]);
      if (!resolvedNames.has(key)) resolvedNames.set(key, await this.resolve(specifier, importer));
      return resolvedNames.get(key);
    },
    load: (id) => (sourceFile.test(id) && existsSync(id) ? readFileSync(id, 'utf8') : null),
  };
}
