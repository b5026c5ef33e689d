import { rm } from 'node:fs/promises';
import { isNewer } from '@lic/server/src/backup/stopped-triad.ts';
import { lockDataDirectory } from '@lic/server/src/daemon/data-lock.ts';
import { expect, it } from 'vitest';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';
import { lic } from '../../../testing/lic.ts';

const render = { name: 'render', version: '1.0', count: 10, metered: 'once' };

async function backUp(site: InProcessTriad, rank: number): Promise<unknown> {
  const config = site.at(rank, 'config.yaml');
  return JSON.parse((await lic('backup', site.folder.at('move.gz'), '--stopped', '-c', config, '--json')).stdout);
}

async function restore(site: InProcessTriad): Promise<unknown> {
  const config = site.at(1, 'config.yaml');
  return JSON.parse((await lic('restore', site.folder.at('move.gz'), '-c', config, '--yes', '--json')).stdout);
}

async function unitsAfterRestore(site: InProcessTriad): Promise<number | undefined> {
  for (const name of ['log', 'usage']) await rm(site.at(1, 'data', name), { recursive: true });
  expect(await restore(site)).toMatchObject({ ok: true, usageDamage: null });
  await site.start(1);
  const { pools } = await site.until('it has its ledger', (report) => report.pools.length > 0);
  return pools[0]?.inUse;
}

it('a backup of stopped servers has the last consumption, whenever it visits a server that lags', async () => {
  await using site = await InProcessTriad.start([render]);
  await site.stop(3);
  expect(await site.lic('consume', 'render', '--count', '7')).toMatchObject({ code: 0 });
  await site.stopAll();

  expect(await backUp(site, 3)).toMatchObject({ takenFrom: 'lic3', remaining: ['lic1', 'lic2'] });
  expect(await restore(site)).toMatchObject({ code: 'BACKUP_INVALID' });
  expect(await backUp(site, 1)).toMatchObject({ takenFrom: 'lic1', remaining: ['lic2'] });
  // The second visit starts over.
  expect(await backUp(site, 1)).toMatchObject({ remaining: ['lic2', 'lic3'] });
  await backUp(site, 2);
  expect(await backUp(site, 3)).toMatchObject({ takenFrom: expect.stringMatching(/lic[12]/), remaining: [] });
  // The lagging server must not replace the complete backup.
  expect(await backUp(site, 3)).toMatchObject({ code: 'USAGE' });
  const preview = await lic('restore', site.folder.at('move.gz'), '-c', site.at(1, 'config.yaml'));
  expect(preview.stdout).toContain('Changes are lost only if servers have run since');
  expect(await unitsAfterRestore(site)).toBe(7);
});

it("a single server's backup needs a stopped server and a file of its own", async () => {
  await using site = await InProcessTriad.start([render], {}, { isSingle: true });
  expect(await site.lic('backup', site.folder.at('move.gz'))).toMatchObject({ code: 0 });
  expect(await site.lic('consume', 'render', '--count', '7')).toMatchObject({ code: 0 });
  await site.stopAll();
  {
    using _asLicServeDoes = await lockDataDirectory(site.at(1, 'data'));
    expect(await backUp(site, 1)).toMatchObject({ code: 'STORE_IN_USE' });
  }
  expect(await backUp(site, 1)).toMatchObject({ code: 'USAGE' });
  await rm(site.folder.at('move.gz'));
  expect(await backUp(site, 1)).toMatchObject({ ok: true, remaining: [] });
  expect(await unitsAfterRestore(site)).toBe(7);
});

it('a log of a later term is newer than a longer one', () => {
  expect(isNewer({ term: 3, index: 8 }, { term: 2, index: 9 })).toBe(true);
  expect(isNewer({ term: 2, index: 9 }, { term: 3, index: 8 })).toBe(false);
});
