import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { fakeServiceManager } from '@lic/common/src/testing/fake-service-manager.ts';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { replacedLicensesMax, replaceLicenseFile } from './replaced-licenses.ts';

it('keeps only the newest versions of a license file', async () => {
  await using directory = await TemporaryDirectory.make();
  const path = directory.at('a.lic');
  for (let number = 1; number <= replacedLicensesMax; number++) await writeFile(`${path}.replaced-${number}`, 'old');
  for (const text of ['first', 'second', 'second', 'third']) await replaceLicenseFile(path, text);
  const names = await readdir(directory.path);
  expect(names).toHaveLength(replacedLicensesMax + 1);
  expect(names).not.toContain('a.lic.replaced-2');
  expect(await readFile(`${path}.replaced-${replacedLicensesMax + 2}`, 'utf8')).toBe('second');
});

it('leaves the file alone if its copy cannot be written', async () => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('a.lic'), 'first');
  // Unlike a read-only directory, this stops root too.
  await mkdir(directory.at('.a.lic.replaced-1.new'));
  await expect(replaceLicenseFile(directory.at('a.lic'), 'second')).rejects.toThrow('EISDIR');
  expect(await readFile(directory.at('a.lic'), 'utf8')).toBe('first');
});

it("keeps a replaced file readable for the other vendors' services", async () => {
  await using directory = await TemporaryDirectory.make();
  const readable: string[] = [];
  fakeServiceManager({ keepReadable: async (path) => void readable.push(await readFile(path, 'utf8')) });
  await replaceLicenseFile(directory.at('license.lic'), 'new');
  expect(readable).toEqual(['new']);
});
