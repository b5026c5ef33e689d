// `npm run binary`: the command inside a copy of Node, as a single executable application.
import { chmodSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { bundleCommand, commandScript, serverDirectory } from '../bundling/bundle-command.mjs';
import { root, succeed } from '../workspace/process.mjs';
import { inTemporaryDirectory, write, writeJson } from './files.mjs';
import { fuse } from './node-builds.mjs';
import { componentsOf, noticesOf } from './sbom.mjs';
import { serviceHostNotices } from './service-host.mjs';
import { withoutSignature } from './windows-target.mjs';

/** @typedef {import('./node-builds.mjs').NodeBuild} NodeBuild */

/** Writes the executable into a directory, and returns its path. @param {string} destination @param {NodeBuild} target */
export const makeBinary = (destination, target) =>
  inTemporaryDirectory(async (directory) => {
    const blob = await makeBlob(directory, target);
    const name = target.platform === 'win32' ? 'lic.exe' : 'lic';
    const draft = join(directory, name);
    cpSync(target.path, draft);
    if (target.platform === 'win32') writeFileSync(draft, withoutSignature(readFileSync(draft)));
    chmodSync(draft, 0o755);
    const isSigned = target.platform === 'darwin';
    if (isSigned) await succeed('codesign', ['--remove-signature', draft]);
    await succeed('postject', [
      draft,
      'NODE_SEA_BLOB',
      blob,
      '--sentinel-fuse',
      fuse,
      '--macho-segment-name',
      'NODE_SEA',
    ]);
    if (isSigned) await succeed('codesign', ['--sign', '-', draft]);
    cpSync(draft, join(destination, name));
    return join(destination, name);
  });

/**
 * Bundles the command again, so that the code cache matches the target.
 *
 * @param {string} directory
 * @param {NodeBuild} target
 */
const makeBlob = async (directory, target) => {
  await bundleCommand(directory);
  const script = join(directory, commandScript);
  const caches = () => readdirSync(dirname(script)).filter((name) => name.endsWith('.cache'));
  if (target.path !== process.execPath) {
    for (const name of caches()) rmSync(join(dirname(script), name));
    await target.run([join(directory, 'bin/lic.js'), '--version']);
  }
  const cache = join(dirname(script), ...caches());
  const [config, output] = [join(directory, 'sea.json'), join(directory, 'sea.blob')];
  const main = 'tooling/release/binary-main.cjs';
  writeJson(config, { main, output, assets: { script, cache }, disableExperimentalSEAWarning: true });
  await target.run(['--experimental-sea-config', config]);
  return output;
};

/** The license texts of the third-party code in the executable: packages and Node. @param {NodeBuild} node */
export const binaryNotices = ({ version, licenseText }) =>
  `${noticesOf(componentsOf([serverDirectory]))}\n== Node.js ${version}\n\n${licenseText}`;

/**
 * Writes the texts that have to be distributed with the executable, and returns their paths.
 *
 * @param {string} directory
 * @param {NodeBuild} node
 */
export const writeLicenseTexts = (directory, node) => {
  const license = join(directory, 'LICENSE');
  // `lic.exe` may share the directory with this system's executable, which has another Node.
  const notices = join(directory, `THIRD-PARTY-LICENSES${node.platform === process.platform ? '' : '-WINDOWS'}`);
  cpSync(join(root, 'LICENSE'), license);
  write(notices, `${binaryNotices(node)}${node.platform === 'win32' ? `\n${serviceHostNotices()}` : ''}`);
  return [license, notices];
};
