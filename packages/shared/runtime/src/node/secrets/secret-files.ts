// Keeps files with secrets out of `git add -A` and `npm pack`. Each gets a rule in the ignore files of its own
// directory, which also holds in a repository or package that is created later, and in the repository's `info/exclude`,
// which holds while a user's `.gitignore` is stashed.
import { existsSync, realpathSync, statSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, join, relative, sep } from 'node:path';
import { errorMessage, LicError } from '@lic/interfaces';
import type { BusyFileOptions } from '../../files/busy-file.ts';
import { replaceFileWith } from '../files.ts';
import { type Exposure, exposureOf, packageRootOf } from './exposure.ts';
import { appendRules, hasOnlySecretRules, hasRules, readIgnoreFile, selfRule } from './ignore-file.ts';
import { excludes, literal } from './patterns.ts';
import { assertKeepsFilesPrivate } from './private-modes.ts';
import { askGit, excludeFileOf, isTracked, withAncestors, workTreeOf } from './work-tree.ts';

const stickyBit = 0o1000;

/** A secret's file. The directory exists, and its path has no symbolic links. */
interface Place {
  readonly directory: string;
  readonly name: string;
}

/**
 * Creates or replaces a file with a secret, atomically and durably. Only its owner can read it, and git and npm ignore it.
 *
 * @throws `SECRET_PATH_UNSAFE`, before anything is written.
 */
export async function writeSecretFile(path: string, text: string, runtime: BusyFileOptions['runtime']): Promise<void> {
  await assertKeepsFilesPrivate(dirname(path));
  await protectSecret(path);
  await replaceFileWith(path, { runtime, mode: 'private' }, (file) => file.writeFile(text));
}

/**
 * Makes git and npm ignore a secret that is about to be written to a path of the user's choice, and its drafts. If the
 * directory is missing, it does nothing, and the write reports that.
 *
 * @throws `SECRET_PATH_UNSAFE` if no rule can protect the path. The message names a safe one.
 */
export async function protectSecret(path: string): Promise<void> {
  const place = placeOf(path);
  if (place === undefined) return;
  const exposure = await exposureOf(place.directory, place.name);
  if (exposure !== undefined) throw unsafePath(path, reasonFor(exposure, place.name));
  try {
    await addRules(place);
  } catch (cause) {
    // Elsewhere nothing would take the file, and a directory that allows no files is for the write to report.
    if (isInProject(place.directory))
      throw unsafePath(path, `its ignore rule can't be written (${errorMessage(cause)}).`, cause);
  }
}

/**
 * Like {@link protectSecret}, for a secret that exists already or whose path is fixed. It does what it can and never
 * throws, since refusing would protect nothing. `start` is the beginning of a `.gitignore` that it creates.
 */
export async function ignoreSecret(path: string, start?: string): Promise<void> {
  try {
    const place = placeOf(existsSync(path) ? realpathSync.native(path) : path);
    if (place === undefined || statSync(path, { throwIfNoEntry: false })?.isFile() === false) return;
    if (await mayAddRules(place)) await addRules(place, start);
  } catch {
    // The directory may be read-only, full or somebody else's. The next use of the secret tries again.
  }
}

/**
 * For a secret that users copy into clones by hand. If the `.gitignore` beside it ignores itself, clones lack that file,
 * so the rules also go into the one at the root of the package or repository, which git commits. It never throws.
 */
export async function ignoreInClones(path: string, { isNew = false }: { isNew?: boolean } = {}): Promise<void> {
  try {
    const place = placeOf(path);
    const root = place && projectRootOf(place.directory);
    if (place === undefined || root === undefined || root === place.directory) return;
    if (!excludes((await readIgnoreFile(join(place.directory, '.gitignore'))) ?? '', '.gitignore')) return;
    const gitignore = join(root, '.gitignore');
    const rules = rulesFrom(root, place);
    if ((await hasRules(gitignore, rules)) || (await isTracked(place.directory, '.gitignore'))) return;
    const isDirectoryIgnored = (await askGit(root, ['check-ignore', place.directory])) !== undefined;
    if (!isDirectoryIgnored && (isNew || !(await hasStash(root)))) await appendRules(gitignore, rules);
  } catch {
    // The root may be read-only, full or somebody else's. The next use of the secret tries again.
  }
}

/** Why git or npm can take an existing secret in spite of {@link ignoreSecret}, and what to do. Undefined if neither can. */
export async function whySecretIsExposed(path: string): Promise<string | undefined> {
  const place = placeOf(path);
  if (place === undefined) return undefined;
  const exposure = await exposureOf(place.directory, place.name);
  return exposure && reasonFor(exposure, place.name);
}

function placeOf(path: string): Place | undefined {
  if (!existsSync(dirname(path))) return undefined;
  return { directory: realpathSync.native(dirname(path)), name: basename(path) };
}

function isInProject(directory: string): boolean {
  return workTreeOf(directory) !== undefined || packageRootOf(directory) !== undefined;
}

/** The root of the innermost package or repository. A repository of a whole home directory is no project. */
function projectRootOf(directory: string): string | undefined {
  const roots = [packageRootOf(directory), workTreeOf(directory)?.root];
  return withAncestors(directory).find((one) => roots.includes(one) && one !== homedir());
}

async function mayAddRules({ directory, name }: Place): Promise<boolean> {
  const text = await readIgnoreFile(join(directory, '.gitignore'));
  if (text !== undefined && excludes(text, name)) return true;
  if (await isTracked(directory, name)) return false;
  const exclusion = await exclusionOf({ directory, name });
  return exclusion?.isPresent !== true || !(await hasStash(directory));
}

/** A missing rule may be in a stash, and adding it again would make `git stash pop` fail. */
async function hasStash(directory: string): Promise<boolean> {
  return (await askGit(directory, ['rev-parse', '--verify', 'refs/stash'])) !== undefined;
}

async function addRules(place: Place, start?: string): Promise<void> {
  const { directory, name } = place;
  // A directory of all users, such as /tmp, never becomes a project.
  if ((statSync(directory).mode & stickyBit) !== 0 && !isInProject(directory)) return;

  const exclusion = await exclusionOf(place);
  if (exclusion?.isPresent === false) {
    // The repository may belong to another account. The `.gitignore` then has to suffice.
    await mkdir(dirname(exclusion.file)).catch(() => {});
    await appendRules(exclusion.file, exclusion.rules).catch(() => {});
  }

  const gitignore = join(directory, '.gitignore');
  const gitText = await readIgnoreFile(gitignore);
  if (!gitText) await appendRules(gitignore, rulesFor('', name), start ?? (await startFor(place)));
  else if (!excludes(gitText, name)) {
    // A file that lic has created for clones now has to survive a stash, like one that it creates for this secret.
    const isOwn = hasOnlySecretRules(gitText) && !(await isTracked(directory, '.gitignore'));
    const mustHide = isOwn && (await startFor(place)) === selfRule;
    await appendRules(gitignore, [...(mustHide ? [selfRule] : []), ...rulesFor('', name)]);
  }

  // An `.npmignore` switches off the `.gitignore` beside it, so none is ever created.
  const npmignore = join(directory, '.npmignore');
  const npmText = await readIgnoreFile(npmignore);
  if (npmText !== undefined && !excludes(npmText, name)) await appendRules(npmignore, rulesFor('', name));
}

/** A repository's top `.gitignore` will get the user's rules, so it is hidden only if a stash would expose the secret. */
async function startFor(place: Place): Promise<string> {
  const isTop = workTreeOf(place.directory)?.root === place.directory && packageRootOf(place.directory) === undefined;
  return isTop && (await exclusionOf(place))?.isPresent === true ? '' : selfRule;
}

/** The rules for a secret in the ignore file of a directory above it. */
function rulesFrom(root: string, { directory, name }: Place): readonly string[] {
  const segments = relative(root, directory).split(sep).filter(Boolean);
  return rulesFor(segments.map((segment) => `/${literal(segment)}`).join(''), name);
}

/** The rules for a file below the directory pattern `prefix`, and for its drafts `.NAME.new` and `.NAME.PID.new`. */
function rulesFor(prefix: string, name: string): readonly string[] {
  return [`${prefix}/${literal(name)}`, `${prefix}/.${literal(name)}.*new`];
}

/** A secret's rules in its repository's `info/exclude`. */
interface Exclusion {
  readonly file: string;
  readonly rules: readonly string[];
  readonly isPresent: boolean;
}

async function exclusionOf(place: Place): Promise<Exclusion | undefined> {
  const tree = workTreeOf(place.directory);
  if (tree === undefined) return undefined;
  const rules = rulesFrom(tree.root, place);
  const file = excludeFileOf(tree);
  return { file, rules, isPresent: await hasRules(file, rules) };
}

function reasonFor(exposure: Exposure, name: string): string {
  switch (exposure.kind) {
    case 'tracked':
      return 'git tracks this file, so no ignore rule applies to it.';
    case 'packed':
      return `npm packs this file with ${exposure.manifest}, whatever the ignore rules say.`;
    case 'stashable':
      return `\`npm pack\` would take this file after \`git stash\`, until the line /${literal(name)} is committed in ${exposure.ignoreFile}.`;
  }
}

function unsafePath(path: string, reason: string, cause?: unknown): LicError {
  // A directory without a user's ignore file is always safe.
  let directory = join(dirname(path), 'secrets');
  for (let number = 2; existsSync(directory); number++) directory = join(dirname(path), `secrets-${number}`);
  const safePath = join(directory, basename(path));
  return new LicError(
    'SECRET_PATH_UNSAFE',
    `A secret can't be written to ${path}: ${reason} Create the directory ${directory}, and use ${safePath} instead.`,
    { cause, details: { safePath } },
  );
}
