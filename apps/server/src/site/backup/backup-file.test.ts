import { readFile, writeFile } from 'node:fs/promises';
import { gunzipSync } from 'node:zlib';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { failAt } from '../../testing/failing-files.ts';
import { writeBackup } from './backup-file.ts';

async function* pages() {
  yield ['line'];
}
const backUpTo = (path: string) => writeBackup(path, pages(), async () => {});

it('a backup is written to a new or an empty file', async () => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('empty'), '');
  for (const path of [directory.at('new'), directory.at('empty')]) {
    await backUpTo(path);
    expect(gunzipSync(await readFile(path)).toString()).toBe('line\n');
  }
});

// Node has no name for some errors, such as a stale NFS handle.
it.each(['EIO', 'Unknown system error -116'])('a backup overwrites no other file, even after %s', async (code) => {
  await using directory = await TemporaryDirectory.make();
  const path = directory.at('identity.key');
  await writeFile(path, 'key');
  await expect(backUpTo(path)).rejects.toThrow('exists and is not a backup');
  failAt(path, 'stat', code);
  await expect(backUpTo(path)).rejects.toThrow(`${path} can't be written`);
  expect(await readFile(path, 'utf8')).toBe('key');
});
