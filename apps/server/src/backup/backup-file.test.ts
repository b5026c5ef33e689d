import { readFile, writeFile } from 'node:fs/promises';
import { gunzipSync, gzipSync } from 'node:zlib';
import { failAt } from '@lic/common/src/testing/failing-files.ts';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { backupSurplusLimits, headLine, ledgerLine, usageLinesIn, writeBackup } from './backup-file.ts';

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

const head = headLine({ takenAt: '2030-01-01T00:00:00Z', server: 'ash', stateHash: '', records: 1, license: '' });
const backup = gzipSync(`${head}\n${ledgerLine('AAAA')}\n{"n":1}\n`);

async function countUsageLines(path: string): Promise<number> {
  let count = 0;
  for await (const lines of usageLinesIn(path)) count += lines.length;
  return count;
}

it.each([
  ['empty lines', ''],
  ['records', '{"n":1}'],
  ['chunks of a snapshot', ledgerLine('A'.repeat(100))],
  ['long lines', 'x'.repeat(100_000)],
])('a backup followed by a gibibyte of %s is refused', { tags: 'slow' }, async (_, line) => {
  await using directory = await TemporaryDirectory.make();
  const mebibyte = gzipSync(`${line}\n`.repeat(Math.ceil(2 ** 20 / (line.length + 1))));
  await writeFile(directory.at('backup'), Buffer.concat([backup, ...Array<Buffer>(1024).fill(mebibyte)]));
  await expect(countUsageLines(directory.at('backup'))).rejects.toMatchObject({
    code: 'BACKUP_INVALID',
    message: expect.stringContaining('far more than its 1 usage record'),
  });
});

it('a backup may have further lines from a damaged usage file', async () => {
  await using directory = await TemporaryDirectory.make();
  const further = backupSurplusLimits.linesMax / 2;
  await writeFile(directory.at('backup'), Buffer.concat([backup, gzipSync('\n'.repeat(further))]));
  expect(await countUsageLines(directory.at('backup'))).toBe(further + 1);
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
