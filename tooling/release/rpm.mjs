// `npm run rpm`: the files of package-tree.mjs, as an RPM for the RHEL family.
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { attach, root, StepError, succeed } from '../workspace/process.mjs';
import { writeLicenseTexts } from './binary.mjs';
import { inTemporaryDirectory, write } from './files.mjs';
import { maintainer, packageVersion, setModes, sharedDirectory, writeTree } from './package-tree.mjs';
import { missingTool } from './parts.mjs';

/** Why no RPM can be made here. Empty if it can. */
export const missingForRpm = () =>
  process.platform === 'linux' ? missingTool('rpmbuild', 'rpmbuild: apt install rpm') : 'needs Linux';

/** OpenPGP's number for RSA. */
const rsa = '1';

/** The releaser's GPG key, if one is named. It signs once as a test, so that a wrong key fails before the build. */
export const rpmKey = async () => {
  const key = process.env.LIC_RPM_KEY ?? '';
  if (key === '') return undefined;
  const missing = missingTool('gpg') || missingTool('rpmsign');
  if (missing !== '') throw new StepError(`Signing with LIC_RPM_KEY ${missing}.`);
  await inTemporaryDirectory(async (directory) => {
    const [sample, status] = [join(directory, 'sample'), join(directory, 'status')];
    write(sample, '');
    // gpg gets the terminal, where it may ask for a passphrase.
    if ((await attach('gpg', ['--quiet', '--status-file', status, '--local-user', key, '--detach-sign', sample])) !== 0)
      throw new StepError(`gpg can't sign with ${key}. LIC_RPM_KEY must name a secret key in your keyring.`);
    if (/ SIG_CREATED D (\d+) /.exec(readFileSync(status, 'utf8'))?.[1] !== rsa)
      throw new StepError(`LIC_RPM_KEY must name an RSA key, since RHEL 8 can't verify a signature of ${key}.`);
  });
  return key;
};

/**
 * Writes the package into a directory, and returns its path.
 *
 * @param {string} destination
 * @param {import('./node-builds.mjs').NodeBuild} node
 * @param {{ binary?: string; key: string | undefined }} options `binary`: the executable, if it has been built already.
 */
export const makeRpm = (destination, node, { binary, key }) =>
  inTemporaryDirectory(async (directory) => {
    const [tree, output] = [join(directory, 'tree'), join(directory, 'output')];
    await writeTree(tree, { node, binary });
    writeLicenseTexts(join(tree, 'usr/share/licenses/lic'), node);
    setModes(tree);
    const macros = defining({
      lic_version: packageVersion(),
      lic_tree: tree,
      lic_packager: maintainer(),
      _sourcedir: sharedDirectory,
      _topdir: directory,
      _dbpath: join(directory, 'database'),
      _rpmdir: output,
      _build_name_fmt: '%%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm',
      _buildhost: 'localhost',
      // The same level as in the Debian package.
      _binary_payload: 'w1.xzdio',
    });
    await succeed('rpmbuild', ['-bb', ...macros, join(root, 'packaging/rpm/lic.spec')]);
    const [name = ''] = readdirSync(output);
    if (key !== undefined) await sign(join(output, name), key);
    cpSync(join(output, name), join(destination, name));
    return join(destination, name);
  });

/** @param {string} rpm @param {string} key */
const sign = async (rpm, key) => {
  // Debian's rpm looks for /usr/bin/gpg2, which the package gpg lacks.
  const gpg = (await succeed('sh', ['-c', 'command -v gpg'])).trim();
  const macros = defining({ __gpg: gpg, _gpg_name: key, _gpg_digest_algo: 'sha256' });
  if ((await attach('rpmsign', ['--addsign', ...macros, rpm])) !== 0)
    throw new StepError(`rpmsign can't sign with ${key}.`);
};

/** @param {Record<string, string>} macros */
const defining = (macros) => Object.entries(macros).flatMap((macro) => ['--define', macro.join(' ')]);
