import { setTimeout as sleep } from 'node:timers/promises';
import type { LocalCluster, LocalMember } from '@lic/consensus-etcd/local-cluster';
import { commandBytes } from '../contenders/contender.ts';
import { EtcdClient } from '../contenders/etcd-client.ts';

/** The interval between puts after the loss. They alternate between the two remaining members. */
const attemptEveryMs = 10;
const healthyWithinMs = 20_000;

/** Resolves once all members know a leader. */
export async function healthyEtcd({ members }: LocalCluster): Promise<void> {
  await Promise.all(members.map((member) => member.healthy(healthyWithinMs)));
}

/**
 * From `kill -9` or SIGSTOP of etcd's leader to the next successful put. A put hangs if it arrives before a new leader
 * is elected, so the client keeps starting new ones without cancelling any. No etcd client can be faster.
 */
export async function loseEtcdLeader(cluster: LocalCluster, fault: 'kill' | 'pause'): Promise<number> {
  await healthyEtcd(cluster);
  const clients = new Map<LocalMember, EtcdClient>();
  for (const member of cluster.members) clients.set(member, await EtcdClient.connect(member.endpoint));
  const value = Buffer.alloc(commandBytes, 'x');
  await Promise.all([...clients.values()].map((client) => client.put('failover', value)));
  // With this tuning etcd may change its leader spontaneously on a busy machine, so the fault must follow this query
  // immediately.
  const leader = await cluster.leader();
  clients.get(leader)?.close();
  clients.delete(leader);
  const others = [...clients.values()];
  const lost = leader[fault]();
  const lostMs = performance.now();
  let tookMs: number | undefined;
  for (let attempt = 0; tookMs === undefined; attempt++) {
    if (performance.now() - lostMs > healthyWithinMs) throw new Error('etcd has not failed over');
    others[attempt % others.length]?.put('failover', value).then(
      () => {
        tookMs ??= performance.now() - lostMs;
      },
      () => {},
    );
    await sleep(attemptEveryMs);
  }
  for (const client of others) client.close();
  await lost;
  if (fault === 'kill') leader.start();
  else await leader.resume();
  return tookMs;
}
