// Runs before anything is installed, so it imports only Node's built-in modules.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** Some tests also run on Node 24. */
const folder = fileURLToPath(new URL('../node_modules/.conda-node-24', import.meta.url));
const install = ['create', '--yes', '--prefix', folder, '--override-channels', '--channel', 'conda-forge', 'nodejs=24'];

/** The path of the installed binary. */
export const node24 = `${folder}/bin/node`;

/** The reason for skipping its tests. Empty if it is installed. */
export const missingNode24 = () => (existsSync(node24) ? '' : `needs Node 24: micromamba ${install.join(' ')}`);

/** Installs conda-forge's build. If that fails, the tests that need it fail later. */
export const installNode24 = () => {
  if (missingNode24() === '') return;
  console.log('Installing Node 24 for the tests');
  const { error } = spawnSync('micromamba', install, { stdio: 'inherit' });
  if (error !== undefined) console.error(`Installing Node 24 failed: it needs micromamba (${error.message}).`);
};
