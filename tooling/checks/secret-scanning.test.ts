import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../workspace/process.mjs';
import { sourceFiles } from '../workspace/source-files.mjs';

/** A PEM header that is followed by key material, also within a string literal. The header alone is no secret. */
const privateKey = /PRIVATE KEY-----(?:\s|\\[rn])+[A-Za-z0-9+/]{40}/;
const hasPrivateKey = (path: string): boolean => privateKey.test(readFileSync(join(root, path), 'latin1'));

test('the secret scanner ignores only the stored samples', () => {
  const configuration = readFileSync(join(root, '.github/secret_scanning.yml'), 'utf8');
  expect(configuration.match(/^[^#\n].*/gm)).toEqual(['paths-ignore:', '  - "labs/e2e/src/released/samples/**"']);
});

test('no file contains a private key as plain text', () => {
  expect(sourceFiles().filter(hasPrivateKey)).toEqual([]);
});
