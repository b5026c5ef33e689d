import { readFileSync } from 'node:fs';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { write } from './files.mjs';
import { writeChangelog, writeManual } from './manual.mjs';

it('a link to a file that is not shipped becomes text, also if its label has brackets', async () => {
  await using directory = await TemporaryDirectory.make();
  write(directory.at('from/README.md'), 'In [0, 1), see [a test](a.ts) and [`host[:port]`](b.ts#c).');
  writeManual(directory.at('from'), directory.at('to'));
  expect(readFileSync(directory.at('to/README.md'), 'utf8')).toBe('In [0, 1), see a test and `host[:port]`.');
});

it('a shipped changelog has no links into the repository', async () => {
  await using directory = await TemporaryDirectory.make();
  write(directory.at('changes.md'), 'See [the steps](steps.md#servers) and [a site](https://example.com).');
  const path = writeChangelog(directory.at('to'), directory.at('changes.md'));
  expect(readFileSync(path, 'utf8')).toBe('See the steps and [a site](https://example.com).');
});
