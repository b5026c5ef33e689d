import { setTimeout as sleep } from 'node:timers/promises';
import type { LocalCluster, LocalMember } from '@lic/consensus-etcd/local-cluster';
import { spread } from '@lic/support/quantiles';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { ownBuild } from '../build.ts';
import { commandBytes } from '../contenders/contender.ts';
import { EtcdClient } from '../contenders/etcd-client.ts';
import { streamTransport, triadClient } from '../contenders/triad.ts';
import type { Report } from '../report/report.ts';

/** From `kill -9` of the leader to the next granted checkout of a client that was connected to it. */
export async function killLeader(triad: TriadUnderTest, build = ownBuild): Promise<number> {
  const leader = await triad.healthyLeader();
  await using client = triadClient(triad, 'failover', streamTransport(triad), build);
  await client.withLicense('compare', () => {});
  triad.killServer(leader);
  const killedMs = performance.now();
  const grant = await client.checkout('compare');
  const tookMs = performance.now() - killedMs;
  await grant.checkin();
  triad.startServer(leader);
  return tookMs;
}

/** The interval between puts after a kill. They alternate between the two remaining members. */
const attemptEveryMs = 10;
const healthyWithinMs = 20_000;

/**
 * From `kill -9` of etcd's leader to the next successful put. A put hangs if it arrives before a new leader is elected,
 * so the client keeps starting new ones without cancelling any. No etcd client can be faster.
 */
async function killEtcdLeader(cluster: LocalCluster): Promise<number> {
  await Promise.all(cluster.members.map((member) => member.healthy(healthyWithinMs)));
  const clients = new Map<LocalMember, EtcdClient>();
  for (const member of cluster.members) clients.set(member, await EtcdClient.connect(member.endpoint));
  const value = Buffer.alloc(commandBytes, 'x');
  await Promise.all([...clients.values()].map((client) => client.put('failover', value)));
  // With this tuning etcd may change its leader by itself on a busy machine, so the kill must follow this query at
  // once.
  const leader = await cluster.leader();
  clients.get(leader)?.close();
  clients.delete(leader);
  const others = [...clients.values()];
  const killed = leader.kill();
  const killedMs = performance.now();
  let tookMs: number | undefined;
  for (let attempt = 0; tookMs === undefined; attempt++) {
    if (performance.now() - killedMs > healthyWithinMs) throw new Error('etcd has not failed over');
    others[attempt % others.length]?.put('failover', value).then(
      () => {
        tookMs ??= performance.now() - killedMs;
      },
      () => {},
    );
    await sleep(attemptEveryMs);
  }
  for (const client of others) client.close();
  await killed;
  leader.start();
  return tookMs;
}

/** The goals, as shares of etcd's time. */
const shareOfEtcd = { median: 1 / 2, worst: 2 / 3 } as const;

/**
 * Alternately kills the leaders of the triads and of etcd. The goals compare medians and worst rounds with an etcd that
 * is tuned to fail over fast.
 */
export async function measureKills(
  triads: readonly TriadUnderTest[],
  cluster: LocalCluster,
  rounds: number,
  report: Report,
): Promise<void> {
  const series = triads.map((triad) => ({ triad, samples: [] as number[] }));
  const etcdMs: number[] = [];
  for (let round = 0; round < rounds; round++) {
    for (const { triad, samples } of series) {
      samples.push(await killLeader(triad));
      // The restart of the server must not slow down the next contender's failover.
      await triad.healthyLeader();
    }
    etcdMs.push(await killEtcdLeader(cluster));
  }
  const kill = { what: 'kill -9 → next command', unit: 'ms' };
  const etcd = spread(etcdMs);
  report.add({ of: 'etcd', ...kill, ...etcd, samples: etcdMs });
  for (const { triad, samples } of series) {
    const [own, transport] = [spread(samples), streamTransport(triad)];
    report.add({ of: 'triad', ...kill, transport, ...own, samples });
    const compare = (what: string, value: number, atMost: number, unit = ''): void =>
      report.compare({ what: `kill -9 → next checkout${what}`, transport, unit }, spread([value]), { atMost });
    compare(' ÷ etcd, median', own.median / etcd.median, shareOfEtcd.median);
    compare(' ÷ etcd, worst', own.max / etcd.max, shareOfEtcd.worst);
    compare(', median', own.median, 100, 'ms');
    compare(', worst', own.max, 300, 'ms');
  }
}
