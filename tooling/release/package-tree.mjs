// What the Debian package and the RPM share: the single executable with the files of packaging/linux.
import { chmodSync, cpSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { manifestOf } from '../workspace/packages.mjs';
import { root } from '../workspace/process.mjs';
import { makeBinary } from './binary.mjs';
import { write } from './files.mjs';
import { manualPages, shippedChangelog, writeManual } from './manual.mjs';

export const sharedDirectory = join(root, 'packaging/linux');

/** Where the files of the repository are installed, apart from the units. */
const layout = {
  'packaging/linux/config.yaml': 'usr/share/lic/config.yaml',
  'packaging/linux/firewalld.xml': 'usr/lib/firewalld/services/lic.xml',
  'packaging/linux/lic-agent.default': 'etc/default/lic-agent',
  'apps/server/schemas': 'usr/share/lic/schemas',
  'apps/server/slurm': 'usr/share/lic/slurm',
  monitoring: 'usr/share/lic/monitoring',
};

const executable = /^(usr\/bin\/|usr\/share\/lic\/slurm\/|DEBIAN\/(post|pre))/;

/** In the order of versions of both dpkg and rpm, a tilde marks a pre-release. @returns {string} */
export const packageVersion = () => manifestOf(root).version.replace('-', '~');

export const maintainer = () => {
  const { DEBFULLNAME: name = 'lic', DEBEMAIL: email = 'root@localhost' } = process.env;
  return `${name} <${email}>`;
};

/**
 * Writes the files that both packages install.
 *
 * @param {string} tree
 * @param {object} options
 * @param {import('./node-builds.mjs').NodeBuild} options.node
 * @param {string | undefined} options.binary The executable, if it has been built already.
 */
export const writeTree = async (tree, { node, binary }) => {
  if (binary === undefined) await makeBinary(join(tree, 'usr/bin'), node);
  else cpSync(binary, join(tree, 'usr/bin/lic'));
  for (const [from, to] of Object.entries(layout)) cpSync(join(root, from), join(tree, to), { recursive: true });
  for (const name of readdirSync(sharedDirectory))
    if (/\.(service|timer)$/.test(name)) write(join(tree, 'usr/lib/systemd/system', name), unitText(name));
  mkdirSync(join(tree, 'etc/lic'));
  writeManual(root, join(tree, 'usr/share/doc/lic'), manualPages());
  write(join(tree, 'usr/share/doc/lic/changelog.gz'), gzipSync(shippedChangelog(), { level: 9 }));
};

/** Makes the modes independent of the checkout and the umask. @param {string} tree */
export const setModes = (tree) => {
  for (const path of ['.', ...pathsIn(tree)])
    chmodSync(join(tree, path), statSync(join(tree, path)).isDirectory() || executable.test(path) ? 0o755 : 0o644);
};

/** A service ends with its `[Service]` section, to which the shared settings are appended. @param {string} name */
const unitText = (name) => {
  const unit = readShared(name);
  if (!name.endsWith('.service')) return unit;
  const settings = readShared('hardening.conf');
  // A unit that a timer starts is no daemon, so it skips the first paragraph.
  return `${unit}\n${unit.includes('Type=oneshot') ? settings.slice(settings.indexOf('\n\n') + 2) : settings}`;
};

/** @param {string} name A file of packaging/linux. */
export const readShared = (name) => readFileSync(join(sharedDirectory, name), 'utf8');

/** @param {string} directory */
export const pathsIn = (directory) => readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort();
