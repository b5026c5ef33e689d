import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { carriedBackupPath } from '../../../config/data-paths.ts';
import { lockDataDirectory } from '../../../daemon/data-lock.ts';
import { checkNotMoving } from '../../../daemon/unfinished-move.ts';
import { compare, InProcessTriad } from '../../../testing/in-process-triad.ts';
import { printedBy } from '../../../testing/printed.ts';
import { readBackup } from '../../backup/read-backup.ts';
import { restoreOwnData, saveOwnData } from './carried-data.ts';
import { moveDataAside } from './server-files.ts';

const features = [
  compare,
  { name: 'pages', version: '1', count: 100, metered: 'month' },
  { name: 'design', version: '1', count: 2, named: { changesMax: 1, per: 'year' } },
];

it.for([
  ['its log', 10_000],
  ['a snapshot', 10],
] as const)("carries all of a single server's data over from %s", async ([, snapshotEntries]) => {
  await using site = await InProcessTriad.start(features, { snapshotEntries }, { isSingle: true });
  const [path, data] = [site.at(1, 'config.yaml'), site.at(1, 'data')];
  {
    await using client = site.client('ann');
    for (let count = 0; count < 25; count++) await client.consume('pages');
    await (await client.checkout('design')).checkin();
  }
  expect(await site.lic('borrow', 'compare', '--for', '1h', '--file', site.at(1, 'borrow'))).toMatchObject({ code: 0 });
  const { ledger } = site.server(1).inspect();
  await site.stopAll();
  // As after a power cut, the newest record is only in the log.
  const newest = site.at(
    1,
    'data/usage',
    readdirSync(site.at(1, 'data/usage')).findLast((name) => name.endsWith('.jsonl'))!,
  );
  if (snapshotEntries > 100) writeFileSync(newest, readFileSync(newest, 'utf8').replace(/.*\n$/, ''));

  await saveOwnData(path);
  const saved = await readBackup(carriedBackupPath(data));
  expect([saved.ledger.hash(), saved.usageRecords, saved.damage]).toEqual([
    ledger.hash(),
    ledger.usage().records,
    null,
  ]);
  await expect(checkNotMoving(path, data)).rejects.toThrow('has not been carried over yet');

  await printedBy(() => moveDataAside({ kind: 'moveDataAside', path, keepsSavedData: true }));
  await printedBy(() => restoreOwnData(path));
  await checkNotMoving(path, data);
  await site.start(1);
  const { pools, open } = await site.until('it leads', (report) => report.pools.length > 0);
  expect(open).toBe(false);
  expect(Object.fromEntries(pools.map((pool) => [pool.feature, pool]))).toMatchObject({
    compare: { inUse: 1 },
    pages: { inUse: 25 },
    design: { named: { seats: 1 } },
  });
});

it('changes nothing while the directory is locked, or if the log is lost', async () => {
  await using site = await InProcessTriad.start([compare], {}, { isSingle: true });
  const [path, data] = [site.at(1, 'config.yaml'), site.at(1, 'data')];
  await site.stopAll();
  {
    using _lock = await lockDataDirectory(data);
    const inUse = { code: 'STORE_IN_USE' };
    await expect(saveOwnData(path)).rejects.toMatchObject(inUse);
    await expect(moveDataAside({ kind: 'moveDataAside', path, keepsSavedData: false })).rejects.toMatchObject(inUse);
  }
  rmSync(site.at(1, 'data/log'), { recursive: true });
  await expect(saveOwnData(path)).rejects.toThrow("can't be carried over");
  expect([existsSync(carriedBackupPath(data)), existsSync(site.at(1, 'data/usage'))]).toEqual([false, true]);
});
