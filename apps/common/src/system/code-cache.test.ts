import { cpSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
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

it('does not keep the bytes of the code cache while the command runs', async () => {
  await using directory = await TemporaryDirectory.make();
  cpSync(join(lic, '..'), directory.at('bin'), { recursive: true });
  mkdirSync(directory.at('dist/command'), { recursive: true });
  // V8 frees buffers in the background, and the second collection waits for that.
  const command = `// hash
    (function (module) {
      module.exports = {
        async start() {
          await new Promise(setImmediate);
          gc();
          gc();
          process.stdout.write(String(process.memoryUsage().arrayBuffers));
        },
      };
    })`;
  const cache = Buffer.alloc(4_000_000);
  writeFileSync(directory.at('dist/command/lic.cjs'), command);
  writeFileSync(directory.at('dist/command', `hash-${process.version}-${process.arch}.cache`), cache);

  const keptBytes = execFileSync(process.execPath, ['--expose-gc', directory.at('bin/lic.js')], {
    env: {},
    encoding: 'utf8',
  });
  expect(Number.parseInt(keptBytes, 10)).toBeLessThan(cache.length / 2);
});
