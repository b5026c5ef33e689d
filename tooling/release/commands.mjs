// The commands that make release artifacts. Each takes the output directory.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { serverDirectory } from '../bundle-command.mjs';
import { clientDirectories, manifestOf, packageDirectories, publishedDirectories } from '../packages.mjs';
import { root, StepError, succeed } from '../process.mjs';
import { binaryNotices, makeBinary } from './binary.mjs';
import { packBindings, setDotnetVersion } from './bindings.mjs';
import { packCClient, setCClientVersion } from './c-client.mjs';
import { regroup } from './changelog.cjs';
import { makeDeb } from './deb.mjs';
import { endOfLifeWarning } from './embedded-node.mjs';
import { write, writeJson } from './files.mjs';
import { setChartVersion } from './helm-chart.mjs';
import { makeJavaClient, setJavaVersion } from './java-client.mjs';
import { packAll, tarballsNeeded } from './pack.mjs';
import { writeSbom } from './sbom.mjs';
import { assertDescribedSince } from './undescribed-changes.mjs';
import { lastRelease, missingCommit } from './versions.mjs';
import { windowsTarget } from './windows-target.mjs';

export { assembleAllInOne as prepare } from './all-in-one.mjs';

/** @param {string} path */
const report = (path) => {
  console.log(`Wrote ${path} (${(statSync(path).size / 1e6).toFixed(0)} MB)`);
  return path;
};

/** Reports a file that contains the Node that runs this. @param {string} path */
const reportWithNode = (path) => {
  const warning = endOfLifeWarning(process.versions.node, Date.now());
  if (warning !== undefined) console.error(warning);
  return report(path);
};

/** @param {string} directory */
export const pack = async (directory) => {
  const tarballs = await packAll(directory);
  console.log(`Wrote ${tarballs.length} tarballs. To install all:\n  npm install ${join(directory, '*.tgz')}`);
  console.log(`Each package needs these tarballs:\n${tarballsNeeded().join('\n')}`);
  return tarballs;
};

/** The license texts that have to be distributed with the executable. @param {string} directory */
const licenseTextsIn = (directory) => ({
  license: join(directory, 'LICENSE'),
  notices: join(directory, 'THIRD-PARTY-LICENSES'),
});

/** Makes the executable, with its license texts beside it. @param {string} directory */
export const binary = async (directory) => {
  const executable = await makeBinary(directory);
  const { license, notices } = licenseTextsIn(directory);
  cpSync(join(root, 'LICENSE'), license);
  write(notices, binaryNotices());
  return reportWithNode(executable);
};

/** Makes `lic.exe`, on any system. @param {string} directory */
export const windowsBinary = async (directory) =>
  report(await makeBinary(directory, process.platform === 'win32' ? undefined : windowsTarget()));

/** @param {string} directory */
export const deb = async (directory) => reportWithNode(await makeDeb(directory));

/** Makes the wheel and the source archive of the Python client. @param {string} directory */
const pythonClient = async (directory) => {
  if (spawnSync('python3', ['--version']).status !== 0) {
    console.error('This release lacks the Python client: it needs python3.');
    return [];
  }
  const names = await succeed('python3', [join(root, 'clients/python/build_backend.py'), directory]);
  return names
    .trim()
    .split(/\r?\n/)
    .map((name) => report(join(directory, name)));
};

/**
 * Makes everything, with license texts, a bill of materials and checksums. It publishes nothing.
 *
 * @param {string} directory
 */
export const release = async (directory) => {
  // Packagers build from shallow clones. `bump` has refused to work without the history.
  const missing = missingCommit(lastRelease().commit);
  if (missing === '') await assertDescribedSince(lastRelease());
  else console.error(`The changelogs are not checked: that ${missing}`);
  const tarballs = await pack(directory);
  const executable = await binary(directory);
  const debs = process.platform === 'linux' ? [report(await makeDeb(directory, executable))] : [];
  const clients = [...(await pythonClient(directory)), ...makeJavaClient(directory), ...(await packCClient(directory))];
  const bindings = await packBindings(directory);
  const { license, notices } = licenseTextsIn(directory);
  const sbom = join(directory, 'lic.cdx.json');
  writeSbom(sbom, { node: process.versions.node });
  const sums = [...tarballs, executable, ...debs, ...clients, ...bindings, license, notices, sbom].map(
    (path) => `${createHash('sha256').update(readFileSync(path)).digest('hex')}  ${relative(directory, path)}\n`,
  );
  write(join(directory, 'SHA256SUMS'), sums.join(''));
  const { version } = manifestOf(root);
  console.log(`lic ${version} is in ${directory}, with SHA256SUMS.`);
  if (readdirSync(join(root, '.changeset')).some((name) => name.endsWith('.md')))
    console.log(`It contains unreleased changes since ${version}. Before you publish: npm run bump`);
};

/** Turns the changesets into the next version and the changelogs of the published packages and the clients. */
export const bump = async () => {
  const missing = missingCommit(lastRelease().commit);
  if (missing !== '') throw new StepError(`Checking the changesets ${missing}`);
  await assertDescribedSince(lastRelease());
  await succeed('changeset', ['version']);
  for (const directory of packageDirectories())
    if (manifestOf(directory).private === true) rmSync(join(directory, 'CHANGELOG.md'), { force: true });
  for (const directory of [...publishedDirectories(), ...clientDirectories()]) {
    const changelog = join(directory, 'CHANGELOG.md');
    write(changelog, regroup(readFileSync(changelog, 'utf8')));
  }
  // Changesets knows neither the root's manifest nor the sources of the clients.
  const { version } = manifestOf(serverDirectory);
  writeJson(join(root, 'package.json'), { ...manifestOf(root), version });
  write(join(root, 'clients/python/lic_client/_version.py'), `__version__ = "${version}"\n`);
  setJavaVersion(version);
  setCClientVersion(version);
  setDotnetVersion(version);
  setChartVersion(version);
  console.log(`The version is ${version}. Add it to docs/reference/versions.md.`);
};
