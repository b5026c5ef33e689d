import { cpSync, rmSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { root, succeed } from '../workspace/process.mjs';
import { inTemporaryDirectory } from './files.mjs';
import { writeChangelog, writeManual } from './manual.mjs';

/**
 * Packs a directory that `fill` fills, with the changelog and the manual of the client in `sources`. Resolves to the
 * archive's path.
 *
 * @param {string} sources
 * @param {string} stem The archive's path without `.tar.gz`. Its last part names the packed directory.
 * @param {(tree: string) => Promise<void>} fill
 */
export const archive = (sources, stem, fill) =>
  inTemporaryDirectory(async (parent) => {
    const tree = join(parent, basename(stem));
    await fill(tree);
    rmSync(join(tree, 'package.json'), { force: true });
    writeChangelog(tree);
    writeManual(sources, tree);
    await succeed('tar', ['-czf', `${stem}.tar.gz`, '-C', parent, basename(stem)]);
    return `${stem}.tar.gz`;
  });

/**
 * Like {@link archive}, for the files that git has in `sources`.
 *
 * @param {string} sources
 * @param {string} stem
 * @param {readonly string[]} [more] Further files for the top of the archive, relative to the repository's root.
 */
export const archiveSources = (sources, stem, more = []) =>
  archive(sources, stem, async (tree) => {
    const files = await succeed('git', ['-C', sources, 'ls-files']);
    for (const file of files.trim().split(/\r?\n/)) cpSync(join(sources, file), join(tree, file));
    for (const file of more) cpSync(join(root, file), join(tree, basename(file)));
  });

/**
 * Gives `build` a temporary copy of a client's directory, for which the root's changelog is the shipped one.
 *
 * @template Value
 * @param {string} sources
 * @param {(copy: string) => Promise<Value>} build
 */
export const withShippedChangelog = (sources, build) =>
  inTemporaryDirectory((parent) => {
    const copy = join(parent, relative(root, sources));
    cpSync(sources, copy, { recursive: true });
    writeChangelog(parent);
    return build(copy);
  });
