import { existsSync } from 'node:fs';
import { appendFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { Runtime } from '@lic/interfaces';
import { replaceFileWith } from '@lic/runtime/internal';
import { catalogName } from '../store/documents.ts';
import { readBytes } from './journal-files.ts';

/** Reads the text of a secret's file. It is empty if the file is missing. */
export function readSecretFile(path: string): string {
  return readBytes(path).toString().trim();
}

/** Creates a secret's file, which only its owner can read. */
export function createSecretFile(path: string, text: string, runtime: Runtime): Promise<void> {
  // An office's `.gitignore` covers a draft with this ending, should a crash leave it behind.
  const draft = `${path}.new.key`;
  return replaceFileWith(path, { runtime, mode: 0o600, draft }, (file) => file.writeFile(`${text}\n`));
}

/** Makes git ignore a secret's file, if that is in an office's directory. */
export async function keepOutOfGit(path: string): Promise<void> {
  const [name, rules] = [basename(path), join(dirname(path), '.gitignore')];
  if (!existsSync(join(dirname(path), catalogName)) || readBytes(rules).toString().split(/\r?\n/).includes(name))
    return;
  await appendFile(rules, `\n# Derives the license keys. Back it up outside git.\n${name}\n`);
}
