import { cpSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execFileSync } from '@lic/support/children';
import { lic } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { productVersion } from './product-version.ts';

it('writes a code cache at the first start without flags, and starts with one that V8 rejects', {
  tags: 'slow',
}, async () => {
  await using directory = await TemporaryDirectory.make();
  for (const path of ['bin', 'dist/command/lic.cjs'])
    cpSync(join(lic, '../..', path), directory.at(path), { recursive: true });
  const caches = () => readdirSync(directory.at('dist/command')).filter((name) => name !== 'lic.cjs');
  const version = (...flags: string[]) =>
    execFileSync(process.execPath, [...flags, directory.at('bin/lic.js'), '--version'], {
      env: {},
      encoding: 'utf8',
    }).trim();

  expect(version('--expose-gc')).toBe(productVersion);
  expect(caches()).toEqual([]);
  expect(version()).toBe(productVersion);
  expect(caches()).toEqual([expect.stringContaining(process.version)]);
  writeFileSync(directory.at('dist/command', ...caches()), 'not a cache');
  expect(version()).toBe(productVersion);
});
