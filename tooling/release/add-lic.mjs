// Adds lic's packages to the project in the current directory, from the tarballs beside this script.
// The packages depend on each other by version, so a package manager would look for them in a registry. This script
// writes the entries that point it to the tarballs instead. It needs only Node, and installs nothing itself.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join, posix, relative, sep } from 'node:path';

/** @typedef {Record<string, string>} Specifiers */
/**
 * @typedef {object} Manifest
 * @property {Specifiers} [dependencies]
 * @property {Specifiers} [optionalDependencies]
 * @property {Specifiers} [devDependencies]
 * @property {Specifiers} [overrides]
 * @property {Specifiers} [resolutions]
 * @property {{ overrides?: Specifiers }} [pnpm]
 * @property {string[] | { packages?: string[] }} [workspaces]
 */

/**
 * Each package's tarball, and the other packages that it needs, directly or not. Packing fills this in.
 *
 * @type {Record<string, { tarball: string; needs: string[] }>}
 */
const packages = {};

const managers = ['npm', 'pnpm', 'yarn', 'bun'];
const usage = `Usage: node add-lic.mjs ${managers.join('|')} [--save-dev] [PACKAGE...]
Adds the packages to the project in the current directory, and updates the @lic packages that it already has.`;

/** Nothing is written until every change has been worked out. @param {string} message @returns {never} */
function fail(message) {
  console.error(message);
  process.exit(2);
}

/** @param {string} directory @returns {string[]} The directory and its ancestors, nearest first. */
const ancestorsOf = (directory) =>
  dirname(directory) === directory ? [directory] : [directory, ...ancestorsOf(dirname(directory))];

/** @param {string} from @param {string} to */
const portablePath = (from, to) => relative(from, to).replaceAll(sep, '/');

/** @param {string} path */
const textOf = (path) => (existsSync(path) ? readFileSync(path, 'utf8') : '');

/** @param {string} text */
const newlineOf = (text) => (text.includes('\r\n') ? '\r\n' : '\n');

/** @param {string} directory @returns {Manifest} */
function readManifest(directory) {
  const path = join(directory, 'package.json');
  try {
    const manifest = existsSync(path) ? JSON.parse(textOf(path).trim()) : {};
    if (manifest?.constructor !== Object) throw new Error('expected an object');
    return manifest;
  } catch (error) {
    return fail(`Can't read ${path}: ${error instanceof Error ? error.message : error}`);
  }
}

/** Keeps the indentation and line endings of the old text, as npm does. @param {Manifest} manifest @param {string} old */
function formatLike(manifest, old) {
  const indent = /^[ \t]+(?=")/m.exec(old)?.[0] ?? '  ';
  const json = JSON.stringify(manifest, null, indent).replaceAll('\n', newlineOf(old));
  return old === '' ? `${json}\n` : old.replace(/\{.*\}/s, () => json);
}

/** Package managers read overrides only in the root of a workspace. @param {string} project @param {string} manager */
function workspaceRootOf(project, manager) {
  const isRoot = (/** @type {string} */ directory) => {
    if (manager === 'pnpm') return existsSync(join(directory, 'pnpm-workspace.yaml'));
    const { workspaces = [] } = readManifest(directory);
    const patterns = Array.isArray(workspaces) ? workspaces : (workspaces.packages ?? []);
    return patterns.some((pattern) => posix.matchesGlob(portablePath(directory, project), posix.join(pattern, '.')));
  };
  return ancestorsOf(project).find(isRoot) ?? project;
}

/** @param {string} name */
const isOurs = (name) => Object.hasOwn(packages, name);

/** @param {Specifiers} [specifiers] */
const oursIn = (specifiers) => Object.keys(specifiers ?? {}).filter(isOurs);

/** @param {readonly string[]} names */
const withNeeded = (names) => [...new Set(names.flatMap((name) => [name, ...(packages[name]?.needs ?? [])]))].sort();

/**
 * The paths are relative, so that the project and its lockfile also work on another machine.
 *
 * @param {readonly string[]} names
 * @param {string} directory The directory of the file that gets the specifiers.
 * @returns {Specifiers}
 */
function specifiersOf(names, directory) {
  const entries = names.map((name) => {
    const tarball = join(import.meta.dirname, packages[name]?.tarball ?? fail(`${name} is not a package of lic.`));
    if (!existsSync(tarball)) fail(`${tarball} is missing.\n  Hint: copy it from the same release as this script.`);
    const path = portablePath(directory, tarball);
    // On Windows, there is no relative path to another drive.
    return [name, path.startsWith('../') || isAbsolute(path) ? `file:${path}` : `file:./${path}`];
  });
  return Object.fromEntries(entries);
}

/**
 * Points the project's own dependencies to the tarballs, and returns their names.
 *
 * @param {Manifest} manifest
 * @param {{ project: string; added: readonly string[]; isDev: boolean }} request
 */
function setDependencies(manifest, { project, added, isDev }) {
  const fields = /** @type {const} */ (['dependencies', 'devDependencies', 'optionalDependencies']);
  const listed = fields.flatMap((field) => oursIn(manifest[field]));
  const unlisted = added.filter((name) => !listed.includes(name));
  const addedTo = isDev ? 'devDependencies' : 'dependencies';
  for (const field of fields) {
    const names = [...oursIn(manifest[field]), ...(field === addedTo ? unlisted : [])];
    if (names.length > 0) manifest[field] = { ...manifest[field], ...specifiersOf(names, project) };
  }
  return [...listed, ...unlisted];
}

/**
 * Sets the overrides in the `overrides` block of a pnpm-workspace.yaml, and leaves all other lines as they are.
 *
 * @param {string} old
 * @param {readonly string[]} names
 * @param {string} root
 */
function withYamlOverrides(old, names, root) {
  const lines = old === '' ? [] : old.replace(/\r?\n$/, '').split(/\r?\n/);
  const isHeading = (/** @type {string} */ line) => /^\uFEFF?["']?overrides["']?\s*:/.test(line);
  if (!lines.some(isHeading)) lines.push('overrides:');
  const heading = lines.findIndex(isHeading);
  const hasInlineValue = !/^[^:]+:\s*(#.*)?$/.test(lines[heading] ?? '');
  const hasBraces = [lines, lines.slice(heading + 1)].some((part) => /^(\s|#.*\n)*\{/.test(part.join('\n')));
  if (hasInlineValue || hasBraces)
    fail(`Can't edit the overrides in ${join(root, 'pnpm-workspace.yaml')}.
  Hint: write "overrides:" on a line of its own, and each entry on an indented line below it, without braces.`);

  const next = lines.findIndex((line, index) => index > heading && /^[^\s#]/.test(line));
  const block = lines.splice(heading + 1, (next === -1 ? lines.length : next) - heading - 1);
  const indent = /^ +(?=[^\s#])/m.exec(block.join('\n'))?.[0] ?? '  ';
  const keyOf = (/** @type {string} */ line) => /^ +["'](.+?)["']\s*:/.exec(line)?.[1] ?? '';
  const specifiers = specifiersOf(withNeeded([...names, ...block.map(keyOf).filter(isOurs)]), root);
  const ours = Object.entries(specifiers).map(([name, value]) => `${indent}"${name}": ${JSON.stringify(value)}`);
  lines.splice(heading + 1, 0, ...ours, ...block.filter((line) => !isOurs(keyOf(line))));
  return [...lines, ''].join(newlineOf(old));
}

/**
 * Sets the overrides in the package.json of the workspace's root.
 *
 * @param {Manifest} manifest
 * @param {{ root: string; manager: string; names: readonly string[] }} request
 */
function setOverrides(manifest, { root, manager, names }) {
  // Existing entries are updated too: other members of the workspace may need them.
  const merged = (/** @type {Specifiers | undefined} */ old) => ({
    ...old,
    ...specifiersOf(withNeeded([...names, ...oursIn(old)]), root),
  });
  switch (manager) {
    case 'npm':
      // npm refuses an override that differs from a direct dependency, but both have the same specifier.
      manifest.overrides = merged(manifest.overrides);
      break;
    case 'pnpm':
      // pnpm 10 ignores the overrides in pnpm-workspace.yaml if package.json has any.
      if (manifest.pnpm?.overrides) manifest.pnpm.overrides = merged(manifest.pnpm.overrides);
      else if (manifest.resolutions) manifest.resolutions = merged(manifest.resolutions);
      break;
    default:
      // Bun reads Yarn's `resolutions`, unless there are `overrides`.
      if (manager === 'bun' && manifest.overrides) manifest.overrides = merged(manifest.overrides);
      else manifest.resolutions = merged(manifest.resolutions);
  }
}

/** @param {readonly string[]} args */
function main([manager = '', ...rest]) {
  if (manager === '--help') return console.log(usage);
  if (!managers.includes(manager)) fail(usage);
  const added = rest.filter((argument) => argument !== '--save-dev');
  const unknown = added.find((name) => !isOurs(name));
  if (unknown !== undefined) fail(`Unknown package: ${unknown}\n  Packages: ${Object.keys(packages).join(', ')}`);

  const project =
    ancestorsOf(process.cwd()).find((directory) => existsSync(join(directory, 'package.json'))) ??
    fail(`There is no package.json in ${process.cwd()} or above.\n  Hint: run this in your project's directory.`);
  const root = workspaceRootOf(project, manager);
  const manifest = readManifest(project);
  const rootManifest = root === project ? manifest : readManifest(root);
  const names = setDependencies(manifest, { project, added, isDev: rest.includes('--save-dev') });
  if (names.length === 0) fail(`The project has no @lic packages yet. Name those to add.\n${usage}`);
  // npm resolves the override of a member's dependency from the wrong directory, unless the root has that package too.
  if (manager === 'npm' && root !== project)
    setDependencies(rootManifest, { project: root, added: names, isDev: true });
  setOverrides(rootManifest, { root, manager, names });

  /** @type {Map<string, string>} */
  const changes = new Map();
  for (const [directory, changed] of Object.entries({ [project]: manifest, [root]: rootManifest })) {
    const path = join(directory, 'package.json');
    if (JSON.stringify(changed) !== JSON.stringify(readManifest(directory)))
      changes.set(path, formatLike(changed, textOf(path)));
  }
  if (manager === 'pnpm') {
    const path = join(root, 'pnpm-workspace.yaml');
    const text = withYamlOverrides(textOf(path), names, root);
    if (text !== textOf(path)) changes.set(path, text);
  }
  for (const [path, text] of changes) writeFileSync(path, text);
  for (const path of changes.keys()) console.log(`Updated ${path}`);
  if (!ancestorsOf(import.meta.dirname).includes(root))
    console.log(`The tarballs are outside ${root}, so other machines need them at the same relative path.`);
  // Yarn 1 looks for the tarballs relative to the directory in which it runs.
  console.log(`Now run "${manager} install" in ${root}`);
}

main(process.argv.slice(2));
