// Without a changeset, the changelog would say nothing about a changed package.
import { readFileSync } from 'node:fs';
import { relative, sep } from 'node:path';
import { clientDirectories, manifestOf, publishedDirectories } from '../packages.mjs';
import { root, StepError, succeed } from '../process.mjs';
import { changelogFile, hasEntryFor, pendingChanges } from './changelog.mjs';

/** @typedef {{ name: string; directory: string }} Part A published package, or a client. */

/** Sources that reach users through another directory than their own. */
const shippedWith = Object.entries({
  'apps/console/src/': 'apps/server',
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

/** @param {{ version: string; commit: string }} release */
const changedSince = async ({ version, commit }) => {
  // `npm run bump` writes the version into the sources of the clients, which is no change.
  const versionLine = `[">](${version}|${manifestOf(root).version})["<]`;
  const diff = await succeed('git', ['diff', '--numstat', '--no-renames', `-I${versionLine}`, commit, '--']);
  const untracked = await succeed('git', ['ls-files', '--others', '--exclude-standard']);
  return [...(diff.match(/(?<=^(?!0\t0)\S+\t\S+\t).+/gm) ?? []), ...untracked.split('\n')];
};

/** Applies {@link assertDescribed} to the working tree. @param {{ version: string; commit: string }} release */
export const assertDescribedSince = async (release) => {
  assertDescribed({
    released: release.version,
    changed: await changedSince(release),
    parts: [...publishedDirectories(), ...clientDirectories()].map((directory) => ({
      name: manifestOf(directory).name,
      directory: relative(root, directory).replaceAll(sep, '/'),
    })),
    changelog: readFileSync(changelogFile, 'utf8'),
    changes: pendingChanges(),
  });
};
