import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from './process.mjs';

/** @param {string} directory */
const isPackage = (directory) => existsSync(join(directory, 'package.json'));

/** @param {string} parent */
const directoriesIn = (parent) =>
  (existsSync(parent) ? readdirSync(parent, { withFileTypes: true }) : [])
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(parent, name));

/**
 * The directories of a checkout's packages, as absolute paths. A directory that is no package may be a group of them.
 *
 * @returns {string[]}
 */
export const packageDirectories = (tree = root) =>
  ['packages', 'apps', 'labs', 'examples']
    .flatMap((parent) => directoriesIn(join(tree, parent)))
    .flatMap((directory) => (isPackage(directory) ? directory : directoriesIn(directory).filter(isPackage)));

/** The clients in other languages. Each has a package.json only so that changesets can name it. */
export const clientDirectories = () => directoriesIn(join(root, 'clients'));

/** @typedef {Record<string, string>} Dependencies */

/** @typedef {string | { [condition: string]: Target }} Target The target of an entry in `exports` or `imports`. */

/**
 * @typedef {{ name: string; version: string; description?: string; keywords?: string[];
 *   private?: boolean; license?: string; type?: string;
 *   engines?: { node?: string }; bin?: Record<string, string>; files?: string[]; sideEffects?: boolean;
 *   exports?: Record<string, Target>; imports?: Record<string, Target>; dependencies?: Dependencies;
 *   devDependencies?: Dependencies; publishConfig?: { access?: string };
 *   repository?: string | { type?: string; url: string; directory?: string } }} Manifest
 */

/** Reads a directory's package.json. @param {string} directory @returns {Manifest} */
export const manifestOf = (directory) => JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));

/** The directories of the packages that are published. */
export const publishedDirectories = (tree = root) =>
  packageDirectories(tree).filter((directory) => manifestOf(directory).private !== true);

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
