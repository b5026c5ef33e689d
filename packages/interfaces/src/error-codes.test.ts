import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { errorCodes } from './error-codes.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));

const sourcesBelow = (directory: string): string[] => {
  const names = readdirSync(directory).filter((name) => !name.includes('.') && name !== 'node_modules');
  return names.includes('src')
    ? [join(directory, 'src')]
    : names.flatMap((name) => sourcesBelow(join(directory, name)));
};

/** Only tests use the simulator. */
const sources = [
  ...sourcesBelow(join(root, 'apps')).filter((path) => !path.endsWith(join('console', 'src'))),
  ...sourcesBelow(join(root, 'packages')).filter((path) => !path.endsWith(join('simulator', 'src'))),
];

it('every code that is thrown is listed', () => {
  const thrown = new Set<string>();
  for (const directory of sources)
    for (const path of readdirSync(directory, { recursive: true, encoding: 'utf8' })) {
      if (!path.endsWith('.ts') || /[.]test[.]|testing/.test(path)) continue;
      const text = readFileSync(join(directory, path), 'utf8');
      for (const [, code = ''] of text.matchAll(/new LicError\(\s*'(\w+)'/g)) thrown.add(code);
    }
  expect(thrown.size).toBeGreaterThan(50);
  // Codes of the operating system are not ours.
  expect([...thrown].filter((code) => !/^E[A-Z]+$/.test(code) && !errorCodes.includes(code as never))).toEqual([]);
  expect([...errorCodes]).toEqual([...new Set(errorCodes)].sort());
});
