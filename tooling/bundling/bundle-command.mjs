// Bundles `lic` and its dependencies into one script. Loading hundreds of modules would dominate a short command's
// time.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { root } from '../workspace/process.mjs';
import { bundleConsole } from './bundle-console.mjs';
import { reviewProgramDefinition } from './bundle-review-program.mjs';

/** The directory of the package `@lic/server`. */
export const serverDirectory = join(root, 'apps/server');

/** The directory of the private package that puts the command together. `@lic/server` ships its bundle. */
export const commandDirectory = join(root, 'apps/command');

/** The module from which the command is bundled. */
export const commandEntry = join(commandDirectory, 'src/main.ts');

/** The script's path in `@lic/server`. `bin/launch.js` runs it. */
export const commandScript = 'dist/command/lic.cjs';

/**
 * Writes the script and its code cache from the sources, unless they are up to date.
 *
 * @param {string} [directory] Where to write. Any directory but the package's also gets a copy of `bin`.
 */
export const bundleCommand = async (directory = serverDirectory) => {
  await bundleConsole();
  const { outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: [commandEntry],
    bundle: true,
    write: false,
    platform: 'node',
    format: 'cjs',
    target: 'node20',
    conditions: ['@lic/source', 'module'],
    // A script from a code cache has no `import()`.
    supported: { 'dynamic-import': false },
    define: {
      ...reviewProgramDefinition(join(root, 'packages/server-app')),
      // Optional native parts of ws.
      'process.env.WS_NO_BUFFER_UTIL': 'true',
      'process.env.WS_NO_UTF_8_VALIDATE': 'true',
    },
    logOverride: { 'empty-import-meta': 'error' },
    logLevel: 'error',
  });
  const code = asAscii(outputFiles.map(({ text }) => text).join(''));
  const hash = createHash('sha256').update(code).digest('hex').slice(0, 16);
  const script = `// ${hash}\n(function (module, require) {'use strict';\n${code}})\n`;
  const path = join(directory, commandScript);
  if (existsSync(path) && readFileSync(path, 'latin1') === script) return;
  rmSync(dirname(path), { recursive: true, force: true });
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, script);
  if (directory !== serverDirectory) cpSync(join(serverDirectory, 'bin'), join(directory, 'bin'), { recursive: true });
  // The first start writes the code cache.
  execFileSync(process.execPath, [join(directory, 'bin/lic.js'), '--version'], {
    env: { ...process.env, NODE_OPTIONS: '' },
  });
};

/**
 * Escapes non-ASCII characters, which esbuild leaves in comments and regular expressions. ASCII source needs no
 * decoding and half the memory.
 *
 * @param {string} code
 */
const asAscii = (code) =>
  code.replaceAll(/[\u0080-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

if (process.argv[1] === fileURLToPath(import.meta.url)) await bundleCommand();
