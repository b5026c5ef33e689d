import { setTimeout as sleep } from 'node:timers/promises';
import { startLocalCluster } from '@lic/consensus-etcd/local-cluster';
import { runtime } from '@lic/runtime';
import { type Build, ownBuild, startTriad } from '../build.ts';
import { type AddressOrder, addressOrderOf } from './address-order.ts';
import { healthyEtcd, loseEtcdLeader } from './etcd-failover.ts';
import { freezeLeader, killLeader, warmUpMs } from './lost-leader.ts';
import type { Network, Tuning } from './networks.ts';

/** How often each contender's leader is killed and frozen. */
export interface FailoverPlan {
  readonly kills: number;
  readonly freezes: number;
}

/** The time from each loss of one contender's leader to its next command, ms, by round. See `addressOrderOf`. */
export interface Failovers {
  readonly of: 'triad' | 'etcd';
  readonly transport?: 'tls' | 'tcp';
  readonly kills: number[];
  readonly freezes: number[];
}

interface FailoverContender extends AsyncDisposable {
  readonly failovers: Failovers;
  readonly lose: Readonly<Record<keyof FailoverPlan, (order: AddressOrder) => Promise<number>>>;
  healthy(): Promise<unknown>;
}

/** A restarted server is still busy for a moment, which must not slow down the next contender's failover. */
const settleMs = 500;

/**
 * Kills and then freezes the leaders of this build and of etcd, in turns. The process must
 * already be in `network`. This build comes last, so that its warm-ups fall into the pause between two rounds.
 */
export async function measureFailovers(network: Network, plan: FailoverPlan): Promise<readonly Failovers[]> {
  const contenders: FailoverContender[] = [];
  try {
    contenders.push(await etcdOn(network));
    // Between regions, nobody uses plain TCP.
    if (network.roundTripMs === 0) contenders.push(await triadOf('tcp', network));
    contenders.push(await triadOf('tls', network));
    return await loseLeaders(contenders, plan);
  } finally {
    await Promise.all(contenders.map(async (contender) => contender[Symbol.asyncDispose]()));
  }
}

/** Kills and then freezes the leader of one build, without etcd. The process must already be in `network`. */
export async function measureFailoversOf(
  build: Build,
  network: Network,
  plan: FailoverPlan,
): Promise<readonly Failovers[]> {
  await using triad = await triadOf('tls', network, build);
  return await loseLeaders([triad], plan);
}

/** Freezes the leaders of this build and of etcd in turns, with the given timeouts. */
export async function measureFreezes(tuning: Tuning, freezes: number): Promise<readonly Failovers[]> {
  await using etcd = await etcdOn(tuning);
  await using triad = await triadOf('tls', tuning);
  return await loseLeaders([etcd, triad], { kills: 0, freezes });
}

async function loseLeaders(contenders: readonly FailoverContender[], plan: FailoverPlan): Promise<Failovers[]> {
  // Kills come first: a server that was frozen has led before, so its code would be warm.
  for (const fault of ['kills', 'freezes'] as const)
    for (let round = 0; round < plan[fault]; round++) {
      if (fault === 'kills' || round === 0) await sleep(warmUpMs);
      for (const contender of contenders) {
        contender.failovers[fault].push(await contender.lose[fault](addressOrderOf(round)));
        await contender.healthy();
        await sleep(settleMs);
      }
    }
  return contenders.map(({ failovers }) => failovers);
}

async function triadOf(transport: 'tls' | 'tcp', { profile }: Tuning, build = ownBuild): Promise<FailoverContender> {
  const triad = await startTriad(build, {
    ...(transport === 'tls' && { scheme: 'tls' }),
    settings: [`profile=${profile}`],
  });
  return {
    failovers: { of: 'triad', transport, kills: [], freezes: [] },
    lose: { kills: (order) => killLeader(triad, build, order), freezes: (order) => freezeLeader(triad, build, order) },
    healthy: () => triad.healthyLeader(),
    [Symbol.asyncDispose]: () => triad[Symbol.asyncDispose](),
  };
}

async function etcdOn({ etcd }: Tuning): Promise<FailoverContender> {
  const cluster = await startLocalCluster({ runtime, ...etcd });
  return {
    failovers: { of: 'etcd', kills: [], freezes: [] },
    lose: { kills: () => loseEtcdLeader(cluster, 'kill'), freezes: () => loseEtcdLeader(cluster, 'pause') },
    healthy: () => healthyEtcd(cluster),
    [Symbol.asyncDispose]: () => cluster.stop(),
  };
}
