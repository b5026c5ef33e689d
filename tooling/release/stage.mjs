// Copies a built package into the layout in which it is published.
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';
import ts from 'typescript';
import { commandScript, serverDirectory } from '../bundling/bundle-command.mjs';
import { compiler } from '../checks/checks.mjs';
import { dependenciesOf, manifestOf } from '../workspace/packages.mjs';
import { root, succeed } from '../workspace/process.mjs';
import { bundledIntoClient, clientDirectory, copyClientModules, writeClientDeclarations } from './client-package.mjs';
import { inlined, manifestWithCommonJs, writeCommonJs } from './commonjs.mjs';
import { stageExamples, testkitDirectory } from './examples.mjs';
import { write, writeJson } from './files.mjs';
import { writeManual } from './manual.mjs';
import { componentsOf, noticesOf } from './sbom.mjs';

/** @typedef {import('../workspace/packages.mjs').Manifest} Manifest */

/** Files and directories among the sources that are not published. Markdown pages are copied with the manual. */
const unpublished = /[.]test[.]|^testing$|^fixtures$|[.]md$/;

/**
 * Copies the package in the directory `from` to `to`, with a CommonJS build, license texts and its manual.
 *
 * @param {string} from
 * @param {string} to
 * @param {{ withTypes: boolean }} [options] Without types, a library needs only its bundles, and no compiler.
 */
export const stagePackage = async (from, to, { withTypes } = { withTypes: true }) => {
  // The type check writes the declarations of libraries only.
  if (from === serverDirectory && withTypes)
    await succeed(process.execPath, [compiler, '-p', join(from, 'tsconfig.exports.json')]);
  const manifest = publishedManifest(from);
  const wanted = withTypes ? manifest : withoutKeys(manifest, ['types']);
  if (from === clientDirectory) await stageClientCode(wanted, to);
  else await stageCode({ from, to }, wanted);
  writeJson(join(to, 'package.json'), manifestWithCommonJs(manifest));
  cpSync(join(root, 'LICENSE'), join(to, 'LICENSE'));
  const contained = containedIn(from, manifest);
  if (contained.length > 0) write(join(to, 'THIRD-PARTY-LICENSES'), noticesOf(contained));
  if (from === testkitDirectory) stageExamples(join(to, 'examples'));
  writeManual(from, to);
};

/** @param {{ from: string; to: string }} directories @param {Manifest} manifest */
const stageCode = async ({ from, to }, manifest) => {
  const built = builtFiles(from, manifest);
  const extras = [commandScript, ...built.map((file) => `${file}.map`)];
  for (const file of [...built, ...extras.filter((name) => existsSync(join(from, name)))])
    cpSync(join(from, file), join(to, file));
  for (const name of (manifestOf(from).files ?? []).filter((entry) => !/^(!|dist)/.test(entry)))
    cpSync(join(from, name), join(to, name), { recursive: true, filter: (path) => !unpublished.test(basename(path)) });
  const maps = extras.filter((file) => file.endsWith('.js.map')).map((file) => join(to, file));
  for (const path of maps.filter(existsSync)) dropRepeatedSources(path);
  await writeCommonJs({ from, to }, manifest, built);
};

/** Removes the sources from a source map if the package has them as files. @param {string} path */
const dropRepeatedSources = (path) => {
  /** @type {{ sources: string[] }} */
  const map = JSON.parse(readFileSync(path, 'utf8'));
  if (map.sources.every((source) => existsSync(join(dirname(path), source))))
    write(path, JSON.stringify({ ...map, sourcesContent: undefined }));
};

/** @param {Manifest} manifest @param {string} to */
const stageClientCode = async (manifest, to) => {
  const modules = builtFiles(clientDirectory, manifest).filter((file) => file.endsWith('.js'));
  const declarations = filesNamedIn(manifest.exports).filter((file) => file.endsWith('.d.ts'));
  copyClientModules(modules, to);
  await writeCommonJs({ from: clientDirectory, to }, manifest, modules);
  if (declarations.length > 0) await writeClientDeclarations(declarations, to);
};

/** Removes these keys at any depth. @param {Manifest} manifest @param {readonly string[]} keys @returns {Manifest} */
const withoutKeys = (manifest, keys) =>
  JSON.parse(JSON.stringify(manifest, (key, value) => (keys.includes(key) ? undefined : value)));

/**
 * The manifest without what only the repository needs, and with the installed version of each dependency.
 *
 * @param {string} directory
 * @returns {Manifest}
 */
const publishedManifest = (directory) => {
  const internal = ['@lic/source', 'devDependencies', 'scripts', 'files'];
  const manifest = withoutKeys(manifestOf(directory), internal);
  // Test support has only the condition `@lic/source`, so nothing is left of its entry points.
  const entries = Object.entries(manifest.exports ?? {}).filter(([, target]) => Object.keys(target).length > 0);
  const needed = shippedDependenciesOf(directory).map(manifestOf);
  return {
    ...manifest,
    exports: Object.fromEntries(entries),
    dependencies: Object.fromEntries(needed.map(({ name, version }) => [name, version])),
    // The other settings only lead pnpm to the staging directory.
    publishConfig: { access: 'public' },
    ...repositoryFieldOf(directory),
  };
};

/**
 * The root's `repository`, if it has one, with the package's directory. npm's provenance requires it.
 *
 * @param {string} directory
 * @returns {Pick<Manifest, 'repository'>}
 */
const repositoryFieldOf = (directory) => {
  const { repository } = manifestOf(root);
  if (repository === undefined) return {};
  const location = typeof repository === 'string' ? { type: 'git', url: repository } : repository;
  return { repository: { ...location, directory: relative(root, directory).replaceAll(sep, '/') } };
};

/**
 * The directories of the packages that an installed package needs. The command's dependencies are bundled, so for
 * `@lic/server` only those of its exports count.
 *
 * @param {string} directory
 */
export const shippedDependenciesOf = (directory) => {
  if (directory === clientDirectory)
    return dependenciesOf(directory).filter((other) => !bundledIntoClient.includes(manifestOf(other).name));
  if (directory !== serverDirectory) return dependenciesOf(directory);
  const entries = ['src/index.ts', 'src/test-server/index.ts'].map((entry) => join(directory, entry));
  const imported = reachedFrom(entries)
    .flatMap(importsOf)
    .map((name) => name.replace(/\/internal(\/.+)?$/, ''));
  return dependenciesOf(directory).filter((other) => imported.includes(manifestOf(other).name));
};

/** @param {string} path */
const importsOf = (path) => ts.preProcessFile(readFileSync(path, 'utf8')).importedFiles.map(({ fileName }) => fileName);

/** The built files that `exports` or `imports` names. @param {Manifest['exports']} targets @returns {string[]} */
const filesNamedIn = (targets = {}) => JSON.stringify(targets).match(/\.\/dist\/[^"]+/g) ?? [];

/**
 * The modules and declarations that a package's entry points reach. `dist` also has tools, declarations of tests, and
 * files of earlier builds.
 *
 * @param {string} directory
 * @param {Manifest} manifest
 */
const builtFiles = (directory, { exports, imports }) => {
  const entries = [...filesNamedIn(exports), ...filesNamedIn(imports)];
  return reachedFrom(entries.map((entry) => join(directory, entry))).map((path) => relative(directory, path));
};

/**
 * These files, and all files that they reach by relative imports, or in `@lic/common`, which is bundled.
 *
 * @param {readonly string[]} entries
 */
const reachedFrom = (entries) => {
  const found = new Set(entries);
  for (const path of found)
    for (const fileName of importsOf(path)) {
      const name = path.endsWith('.d.ts') ? fileName.replace(/\.[jt]s$/, '.d.ts') : fileName;
      if (name.startsWith('.')) found.add(join(dirname(path), name));
      else if (name.startsWith('@lic/common/')) found.add(join(root, name.replace('@lic', 'apps')));
    }
  return [...found];
};

/**
 * The third-party packages whose code is bundled into this package. The command bundles all its dependencies, and
 * the client those of core but for the policy's YAML.
 *
 * @param {string} directory
 * @param {Manifest} manifest
 */
const containedIn = (directory, { name: own, bin, dependencies = {} }) =>
  componentsOf([directory]).filter(({ name }) =>
    own === '@lic/client' ? name !== 'yaml' : bin !== undefined || (inlined.includes(name) && name in dependencies),
  );
