// Bundles the program of the thread in which a server parses policies.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';

/** The program's module, relative to `@lic/server-app`. */
export const reviewProgramEntry = 'src/admin/policy/review-program.ts';

/**
 * The entry of esbuild's `define` that puts the program into a build of `@lic/server-app`.
 *
 * @param {string} directory That package's directory.
 */
export const reviewProgramDefinition = (directory) => {
  const licenses = ['yaml', 'zod'].map((name) => {
    const license = readFileSync(join(directory, '../core/node_modules', name, 'LICENSE'), 'utf8');
    return `/* Contains the package ${name}.\n${license}*/`;
  });
  const { outputFiles } = buildSync({
    absWorkingDir: directory,
    entryPoints: [reviewProgramEntry],
    bundle: true,
    write: false,
    minify: true,
    platform: 'node',
    format: 'cjs',
    target: 'node20',
    conditions: ['@lic/source', 'module'],
    banner: { js: licenses.join('\n') },
    logLevel: 'error',
  });
  return { LIC_REVIEW_PROGRAM: JSON.stringify(outputFiles.map(({ text }) => text).join('')) };
};
