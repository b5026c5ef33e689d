// `npm run release`: makes everything, with license texts, a bill of materials and checksums. It publishes nothing.
import { join } from 'node:path';
import { packSite } from '../docs-site/commands.mjs';
import { manifestOf } from '../workspace/packages.mjs';
import { root, succeed } from '../workspace/process.mjs';
import { packAllInOne } from './all-in-one.mjs';
import { makeBinary, writeLicenseTexts } from './binary.mjs';
import { packBindings } from './bindings.mjs';
import { buildPublished } from './build.mjs';
import { missingForCLibraries, packCClient } from './c-client.mjs';
import { pendingChanges } from './changelog.mjs';
import { signingKey, writeChecksums } from './checksums.mjs';
import { withShippedChangelog } from './client-archive.mjs';
import { makeDeb } from './deb.mjs';
import { endOfLifeWarning } from './embedded-node.mjs';
import { packChart } from './helm-chart.mjs';
import { makeJavaClient } from './java-client.mjs';
import { missingForWindows, nodeForWindows, releaseNode } from './node-builds.mjs';
import { missingForNuget, packNuget } from './nuget.mjs';
import { unpackedOpenssl } from './openssl.mjs';
import { packAll, writeAddScript } from './pack.mjs';
import { makeParts, missingTool } from './parts.mjs';
import { writeReleaseNotes } from './release-notes.mjs';
import { makeRpm, missingForRpm, rpmKey } from './rpm.mjs';
import { writeSbom } from './sbom.mjs';
import { buildServiceHost, missingForServiceHost } from './service-host.mjs';
import { assertDescribedSince } from './undescribed-changes.mjs';
import { lastRelease, missingCommit } from './versions.mjs';

/** @typedef {import('./node-builds.mjs').NodeBuild} NodeBuild */

/** @param {string} directory */
export const release = async (directory) => {
  // What the releaser supplies is checked before the long build.
  const key = await signingKey();
  const gpgKey = await rpmKey();
  const node = await releaseNode();
  const noWindows = process.platform === 'win32' ? undefined : missingForWindows();
  const nodes = noWindows === '' ? [node, await nodeForWindows()] : [node];
  if (missingForCLibraries() === '') await unpackedOpenssl();
  // Packagers build from shallow clones. `bump` has refused to work without the history.
  const noHistory = missingCommit(lastRelease().commit);
  if (noHistory === '') await assertDescribedSince(lastRelease());
  else console.error(`The changelog is not checked: that ${noHistory}`);

  await buildPublished();
  const { paths, warning } = await makeParts(directory, [
    { name: 'the README and the changelog', make: writeReleaseNotes },
    { name: 'the all-in-one npm package', make: async () => [await packAllInOne(directory)] },
    { name: 'the separate npm packages', make: packAll },
    { name: 'the script that adds them to a project', make: () => [writeAddScript(directory)] },
    ...nodes.map(executablePart),
    { name: 'lic.exe', missing: noWindows ?? '' },
    serviceHostPart(nodes),
    debianPart(node),
    rpmPart(node, gpgKey),
    { name: 'the Helm chart', make: packChart },
    { name: 'the manual', make: packSite },
    ...clientParts(),
  ]);
  const sbom = join(directory, 'lic.cdx.json');
  writeSbom(sbom, nodes);
  await writeChecksums(directory, [...paths, sbom], key);

  const { version } = manifestOf(root);
  console.log(`\nlic ${version} is in ${directory}.`);
  console.log(key === undefined ? 'SHA256SUMS is not signed: LIC_RELEASE_KEY names no key.' : 'SHA256SUMS is signed.');
  if (missingForRpm() === '')
    console.log(gpgKey === undefined ? 'The RPM is not signed: LIC_RPM_KEY names no key.' : 'The RPM is signed.');
  if (pendingChanges().length > 0)
    console.log(`The release contains changes since ${version}. Before you publish: npm run bump`);
  for (const text of [...nodes.map((one) => endOfLifeWarning(one.version, Date.now())), warning])
    if (text !== undefined) console.error(text);
};

/** @param {NodeBuild} node @returns {import('./parts.mjs').Part} */
const executablePart = (node) => ({
  name: `the executable for ${node.platform}, with Node ${node.version} (${node.origin})`,
  make: async (directory) => [await makeBinary(directory, node), ...writeLicenseTexts(directory, node)],
});

/** @param {readonly NodeBuild[]} nodes @returns {import('./parts.mjs').Part} */
const serviceHostPart = (nodes) => ({
  name: 'lic-service-host.exe',
  missing: nodes.some(({ platform }) => platform === 'win32') ? missingForServiceHost() : 'needs lic.exe',
  make: async (directory) => [await buildServiceHost(directory)],
});

/** @param {NodeBuild} node @returns {import('./parts.mjs').Part} */
const debianPart = (node) => ({
  name: 'the Debian package',
  missing: process.platform === 'linux' ? missingTool('dpkg-deb') : 'needs Linux',
  make: async (directory) => [await makeDeb(directory, node, join(directory, 'lic'))],
});

/** @param {NodeBuild} node @param {string | undefined} key @returns {import('./parts.mjs').Part} */
const rpmPart = (node, key) => ({
  name: 'the RPM',
  missing: missingForRpm(),
  make: async (directory) => [await makeRpm(directory, node, { binary: join(directory, 'lic'), key })],
});

/** @returns {import('./parts.mjs').Part[]} */
const clientParts = () => {
  const noLibraries = missingForCLibraries();
  return [
    { name: 'the Python client', missing: missingTool('python3'), make: packPythonClient },
    { name: 'the Java client', missing: missingTool('javac', 'a JDK 17 or later'), make: makeJavaClient },
    { name: 'the C client', make: packCClient },
    { name: 'the C libraries', missing: noLibraries },
    { name: 'the sources of the bindings', make: packBindings },
    {
      name: 'the NuGet package',
      missing: noLibraries === '' ? missingForNuget() : 'needs the C libraries',
      make: packNuget,
    },
  ];
};

/** Makes the wheel and the source archive. @param {string} directory */
const packPythonClient = async (directory) => {
  const names = await withShippedChangelog(join(root, 'clients/python'), (copy) =>
    succeed('python3', [join(copy, 'build_backend.py'), directory]),
  );
  return names
    .trim()
    .split(/\r?\n/)
    .map((name) => join(directory, name));
};
