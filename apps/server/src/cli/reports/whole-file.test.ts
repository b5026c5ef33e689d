import { readdir, readFile } from 'node:fs/promises';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { writeWhole } from './whole-file.ts';

it('keeps the old file if the work fails, and blames the file only for errors of its own', async () => {
  await using directory = await TemporaryDirectory.make();
  const path = directory.at('usage.csv');
  await writeWhole(path, (write) => write('a').then(() => write('b')));
  const error = new Error('no answer');
  await expect(writeWhole(path, (write) => write('c').then(() => Promise.reject(error)))).rejects.toBe(error);
  expect(await readFile(path, 'utf8')).toBe('ab');
  expect(await readdir(directory.path)).toEqual(['usage.csv']);
  await expect(writeWhole(directory.at('missing/a'), (write) => write('a'))).rejects.toThrow("can't be written");
});
