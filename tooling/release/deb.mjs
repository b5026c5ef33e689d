// `npm run deb`: the single executable with the files of packaging/linux, as a Debian package.
import { createHash } from 'node:crypto';
import { chmodSync, cpSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { manifestOf } from '../workspace/packages.mjs';
import { root, succeed } from '../workspace/process.mjs';
import { binaryNotices, makeBinary } from './binary.mjs';
import { debianDependencies } from './embedded-node.mjs';
import { inTemporaryDirectory, write } from './files.mjs';
import { manualPages, shippedChangelog, writeManual } from './manual.mjs';

/** Where the files of the repository are installed. */
const layout = {
  'packaging/debian/scripts': 'DEBIAN',
  'packaging/linux/config.yaml': 'usr/share/lic/config.yaml',
  'packaging/linux/lic-agent.default': 'etc/default/lic-agent',
  'packaging/linux/lic.service': 'lib/systemd/system/lic.service',
  'packaging/linux/lic@.service': 'lib/systemd/system/lic@.service',
  'packaging/linux/lic-agent.service': 'lib/systemd/system/lic-agent.service',
  'packaging/linux/lic-hosting.service': 'lib/systemd/system/lic-hosting.service',
  'packaging/linux/lic-office.service': 'lib/systemd/system/lic-office.service',
  'packaging/linux/lic-pull.service': 'lib/systemd/system/lic-pull.service',
  'packaging/linux/lic-pull.timer': 'lib/systemd/system/lic-pull.timer',
  'apps/server/slurm': 'usr/share/lic/slurm',
  monitoring: 'usr/share/lic/monitoring',
};

const executable = /^(usr\/bin\/|usr\/share\/lic\/slurm\/|DEBIAN\/(post|pre))/;

/**
 * Writes the package into a directory, and returns its path.
 *
 * @param {string} destination
 * @param {import('./node-builds.mjs').NodeBuild} node
 * @param {string} [binary] The executable, if it has been built already.
 */
export const makeDeb = (destination, node, binary) =>
  inTemporaryDirectory(async (tree) => {
    const architecture = (await succeed('dpkg', ['--print-architecture'])).trim();
    // In Debian's order of versions a tilde marks a pre-release.
    const version = manifestOf(root).version.replace('-', '~');
    if (binary === undefined) await makeBinary(join(tree, 'usr/bin'), node);
    else cpSync(binary, join(tree, 'usr/bin/lic'));
    for (const [from, to] of Object.entries(layout)) install(from, join(tree, to));
    mkdirSync(join(tree, 'etc/lic'));
    writeDocumentation(join(tree, 'usr/share/doc/lic'), binaryNotices(node));
    const depends = [...debianDependencies(await succeed('ldd', [join(tree, 'usr/bin/lic')])), 'passwd'];
    writeControl(tree, { Version: version, Architecture: architecture, Depends: depends.join(', ') });
    for (const path of ['.', ...pathsIn(tree)])
      chmodSync(join(tree, path), statSync(join(tree, path)).isDirectory() || executable.test(path) ? 0o755 : 0o644);
    mkdirSync(destination, { recursive: true });
    const deb = join(destination, `lic_${version}_${architecture}.deb`);
    // Higher levels take five times as long and save only a tenth of the size.
    await succeed('dpkg-deb', ['--root-owner-group', '-Zxz', '-z1', '--build', tree, deb]);
    return deb;
  });

/** A unit that a timer starts is no daemon, so it skips the first paragraph. @param {string} unit */
const sharedSettings = (unit) => {
  const settings = read('packaging/linux/hardening.conf');
  return unit.includes('Type=oneshot') ? settings.slice(settings.indexOf('\n\n') + 2) : settings;
};

/**
 * Copies a file or directory. A systemd unit ends with its `[Service]` section, to which the shared restrictions are
 * appended.
 *
 * @param {string} from
 * @param {string} to
 */
const install = (from, to) => {
  if (from.endsWith('.service')) write(to, `${read(from)}\n${sharedSettings(read(from))}`);
  else cpSync(join(root, from), to, { recursive: true });
};

/** @param {string} directory @param {string} notices */
const writeDocumentation = (directory, notices) => {
  writeManual(root, directory, manualPages());
  const own = 'lic is under the Apache License 2.0: /usr/share/common-licenses/Apache-2.0.';
  write(join(directory, 'copyright'), `${own}\n\n${notices}`);
  write(join(directory, 'changelog.gz'), gzipSync(shippedChangelog(), { level: 9 }));
};

/** @param {string} tree @param {Record<string, string>} fields */
const writeControl = (tree, fields) => {
  const files = pathsIn(tree).filter((path) => !path.startsWith('DEBIAN') && statSync(join(tree, path)).isFile());
  const sizeKiB = files.reduce((sum, path) => sum + Math.ceil(statSync(join(tree, path)).size / 1024), 0);
  const { DEBFULLNAME: name = 'lic', DEBEMAIL: email = 'root@localhost' } = process.env;
  const all = Object.entries({ ...fields, 'Installed-Size': sizeKiB, Maintainer: `${name} <${email}>` });
  /** @param {string} file @param {readonly string[]} lines */
  const writeLines = (file, lines) => write(join(tree, 'DEBIAN', file), `${lines.join('\n')}\n`);
  const md5 = (/** @type {string} */ path) =>
    createHash('md5')
      .update(readFileSync(join(tree, path)))
      .digest('hex');
  writeLines('control', [read('packaging/debian/control').trim(), ...all.map((field) => field.join(': '))]);
  writeLines(
    'conffiles',
    files.flatMap((path) => (path.startsWith('etc/') ? `/${path}` : [])),
  );
  writeLines(
    'md5sums',
    files.flatMap((path) => (path.startsWith('etc/') ? [] : `${md5(path)}  ${path}`)),
  );
};

/** @param {string} path Relative to the repository's root. */
const read = (path) => readFileSync(join(root, path), 'utf8');

/** @param {string} directory */
const pathsIn = (directory) => readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort();
