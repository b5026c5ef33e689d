// Installs every program that tests need. CONTRIBUTING.md lists them. `--no-long` leaves out those that only
// `npm run test:long` needs.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { missingCSources, opensslArchive } from '../release/c-dependencies.mjs';
import { bootstrap } from '../workspace/bootstrap.mjs';
import { cacheDirectory, pruneCache } from './cache.mjs';
import * as condaPrograms from './conda-programs.mjs';
import * as debianPrograms from './debian-programs.mjs';
import { verdaccio } from './local-registry.mjs';
import { pinnedNode } from './newest-node.mjs';
import { otherRuntimes } from './other-runtimes.mjs';
import * as packageManagers from './package-managers.mjs';
import { windowsNode } from './windows-node.mjs';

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

/**
 * If an installation fails, the tests that need the tool fail later.
 *
 * @param {readonly { isForLongRun: boolean; install(): Promise<boolean> }[]} tools
 */
const installEach = async (tools) => {
  for (const tool of tools) if (withLong || !tool.isForLongRun) await tool.install();
};

/** `npm run test:long` builds the other platforms. */
const installOpenssl = async () => {
  const isSupplied = Boolean(process.env.LIC_C_SOURCES) && missingCSources() === '';
  if (!isSupplied) await opensslArchive.install();
  // This module needs the installed dependencies.
  const { prebuildOpenssl } = await import('../release/openssl.mjs');
  await prebuildOpenssl(['linux-x64']);
};

console.log(`The tools are kept in ${cacheDirectory}`);
// OpenSSL's build takes longest, and needs Debian's packages and zig. So these come first, and the rest runs beside them.
const debianScript = join(import.meta.dirname, 'debian-packages.mjs');
const debian = spawn(process.execPath, [debianScript, ...process.argv.slice(2)], { stdio: 'inherit' });
const debianInstalled = once(debian, 'exit');
bootstrap();
const { zig, ...otherCondaPrograms } = condaPrograms;
await zig.install();
const pinnedInstalled = installEach([
  ...Object.values(otherCondaPrograms),
  ...Object.values(packageManagers),
  pinnedNode,
  windowsNode,
  otherRuntimes,
  verdaccio,
]);
const [debianCode] = await debianInstalled;
if (debianCode !== 0) process.exit(1);
await Promise.all([pinnedInstalled, installOpenssl(), installEach(Object.values(debianPrograms))]);
pruneCache(Date.now());
