// Lays a built package out as it is published.
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import ts from 'typescript';
import { commandScript, serverFolder } from '../bundle-command.mjs';
import { compiler } from '../checks.mjs';
import { dependenciesOf, manifestOf } from '../packages.mjs';
import { root, succeed } from '../process.mjs';
import { componentsOf, noticesOf } from '../sbom.mjs';
import { inlined, manifestWithCommonJs, writeCommonJs } from './commonjs.mjs';
import { write, writeJson } from './files.mjs';
import { writeManual } from './manual.mjs';

/** @typedef {import('../packages.mjs').Manifest} Manifest */

/** Files and folders among the sources that are not published. Pages come with the manual. */
const unpublished = /[.]test[.]|^testing$|^fixtures$|[.]md$/;

/** Copies the package in the folder `from` to `to`, with a CommonJS build, license texts and its manual. @param {string} from @param {string} to */
export const stagePackage = async (from, to) => {
  // The type check writes the declarations of libraries only.
  if (from === serverFolder) await succeed(process.execPath, [compiler, '-p', join(from, 'tsconfig.exports.json')]);
  const manifest = publishedManifest(from);
  const built = builtFiles(from, manifest);
  const extras = ['CHANGELOG.md', commandScript, ...built.map((file) => `${file}.map`)];
  for (const file of [...built, ...extras.filter((name) => existsSync(join(from, name)))])
    cpSync(join(from, file), join(to, file));
  for (const name of (manifestOf(from).files ?? []).filter((entry) => !/^(!|dist)/.test(entry)))
    cpSync(join(from, name), join(to, name), { recursive: true, filter: (path) => !unpublished.test(basename(path)) });
  await writeCommonJs({ from, to }, manifest, built);
  writeJson(join(to, 'package.json'), manifestWithCommonJs(manifest));
  cpSync(join(root, 'LICENSE'), join(to, 'LICENSE'));
  const contained = containedIn(from, manifest);
  if (contained.length > 0) write(join(to, 'THIRD-PARTY-LICENSES'), noticesOf(contained));
  writeManual(from, to);
};

/** The manifest without what only the repository needs, and with the installed version of each dependency. @param {string} folder @returns {Manifest} */
const publishedManifest = (folder) => {
  const internal = ['@lic/source', 'devDependencies', 'scripts', 'files'];
  /** @type {Manifest} */
  const manifest = JSON.parse(
    JSON.stringify(manifestOf(folder), (key, value) => (internal.includes(key) ? undefined : value)),
  );
  const needed = shippedDependenciesOf(folder).map(manifestOf);
  return { ...manifest, dependencies: Object.fromEntries(needed.map(({ name, version }) => [name, version])) };
};

/** The folders of the packages that an installed package needs. The command has its own inside, so only the test server's count there. @param {string} folder */
export const shippedDependenciesOf = (folder) => {
  if (folder !== serverFolder) return dependenciesOf(folder);
  const imported = reachedFrom([join(folder, 'src/test-server/index.ts')]).flatMap(importsOf);
  return dependenciesOf(folder).filter((other) => imported.includes(manifestOf(other).name));
};

/** @param {string} path */
const importsOf = (path) => ts.preProcessFile(readFileSync(path, 'utf8')).importedFiles.map(({ fileName }) => fileName);

/**
 * The modules and declarations that a package's entry points reach. `dist` also has tools, declarations of tests, and files of earlier builds.
 *
 * @param {string} folder
 * @param {Manifest} manifest
 */
const builtFiles = (folder, { exports, imports }) => {
  const entries = JSON.stringify([exports, imports]).match(/\.\/dist\/[^"]+/g) ?? [];
  return reachedFrom(entries.map((entry) => join(folder, entry))).map((path) => relative(folder, path));
};

/** These files, and all that they reach by relative imports. @param {readonly string[]} entries */
const reachedFrom = (entries) => {
  const found = new Set(entries);
  for (const path of found)
    for (const fileName of importsOf(path)) {
      const name = path.endsWith('.d.ts') ? fileName.replace(/\.[jt]s$/, '.d.ts') : fileName;
      if (name.startsWith('.')) found.add(join(dirname(path), name));
    }
  return [...found];
};

/** The packages of others whose code is in this one. The command has all of its dependencies in it. @param {string} folder @param {Manifest} manifest */
const containedIn = (folder, { bin, dependencies = {} }) =>
  componentsOf([folder]).filter(({ name }) => bin !== undefined || (inlined.includes(name) && name in dependencies));
