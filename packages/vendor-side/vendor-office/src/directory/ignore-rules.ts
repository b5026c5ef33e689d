// An office's `.gitignore`. Clones need it in the first commit, but `git stash -u` takes it until then. So it ignores
// itself only while nothing else would protect the secret during a stash: before there is a repository with an
// `info/exclude`, and in an npm package, since npm does not read that file. There, clones get the rule from the
// package's `.gitignore`.
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import {
  appendRules,
  ignoreInClones,
  ignoreSecret,
  isTracked,
  packageRootOf,
  selfRule,
} from '@lic/runtime/internal/files';
import { catalogName } from '../store/documents.ts';
import { type Location, replaceDurably } from './durable-files.ts';
import { isInGit } from './git-state.ts';
import { secretName } from './layout.ts';

const ignoreName = '.gitignore';
/** No command writes a private key into an office, but a vendor may put one there. */
const keyPatterns = ['*.key', '*.pem'];
const newRules = [...keyPatterns, `/${secretName}`, `/.${secretName}.*new`];
const ownRules = new Set([...newRules, secretName]);
/** Marks the file that was created with the office. */
const originalMark = '# Created with the office';
/** The start of a file that a clone creates. It must stay ignored, or `git pull` could not bring the original. */
const cloneStart = `${selfRule}${keyPatterns.join('\n')}\n`;

/** The offices whose `.gitignore` git was found to track. It saves a process for each change. */
const committed = new Set<string>();

/** Makes git and npm ignore the secret that a new office will have. */
export async function ignoreNewOfficeSecrets(office: string): Promise<void> {
  const path = join(office, ignoreName);
  if (!existsSync(path)) await appendRules(path, [originalMark, ...newRules]);
  await ignoreOfficeSecrets(office);
}

/** Makes git and npm ignore an office's secret, even before it is created or copied there. It never throws. */
export async function ignoreOfficeSecrets(office: string): Promise<void> {
  const secret = join(office, secretName);
  if (existsSync(secret)) await keepRulesOutOfStash(secret);
  await ignoreSecret(secret, cloneStart);
  if (existsSync(secret) && isInPackage(office) && !committed.has(office)) await ignoreInClones(secret);
}

/** Makes git and npm ignore an existing secret, inside or outside its office. It never throws. */
export async function ignoreSecretAt(path: string): Promise<void> {
  if (existsSync(join(dirname(path), catalogName))) await ignoreOfficeSecrets(dirname(path));
  await ignoreSecret(path);
}

/**
 * Makes the `.gitignore` beside a secret ignore itself if it is an office's, and a stash would expose the secret. A file
 * with the user's rules is never hidden. It never throws.
 */
export async function keepRulesOutOfStash(secret: string): Promise<void> {
  const office = dirname(secret);
  if (committed.has(office)) return;
  const text = await textOf(office);
  const isNeeded = isInPackage(office) || (text.includes(originalMark) && !isInGit(office));
  const rules = text.split(/\r?\n/).filter((line) => line !== '' && !line.startsWith('#'));
  if (!isNeeded || rules.length === 0 || !rules.every((rule) => ownRules.has(rule))) return;
  if (await isTracked(office, ignoreName)) {
    committed.add(office);
    return;
  }
  // The directory may be read-only or full. The next use of the secret tries again.
  await appendRules(join(office, ignoreName), [selfRule])
    .then(() => ignoreInClones(secret, { isNew: true }))
    .catch(() => {});
}

/** Offers the file to the next commit once there is a repository, so that clones get it. The caller holds the lock. */
export async function shareIgnoreRules(office: Location): Promise<void> {
  const text = await textOf(office.path);
  const isPending = text.includes(selfRule) && text.includes(originalMark) && !isInPackage(office.path);
  if (!isPending || !isInGit(office.path) || (await isTracked(office.path, ignoreName))) return;
  await replaceDurably(office, ignoreName, text.replace(selfRule, ''));
}

function isInPackage(office: string): boolean {
  return packageRootOf(resolve(office)) !== undefined;
}

function textOf(office: string): Promise<string> {
  return readFile(join(office, ignoreName), 'utf8').catch(() => '');
}
