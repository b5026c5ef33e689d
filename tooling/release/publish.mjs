// `pnpm changeset publish`: publishes the tarballs of `npm run pack` to npm's configured registry, and tags the commit.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { manifestOf, publishedDirectories } from '../workspace/packages.mjs';
import { attach, capture, root, StepError, succeed } from '../workspace/process.mjs';
import { packAllInOne } from './all-in-one.mjs';
import { buildPublished } from './build.mjs';
import { pendingChanges } from './changelog.mjs';
import { inTemporaryDirectory } from './files.mjs';
import { packAll } from './pack.mjs';
import { shippedDependenciesOf } from './stage.mjs';

/** @typedef {{ tag?: string | undefined; otp?: string | undefined }} PublishOptions Options of `npm publish`. */
/** @typedef {{ spec: string; tarball: string }} Packed `spec` is `NAME@VERSION`. */

/** Builds and publishes the packages that the registry does not have yet. @param {PublishOptions} options */
export const publish = async (options) => {
  const gitTag = `v${manifestOf(root).version}`;
  await assertReleaseCommit(gitTag);
  await buildPublished();
  await inTemporaryDirectory(async (directory) => {
    await packAll(directory);
    await packAllInOne(directory);
    /** @type {Packed[]} */
    const unpublished = [];
    for (const packed of [...dependenciesFirst(), root].map((from) => packedIn(directory, from)))
      if (await isPublished(packed)) console.log(`${packed.spec} is already published`);
      else unpublished.push(packed);
    for (const packed of unpublished) await publishTarball(packed, options);
  });
  // A lightweight tag needs no git identity, which a CI job lacks.
  if ((await commitOf(`refs/tags/${gitTag}`)) === undefined) await succeed('git', ['tag', '--no-sign', gitTag]);
  console.log(`All packages are published, and this commit is tagged. To push the tag:\n  git push origin ${gitTag}`);
};

/** Undefined if there is no such revision. @param {string} revision */
const commitOf = async (revision) => {
  const { ok, output } = await capture('git', ['rev-parse', '--quiet', '--verify', `${revision}^{commit}`]);
  return ok ? output.trim() : undefined;
};

/** Throws unless the tag would name exactly the sources that are published. @param {string} gitTag */
const assertReleaseCommit = async (gitTag) => {
  if (pendingChanges().some(({ packages }) => packages.length > 0))
    throw new StepError(
      'Nothing was published: there are pending changesets.\n  Hint: run `pnpm changeset version`, and commit the result.',
    );
  const uncommitted = await succeed('git', ['status', '--porcelain', '--untracked-files=normal']);
  if (uncommitted !== '')
    throw new StepError(`Nothing was published: there are uncommitted changes.\n${uncommitted}  Hint: commit them.`);
  const tagged = await commitOf(`refs/tags/${gitTag}`);
  if (tagged !== undefined && tagged !== (await commitOf('HEAD')))
    throw new StepError(
      `Nothing was published: ${gitTag} is the tag of another commit.\n  Hint: check out ${gitTag}, or add a changeset and run \`pnpm changeset version\`.`,
    );
};

/** The published directories, in an order in which an interruption leaves no package that can't be installed. */
const dependenciesFirst = () => {
  const directories = publishedDirectories();
  /** @type {Set<string>} */
  const ordered = new Set();
  /** @param {string} directory */
  const add = (directory) => {
    if (ordered.has(directory) || !directories.includes(directory)) return;
    for (const other of shippedDependenciesOf(directory)) add(other);
    ordered.add(directory);
  };
  for (const directory of directories) add(directory);
  return [...ordered];
};

/** @param {string} destination @param {string} directory The package's sources. @returns {Packed} */
const packedIn = (destination, directory) => {
  const { name, version } = manifestOf(directory);
  return { spec: `${name}@${version}`, tarball: join(destination, `${name.replace('@lic/', 'lic-')}-${version}.tgz`) };
};

/** Whether the registry has this tarball. Throws if it has another one of that version. @param {Packed} packed */
const isPublished = async ({ spec, tarball }) => {
  const { ok, output } = await capture('npm', ['view', '--loglevel=error', spec, 'dist.integrity']);
  if (!ok && !/\bE404\b/.test(output))
    throw new StepError(`Nothing was published: looking up ${spec} failed.\n${output}`.trimEnd());
  if (!ok || output.trim() === '') return false;
  if (output.includes(`sha512-${createHash('sha512').update(readFileSync(tarball)).digest('base64')}`)) return true;
  throw new StepError(
    `Nothing was published: the registry has ${spec} with different contents.\n  Hint: to finish that release, use the commit and the Node version that started it. Otherwise, add a changeset and run \`pnpm changeset version\`.`,
  );
};

/** npm gets the terminal, so that it can ask for a one-time password. @param {Packed} packed @param {PublishOptions} options */
const publishTarball = async ({ spec, tarball }, options) => {
  const flags = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
  if ((await attach('npm', ['publish', tarball, '--access=public', '--loglevel=error', ...flags])) !== 0)
    throw new StepError(
      `Publishing ${spec} failed.\n  Hint: fix the error above, and rerun \`pnpm changeset publish\`. It skips the packages that are already published.`,
    );
};
