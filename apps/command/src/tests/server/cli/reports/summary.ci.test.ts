import { readdir, readFile, writeFile } from 'node:fs/promises';
import { smallRecord } from '@lic/server/src/cli/reports/figure-source.ts';
import { expect, it } from 'vitest';
import { lic } from '../../../../testing/lic.ts';
import { continued, grant } from './summary.test.fixture.ts';

it('answers a large record from its summaries and says so, but verifies it on request', async () => {
  await using directory = await continued({
    kind: 'act',
    by: 'ana',
    verb: 'x',
    about: 'x'.repeat(smallRecord.bytesMax),
  });
  expect(await lic('report', directory.path)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('Add --verify to check its signatures'),
  });
  expect(await readdir(directory.path)).toContain('summaries');
  expect((await lic('report', directory.path, '--verify', '--allow-unsigned')).stdout).toContain(
    'the chain of 18 records is unbroken.',
  );

  const [first = ''] = (await readdir(directory.path)).filter((name) => name.endsWith('.jsonl')).sort();
  await writeFile(directory.at(first), (await readFile(directory.at(first), 'utf8')).replace('"ana"', '"eve"'));
  expect(await lic('report', directory.path)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('does not match its hash'),
  });
});

it('writes all rows of a table, with a byte order mark only into a file', async () => {
  await using directory = await continued(...Array.from({ length: 2_100 }, (_, n) => grant(`user${n}`, n + 1)));
  const args = ['report', directory.path, '--from', '2026-12-18', '--feature', 'compare', '--csv', 'users'];
  const { stdout } = await lic(...args);
  expect(stdout.match(/^compare,user\d+,/gm)).toHaveLength(2_100);
  await lic(...args, '--no-verify', '-o', directory.at('users.csv'));
  expect((await readFile(directory.at('users.csv'), 'utf8')) === `\uFEFF${stdout}`).toBe(true);
});
