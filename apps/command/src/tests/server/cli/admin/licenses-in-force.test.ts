import { readFile } from 'node:fs/promises';
import { failAt } from '@lic/common/src/testing/failing-files.ts';
import { expect, it } from 'vitest';
import { compare, InProcessTriad } from '../../../../testing/in-process-triad.ts';

it('lic license get never changes or removes a file that is there', { tags: 'slow' }, async () => {
  await using site = await InProcessTriad.start([compare], {}, { isSingle: true });
  const save = (path: string) => site.lic('license', 'get', '-o', path);
  const saved = site.folder.at('saved.lic');
  for (const time of ['first', 'again']) expect(await save(saved), time).toMatchObject({ code: 0 });

  const other = site.folder.at('terms.json');
  const before = await readFile(other, 'utf8');
  expect((await save(other)).stderr).toContain('already exists with different content');
  // The system reports a lack of descriptors before it looks at the path.
  failAt(other, 'open', 'EMFILE');
  expect((await save(other)).stderr).toContain("can't be written: EMFILE");
  expect(await readFile(other, 'utf8')).toBe(before);
});
