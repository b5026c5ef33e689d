// `npm run binary`: the command inside a copy of the Node that runs this, as a single executable application.
import { chmodSync, cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { bundleCommand, commandScript, serverFolder } from '../bundle-command.mjs';
import { StepError, succeed } from '../process.mjs';
import { componentsOf, noticesOf } from '../sbom.mjs';
import { inTemporaryFolder, writeJson } from './files.mjs';

/** Node has this text where the injection notes that there is an application. */
const fuse = 'NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2';

/** Writes the executable into a folder, and returns its path. @param {string} destination */
export const makeBinary = (destination) =>
  inTemporaryFolder(async (folder) => {
    if (!readFileSync(process.execPath).includes(fuse))
      throw new StepError(
        `${process.execPath} can't hold an application: it has Node in a shared library. Use an official build of Node.`,
      );
    const blob = await makeBlob(folder);
    const name = process.platform === 'win32' ? 'lic.exe' : 'lic';
    const draft = join(folder, name);
    cpSync(process.execPath, draft);
    chmodSync(draft, 0o755);
    const isSigned = process.platform === 'darwin';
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

/** Bundles anew, so that the code cache is that of this Node. @param {string} folder */
const makeBlob = async (folder) => {
  await bundleCommand(folder);
  const script = join(folder, commandScript);
  const cache = join(dirname(script), ...readdirSync(dirname(script)).filter((name) => name.endsWith('.cache')));
  const [config, output] = [join(folder, 'sea.json'), join(folder, 'sea.blob')];
  const main = 'tooling/release/binary-main.cjs';
  writeJson(config, { main, output, assets: { script, cache }, disableExperimentalSEAWarning: true });
  await succeed(process.execPath, ['--experimental-sea-config', config]);
  return output;
};

/** The license texts of all that others wrote of the executable: packages, and Node. */
export const binaryNotices = () => {
  const places = ['../LICENSE', 'LICENSE', '../share/doc/nodejs/LICENSE', '../share/doc/nodejs/copyright'];
  const paths = places.map((place) => join(dirname(process.execPath), place));
  const license = paths.find((path) => existsSync(path));
  if (license === undefined)
    throw new StepError(`Node's license text belongs to the executable, but is at none of ${paths.join(', ')}.`);
  return `${noticesOf(componentsOf([serverFolder]))}\n== Node.js ${process.versions.node}\n\n${readFileSync(license, 'utf8')}`;
};
