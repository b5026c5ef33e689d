import { constants, type FileHandle, lstat, open, readFile, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { errorCode, LicError } from '@lic/interfaces';

const groupWrites = 0o020;

/** The start of a `.gitignore` that lic creates. `git stash -u` would remove a file that is merely untracked. */
export const selfRule =
  '# This file ignores itself, so that `git stash -u` leaves it in place. To commit it, use `git add -f`.\n/.gitignore\n';

/** The text of an ignore file. Undefined if it is missing, and empty if git would not read it. */
export async function readIgnoreFile(path: string): Promise<string | undefined> {
  const found = await lstat(path).catch(() => undefined);
  if (found === undefined) return undefined;
  return found.isFile() ? readFile(path, 'utf8').catch(() => '') : '';
}

/** Whether an ignore file has each of these lines. */
export async function hasRules(path: string, rules: readonly string[]): Promise<boolean> {
  const lines = ((await readIgnoreFile(path)) ?? '').split(/\r?\n/);
  return rules.every((rule) => lines.includes(rule));
}

/** Whether the text has nothing but what {@link appendRules} wrote for secrets: a rule for each, and one for its drafts. */
export function hasOnlySecretRules(text: string): boolean {
  return /^(?:\n# Secrets of lic\n\/.*\n\/.*\.\*new\n)*$/.test(text);
}

/** Appends rules durably. A missing file is created, and begins with `start`. Never writes through a link. */
export async function appendRules(path: string, rules: readonly string[], start = ''): Promise<void> {
  const { O_APPEND, O_NOFOLLOW, O_NONBLOCK, O_WRONLY } = constants;
  const created = await open(path, 'ax').catch((error: unknown) => {
    if (errorCode(error) !== 'EEXIST') throw error;
  });
  const file = created ?? (await open(path, O_WRONLY | O_APPEND | O_NOFOLLOW | O_NONBLOCK));
  try {
    const found = await file.stat();
    if (!found.isFile() || found.nlink > 1) throw new LicError('EPERM', `${path} is not an ordinary file.`);
    // A file system may have neither modes nor owners.
    if (created !== undefined) await shareLikeDirectory(file, dirname(path)).catch(() => {});
    // An empty file is what a full disk has left of an earlier attempt.
    await file.writeFile(`${found.size === 0 ? start : ''}\n# Secrets of lic\n${rules.join('\n')}\n`);
    await file.sync();
  } finally {
    await file.close();
  }
}

/** Whoever runs git in the directory must read the file, and whoever writes secrets there must extend it. */
async function shareLikeDirectory(file: FileHandle, directory: string): Promise<void> {
  const { mode, uid, gid } = await stat(directory);
  await file.chmod(0o644 | (mode & groupWrites));
  if (process.geteuid?.() === 0) await file.chown(uid, gid);
}
