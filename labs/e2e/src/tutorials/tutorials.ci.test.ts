import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { lic } from '@lic/support/lic-process';
import { inRepository } from '@lic/support/repository';
import { outputOf, sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { build } from 'esbuild';
import { it } from 'vitest';
import { followTutorials } from './tutorial-cases.ts';

/**
 * Packs the manifest, the command and the entry points of the package `lic`, straight from the sources. The real build
 * would rewrite files that other tests use, so ../installed/tutorials.long.test.ts covers it.
 */
async function packFromSources(directory: TemporaryDirectory): Promise<string> {
  const script = "import('./tooling/release/all-in-one.mjs').then((it) => console.log(JSON.stringify(it.entryPoints)))";
  const exported: Record<string, string[]> = JSON.parse(await outputOf(['node', '-e', script], inRepository('.')));
  for (const [name, packages] of Object.entries(exported))
    await writeFile(directory.at(`${name}.js`), packages.map((from) => `export * from '${from}';`).join('\n'));
  await build({
    entryPoints: ['index.js', 'node.js'].map((name) => directory.at(name)),
    outdir: directory.at('package/dist'),
    nodePaths: [inRepository('apps/server/node_modules')],
    conditions: ['@lic/source'],
    banner: { js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);" },
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node20',
  });
  await cp(inRepository('package.json'), directory.at('package/package.json'));
  for (const part of ['bin', 'dist/command']) {
    const filter = (path: string) => !path.includes('.cache');
    await cp(join(lic, '../..', part), directory.at('package/apps/server', part), { recursive: true, filter });
  }
  await sh('tar -czf lic-0.tgz package', directory.path);
  return directory.at('lic-0.tgz');
}

it("a vendor's first hour and the move from FlexNet work as printed", { timeout: 300_000 }, async () => {
  await using directory = await TemporaryDirectory.make();
  await followTutorials(await packFromSources(directory));
});
