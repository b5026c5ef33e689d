import { copyFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { build } from 'esbuild';

/**
 * Bundles a release's `lic` with all that it depends on, laid out as the package `@lic/server`: a process that reads a few files starts in half of the time of
 * one that reads hundreds.
 *
 * @param server The folder of the package whose sources are bundled.
 * @param folder Where the bundle goes.
 * @param others Further files to bundle, besides the command.
 */
export async function bundleCommand(server: string, folder: string, others: readonly string[] = []): Promise<void> {
  await build({
    absWorkingDir: server,
    entryPoints: ['src/main.ts', ...others],
    outdir: join(folder, 'dist'),
    bundle: true,
    splitting: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    conditions: ['@lic/source', 'module'],
    // Some dependencies are CommonJS and call `require` for Node's own modules.
    banner: { js: "import { createRequire as from } from 'node:module';\nconst require = from(import.meta.url);" },
    logLevel: 'error',
  });
  await mkdir(join(folder, 'bin'), { recursive: true });
  await copyFile(join(server, 'bin/lic.js'), join(folder, 'bin/lic.js'));
  const { version, type } = JSON.parse(await readFile(join(server, 'package.json'), 'utf8'));
  await writeFile(join(folder, 'package.json'), JSON.stringify({ version, type }));
}
