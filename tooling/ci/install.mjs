// Installs every program that tests need. CONTRIBUTING.md lists them. `--no-long` leaves out those that only
// `npm run test:long` needs.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { bootstrap } from '../bootstrap.mjs';
import { downloadCSources, missingCSources } from '../release/c-dependencies.mjs';
import * as condaPrograms from './conda-programs.mjs';
import { installContainerRuntime } from './container-runtime.mjs';
import { installNewerEtcd } from './newer-etcd.mjs';
import { pinnedNode } from './newest-node.mjs';
import { installNewestSlurm } from './newest-slurm.mjs';
import { installOtherRuntimes } from './other-runtimes.mjs';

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

const withLong = !process.argv.includes('--no-long');

// pnpm must make node_modules, into which the other programs go.
bootstrap();
// dpkg uses one CPU and mostly waits for the disk, so the other downloads run beside it.
const debian = spawn(process.execPath, [join(import.meta.dirname, 'debian-packages.mjs')], { stdio: 'inherit' });
const debianInstalled = once(debian, 'exit');
for (const program of Object.values(condaPrograms)) if (withLong || !program.isForLongRun) program.install();
pinnedNode.install();
installOtherRuntimes();
const [debianCode] = await debianInstalled;
if (debianCode !== 0) process.exit(1);

if (missingCSources() !== '') downloadCSources();
installNewerEtcd();
if (withLong) {
  installNewestSlurm();
  installContainerRuntime();
}
// This module needs the installed dependencies. `npm run test:long` builds the other platforms.
const { prebuildOpenssl } = await import('../release/openssl.mjs');
await prebuildOpenssl(['linux-x64']);
