// The package `lic`, which is the repository's root: the command and the libraries for products, with everything that they depend on in
// `dist/node_modules`. A package from git can't depend on its siblings.
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { serverFolder } from '../bundle-command.mjs';
import { manifestOf, publishedFolders, withDependencies } from '../packages.mjs';
import { root } from '../process.mjs';
import { write, writeJson } from './files.mjs';
import { shippedDependenciesOf, stagePackage } from './stage.mjs';

/** The packages that each entry point in the root's `exports` passes on. */
const entryPoints = {
  index: ['@lic/client', '@lic/transport-tcp', '@lic/transport-ws'],
  browser: ['@lic/client', '@lic/transport-ws'],
  node: ['@lic/client/node'],
  testing: ['@lic/server/testing'],
};

/** Writes the root's `dist` from the built packages. */
export const assembleAllInOne = async () => {
  const dist = join(root, 'dist');
  rmSync(dist, { recursive: true, force: true });
  const folders = withDependencies([serverFolder], shippedDependenciesOf);
  // Of two versions of a package the first is at the top, and the other one below each package that needs it.
  const top = new Map(folders.toReversed().map((folder) => [manifestOf(folder).name, folder]));
  /** @param {string} folder @param {string} parent */
  const place = async (folder, parent) => {
    const to = join(parent, 'node_modules', manifestOf(folder).name);
    if (publishedFolders().includes(folder)) await stagePackage(folder, to);
    else cpSync(folder, to, { recursive: true, filter: (path) => path !== join(folder, 'node_modules') });
    for (const other of shippedDependenciesOf(folder))
      if (top.get(manifestOf(other).name) !== other) await place(other, to);
  };
  for (const folder of top.values()) await place(folder, dist);
  for (const [name, packages] of Object.entries(entryPoints)) {
    const module = packages.map((from) => `export * from '${from}';\n`).join('');
    for (const file of [`${name}.js`, `${name}.d.ts`, `cjs/${name}.d.ts`]) write(join(dist, file), module);
    const required = packages.map((from) => `...require('${from}')`).join(', ');
    write(join(dist, `cjs/${name}.js`), `module.exports = { ${required} };\n`);
  }
  writeJson(join(dist, 'cjs/package.json'), { type: 'commonjs' });
};
