import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../workspace/process.mjs';
import { sourceFiles } from '../workspace/source-files.mjs';

const source = 'packages/server-app/src/';

function filesWith(pattern: RegExp): string[] {
  return sourceFiles(/\.ts$/)
    .filter((path) => path.startsWith(source) && !/\.test\.|\/testing\//.test(path))
    .filter((path) => pattern.test(readFileSync(join(root, path), 'utf8')))
    .map((path) => path.slice(source.length));
}

test('one file of the server reads the option `host`', () => {
  const readsOption = /options\??\.host\b|\bhost\b[^{}\n]*\}(:| =) [^=;\n]*[oO]ptions\b|options: \{[^}]*\bhost\b/;
  expect(filesWith(readsOption)).toEqual(['lifecycle/composition/behaviour-of.ts']);
});

test('only hosted/, the options, the composition and the entry points know of the host', () => {
  const mayKnow = /^(hosted\/|options\/|lifecycle\/composition\/|index\.ts|internal\.ts)/;
  const files = filesWith(/\/server-host\.ts'|\/hosted\/|\bisHosted\b/);
  expect(files).toContain('hosted/waking.ts');
  expect(files.filter((file) => !mayKnow.test(file))).toEqual([]);
});
