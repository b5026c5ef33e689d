import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../workspace/process.mjs';
import { sourceFiles } from '../workspace/source-files.mjs';

const configuration = readFileSync(join(root, '.github/secret_scanning.yml'), 'utf8');
const [key, ...entries] = configuration.match(/^[^#\n].*/gm) ?? [];
const directories = entries.flatMap((entry) => /^ {2}- "([\w/.-]+\/)\*\*"$/.exec(entry)?.[1] ?? []);

/** A PEM header that is followed by key material, also within a string literal. The header alone is no secret. */
const privateKey = /PRIVATE KEY-----(?:\s|\\[rn])+[A-Za-z0-9+/]{40}/;
const hasPrivateKey = (path: string): boolean => privateKey.test(readFileSync(join(root, path), 'latin1'));

test('the secret scanner ignores only whole directories, each of which contains a private key', () => {
  expect(key).toBe('paths-ignore:');
  expect(directories).toHaveLength(entries.length);
  for (const directory of directories)
    expect(
      sourceFiles().some((path) => path.startsWith(directory) && hasPrivateKey(path)),
      directory,
    ).toBe(true);
});

test('no file that the secret scanner reads contains a private key', () => {
  const scanned = sourceFiles().filter((path) => !directories.some((directory) => path.startsWith(directory)));
  expect(scanned.filter(hasPrivateKey)).toEqual([]);
});
