// Runs before anything is installed, so it imports only Node's built-in modules.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureEntry, entryPath, setAlias } from './cache.mjs';
import { run, succeeds } from './installer.mjs';

const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg';

/**
 * @typedef {object} PrivateApt Its commands run in a temporary directory, and resolve to their output.
 * @property {(command: 'apt-get' | 'apt-cache', ...args: string[]) => Promise<string>} apt
 * @property {(script: string, ...args: string[]) => Promise<string>} sh
 */

/**
 * Gives `work` a private apt with the current lists of a Debian release.
 *
 * @param {string} release
 * @param {'deb' | 'deb-src'} type Sources also come from the release's security updates.
 * @param {(commands: PrivateApt) => Promise<void>} work
 */
const withPrivateApt = async (release, type, work) => {
  const directory = mkdtempSync(join(tmpdir(), 'lic-apt-'));
  /** Uses the package source of this machine. @param {string} label @param {string} suite */
  const lineOf = async (label, suite) => {
    const [mirror] = (await run('apt-get', ['indextargets', '--format', '$(REPO_URI)', `Label: ${label}`])).split('\n');
    return mirror ? `${type} [signed-by=${keyring}] ${mirror} ${suite} main\n` : '';
  };
  const options = [
    `Dir::Etc::SourceList=${directory}/sources.list`,
    'Dir::Etc::SourceParts=/dev/null',
    `Dir::State::Lists=${directory}/lists`,
    `Dir::Cache=${directory}`,
    'APT::Sandbox::User=root',
    'Acquire::Languages=none',
  ].flatMap((setting) => ['-o', setting]);
  /** @type {PrivateApt} */
  const commands = {
    apt: (command, ...args) => run(command, [...options, ...args], directory),
    sh: (script, ...args) => run('sh', ['-ec', script, 'sh', ...args], directory),
  };
  try {
    mkdirSync(join(directory, 'lists/partial'), { recursive: true });
    const updates = type === 'deb-src' ? await lineOf('Debian-Security', `${release}-security`) : '';
    writeFileSync(join(directory, 'sources.list'), (await lineOf('Debian', release)) + updates);
    // One of two lists may be enough. Apt uses no list whose signature it has refused.
    await succeeds('Updating the lists', () => commands.apt('apt-get', '--error-on=any', 'update'));
    await work(commands);
  } finally {
    rmSync(directory, { recursive: true });
  }
};

/**
 * Packages that are unpacked without being installed. Each `install` asks Debian for their current versions.
 *
 * @param {object} tool
 * @param {string} tool.name
 * @param {string} tool.release
 * @param {readonly string[]} tool.packages
 * @param {string} [tool.setup] A shell script that runs among the unpacked files.
 * @param {boolean} [tool.isForLongRun]
 */
export const unpackedDebian = ({ name, release, packages, setup = '', isForLongRun = false }) => {
  const prefix = entryPath(`newest-${name}`, [release + setup, ...packages]);
  const title = `Installing ${name} of Debian ${release}`;
  /** @param {PrivateApt} commands */
  const unpack = async ({ apt, sh }) => {
    // Each line has a file's address, name, size and checksum.
    const files = await apt('apt-get', '-qq', 'download', '--print-uris', ...packages);
    const entry = entryPath(name, [files.replaceAll(/^\S+ /gm, '') + setup]);
    const unpacked = await ensureEntry(entry, async (directory) => {
      console.error(title);
      await apt('apt-get', 'download', ...packages);
      await sh('for file in *.deb; do dpkg-deb --extract "$file" "$1"; done', directory);
      await run('sh', ['-ec', setup], directory);
    });
    setAlias(prefix, unpacked);
  };
  return { name, prefix, isForLongRun, install: () => succeeds(title, () => withPrivateApt(release, 'deb', unpack)) };
};

/**
 * Gets the authors' own archive from a source package. A mirror may list versions that it does not serve.
 *
 * @param {{ name: string; release: string }} source
 * @param {(listed: readonly string[]) => readonly string[]} choose The versions to try, in their order.
 * @param {(version: string, download: (directory: string) => Promise<void>) => Promise<void>} keep Stores a version.
 */
export const downloadDebianSource = ({ name, release }, choose, keep) =>
  withPrivateApt(release, 'deb-src', async ({ apt, sh }) => {
    const listed = (await apt('apt-cache', 'showsrc', '--only-source', name)).match(/(?<=^Version: ).+/gm) ?? [];
    for (const version of choose(listed)) {
      const download = async (/** @type {string} */ directory) => {
        // A failed download may have left a part of its archive.
        await sh('rm -f *.orig.tar.*');
        await apt('apt-get', 'source', '--download-only', `${name}=${version}`);
        await sh('mv *.orig.tar.* "$1"', directory);
      };
      if (await succeeds(`Downloading ${name} ${version}`, () => keep(version, download))) {
        console.log(`The newest ${name} that is served is ${version}`);
        return;
      }
    }
    throw new Error(`No suitable version is served. Debian lists: ${listed.join(', ')}`);
  });
