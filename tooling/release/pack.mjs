// `npm run pack`: a tarball for each published package.
import { mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { manifestOf, publishedDirectories, withDependencies } from '../workspace/packages.mjs';
import { succeed } from '../workspace/process.mjs';
import { writeScriptFor } from './add-lic-script.mjs';
import { inTemporaryDirectory } from './files.mjs';
import { writeChangelog } from './manual.mjs';
import { shippedDependenciesOf, stagePackage } from './stage.mjs';

/** Adds the changelog to staged packages, and packs them. @param {readonly string[]} staged @param {string} destination */
export const packStaged = async (staged, destination) => {
  for (const directory of staged) writeChangelog(directory);
  mkdirSync(destination, { recursive: true });
  await succeed('npm', ['pack', '--loglevel=error', '--pack-destination', destination, ...staged]);
};

/** A package's name without its scope. npm names the tarball after it. @param {string} directory */
const shortNameOf = (directory) => basename(manifestOf(directory).name);

/** @param {string} directory */
const tarballOf = (directory) => `lic-${shortNameOf(directory)}-${manifestOf(directory).version}.tgz`;

/** The directories of a package and of the published packages that it needs. @param {string} directory */
const neededBy = (directory) => {
  const published = publishedDirectories();
  return withDependencies([directory], shippedDependenciesOf).filter((other) => published.includes(other));
};

/** Writes the script that adds the tarballs to a project, and returns its path. @param {string} destination */
export const writeAddScript = (destination) => {
  const entries = publishedDirectories().map((directory) => {
    const others = neededBy(directory).filter((other) => other !== directory);
    const needs = others.map((other) => manifestOf(other).name);
    return [manifestOf(directory).name, { tarball: tarballOf(directory), needs }];
  });
  return writeScriptFor(destination, Object.fromEntries(entries));
};

/** Packs the built packages into a directory, and returns the paths of the tarballs. @param {string} destination */
export const packAll = (destination) =>
  inTemporaryDirectory(async (stage) => {
    const directories = publishedDirectories();
    const staged = (/** @type {string} */ directory) => join(stage, basename(directory));
    for (const directory of directories) await stagePackage(directory, staged(directory));
    await packStaged(directories.map(staged), destination);
    return directories.map((directory) => join(destination, tarballOf(directory)));
  });

/** A line for each package with the tarballs that it needs, as a pattern for the shell. */
export const tarballsNeeded = () => {
  const directories = publishedDirectories();
  const width = Math.max(...directories.map((directory) => manifestOf(directory).name.length));
  return directories.map((directory) => {
    const { name, version } = manifestOf(directory);
    const needed = neededBy(directory).map(shortNameOf);
    return `  ${name.padEnd(width)}  lic-${needed.length > 1 ? `{${needed.join()}}` : needed.join()}-${version}.tgz`;
  });
};

/** Packs the separate packages with their script, and says how to install them. @param {string} destination */
export const packSeparately = async (destination) => {
  const tarballs = await packAll(destination);
  console.log(`Wrote ${tarballs.length} separate packages. Each needs these tarballs:
${tarballsNeeded().join('\n')}
Wrote ${writeAddScript(destination)}. Copy it and the tarballs into lic-packages/ in your project, then run:
  node lic-packages/add-lic.mjs npm @lic/client @lic/transport-tcp
  npm install
For pnpm, yarn or bun, replace npm in both commands.`);
};
