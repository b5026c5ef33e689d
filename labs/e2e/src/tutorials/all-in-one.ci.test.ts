import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { productVersion } from '@lic/common/src/system/product-version.ts';
import { lic } from '@lic/support/lic-process';
import { inRepository } from '@lic/support/repository';
import { outputOf, sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { build } from 'esbuild';
import { expect, it } from 'vitest';
import { installCommands } from '../installed/artifacts.ts';

/**
 * Packs the manifest, the command and the entry points of the package `lic`, straight from the sources. The real build
 * would rewrite files that other tests use, so ../installed/npm.long.test.ts covers it.
 */
async function packFromSources(directory: TemporaryDirectory): Promise<string> {
  const script = "import('./tooling/release/all-in-one.mjs').then((it) => console.log(JSON.stringify(it.entryPoints)))";
  const exported: Record<string, string[]> = JSON.parse(await outputOf(['node', '-e', script], inRepository('.')));
  for (const [name, packages] of Object.entries(exported))
    await writeFile(directory.at(`${name}.js`), packages.map((from) => `export * from '${from}';`).join('\n'));
  await build({
    entryPoints: ['index.js', 'node.js', 'testing.js', 'vendor.js'].map((name) => directory.at(name)),
    outdir: directory.at('package/dist'),
    nodePaths: ['apps/server/node_modules', 'labs/e2e/node_modules'].map((path) => inRepository(path)),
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

/** A program that uses each import path. */
const program = `
import { DenialError, tls, wss } from 'lic';
import { createClient } from 'lic/node';
import { startTestServer } from 'lic/testing';
import { Office } from 'lic/vendor';

const server = await startTestServer({ features: [{ name: 'compare' }] });
for (const [servers, transport] of [[server.tlsServers, tls], [server.wssServers, wss]]) {
  const client = createClient({ servers, transports: [transport()], vendorKey: server.vendorKey });
  console.log(await client.withLicense('compare', ({ feature }) => feature));
  console.log(await client.checkout('other').catch((error) => error instanceof DenialError));
  await client.close();
}
await server.stop();
await Office.create('office', { vendor: 'acme' });
`;

it('the all-in-one package installs as printed, with its command and its imports', { timeout: 300_000 }, async () => {
  await using directory = await TemporaryDirectory.make();
  await using project = await TemporaryDirectory.make();
  const script = `cp '${await packFromSources(directory)}' . && npm init -y
    export npm_config_offline=true npm_config_cache=$PWD/.cache
    ${installCommands('all-in-one')}`;
  expect(await sh(script, project.path)).toContain(`\n${productVersion}\n`);
  await writeFile(project.at('program.mjs'), program);
  expect(await sh('node program.mjs', project.path)).toBe('compare\ntrue\ncompare\ntrue\n');
  expect(await readFile(project.at('office/catalog.yaml'), 'utf8')).toContain('acme');
});
