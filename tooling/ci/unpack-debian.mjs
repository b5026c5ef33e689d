// Runs before anything is installed, so it imports only Node's built-in modules.
import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg';

/**
 * Unpacks packages of a newer Debian release without installing them. If that fails, the tests that need them fail
 * later.
 *
 * @param {{ title: string, release: string, packages: readonly string[], directory: string }} options
 */
export const unpackDebian = ({ title, release, packages, directory }) => {
  console.log(`Installing ${title} for the tests`);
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
    writeFileSync(join(aptDirectory, 'sources.list'), `deb [signed-by=${keyring}] ${mirror} ${release} main\n`);
    const settings = [
      `Dir::Etc::SourceList=${aptDirectory}/sources.list`,
      'Dir::Etc::SourceParts=/dev/null',
      `Dir::State::Lists=${aptDirectory}/lists`,
      `Dir::Cache=${aptDirectory}`,
      'APT::Sandbox::User=root',
      'Acquire::Languages=none',
    ].flatMap((setting) => ['-o', setting]);
    run('apt-get', '-qq', ...settings, 'update');
    run('apt-get', '-qq', ...settings, 'download', ...packages);
    run('sh', '-ec', 'for file in *.deb; do dpkg-deb --extract "$file" ..; done');
  } catch (error) {
    console.error(`Installing ${title} failed: ${error}`);
  }
  rmSync(aptDirectory, { recursive: true });
};
