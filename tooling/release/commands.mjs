// The commands that make release artifacts. Each takes the output directory.
import { readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { serverDirectory } from '../bundling/bundle-command.mjs';
import { clientDirectories, manifestOf, packageDirectories, publishedDirectories } from '../workspace/packages.mjs';
import { root, StepError, succeed } from '../workspace/process.mjs';
import { packAllInOne } from './all-in-one.mjs';
import { makeBinary, writeLicenseTexts } from './binary.mjs';
import { setDotnetVersion } from './bindings.mjs';
import { setCClientVersion } from './c-client.mjs';
import { changelogFile, pendingChanges, withVersion } from './changelog.mjs';
import { makeDeb } from './deb.mjs';
import { endOfLifeWarning } from './embedded-node.mjs';
import { write, writeJson } from './files.mjs';
import { setChartVersion } from './helm-chart.mjs';
import { setJavaVersion } from './java-client.mjs';
import { localNode, missingForWindows, nodeForWindows } from './node-builds.mjs';
import { packSeparately } from './pack.mjs';
import { makeRpm, missingForRpm, rpmKey } from './rpm.mjs';
import { buildServiceHost, missingForServiceHost } from './service-host.mjs';
import { assertDescribedSince } from './undescribed-changes.mjs';
import { lastRelease, missingCommit } from './versions.mjs';

export { assembleAllInOne as prepare } from './all-in-one.mjs';

/** @typedef {import('./node-builds.mjs').NodeBuild} NodeBuild */

/** @param {string} path @param {NodeBuild} node The Node that the file contains. */
const report = (path, { version }) => {
  const warning = endOfLifeWarning(version, Date.now());
  if (warning !== undefined) console.error(warning);
  console.log(`Wrote ${path} (${(statSync(path).size / 1e6).toFixed(0)} MB, with Node ${version})`);
};

/** @param {string} directory */
export const pack = async (directory) => {
  await packSeparately(directory);
  console.log(`Wrote the all-in-one package. To install it:\n  npm install ${await packAllInOne(directory)}`);
};

/** Makes an executable, with its license texts beside it. @param {string} directory @param {NodeBuild} node */
const binaryOf = async (directory, node) => {
  report(await makeBinary(directory, node), node);
  writeLicenseTexts(directory, node);
  if (node.platform !== 'win32') return;
  const missing = missingForServiceHost();
  if (missing === '') console.log(`Wrote ${await buildServiceHost(directory)}`);
  else console.error(`Skipped lic-service-host.exe, without which lic.exe can't install a service: it ${missing}`);
};

/** @param {string} directory */
export const binary = async (directory) => binaryOf(directory, await localNode());

/** Makes `lic.exe`, on any system. @param {string} directory */
export const windowsBinary = async (directory) => {
  if (process.platform === 'win32') return binary(directory);
  const missing = missingForWindows();
  if (missing !== '') throw new StepError(`Making lic.exe on this system ${missing}`);
  return binaryOf(directory, await nodeForWindows());
};

/** @param {string} directory */
export const deb = async (directory) => {
  const node = await localNode();
  report(await makeDeb(directory, node), node);
};

/** @param {string} directory */
export const rpm = async (directory) => {
  const missing = missingForRpm();
  if (missing !== '') throw new StepError(`Making the RPM ${missing}`);
  const key = await rpmKey();
  const node = await localNode();
  report(await makeRpm(directory, node, { key }), node);
};

/** Loaded on demand, since an installation from git needs none of it. @param {string} directory */
export const release = async (directory) => (await import('./release.mjs')).release(directory);

/** Lets Changesets set the versions of the workspace's packages, and delete the changesets. */
const setPackageVersions = async () => {
  // changelog-guard.cjs requires this variable.
  await succeed('changeset', ['version'], { LIC_BUMP: '1' });
  // With a changelog module, Changesets writes a changelog for each package. We keep only the root's.
  for (const directory of [...packageDirectories(), ...clientDirectories()])
    rmSync(join(directory, 'CHANGELOG.md'), { force: true });
};

/** Turns the changesets into the next version and its section of the changelog. */
export const bump = async () => {
  const missing = missingCommit(lastRelease().commit);
  if (missing !== '') throw new StepError(`Checking the changesets ${missing}`);
  await assertDescribedSince(lastRelease());
  const changes = pendingChanges();
  if (changes.every(({ packages }) => packages.length === 0))
    throw new StepError('No changeset describes a change. Add one with: npx --no changeset');
  await setPackageVersions();
  const { version } = manifestOf(serverDirectory);
  const parts = [...publishedDirectories(), ...clientDirectories()].map((directory) => manifestOf(directory).name);
  write(changelogFile, withVersion(readFileSync(changelogFile, 'utf8'), { version, changes, parts }));
  // Changesets knows neither the root's manifest nor the sources of the clients.
  writeJson(join(root, 'package.json'), { ...manifestOf(root), version });
  write(join(root, 'clients/python/lic_client/_version.py'), `__version__ = "${version}"\n`);
  setJavaVersion(version);
  setCClientVersion(version);
  setDotnetVersion(version);
  setChartVersion(version);
  console.log(`The version is ${version}. Add it to docs/reference/versions.md.`);
};
