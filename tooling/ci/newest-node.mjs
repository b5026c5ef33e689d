// Runs before anything is installed, so it imports only Node's built-in modules. As a script, it installs the newest
// supported Node and prints the directory to put on the PATH.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The newest major version of Node that is tested. */
export const newestNodeMajor = 26;
const version = `${newestNodeMajor}.15.1`;

/** It has the official build. That of conda-forge can't be made a single executable. */
const name = `node-${process.platform}-${process.arch}`;
const prefix = fileURLToPath(new URL(`../../node_modules/.node-${newestNodeMajor}`, import.meta.url));

/** The directory of the program `node`. */
export const newestNodeDirectory = join(prefix, 'node_modules', name, 'bin');

/** The reason for skipping its tests. Empty if it is installed. */
export const missingNewestNode = () =>
  existsSync(join(newestNodeDirectory, 'node')) ? '' : `needs Node ${newestNodeMajor}: node tooling/ci/newest-node.mjs`;

/** If the installation fails, the tests that need it fail later. */
export const installNewestNode = () => {
  if (missingNewestNode() === '') return;
  console.error(`Installing Node ${newestNodeMajor}`);
  const args = ['install', '--prefix', prefix, '--ignore-scripts', '--no-audit', '--no-fund'];
  spawnSync('npm', [...args, `${name}@${version}`], { stdio: ['ignore', 'ignore', 'inherit'] });
  if (missingNewestNode() !== '') console.error(`Installing Node ${newestNodeMajor} failed.`);
};

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  installNewestNode();
  console.log(newestNodeDirectory);
  process.exitCode = missingNewestNode() === '' ? 0 : 1;
}
