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
import { put, read, transact } from '../gateway/transaction.ts';
import { keysOf } from '../keys.ts';
import { type LocalCluster, startLocalCluster } from '../local-cluster/local-cluster.ts';
import { settingsOf } from '../options.ts';
import { root, turnOnAuthentication, user } from '../testing/authentication.ts';
import { describeEtcd } from '../testing/describe-etcd.ts';
import { startEtcdProxy } from '../testing/etcd-proxy.ts';
import { patientTiming } from '../testing/test-context.ts';
import { TestServers } from '../testing/test-servers.ts';

const run = promisify(execFile);
/** More revisions than the elections of a test use up. */
const revisionsLost = 100;
const clusterToken = 'original';
/** Since etcd 3.5, this program restores backups. */
const hasEtcdutl = spawnSync('etcdutl', ['version']).status === 0;

describeEtcd('an etcd that is restored from a backup with the whole log', () => {
  let directory: string;
  let cluster: LocalCluster;

  beforeEach(async ({ skip }) => {
    skip(spawnSync('etcdctl', ['version']).status !== 0, 'needs etcd-client');
    directory = await mkdtemp(join(tmpdir(), 'lic-etcd-restore-'));
    // At the default cost, a busy machine takes seconds to check a password.
    const args = ['--data-dir', join(directory, 'data'), '--initial-cluster-token', clusterToken, '--bcrypt-cost=4'];
    cluster = await startLocalCluster({ runtime, members: 1, args });
    return async () => {
      await cluster.stop();
      await rm(directory, { recursive: true });
    };
  });

  /** Saves a backup. The returned function restores it. Its options override those that keep the cluster's id. */
  async function backUp(...login: string[]): Promise<(...options: string[]) => Promise<void>> {
    const member = cluster.members[0]!;
    const inDirectory = { cwd: directory };
    const etcdctl = (...args: string[]) =>
      run('etcdctl', ['--endpoints', member.endpoint, ...login, ...args], inDirectory);
    const { stdout } = await etcdctl('member', 'list');
    const [, , name, peerUrl] = stdout.split(', ');
    const sameCluster = [
      `--name=${name}`,
      `--initial-cluster=${name}=${peerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster-token=${clusterToken}`,
    ];
    await etcdctl('snapshot', 'save', 'backup.db');
    return async (...options) => {
      await member.kill();
      await rm(join(directory, 'data'), { recursive: true });
      const args = ['snapshot', 'restore', 'backup.db', '--data-dir=data', ...sameCluster, ...options];
      await run(hasEtcdutl ? 'etcdutl' : 'etcdctl', args, inDirectory);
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

  /** Restores the cluster under running servers, and stops their leader. Returns how far the term has risen. */
  async function commitAfterRestore(endpoints: readonly string[], ...options: string[]): Promise<number> {
    // An election after the backup would add an entry that the restore loses.
    await using servers = new TestServers({ endpoints, limits: { leaseSeconds: 60 } }, patientTiming);
    await servers.start('a', 'b', 'c');
    await servers.propose('before');
    await servers.agreeOn('before');
    const restore = await backUp();
    await raiseRevision();
    const first = await servers.decided();
    const { term } = first.consensus.status();
    await restore(...options);

    await servers.stop(first);
    await servers.propose('after');
    await servers.agreeOn('after');
    const next = await servers.decided();
    expect(next.machine.list).toEqual(['before', 'after']);
    expect(next.consensus.status().term).toBeGreaterThan(term);
    return next.consensus.status().term - term;
  }

  // The servers ignored all lower revisions, and so never saw another leader.
  it('elects a leader and commits again, although its revision has gone back', async () => {
    expect(await commitAfterRestore(cluster.endpoints)).toBeLessThan(revisionsLost);
  });

  it('does so behind a proxy that keeps the old watches open', { tags: ['long'] }, async () => {
    await using proxy = await startEtcdProxy(cluster.endpoints[0]!);
    expect(await commitAfterRestore([proxy.endpoint])).toBeLessThan(revisionsLost);
  });

  // The server stayed a candidate: it never saw that its old key was deleted.
  it('commits again after an outage in which the lease has expired', async () => {
    await using servers = new TestServers({ endpoints: cluster.endpoints, limits: { leaseSeconds: 3 } });
    await servers.start('a');
    const { consensus } = await servers.decided();
    const restore = await backUp();
    await raiseRevision();
    await cluster.members[0]!.kill();
    await until('the server has stepped down', () => consensus.status().state === 'isolated');
    await restore();

    await servers.propose('after');
    await servers.agreeOn('after');
  });

  // Each request timed out, and the token was kept forever.
  it('fetches a new token, since the restored cluster never answers to the old one', async () => {
    await raiseRevision();
    const { endpoints } = cluster;
    const anybody = new Gateway(settingsOf({ endpoints, limits: { attemptMs: 2_000 } }), runtime, silentLogger);
    await turnOnAuthentication(anybody);
    anybody.close();
    const gateway = new Gateway(settingsOf({ endpoints, user }), runtime, silentLogger);
    const look = () => transact(gateway, { compare: [], success: [read('ours/key')] }, { forMs: 30_000 });
    await look();
    const restore = await backUp(`--user=${root.name}:${root.password}`, '--command-timeout=60s', '--dial-timeout=60s');
    await restore();
    await expect(look().finally(() => gateway.close())).resolves.toMatchObject({ succeeded: true });
  });

  // CI runs this file again on etcd 3.5.
  if (hasEtcdutl)
    it('uses no term again with --bump-revision', async () => {
      const options = ['--bump-revision=1000000000', '--mark-compacted'];
      expect(await commitAfterRestore(cluster.endpoints, ...options)).toBeGreaterThan(revisionsLost);
    });

  it('isolates the servers with a reason if the cluster has a new id', async () => {
    await using servers = new TestServers({ endpoints: cluster.endpoints, limits: { leaseSeconds: 2 } });
    await servers.start('a');
    const { consensus } = await servers.decided();
    const restore = await backUp();
    await restore('--initial-cluster-token=another');

    // Keep-alives of the restored lease counted as contact, although all other requests failed.
    await until('the server has stepped down', () => consensus.status().state === 'isolated');
    await until('it says why', () => consensus.status().troubleCause?.code === 'SHARED_LOG_REPLACED');
    expect(consensus.status().trouble).toContain('belongs to a different cluster');
  });

  it('reports a new id, although a member that is down fails afterwards', async () => {
    const gateway = new Gateway(settingsOf({ endpoints: cluster.endpoints }), runtime, silentLogger);
    const askStatus = (forMs?: number) => gateway.call('/v3/maintenance/status', {}, forMs ? { forMs } : {});
    const failAndGetCode = () => askStatus(500).catch(() => gateway.trouble?.cause?.code);
    await askStatus();
    const restore = await backUp();
    await restore('--initial-cluster-token=another');
    await until('the new id is seen', async () => (await failAndGetCode()) === 'SHARED_LOG_REPLACED');
    await cluster.members[0]!.kill();
    expect(await failAndGetCode()).toBe('SHARED_LOG_REPLACED');
    gateway.close();
  });
});
