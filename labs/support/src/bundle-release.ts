import { existsSync } from 'node:fs';
import { copyFile, mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import { execFileAsync } from './children.ts';
import { inRepository } from './repository.ts';

/** What tests import from a release. */
export const libraryPath = inRepository('labs/e2e/src/released/library.ts');

/** Where releases have the script that bundles their command. The first ones have none. */
const bundlerPaths = ['tooling/bundling/bundle-command.mjs', 'tooling/bundle-command.mjs'];

/**
 * Bundles a release's `lic` and `library.ts` with their dependencies, laid out as the package `@lic/server`: a process
 * that reads a few files starts in half of the time of one that reads hundreds.
 *
 * @param tree A checkout of the release, with its dependencies installed.
 * @param directory Where the bundles go.
 */
export async function bundleRelease(tree: string, directory: string): Promise<void> {
  const server = join(tree, 'apps/server');
  await copyFile(libraryPath, join(server, 'src/library.ts'));
  const { version, type } = JSON.parse(await readFile(join(server, 'package.json'), 'utf8'));
  await writeFile(join(directory, 'package.json'), JSON.stringify({ version, type }));
  const bundler = bundlerPaths.find((path) => existsSync(join(tree, path)));
  if (bundler !== undefined) {
    await runOwnBundler(tree, bundler, directory);
    await bundleModules(server, directory, ['src/library.ts']);
  } else {
    await bundleModules(server, directory, ['src/main.ts', 'src/library.ts']);
    await mkdir(join(directory, 'bin'));
    await copyFile(join(server, 'bin/lic.js'), join(directory, 'bin/lic.js'));
  }
}

/** The release's tools are not installed, so its script gets this repository's. */
async function runOwnBundler(tree: string, bundler: string, directory: string): Promise<void> {
  const { resolve } = createRequire(inRepository('tooling/package.json'));
  await mkdir(join(tree, 'tooling/node_modules'), { recursive: true });
  for (const name of ['esbuild', 'cross-spawn'])
    await symlink(dirname(resolve(`${name}/package.json`)), join(tree, 'tooling/node_modules', name), 'junction');
  const script = `import { bundleCommand } from './${bundler}'; await bundleCommand(process.argv[1]);`;
  await execFileAsync(process.execPath, ['--input-type=module', '--eval', script, directory], { cwd: tree });
}

async function bundleModules(server: string, directory: string, entryPoints: string[]): Promise<void> {
  await build({
    absWorkingDir: server,
    entryPoints,
    outdir: join(directory, 'dist'),
    bundle: true,
    splitting: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    conditions: ['@lic/source', 'module'],
    // Some dependencies are CommonJS and call `require` for Node's own modules.
    banner: { js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
    logLevel: 'error',
  });
}
