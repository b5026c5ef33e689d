// `npm run pack`: a tarball for each published package.
import { mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { manifestOf, publishedDirectories, withDependencies } from '../workspace/packages.mjs';
import { succeed } from '../workspace/process.mjs';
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

/** Packs the built packages into a directory, and returns the paths of the tarballs. @param {string} destination */
export const packAll = (destination) =>
  inTemporaryDirectory(async (stage) => {
    const directories = publishedDirectories();
    const staged = (/** @type {string} */ directory) => join(stage, basename(directory));
    for (const directory of directories) await stagePackage(directory, staged(directory));
    await packStaged(directories.map(staged), destination);
    return directories.map((directory) =>
      join(destination, `lic-${shortNameOf(directory)}-${manifestOf(directory).version}.tgz`),
    );
  });

/** A line for each package with the tarballs that it needs, as a pattern for the shell. */
export const tarballsNeeded = () => {
  const directories = publishedDirectories();
  const width = Math.max(...directories.map((directory) => manifestOf(directory).name.length));
  return directories.map((directory) => {
    const { name, version } = manifestOf(directory);
    const needed = withDependencies([directory], shippedDependenciesOf).flatMap((other) =>
      directories.includes(other) ? shortNameOf(other) : [],
    );
    return `  ${name.padEnd(width)}  lic-${needed.length > 1 ? `{${needed.join()}}` : needed.join()}-${version}.tgz`;
  });
};
