import { rm } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { compare, InProcessTriad } from '../../testing/in-process-triad.ts';
import { lic } from '../../testing/printed.ts';

it('a single server reports that its files are gone, and its backup keeps a borrow', async () => {
  await using site = await InProcessTriad.start([compare], { profile: 'lan' }, { isSingle: true });
  const file = site.folder.at('backup.gz');
  const removeFiles = () =>
    Promise.all(['log', 'usage'].map((name) => rm(site.at(1, 'data', name), { recursive: true })));
  await site.lic('borrow', 'compare', '--for', '1h', '--file', site.folder.at('borrow'));
  await removeFiles();
  const { noticeDetails } = await site.until('it is degraded', ({ degraded }) => degraded);
  expect(noticeDetails).toContainEqual(expect.objectContaining({ code: 'LOG_FILES_LOST', severity: 'critical' }));
  expect((await site.lic('backup', file)).stdout).toContain('1 borrowed');

  await site.stopAll();
  expect(await lic('restore', file, '-c', site.at(1, 'config.yaml'), '--yes')).toMatchObject({ code: 0 });
  await site.start(1);
  const { grants } = await site.until('it is in sync', ({ degraded }) => !degraded);
  expect(grants).toMatchObject([{ state: 'borrowed' }]);
});

it('a backup without any usage record reports that as damage, and can be restored', { tags: 'long' }, async () => {
  await using site = await InProcessTriad.start([compare], { profile: 'lan' }, { isSingle: true });
  const file = site.folder.at('backup.gz');
  await site.lic('borrow', 'compare', '--for', '1h', '--file', site.folder.at('borrow'));
  await site.stopAll();
  // A server has no usage file open until it writes a record.
  await site.start(1);
  await site.inSync();
  for (const name of ['log', 'usage']) await rm(site.at(1, 'data', name), { recursive: true });
  expect(await site.lic('backup', file)).toMatchObject({ code: 1, stderr: expect.stringContaining('can be restored') });

  await site.stopAll();
  expect(await lic('restore', file, '-c', site.at(1, 'config.yaml'), '--yes')).toMatchObject({ code: 0 });
  await site.start(1);
  await site.until('it has the borrow', ({ grants }) => grants.length === 1);
  expect((await site.lic('backup', file)).stdout).toContain('1 borrowed');
});
