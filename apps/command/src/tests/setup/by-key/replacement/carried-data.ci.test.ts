import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { carriedBackupPath } from '@lic/common/src/config/data-paths.ts';
import { printedBy } from '@lic/common/src/testing/printed.ts';
import { whyNoLocalCluster } from '@lic/consensus-etcd/internal';
import { startLocalCluster } from '@lic/consensus-etcd/local-cluster';
import { runtime } from '@lic/runtime';
import { readBackup } from '@lic/server/src/backup/read-backup.ts';
import { lockDataDirectory } from '@lic/server/src/daemon/data-lock.ts';
import { checkNotMoving } from '@lic/server/src/daemon/unfinished-move.ts';
import { restoreOwnData, saveOwnData } from '@lic/setup/src/by-key/replacement/carried-data.ts';
import { leaveEtcd, moveDataAside } from '@lic/setup/src/by-key/replacement/server-files.ts';
import { expect, it } from 'vitest';
import { compare, InProcessTriad } from '../../../../testing/in-process-triad.ts';

const features = [
  compare,
  { name: 'pages', version: '1', count: 100, metered: 'month' },
  { name: 'design', version: '1', count: 2, named: { changesMax: 1, per: 'year' } },
];

it.for([
  ['its log', 'disk', 10_000],
  ['a snapshot', 'disk', 10],
  ['its log', 'etcd', 10_000],
  ['a snapshot', 'etcd', 10],
] as const)(
  "carries all of a single server's data over from %s on %s",
  { timeout: 60_000 },
  async ([, place, snapshotEntries], { skip }) => {
    skip(place === 'etcd' && whyNoLocalCluster() !== undefined, whyNoLocalCluster());
    await using cluster = place === 'etcd' ? await startLocalCluster({ runtime, members: 1 }) : undefined;
    const engine = cluster && { consensus: { kind: 'etcd' as const, endpoints: [...cluster.endpoints] } };
    await using site = await InProcessTriad.start(features, { snapshotEntries, ...engine }, { isSingle: true });
    const [path, data] = [site.at(1, 'config.yaml'), site.at(1, 'data')];
    {
      await using client = site.client('ann');
      for (let count = 0; count < 25; count++) await client.consume('pages');
      await (await client.checkout('design')).checkin();
    }
    expect(await site.lic('borrow', 'compare', '--for', '1h', '--file', site.at(1, 'borrow'))).toMatchObject({
      code: 0,
    });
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
    if (place === 'etcd') await printedBy(() => leaveEtcd(path));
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
  },
);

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

it('changes nothing while etcd does not respond', { timeout: 60_000 }, async () => {
  await using broken = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(broken, 'listening');
  const { port } = broken.address() as AddressInfo;
  const consensus = { kind: 'etcd' as const, endpoints: [`http://127.0.0.1:${port}`] };
  await using site = await InProcessTriad.configured([compare], { consensus }, { isSingle: true });
  await expect(saveOwnData(site.at(1, 'config.yaml'))).rejects.toThrow(/can't be carried over.*Fix this/s);
  expect(existsSync(carriedBackupPath(site.at(1, 'data')))).toBe(false);
});
