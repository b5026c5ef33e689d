import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from './process.mjs';

/** The directories of all packages, as absolute paths. @returns {string[]} */
export const packageDirectories = () =>
  ['packages', 'apps', 'labs', 'examples']
    .flatMap((parent) => readdirSync(join(root, parent)).map((name) => join(root, parent, name)))
    .filter((directory) => existsSync(join(directory, 'package.json')));

/** The clients in other languages. Each has a package.json only so that changesets can name it. */
export const clientDirectories = () =>
  readdirSync(join(root, 'clients'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(root, 'clients', name));

/** @typedef {Record<string, string>} Dependencies */

/** @typedef {string | { [condition: string]: Target }} Target The target of an entry in `exports` or `imports`. */

/**
 * @typedef {{ name: string; version: string; private?: boolean; license?: string; type?: string;
 *   engines?: { node?: string }; bin?: Record<string, string>; files?: string[]; sideEffects?: boolean;
 *   exports?: Record<string, Target>; imports?: Record<string, Target>; dependencies?: Dependencies;
 *   devDependencies?: Dependencies }} Manifest
 */

/** Reads a directory's package.json. @param {string} directory @returns {Manifest} */
export const manifestOf = (directory) => JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));

/** The directories of the packages that are published. */
export const publishedDirectories = () =>
  packageDirectories().filter((directory) => manifestOf(directory).private !== true);

/** The directories in which a package's direct dependencies are installed. @param {string} directory */
export const dependenciesOf = (directory) =>
  Object.keys(manifestOf(directory).dependencies ?? {}).map((name) => installed(name, directory));

/** @param {string} name @param {string} from @returns {string} */
const installed = (name, from) => {
  const path = join(from, 'node_modules', name);
  if (existsSync(path)) return realpathSync(path);
  if (dirname(from) === from) throw new Error(`${name} is not installed`);
  return installed(name, dirname(from));
};

/**
 * The directories of these packages and of all their run-time dependencies.
 *
 * @param {readonly string[]} directories
 * @param {(directory: string) => readonly string[]} [direct]
 */
export const withDependencies = (directories, direct = dependenciesOf) => {
  const found = new Set(directories);
  for (const directory of found) for (const other of direct(directory)) found.add(other);
  return [...found];
};
