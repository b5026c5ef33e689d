// Runs before anything is installed, so it imports only Node's built-in modules.
import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg';

/** @typedef {{ title: string, release: string, directory: string }} Download */
/** @typedef {(command: string, ...args: string[]) => string} Run Returns the output, and throws after a failure. */

/** Prints a failure instead of throwing it. @param {string} title @param {() => unknown} step */
const succeeds = (title, step) => {
  try {
    step();
    return true;
  } catch (error) {
    console.error(`${title} failed: ${error}`);
    return false;
  }
};

/**
 * Gives `work` a private apt for a newer Debian release. Its commands run in a temporary directory one level below
 * `directory`. Returns false after a failure: whatever needs the files fails later.
 *
 * @param {Download} download
 * @param {'deb' | 'deb-src'} type Sources also come from the release's security updates.
 * @param {(run: Run, aptOptions: readonly string[]) => void} work
 */
const withPrivateApt = ({ title, release, directory }, type, work) => {
  console.log(`Installing ${title}`);
  const aptDirectory = join(directory, 'apt');
  mkdirSync(join(aptDirectory, 'lists/partial'), { recursive: true });
  /** @type {Run} */
  const run = (command, ...args) => {
    const { status, stdout, error } = spawnSync(command, args, {
      cwd: aptDirectory,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    if (status !== 0) throw new Error(error?.message ?? `${command} exited with ${status}`);
    return stdout.toString();
  };
  /** Uses the package source of this machine. @param {string} label @param {string} suite */
  const lineOf = (label, suite) => {
    const [mirror] = run('apt-get', 'indextargets', '--format', '$(REPO_URI)', `Label: ${label}`).split('\n');
    return mirror ? `${type} [signed-by=${keyring}] ${mirror} ${suite} main\n` : '';
  };
  const aptOptions = [
    `Dir::Etc::SourceList=${aptDirectory}/sources.list`,
    'Dir::Etc::SourceParts=/dev/null',
    `Dir::State::Lists=${aptDirectory}/lists`,
    `Dir::Cache=${aptDirectory}`,
    'APT::Sandbox::User=root',
    'Acquire::Languages=none',
  ].flatMap((setting) => ['-o', setting]);
  const isDone = succeeds(`Installing ${title}`, () => {
    const updates = type === 'deb-src' ? lineOf('Debian-Security', `${release}-security`) : '';
    writeFileSync(join(aptDirectory, 'sources.list'), lineOf('Debian', release) + updates);
    // One of two lists may be enough. Apt uses no list whose signature it has refused.
    succeeds('Updating the lists', () => run('apt-get', '-qq', ...aptOptions, 'update'));
    work(run, aptOptions);
  });
  rmSync(aptDirectory, { recursive: true });
  return isDone;
};

/** Unpacks packages without installing them. @param {Download & { packages: readonly string[] }} download */
export const unpackDebian = (download) =>
  withPrivateApt(download, 'deb', (run, aptOptions) => {
    run('apt-get', '-qq', ...aptOptions, 'download', ...download.packages);
    run('sh', '-ec', 'for file in *.deb; do dpkg-deb --extract "$file" ..; done');
  });

/**
 * Gets the authors' own archive from a source package. A mirror may list versions that it does not serve.
 *
 * @param {Download} download
 * @param {string} name
 * @param {(listed: readonly string[]) => readonly string[]} choose The versions to try, in their order.
 */
export const downloadDebianSource = (download, name, choose) =>
  withPrivateApt(download, 'deb-src', (run, aptOptions) => {
    const listed = run('apt-cache', ...aptOptions, 'showsrc', '--only-source', name).match(/(?<=^Version: ).+/gm) ?? [];
    const served = choose(listed).find((version) =>
      succeeds(`Downloading ${name} ${version}`, () => {
        // A failed download may have left a part of its archive.
        run('sh', '-ec', 'rm -f *.orig.tar.*');
        run('apt-get', '-qq', ...aptOptions, 'source', '--download-only', `${name}=${version}`);
      }),
    );
    if (served === undefined) throw new Error(`No suitable version is served. Debian lists: ${listed.join(', ')}`);
    run('sh', '-ec', 'mv *.orig.tar.* ..');
    console.log(`Downloaded ${name} ${served}`);
  });
