import { existsSync } from 'node:fs';
import { cp, rename, rm } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { compare, InProcessTriad } from '../../../testing/in-process-triad.ts';
import { lic } from '../../../testing/lic.ts';

/** The new directory has neither the log nor the usage files. */
async function replaceDataDirectory(site: InProcessTriad): Promise<void> {
  const data = site.at(1, 'data');
  await rename(data, `${data}.old`);
  await cp(`${data}.old`, data, { recursive: true });
  for (const name of ['log', 'usage']) await rm(site.at(1, 'data', name), { recursive: true });
}

it('a single server writes its removed log again, so that a restart keeps a borrow', async () => {
  await using site = await InProcessTriad.start([compare], { profile: 'lan' }, { isSingle: true });
  await rm(site.at(1, 'data', 'log'), { recursive: true });
  await site.lic('borrow', 'compare', '--for', '1h', '--file', site.folder.at('borrow'));
  await site.until('the log is back', () => existsSync(site.at(1, 'data', 'log', 'owner.rec')));
  await site.stopAll();
  await site.start(1);
  const { grants } = await site.until('it is in sync', ({ degraded }) => !degraded);
  expect(grants).toMatchObject([{ state: 'borrowed' }]);
});

it('a single server reports that its data directory is gone, and its backup keeps a borrow', {
  tags: 'long',
}, async () => {
  await using site = await InProcessTriad.start([compare], { profile: 'lan' }, { isSingle: true });
  const file = site.folder.at('backup.gz');
  await site.lic('borrow', 'compare', '--for', '1h', '--file', site.folder.at('borrow'));
  await replaceDataDirectory(site);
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
  await replaceDataDirectory(site);
  expect(await site.lic('backup', file)).toMatchObject({ code: 1, stderr: expect.stringContaining('can be restored') });

  await site.stopAll();
  expect(await lic('restore', file, '-c', site.at(1, 'config.yaml'), '--yes')).toMatchObject({ code: 0 });
  await site.start(1);
  await site.until('it has the borrow', ({ grants }) => grants.length === 1);
  expect((await site.lic('backup', file)).stdout).toContain('1 borrowed');
});
