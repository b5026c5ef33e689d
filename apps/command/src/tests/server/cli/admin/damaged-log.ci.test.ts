import { readdir, readFile, writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { compare, InProcessTriad } from '../../../../testing/in-process-triad.ts';

it('lic recover says what a flipped bit loses, and names its copy of the log', async () => {
  await using site = await InProcessTriad.start([compare], { profile: 'lan' }, { isSingle: true });
  for (const name of ['ann', 'bob'])
    await site.lic('admin', 'add', name, '--role', 'admin', '-o', site.folder.at(name));
  await site.lic('borrow', 'compare', '--for', '1h', '--file', site.folder.at('borrow'));
  await site.lic('admin', 'remove', 'ann');
  await site.stopAll();
  const segment = site.at(1, 'data', 'log', 'log-0000000001.seg');
  const damaged = await readFile(segment);
  damaged.write('c', damaged.indexOf('"kind":"borrow"') + '"kind":"'.length);
  await writeFile(segment, damaged);
  await site.start(1);
  await site.server(1).joined;

  const preview = await site.lic('recover');
  expect(preview.stderr).toMatch(/Log entries \d+ to \d+ are lost.*Lost borrows \(1\).*ann was removed/s);
  const { stdout } = await site.lic('recover', '--yes');
  await site.until('it leads', ({ servers }) => servers[0]?.state === 'in-control');
  const [copy = '', ...more] = (await readdir(site.at(1, 'data'))).filter((name) => name.startsWith('log-'));
  expect([stdout, more]).toEqual([expect.stringContaining(`as ${copy} in`), []]);
  expect(damaged.equals(await readFile(site.at(1, 'data', copy, 'log-0000000001.seg')))).toBe(true);
});
