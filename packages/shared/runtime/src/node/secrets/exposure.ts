import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, relative, sep } from 'node:path';
import { hasOnlySecretRules, readIgnoreFile } from './ignore-file.ts';
import { excludes, listingOf } from './patterns.ts';
import { askGit, isTracked, withAncestors, workTreeOf } from './work-tree.ts';

/** Why no new rule can keep a file out of git and out of `npm pack`. */
export type Exposure =
  | { readonly kind: 'tracked' }
  | { readonly kind: 'packed'; readonly manifest: string }
  | { readonly kind: 'stashable'; readonly ignoreFile: string };

/** npm packs these files of a package's root, whatever the rules say. */
const alwaysPacked = /^(?:readme|copying|licen[cs]e)(?:\..*)?$/i;

/** The root of the npm package that contains a directory. A manifest in the home directory is a stray one. */
export function packageRootOf(directory: string): string | undefined {
  return withAncestors(directory).find(
    (one) => existsSync(join(one, 'package.json')) && (one === directory || one !== homedir()),
  );
}

/** Judges the file `name`, which need not exist, in a directory whose path has no symbolic links. */
export async function exposureOf(directory: string, name: string): Promise<Exposure | undefined> {
  if (await isTracked(directory, name)) return { kind: 'tracked' };
  const root = packageRootOf(directory);
  if (root === undefined) return undefined;

  const manifest = join(root, 'package.json');
  const files = filesOf(manifest);
  const listing = files && listingOf(files, relative(root, join(directory, name)).split(sep));
  // A list of files switches off the ignore files of the package's root, but not those below it.
  const isPackedInRoot = root === directory && (listing === 'possible' || alwaysPacked.test(name));
  if (listing === 'named' || isPackedInRoot) return { kind: 'packed', manifest };
  if (listing === 'absent' || workTreeOf(directory) === undefined) return undefined;

  // npm reads only one ignore file in each directory, and never git's `info/exclude`.
  const ignoreFile = existsSync(join(directory, '.npmignore')) ? '.npmignore' : '.gitignore';
  if (await survivesStash(directory, ignoreFile, name)) return undefined;
  return { kind: 'stashable', ignoreFile: join(directory, ignoreFile) };
}

/** Whether an ignore file will still have the rule for `name` after `git stash -u`. */
async function survivesStash(directory: string, ignoreFile: string, name: string): Promise<boolean> {
  const text = await readIgnoreFile(join(directory, ignoreFile));
  if (await isTracked(directory, ignoreFile))
    return excludes((await askGit(directory, ['cat-file', 'blob', `HEAD:./${ignoreFile}`])) ?? '', name);
  // A `.gitignore` without rules of the user gets the rule that ignores it.
  if (ignoreFile === '.gitignore' && (!text || hasOnlySecretRules(text) || excludes(text, ignoreFile))) return true;
  return (await askGit(directory, ['check-ignore', ignoreFile])) !== undefined;
}

function filesOf(manifest: string): readonly string[] | undefined {
  try {
    const fields: unknown = JSON.parse(readFileSync(manifest, 'utf8').trim());
    const files = typeof fields === 'object' && fields !== null && 'files' in fields ? fields.files : undefined;
    return Array.isArray(files) ? files.map(String) : undefined;
  } catch {
    // npm can't pack with such a manifest.
    return undefined;
  }
}
