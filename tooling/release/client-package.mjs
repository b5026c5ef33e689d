// The client's bundle contains what it uses of core, protocol and zod. Its published declarations do too, so that a
// product installs none of the three.
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { root, succeed } from '../workspace/process.mjs';
import { inTemporaryDirectory, write } from './files.mjs';

export const clientDirectory = join(root, 'packages/client');

/** The client's dependencies that its published package contains. */
export const bundledIntoClient = ['@lic/core', '@lic/protocol'];

/**
 * Copies the client's modules, without their source maps. Many of their sources belong to packages that are not
 * installed: a map that contains them is larger than the code, and bundlers warn of a map that lacks them.
 *
 * @param {readonly string[]} modules Relative to the package.
 * @param {string} to
 */
export const copyClientModules = (modules, to) => {
  for (const file of modules) {
    const code = readFileSync(join(clientDirectory, file), 'utf8');
    write(join(to, file), code.replace(/^\/\/# sourceMappingURL=.*/m, ''));
  }
};

/** The entry points begin with this directive. tsup leaves it below the imports, where TypeScript ignores it. */
const disposables = '/// <reference lib="esnext.disposable" preserve="true" />\n';

/**
 * Bundles the declarations that `tsc -b` has written, and writes them for ES modules and for CommonJS.
 *
 * @param {readonly string[]} entries The declarations of the entry points, relative to the package.
 * @param {string} to
 */
export const writeClientDeclarations = (entries, to) =>
  inTemporaryDirectory(async (bundled) => {
    await succeed('tsup', [
      '--no-config',
      '--dts-only',
      '--format=esm',
      '--tsconfig=tooling/client-bundle/tsconfig.declarations.json',
      `--out-dir=${bundled}`,
      ...entries.map((file) => `--entry.${basename(file, '.d.ts')}=${join(clientDirectory, file)}`),
    ]);
    for (const file of readdirSync(bundled)) {
      const text = disposables + readFileSync(join(bundled, file), 'utf8').replace(disposables, '');
      write(join(to, 'dist', file), text.replaceAll("'zod'", "'./zod/index.cjs'"));
      write(join(to, 'dist/cjs', file), text.replaceAll("'zod'", "'../zod/index.cjs'"));
    }
    copyZodDeclarations(join(to, 'dist/zod'));
  });

/**
 * The types of messages are inferred from zod schemas. Zod's declarations are copied unchanged, so that they infer the
 * same types as in `@lic/protocol`. Both kinds of module can import those for CommonJS.
 *
 * @param {string} to
 */
const copyZodDeclarations = (to) => {
  const zod = join(root, 'packages/core/node_modules/zod');
  const isNeeded = (/** @type {string} */ file) => /^(index|v4.(classic|core|locales).+)\.d\.cts$/.test(file);
  for (const file of readdirSync(zod, { recursive: true, encoding: 'utf8' }).filter(isNeeded))
    cpSync(join(zod, file), join(to, file));
};
