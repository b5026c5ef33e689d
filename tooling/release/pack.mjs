// `npm run pack`: a tarball for each published package.
import { mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { manifestOf, publishedFolders, withDependencies } from '../packages.mjs';
import { succeed } from '../process.mjs';
import { inTemporaryFolder } from './files.mjs';
import { shippedDependenciesOf, stagePackage } from './stage.mjs';

/** Packs the built packages into a folder, and returns the paths of the tarballs. @param {string} destination */
export const packAll = (destination) =>
  inTemporaryFolder(async (stage) => {
    const folders = publishedFolders();
    const staged = (/** @type {string} */ folder) => join(stage, basename(folder));
    for (const folder of folders) await stagePackage(folder, staged(folder));
    mkdirSync(destination, { recursive: true });
    await succeed('npm', ['pack', '--loglevel=error', '--pack-destination', destination, ...folders.map(staged)]);
    return folders.map((folder) => join(destination, `lic-${basename(folder)}-${manifestOf(folder).version}.tgz`));
  });

/** A line for each package with the tarballs that it needs, as a pattern for the shell. */
export const tarballsNeeded = () => {
  const folders = publishedFolders();
  const width = Math.max(...folders.map((folder) => manifestOf(folder).name.length));
  return folders.map((folder) => {
    const { name, version } = manifestOf(folder);
    const needed = withDependencies([folder], shippedDependenciesOf).flatMap((other) =>
      folders.includes(other) ? basename(other) : [],
    );
    return `  ${name.padEnd(width)}  lic-${needed.length > 1 ? `{${needed.join()}}` : needed.join()}-${version}.tgz`;
  });
};
