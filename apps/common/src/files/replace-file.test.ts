import { lstat, readdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { replaceFile } from './replace-file.ts';

it('sets the mode whatever the umask, and follows no link at the file or its draft', async ({ skip }) => {
  skip(process.platform === 'win32', 'Windows has no modes');
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('other'), 'old');
  for (const name of ['file', '.file.new']) await symlink('other', directory.at(name));
  await replaceFile(directory.at('file'), 'new', 0o666);
  expect((await lstat(directory.at('file'))).mode).toBe(0o100666);
  expect(await readFile(directory.at('file'), 'utf8')).toBe('new');
  expect(await readFile(directory.at('other'), 'utf8')).toBe('old');
  expect((await readdir(directory.path)).sort()).toEqual(['file', 'other']);
});
