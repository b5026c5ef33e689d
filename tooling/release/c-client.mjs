// The C client's part of a release: its sources, and its libraries for each platform.
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { zig } from '../ci/conda-programs.mjs';
import { manifestOf } from '../packages.mjs';
import { root } from '../process.mjs';
import { cDependencies } from './c-dependencies.mjs';
import { cPlatforms, installedCLibraries, missingForCLibraries, unpackCDependency } from './c-libraries.mjs';
import { archive, archiveSources } from './client-archive.mjs';
import { write } from './files.mjs';

export { missingForCLibraries };

const sources = join(root, 'clients/c');

/** @param {string} title @param {string} text */
const section = (title, text) => `${title}\n${'='.repeat(title.length)}\n\n${text.trim()}\n`;

/** @param {string} platform */
const licenseTexts = async (platform) => {
  const sections = [];
  for (const dependency of cDependencies) {
    const { name, version, license, notices } = dependency;
    const directory = await unpackCDependency(dependency);
    const read = (/** @type {string} */ path) => readFileSync(join(directory, path), 'utf8');
    const comments = notices.map((path) => /\/\*.*?\*\//s.exec(read(path))?.[0]);
    sections.push(section(`${name} ${version}, used under ${license}`, [read('LICENSE'), ...comments].join('\n')));
  }
  if (platform === 'windows-x64') {
    const text = readFileSync(join(zig.prefix, 'lib/zig/libc/mingw/COPYING'), 'utf8');
    sections.push(section("mingw-w64, the compiler's runtime", text));
  }
  return sections.join('\n');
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
  return paths;
};

/** CMake reads the version from the header. @param {string} version */
export const setCClientVersion = (version) => {
  const header = join(sources, 'include/lic.h');
  write(header, readFileSync(header, 'utf8').replace(/(?<=^#define LIC_VERSION ").*(?="$)/m, version));
};
