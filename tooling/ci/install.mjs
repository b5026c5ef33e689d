// Installs every program that tests need. CONTRIBUTING.md lists them.
import { spawnSync } from 'node:child_process';
import { bootstrap } from '../bootstrap.mjs';
import { downloadCSources, missingCSources } from '../release/c-dependencies.mjs';
import * as condaPrograms from './conda-programs.mjs';
import { installContainerRuntime } from './container-runtime.mjs';
import { installDebianPackages } from './debian-packages.mjs';
import { installNewerEtcd } from './newer-etcd.mjs';
import { pinnedNode } from './newest-node.mjs';
import { installNewestSlurm } from './newest-slurm.mjs';

/** @param {string} command @param {readonly string[]} args */
const succeeds = (command, ...args) =>
  spawnSync(command, args, { cwd: import.meta.dirname, stdio: 'ignore' }).status === 0;

/** What this script can't install, and whether the machine has it. */
const prerequisites = {
  'root, with the permission to make namespaces (in a container: --privileged)':
    process.getuid?.() === 0 && succeeds('unshare', '--net', '--mount', 'true'),
  "Debian's apt-get": succeeds('apt-get', '--version'),
  'micromamba on the PATH': succeeds('micromamba', '--version'),
  // The commit is the first release.
  'git and the whole history (git fetch --unshallow)': succeeds('git', 'cat-file', '-e', '2bdd233^{commit}'),
};

const missing = Object.entries(prerequisites).flatMap(([name, isMet]) => (isMet ? [] : [`  - ${name}`]));
if (missing.length > 0) {
  console.error(
    `Nothing was installed. The full tests need:\n${missing.join('\n')}\nnpm test needs only Node and npm.`,
  );
  process.exit(2);
}

installDebianPackages();
// pnpm must make node_modules, into which the other programs go.
bootstrap();
for (const program of Object.values(condaPrograms)) program.install();
pinnedNode.install();
if (missingCSources() !== '') downloadCSources();
installNewerEtcd();
installNewestSlurm();
installContainerRuntime();
// This module needs the installed dependencies. `npm run test:long` builds the other platforms.
const { prebuildOpenssl } = await import('../release/openssl.mjs');
await prebuildOpenssl(['linux-x64']);
