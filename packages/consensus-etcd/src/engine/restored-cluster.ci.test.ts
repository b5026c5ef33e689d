import { execFile, spawnSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { until } from '@lic/support/waiting';
import { beforeEach, expect, it } from 'vitest';
import { challengeValue } from '../election/election-view.ts';
import { Gateway } from '../gateway/gateway.ts';
import { put, transact } from '../gateway/transaction.ts';
import { keysOf } from '../keys.ts';
import { type LocalCluster, startLocalCluster } from '../local-cluster/local-cluster.ts';
import { settingsOf } from '../options.ts';
import { describeEtcd } from '../testing/describe-etcd.ts';
import { patientTiming } from '../testing/test-context.ts';
import { TestServers } from '../testing/test-servers.ts';

const run = promisify(execFile);
/** More revisions than the elections of a test use up. */
const revisionsLost = 100;
const clusterToken = 'original';

describeEtcd('an etcd that is restored from a backup with the whole log', () => {
  let directory: string;
  let cluster: LocalCluster;

  beforeEach(async ({ skip }) => {
    skip(spawnSync('etcdctl', ['version']).status !== 0, 'needs etcd-client');
    directory = await mkdtemp(join(tmpdir(), 'lic-etcd-restore-'));
    const args = ['--data-dir', join(directory, 'data'), '--initial-cluster-token', clusterToken];
    cluster = await startLocalCluster({ runtime, members: 1, args });
    return async () => {
      await cluster.stop();
      await rm(directory, { recursive: true });
    };
  });

  /** Saves a backup. The returned function restores it, under the given cluster token. */
  async function backUp(): Promise<(token: string) => Promise<void>> {
    const member = cluster.members[0]!;
    const etcdctl = (...args: string[]) =>
      run('etcdctl', ['--endpoints', member.endpoint, ...args], { cwd: directory });
    const { stdout } = await etcdctl('member', 'list');
    const [, , name, peerUrl] = stdout.split(', ');
    await etcdctl('snapshot', 'save', 'backup.db');
    return async (token) => {
      await member.kill();
      await rm(join(directory, 'data'), { recursive: true });
      const membership = [
        `--name=${name}`,
        `--initial-cluster=${name}=${peerUrl}`,
        `--initial-advertise-peer-urls=${peerUrl}`,
      ];
      await etcdctl(
        'snapshot',
        'restore',
        'backup.db',
        '--data-dir=data',
        `--initial-cluster-token=${token}`,
        ...membership,
      );
      member.start();
      await member.healthy(60_000);
    };
  }

  /** Raises the cluster's revision, and lets the servers see it, without an entry in their log. */
  async function raiseRevision(): Promise<void> {
    const gateway = new Gateway(settingsOf({ endpoints: cluster.endpoints }), runtime, silentLogger);
    const challenge = put(keysOf('lic').challenge, challengeValue('c'));
    for (let count = 0; count < revisionsLost; count += 1)
      await transact(gateway, { compare: [], success: [challenge] });
    gateway.close();
  }

  it('elects leaders and commits again, although its revision has gone back', async () => {
    // An election after the backup would add an entry that the restore loses.
    await using servers = new TestServers(
      { endpoints: cluster.endpoints, limits: { leaseSeconds: 60 } },
      patientTiming,
    );
    await servers.start('a', 'b', 'c');
    await servers.propose('before');
    await servers.agreeOn('before');
    const restore = await backUp();
    await raiseRevision();
    const first = await servers.decided();
    const { term } = first.consensus.status();
    await restore(clusterToken);

    // Ignoring the lower revisions left each server with the leader that it had seen last.
    await servers.stop(first);
    const next = await servers.decided();
    expect(next.consensus.status().term).toBeGreaterThan(term);
    expect(next.consensus.status().term).toBeLessThan(term + revisionsLost);
    await servers.propose('after');
    await servers.agreeOn('after');
    expect(next.machine.list).toEqual(['before', 'after']);
  });

  it('isolates the servers with a reason if the cluster has a new id', async () => {
    await using servers = new TestServers({ endpoints: cluster.endpoints, limits: { leaseSeconds: 2 } });
    await servers.start('a');
    const { consensus } = await servers.decided();
    const restore = await backUp();
    await restore('another');

    // Keep-alives of the restored lease counted as contact, although all other requests failed.
    await until('the server has stepped down', () => consensus.status().state === 'isolated');
    await until('it says why', () => consensus.status().trouble?.includes('belongs to another cluster') === true);
  });
});
