// `npm run deb`: the files of package-tree.mjs, as a Debian package.
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { root, succeed } from '../workspace/process.mjs';
import { binaryNotices } from './binary.mjs';
import { debianDependencies } from './embedded-node.mjs';
import { inTemporaryDirectory, write } from './files.mjs';
import { maintainer, packageVersion, pathsIn, readShared, setModes, writeTree } from './package-tree.mjs';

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
    const version = packageVersion();
    await writeTree(tree, { node, binary });
    const own = 'lic is under the Apache License 2.0: /usr/share/common-licenses/Apache-2.0.';
    write(join(tree, 'usr/share/doc/lic/copyright'), `${own}\n\n${binaryNotices(node)}`);
    writeScripts(join(tree, 'DEBIAN'));
    const depends = [...debianDependencies(await succeed('ldd', [join(tree, 'usr/bin/lic')])), 'passwd'];
    writeControl(tree, { Version: version, Architecture: architecture, Depends: depends.join(', ') });
    setModes(tree);
    mkdirSync(destination, { recursive: true });
    const deb = join(destination, `lic_${version}_${architecture}.deb`);
    // Higher levels take five times as long and save only a tenth of the size.
    await succeed('dpkg-deb', ['--root-owner-group', '-Zxz', '-z1', '--build', tree, deb]);
    return deb;
  });

/** @param {string} directory */
const writeScripts = (directory) => {
  const scripts = 'packaging/debian/scripts';
  for (const name of readdirSync(join(root, scripts)))
    write(join(directory, name), `#!/bin/sh\nset -e\n${readShared('scriptlets.sh')}\n${read(join(scripts, name))}`);
};

/** @param {string} tree @param {Record<string, string>} fields */
const writeControl = (tree, fields) => {
  const files = pathsIn(tree).filter((path) => !path.startsWith('DEBIAN') && statSync(join(tree, path)).isFile());
  const sizeKiB = files.reduce((sum, path) => sum + Math.ceil(statSync(join(tree, path)).size / 1024), 0);
  const all = Object.entries({ ...fields, 'Installed-Size': sizeKiB, Maintainer: maintainer() });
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
