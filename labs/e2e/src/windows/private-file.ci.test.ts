// Wine stores no ACLs, and its `icacls` only logs its arguments. So this checks what lic asks Windows to do.

import { readdir, readFile } from 'node:fs/promises';
import { inRepository } from '@lic/support/repository';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { build } from 'esbuild';
import { expect, it } from 'vitest';
import { missingForWine, nodeExe, Wine } from './wine.ts';

const program = `
import { runtime } from '@lic/runtime';
import { replaceFileWith } from '@lic/runtime/internal/files';
const write = (path) => replaceFileWith(path, { runtime, mode: 'private' }, (file) => {
  console.log('first byte');
  return file.writeFile('sesame');
});
write('vendor.key')
  .then(() => {
    process.env.SystemRoot = 'C:/without-icacls';
    return write('refused.key');
  })
  .catch((error) => console.log(error.code, error.message));`;

it('a secret gets a private ACL before its first byte, or is not written', { timeout: 240_000 }, async ({ skip }) => {
  skip(missingForWine() !== '', missingForWine());
  await using directory = await TemporaryDirectory.make();
  const stdin = { contents: program, resolveDir: inRepository('apps/server') };
  const outfile = directory.at('write.cjs');
  await build({ stdin, outfile, bundle: true, platform: 'node', conditions: ['@lic/source'], logLevel: 'error' });
  const wine = new Wine(directory.path);
  await wine.boot();
  wine.env['WINEDEBUG'] = '-all,fixme+icacls';
  const { output } = await wine.run(nodeExe, 'write.cjs').finally(() => wine.shutDown());

  const grants = '/inheritance:r /grant *S-1-5-21-0-0-0-1000:F *S-1-5-18:F *S-1-5-32-544:F';
  const [before, ...after] = output.replaceAll(/L?"/g, '').split('first byte');
  expect(before).toContain(`.vendor.key.new ${grants}`);
  expect(await readFile(directory.at('vendor.key'), 'utf8')).toBe('sesame');
  expect(after).toEqual([expect.stringMatching(/EPERM .* can't be made private/)]);
  expect((await readdir(directory.path)).filter((name) => name.includes('.key'))).toEqual(['vendor.key']);
});
