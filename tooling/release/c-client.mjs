// The C client's part of a release: its sources, its libraries for each platform, and the sources of their OpenSSL.
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { zig } from '../ci/conda-programs.mjs';
import { manifestOf } from '../workspace/packages.mjs';
import { root } from '../workspace/process.mjs';
import { opensslSource, windowsRuntime } from './c-dependencies.mjs';
import { installedCLibraries } from './c-libraries.mjs';
import { cPlatforms, missingForCLibraries } from './c-toolchain.mjs';
import { archive, archiveSources } from './client-archive.mjs';
import { write } from './files.mjs';
import { unpackedOpenssl } from './openssl.mjs';

export { missingForCLibraries };

const sources = join(root, 'clients/c');

/**
 * A license file, and the first comments of the files `notices`.
 *
 * @param {{ name: string; version: string; license: string; notices: readonly string[] }} component
 * @param {string} directory
 * @param {string} licenseFile
 */
const sectionOf = ({ name, version, license, notices }, directory, licenseFile) => {
  const read = (/** @type {string} */ path) => readFileSync(join(directory, path), 'utf8').trim();
  const comments = notices.map((path) => /\/\*.*?\*\//s.exec(read(path))?.[0]);
  return [`== ${name} ${version} (${license})`, read(licenseFile), ...comments].join('\n\n');
};

/** @param {string} platform */
const licenseTexts = async (platform) => {
  const sections = ['These libraries contain code of the following projects.'];
  sections.push(sectionOf(opensslSource(), await unpackedOpenssl(), 'LICENSE.txt'));
  if (platform === 'windows-x64')
    sections.push(sectionOf(windowsRuntime, join(zig.prefix, 'lib/zig/libc/mingw'), 'COPYING'));
  return `${sections.join('\n\n')}\n`;
};

/**
 * Resolves to the paths of the archives. Without the tools for the libraries, that is only the one with the sources.
 *
 * @param {string} directory
 * @param {readonly string[]} [platforms]
 */
export const packCClient = async (directory, platforms = cPlatforms) => {
  const name = join(directory, `lic-c-${manifestOf(root).version}`);
  const paths = [await archiveSources(sources, name)];
  if (missingForCLibraries() !== '') return paths;
  for (const platform of platforms) {
    const path = await archive(sources, `${name}-${platform}`, async (tree) => {
      write(join(tree, 'THIRD-PARTY-LICENSES'), await licenseTexts(platform));
      cpSync(await installedCLibraries(platform), tree, { recursive: true, verbatimSymlinks: true });
    });
    paths.push(path);
  }
  // Debian drops old versions, so only this copy lets anybody build the release again.
  const { path, version } = opensslSource();
  const kept = join(directory, `openssl-${version}.tar.gz`);
  write(kept, readFileSync(path));
  return [...paths, kept];
};

/** CMake reads the version from the header. @param {string} version */
export const setCClientVersion = (version) => {
  const header = join(sources, 'include/lic.h');
  write(header, readFileSync(header, 'utf8').replace(/(?<=^#define LIC_VERSION ").*(?="$)/m, version));
};
