// Without a changeset, the changelog would say nothing about a changed package.
import { readFileSync } from 'node:fs';
import { relative, sep } from 'node:path';
import { clientDirectories, manifestOf, publishedDirectories } from '../workspace/packages.mjs';
import { root, StepError, succeed } from '../workspace/process.mjs';
import { changelogFile, hasEntryFor, pendingChanges } from './changelog.mjs';

/** @typedef {{ name: string; directory: string }} Part A published package, or a client. */

/** Sources that reach users through another directory than their own. */
const shippedWith = Object.entries({
  'apps/command/src/': 'apps/server',
  'apps/common/src/': 'apps/server',
  'apps/console/src/': 'apps/server',
  'apps/jobs/src/': 'apps/server',
  'apps/setup/src/': 'apps/server',
  'apps/vendor-commands/src/': 'apps/server',
  'packaging/': 'apps/server',
  'tooling/client-bundle/small-zod.mjs': 'packages/client',
  'clients/c/include/lic.hpp': 'clients/cpp',
});

/** Tests and pages; and a client's examples, manifest and settings of linters. */
const notShipped = [
  /\.test\.|\/testing\/|\.md$/,
  /^clients\/\w+\/(\.|(tests|src\/test|examples|hold|conformance|checkstyle|package)\b)/i,
];

/** The directory of the part whose users get this file, if any. @param {string} path */
const ownerOf = (path) => {
  if (notShipped.some((pattern) => pattern.test(path))) return undefined;
  const [, other] = shippedWith.find(([prefix]) => path.startsWith(prefix)) ?? [];
  return other ?? /^(clients\/[^/]+|(apps|packages)\/.+?(?=\/(src|bin)\/))/.exec(path)?.[0];
};

/**
 * Throws if a part has changed since the released version, and neither a changeset nor a newer version in the changelog
 * says how.
 *
 * @param {{ released: string; changed: readonly string[]; parts: readonly Part[]; changelog: string;
 *   changes: readonly import('./changelog.mjs').Change[] }} tree
 */
export const assertDescribed = ({ released, changed, parts, changelog, changes }) => {
  const named = new Set(changes.flatMap(({ group, packages }) => (group === 'Summary' ? [] : packages)));
  const [newer = ''] = changelog.split(new RegExp(`^## ${released}$`, 'm'));
  const lines = parts.flatMap(({ name, directory }) => {
    const path = changed.find((one) => ownerOf(one) === directory);
    return path === undefined || named.has(name) || hasEntryFor(newer, name)
      ? []
      : [`  ${name}, for example in ${path}`];
  });
  if (lines.length > 0)
    throw new StepError(
      `These have changed since ${released}, and have no changeset:\n${lines.join('\n')}\nAdd one with: npx --no changeset`,
    );
};

/**
 * Returns a function that translates a path of the commit into today's layout, in which its part may have moved.
 *
 * @param {string} commit @param {readonly Part[]} parts @param {string} tree
 * @returns {Promise<(path: string) => string>}
 */
const layoutSince = async (commit, parts, tree) => {
  const names = await succeed('git', [
    '-C',
    tree,
    'grep',
    '--no-line-number',
    '^  "name": ',
    commit,
    '--',
    '*/package.json',
  ]);
  const moves = [...names.matchAll(/^[^:]+:(.+\/)package\.json: {2}"name": "(.+)"/gm)].flatMap(([, from = '', name]) =>
    parts.filter((part) => part.name === name).map(({ directory }) => ({ from, to: `${directory}/` })),
  );
  return (path) => {
    const move = moves.find(({ from }) => path.startsWith(from));
    return move === undefined ? path : move.to + path.slice(move.from.length);
  };
};

/** An entry of `git diff --numstat -z`: the added and the removed lines, and then the two paths of a rename, or one. */
const diffEntry = /([\d-]+\t[\d-]+)\t(?:\0([^\0]+)\0)?([^\0]+)\0/g;

/**
 * The files that have changed since a release, in today's layout. A file that has only moved with its part is not one.
 *
 * @param {{ version: string; commit: string }} release @param {readonly Part[]} parts
 */
export const changedSince = async ({ version, commit }, parts, tree = root) => {
  const presentPath = await layoutSince(commit, parts, tree);
  // `npm run bump` writes the version into the sources of the clients, which is no change.
  const versionLine = `[">](${version}|${manifestOf(root).version})["<]`;
  const options = ['--numstat', '-z', '--find-renames=100%', `-I${versionLine}`];
  const diff = await succeed('git', ['-C', tree, 'diff', ...options, commit, '--']);
  const tracked = [...diff.matchAll(diffEntry)].flatMap(([, lines, from, path = '']) => {
    if (from === undefined) return lines === '0\t0' ? [] : [presentPath(path)];
    return presentPath(from) === path ? [] : [presentPath(from), path];
  });
  const untracked = await succeed('git', ['-C', tree, 'ls-files', '--others', '--exclude-standard']);
  return [...new Set([...tracked, ...(untracked.match(/.+/g) ?? [])])];
};

/** Applies {@link assertDescribed} to the working tree. @param {{ version: string; commit: string }} release */
export const assertDescribedSince = async (release) => {
  const parts = [...publishedDirectories(), ...clientDirectories()].map((directory) => ({
    name: manifestOf(directory).name,
    directory: relative(root, directory).replaceAll(sep, '/'),
  }));
  assertDescribed({
    released: release.version,
    changed: await changedSince(release, parts),
    parts,
    changelog: readFileSync(changelogFile, 'utf8'),
    changes: pendingChanges(),
  });
};
