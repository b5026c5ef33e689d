// The C client's part of a release: its sources, and its libraries for each system whose tools are installed.
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { windowsOpenssl } from '../ci/conda-programs.mjs';
import { manifestOf } from '../packages.mjs';
import { root, succeed } from '../process.mjs';
import { archive, archiveSources } from './client-archive.mjs';
import { write } from './files.mjs';

const sources = join(root, 'clients/c');

const opensslNotice = `These libraries contain or come with OpenSSL. Copyright (c) The OpenSSL Project Authors.
OpenSSL is licensed under the Apache License 2.0, whose text is in LICENSE.
`;

/** @param {...string} commands */
const areInstalled = (...commands) => commands.every((command) => spawnSync(command, ['--version']).status === 0);

/** @param {string} tree @param {readonly string[]} options */
const install = async (tree, options) => {
  const build = join(dirname(tree), 'build');
  const settings = [`-DCMAKE_INSTALL_PREFIX=${tree}`, '-DCMAKE_INSTALL_DOCDIR=.', '-DLIC_BUILD_TESTS=OFF', ...options];
  // A compiler that is newer than the sources may warn of more.
  await succeed('cmake', ['-S', sources, '-B', build, ...settings, '-DCMAKE_COMPILE_WARNING_AS_ERROR=OFF']);
  await succeed('cmake', ['--build', build, '--target', 'install/strip']);
  write(join(tree, 'THIRD-PARTY-LICENSES'), opensslNotice);
};

/** @param {string} tree */
const installForWindows = async (tree) => {
  const bin = dirname(windowsOpenssl.path);
  await install(tree, ['--preset=windows', `-DOPENSSL_ROOT_DIR=${dirname(bin)}`]);
  for (const name of ['libssl-3-x64.dll', 'libcrypto-3-x64.dll']) cpSync(join(bin, name), join(tree, 'bin', name));
};

/** Resolves to the paths of the archives. @param {string} directory */
export const packCClient = async (directory) => {
  const name = join(directory, `lic-c-${manifestOf(root).version}`);
  const paths = [await archiveSources(sources, name)];
  const canBuild = process.platform === 'linux' && areInstalled('cmake', 'ninja');
  if (canBuild && areInstalled('cc') && existsSync('/usr/include/openssl/ssl.h'))
    paths.push(await archive(sources, `${name}-linux-${process.arch}`, (tree) => install(tree, ['--preset=release'])));
  else console.error('The C libraries for Linux are left out: they need Linux, cmake, ninja, cc and libssl-dev.');
  if (canBuild && areInstalled('x86_64-w64-mingw32-gcc') && windowsOpenssl.missing() === '')
    paths.push(await archive(sources, `${name}-windows-x64`, installForWindows));
  else
    console.error(
      `The C libraries for Windows are left out: that build ${windowsOpenssl.missing() || 'needs cmake, ninja and mingw-w64'}`,
    );
  return paths;
};

/** CMake reads the version from the header. @param {string} version */
export const setCClientVersion = (version) => {
  const header = join(sources, 'include/lic.h');
  write(header, readFileSync(header, 'utf8').replace(/(?<=^#define LIC_VERSION ").*(?="$)/m, version));
};
