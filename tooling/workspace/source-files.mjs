import { globbySync } from 'globby';
import { root } from './process.mjs';

/** @type {readonly string[] | undefined} */
let all;

/**
 * The files of the working tree that no `.gitignore` excludes, relative to the root. It does not ask git, so it also
 * works in a source archive.
 *
 * @param {RegExp} [pattern] Only the paths that match.
 * @returns {string[]}
 */
export const sourceFiles = (pattern = /./) => {
  all ??= globbySync('**', {
    cwd: root,
    dot: true,
    // The option `gitignore` would also obey a repository into which the archive was unpacked.
    ignoreFiles: '**/.gitignore',
    ignore: ['.git', '**/{node_modules,dist}'],
    followSymbolicLinks: false,
  }).sort();
  return all.filter((path) => pattern.test(path));
};
