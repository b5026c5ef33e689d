import { readFile, rm, writeFile } from 'node:fs/promises';
import { whyNoLocalCluster } from '@lic/consensus-etcd/internal';
import { startLocalCluster } from '@lic/consensus-etcd/local-cluster';
import { runtime } from '@lic/runtime';
import { expect, it } from 'vitest';
import { compare, InProcessTriad } from '../../../testing/in-process-triad.ts';
import { lic } from '../../../testing/lic.ts';

const render = { name: 'render', version: '1.0', count: 10, metered: 'once' };

it('a backup carries a triad from its own disks into etcd', { timeout: 60_000 }, async ({ skip }) => {
  skip(whyNoLocalCluster() !== undefined, whyNoLocalCluster());
  await using cluster = await startLocalCluster({ runtime, members: 1 });
  await using site = await InProcessTriad.start([compare, render]);
  const at = (name: string) => site.folder.at(name);
  const restore = (...more: string[]) =>
    lic('restore', at('backup.gz'), '-c', site.at(2, 'config.yaml'), '--json', ...more);
  async function backUpStopped(name: string): Promise<void> {
    for (const rank of site.ranks)
      expect(await lic('backup', at(name), '--stopped', '-c', site.at(rank, 'config.yaml'))).toMatchObject({ code: 0 });
  }
  await writeFile(at('policy.yaml'), 'policy: 1\nfeatures: { compare: { max: [{ user: eve, count: 1 }] } }\n');
  for (const command of [
    ['policy', 'apply', at('policy.yaml')],
    ['admin', 'add', 'ann', '--role', 'admin', '-o', at('ann')],
    ['borrow', 'compare', '--for', '1h', '--file', at('borrow')],
    ['consume', 'render', '--count', '7'],
  ])
    expect(await site.lic(...command), command.join(' ')).toMatchObject({ code: 0 });

  await site.stopAll();
  await backUpStopped('backup.gz');
  for (const rank of site.ranks) {
    const config = site.at(rank, 'config.yaml');
    const consensus = `consensus: { kind: etcd, endpoints: [${cluster.endpoints}] }\n`;
    await writeFile(config, (await readFile(config, 'utf8')) + consensus);
    const { data } = await site.config(rank);
    for (const name of ['log', 'usage']) await rm(`${data}/${name}`, { recursive: true });
  }
  expect(await restore()).toMatchObject({ code: 2 });
  expect(await restore('--yes')).toMatchObject({ code: 0 });
  const again = await restore('--yes');
  expect([again.code, again.stdout]).toEqual([1, expect.stringContaining('already has a triad')]);

  await Promise.all(site.ranks.map((rank) => site.start(rank)));
  const { open, pools } = await site.until('all servers take part', ({ degraded, pools }) => !degraded && !!pools[0]);
  expect(open).toBe(false);
  expect(pools).toMatchObject([
    { feature: 'compare', inUse: 1 },
    { feature: 'render', inUse: 7 },
  ]);
  const { stdout } = await site.lic('backup', at('second.gz'), '--token-file', at('ann'), '--json');
  expect(JSON.parse(stdout)).toMatchObject({ borrows: 1, policyRules: 1, administrators: 1, usageRecordsGone: 0 });

  await site.stopAll();
  await backUpStopped('from-etcd.gz');
  const checked = await lic('restore', at('from-etcd.gz'), '--check', '--json');
  expect(JSON.parse(checked.stdout)).toMatchObject({ ok: true, borrows: 1, administrators: 1 });
});
