import type { Connection } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { signFor } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { memoryLogger } from '../cluster/memory-logger.ts';

const lan = { latency: { minMs: 0.1, maxMs: 0.5 }, failback: 'sticky' } as const;
/** The shortest wait for an unanswered dial, ms. */
const lossMinMs = 10;
const proxyAddress = 'mem://proxy:7411';

const termOf = ({ server }: ClusterServer): number => server.inspect().consensus?.term ?? 0;
const lastIndexOf = ({ server }: ClusterServer): number => server.inspect().consensus?.lastIndex ?? 0;
const lossesOf = ({ logger }: ClusterServer): number =>
  logger.lines.filter(({ message }) => message === 'lost contact with primary').length;

/** Starts a TCP proxy in front of the primary. */
async function startProxy(cluster: Cluster, name: string): Promise<void> {
  const transport = cluster.network.transport('proxy')({
    runtime: cluster.world.runtime(name),
    logger: memoryLogger(() => cluster.world.nowMs),
  });
  const pipe = (from: Connection, to: Connection): void => {
    from.onFrame((frame) => to.send(frame));
    from.onClose(() => to.close());
  };
  const forward = async (outer: Connection): Promise<void> => {
    const inner = await transport.dial(cluster.server(1).address);
    pipe(outer, inner);
    pipe(inner, outer);
  };
  await transport.listen(proxyAddress, { onConnection: (outer) => void forward(outer).catch(() => outer.abort()) });
}

/** A triad whose license names a proxy as the primary's address. Nothing is started. */
async function behindProxy(): Promise<Cluster> {
  const cluster = await Cluster.make(lan);
  const named = cluster.named.map((one) => (one.rank === 1 ? { ...one, address: proxyAddress } : one));
  const license = await signFor(named);
  for (const server of cluster.servers) server.licenseFile = license;
  return cluster;
}

describe('a killed leader', () => {
  it('is replaced without a wait and without a split vote', { tags: 'guarantee' }, async () => {
    const cluster = await Cluster.start(lan);
    for (let kill = 0; kill < 20; kill++) {
      await cluster.run(300);
      const leader = await cluster.leader();
      const term = termOf(leader);
      leader.kill({ seenAs: kill % 2 === 0 ? 'reset' : 'orderly' });
      await cluster.until('a successor', () => cluster.leaders().length > 0, lossMinMs);
      const best = cluster.servers.find(({ isUp }) => isUp);
      expect(cluster.leaders().map((one) => [one.name, termOf(one)])).toEqual([[best?.name, term + 1]]);
      await cluster.during(leader.start());
    }
  });

  it.each([2, 3])('is replaced without a wait by rank %i if only that has the whole log', async (rank) => {
    const cluster = await Cluster.start(lan);
    const [leader, ahead, behind] = [cluster.server(1), cluster.server(rank), cluster.server(5 - rank)];
    const session = await cluster.session(leader);
    // The server with the shorter log notices last.
    cluster.network.setLatency({ minMs: 2, maxMs: 2 }, { from: leader.name, to: behind.name });
    cluster.network.lag(leader.name, behind.name, 1_000);
    await session.checkout();
    expect(lastIndexOf(ahead)).toBeGreaterThan(lastIndexOf(behind));
    leader.kill();
    cluster.network.resetAll(leader.name);
    await cluster.until('a successor', () => cluster.leaders().includes(ahead), 15);
    expect(termOf(ahead)).toBe(2);
  });
});

describe('a healthy leader stays', () => {
  it.each([
    ['is unanswered', () => Cluster.make(lan)],
    ['is refused', behindProxy],
  ])('if the link of either follower is cut, and its dial %s', { tags: 'slow' }, async (_, make) => {
    const cluster = await make();
    const leader = await cluster.startAll();
    for (const follower of [cluster.server(2), cluster.server(3)]) {
      await cluster.run(1_500);
      cluster.network.partition([leader.name], [follower.name]);
      cluster.network.resetAll(leader.name, follower.name);
      await cluster.run(1_500);
      expect(lossesOf(follower)).toBe(1);
      cluster.network.heal();
    }
    expect(leader.state).toBe('in-control');
    expect(cluster.servers.map(termOf)).toEqual([1, 1, 1]);
  });

  it('if a proxy restarts that carries the links of both followers', { tags: 'slow' }, async () => {
    const cluster = await behindProxy();
    await startProxy(cluster, 'first proxy');
    const leader = await cluster.startAll();
    for (let restart = 0; restart < 5; restart++) {
      // A server that starts dials immediately, so its link passes the proxy.
      for (const follower of [cluster.server(2), cluster.server(3)]) {
        follower.kill();
        await cluster.run(700);
        await cluster.during(follower.start());
        await cluster.run(200);
      }
      expect(cluster.network.connectionCount('proxy')).toBe(4);
      cluster.network.killHost('proxy');
      await cluster.run(200);
      await startProxy(cluster, `proxy ${restart}`);
      expect(leader.state).toBe('in-control');
      expect(cluster.servers.map(termOf)).toEqual([1, 1, 1]);
    }
  });
});
