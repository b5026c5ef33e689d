// Runs before anything is installed, so it imports only Node's built-in modules.
import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg';

/** @typedef {{ title: string, release: string, packages: readonly string[], directory: string }} Download */

/**
 * Downloads from a newer Debian release with a private apt, and runs the shell script `keep` among the files, one level
 * below `directory`. If that fails, whatever needs them fails later.
 *
 * @param {Download} download
 * @param {{ type: 'deb' | 'deb-src', fetch: readonly string[], keep: string }} method
 */
const downloadFromDebian = ({ title, release, packages, directory }, { type, fetch, keep }) => {
  console.log(`Installing ${title}`);
  const aptDirectory = join(directory, 'apt');
  mkdirSync(join(aptDirectory, 'lists/partial'), { recursive: true });
  /** @param {string} command @param {readonly string[]} args */
  const run = (command, ...args) => {
    const { status, stdout, error } = spawnSync(command, args, {
      cwd: aptDirectory,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    if (status !== 0) throw new Error(error?.message ?? `${command} exited with ${status}`);
    return stdout.toString();
  };
  try {
    // Uses the package source of this machine.
    const [mirror] = run('apt-get', 'indextargets', '--format', '$(REPO_URI)', 'Label: Debian').split('\n');
    writeFileSync(join(aptDirectory, 'sources.list'), `${type} [signed-by=${keyring}] ${mirror} ${release} main\n`);
    const settings = [
      `Dir::Etc::SourceList=${aptDirectory}/sources.list`,
      'Dir::Etc::SourceParts=/dev/null',
      `Dir::State::Lists=${aptDirectory}/lists`,
      `Dir::Cache=${aptDirectory}`,
      'APT::Sandbox::User=root',
      'Acquire::Languages=none',
    ].flatMap((setting) => ['-o', setting]);
    run('apt-get', '-qq', ...settings, 'update');
    run('apt-get', '-qq', ...settings, ...fetch, ...packages);
    run('sh', '-ec', keep);
  } catch (error) {
    console.error(`Installing ${title} failed: ${error}`);
  }
  rmSync(aptDirectory, { recursive: true });
};

/** Unpacks packages without installing them. @param {Download} download */
export const unpackDebian = (download) =>
  downloadFromDebian(download, {
    type: 'deb',
    fetch: ['download'],
    keep: 'for file in *.deb; do dpkg-deb --extract "$file" ..; done',
  });

/** Gets the authors' own archives, which source packages contain. @param {Download} download */
export const downloadDebianSources = (download) =>
  downloadFromDebian(download, { type: 'deb-src', fetch: ['source', '--download-only'], keep: 'mv *.orig.tar.* ..' });
