// `node pack-offline.mjs DIRECTORY NAME…` packs built packages with all that they depend on, so that a test can install
// them without a registry. The tarballs have no declarations, because a test run builds none.
// For the name of an example, it packs only what the example depends on.
import { basename, dirname, join } from 'node:path';
import { manifestOf, packageDirectories, publishedDirectories, withDependencies } from '../workspace/packages.mjs';
import { succeed } from '../workspace/process.mjs';
import { inTemporaryDirectory } from './files.mjs';
import { packStaged, writeAddScript } from './pack.mjs';
import { shippedDependenciesOf, stagePackage } from './stage.mjs';

const [destination = '.', ...names] = process.argv.slice(2);
const published = publishedDirectories();
const named = packageDirectories().filter((directory) => names.includes(manifestOf(directory).name));
const needed = withDependencies(named, shippedDependenciesOf);
const ours = needed.filter((directory) => published.includes(directory));
const thirdParty = needed.filter((directory) => !published.includes(directory) && !named.includes(directory));

await inTemporaryDirectory(async (stage) => {
  const staged = (/** @type {string} */ directory) => join(stage, basename(directory));
  for (const directory of ours) await stagePackage(directory, staged(directory), { withTypes: false });
  await packStaged(ours.map(staged), destination);
});
writeAddScript(destination);
// `npm pack` would run their build scripts.
for (const directory of thirdParty) {
  const name = basename(directory);
  const tarball = join(destination, `${name}.tar`);
  await succeed('tar', [
    '-cf',
    tarball,
    '--hard-dereference',
    '--exclude=node_modules',
    '-C',
    dirname(directory),
    name,
  ]);
}
