// The package `lic`, which is the repository's root: the command and the libraries for products, with everything that
// they depend on in `dist/node_modules`. A package from git can't depend on its siblings.
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { commandScript, serverDirectory } from '../bundling/bundle-command.mjs';
import { manifestOf, publishedDirectories, withDependencies } from '../workspace/packages.mjs';
import { root } from '../workspace/process.mjs';
import { inTemporaryDirectory, write, writeJson } from './files.mjs';
import { manualPages, writeManual } from './manual.mjs';
import { packStaged } from './pack.mjs';
import { shippedDependenciesOf, stagePackage } from './stage.mjs';

/** The packages that each entry point in the root's `exports` re-exports. */
export const entryPoints = {
  index: ['@lic/client', '@lic/transport-tcp', '@lic/transport-ws'],
  browser: ['@lic/client', '@lic/transport-ws'],
  node: ['@lic/client/node'],
  testing: ['@lic/server/testing'],
  vendor: ['@lic/vendor'],
};

/** Writes the package's `dist` from the built packages. @param {string} dist */
const assemble = async (dist) => {
  rmSync(dist, { recursive: true, force: true });
  const directories = withDependencies(
    [serverDirectory, join(root, 'packages/vendor-side/vendor-office')],
    shippedDependenciesOf,
  );
  // If a package is needed in two versions, the first goes to the top level, and the second below each package that
  // needs it.
  const top = new Map(directories.toReversed().map((directory) => [manifestOf(directory).name, directory]));
  /** @param {string} directory @param {string} parent */
  const install = async (directory, parent) => {
    const to = join(parent, 'node_modules', manifestOf(directory).name);
    if (publishedDirectories().includes(directory)) await stagePackage(directory, to);
    else cpSync(directory, to, { recursive: true, filter: (path) => path !== join(directory, 'node_modules') });
    for (const other of shippedDependenciesOf(directory))
      if (top.get(manifestOf(other).name) !== other) await install(other, to);
  };
  for (const directory of top.values()) await install(directory, dist);
  for (const [name, packages] of Object.entries(entryPoints)) {
    const module = packages.map((from) => `export * from '${from}';\n`).join('');
    for (const file of [`${name}.js`, `${name}.d.ts`, `cjs/${name}.d.ts`]) write(join(dist, file), module);
    const required = packages.map((from) => `...require('${from}')`).join(', ');
    write(join(dist, `cjs/${name}.js`), `module.exports = { ${required} };\n`);
  }
  writeJson(join(dist, 'cjs/package.json'), { type: 'commonjs' });
};

/** Makes the repository's root the package, for npm to install from git or to pack. */
export const assembleAllInOne = () => assemble(join(root, 'dist'));

/**
 * Packs the built packages as `lic-VERSION.tgz`, and resolves to its path. Unlike the root, this package has no scripts,
 * and can be published.
 *
 * @param {string} destination
 */
export const packAllInOne = (destination) =>
  inTemporaryDirectory(async (stage) => {
    await assemble(join(stage, 'dist'));
    const server = join(stage, 'dist/node_modules/@lic/server');
    for (const path of ['bin', 'schemas', 'slurm', commandScript])
      cpSync(join(server, path), join(stage, 'apps/server', path), { recursive: true });
    for (const name of ['LICENSE', 'THIRD-PARTY-LICENSES']) cpSync(join(server, name), join(stage, name));
    writeManual(root, stage, manualPages());
    const manifest = manifestOf(root);
    const files = [...(manifest.files ?? []), 'manual', 'THIRD-PARTY-LICENSES'];
    writeJson(join(stage, 'package.json'), { ...manifest, files, private: undefined, scripts: undefined });
    await packStaged([stage], destination);
    return join(destination, `lic-${manifest.version}.tgz`);
  });
