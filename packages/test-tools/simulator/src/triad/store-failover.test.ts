import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';

const features = [{ name: 'compare', version: '12.0', count: 1, leaseSeconds: 20 }];
const closed = { denial: { code: 'NOT_OPEN_YET' } };

const recoveredAtMs = ({ server }: ClusterServer) => server.inspect().ledger.summary().recoveredAtMs;

async function settled(): Promise<Cluster> {
  const cluster = await Cluster.start({ log: 'shared', features, failback: 'sticky' });
  await cluster.run(5_000);
  return cluster;
}

/** Grants the only seat, and fails the store over to a replica that lacks the grant. Only the leader has seen it. */
async function loseLastCommit(cluster: Cluster): Promise<ClusterServer> {
  const leader = await cluster.leader();
  const session = await cluster.session(leader);
  const followers = cluster.servers.filter((server) => server !== leader);
  const failOver = cluster.service.backUp();
  for (const { name } of followers) cluster.service.cutOff(name);
  expect(await session.checkout()).toMatchObject({ t: 'granted' });
  failOver();
  for (const { name } of followers) cluster.service.heal(name);
  return leader;
}

async function successorOf(cluster: Cluster, old: ClusterServer): Promise<ClusterServer> {
  const find = () => cluster.leaders().find((server) => server !== old);
  await cluster.until('the election', () => find() !== undefined);
  return find() as ClusterServer;
}

/** The answer to the first checkout that a new leader is ready for. */
async function firstDecision(cluster: Cluster, leader: ClusterServer) {
  for (;;) {
    const reply = await (await cluster.session(leader)).checkout();
    if (reply.t !== 'error' || reply.code !== 'NOT_READY') return reply;
  }
}

it('recovers before the first grant, also if the fenced leader is gone by then', { tags: 'guarantee' }, async () => {
  const cluster = await settled();
  const old = await loseLastCommit(cluster);
  await cluster.until('the leader to be fenced', () => old.state === 'fenced');
  await cluster.run(5);
  old.kill();
  const next = await successorOf(cluster, old);
  expect(await firstDecision(cluster, next)).toMatchObject(closed);
});

it('recovers once, although the fenced leader keeps running', async () => {
  const cluster = await settled();
  const next = await successorOf(cluster, await loseLastCommit(cluster));
  expect(await firstDecision(cluster, next)).toMatchObject(closed);
  const atMs = recoveredAtMs(next);
  await cluster.run(5_000);
  expect(recoveredAtMs(next)).toBe(atMs);
});

it('grants nothing between a late proof and the recovery', async () => {
  const cluster = await settled();
  const old = await loseLastCommit(cluster);
  old.runtime.pause();
  const next = await successorOf(cluster, old);
  const session = await cluster.session(next);
  cluster.service.holdRequests(next.name);
  old.runtime.resume();
  await cluster.until('the leader to be fenced', () => old.state === 'fenced');
  await cluster.run(5);
  cluster.world.schedule(50, () => cluster.service.releaseRequests(next.name));
  expect(await session.checkout()).toMatchObject(closed);
});

it.each(['paused', 'killed'])('adds no wait to an ordinary failover from a %s leader', async (how) => {
  const cluster = await settled();
  const old = await cluster.leader();
  if (how === 'paused') old.runtime.pause();
  else old.kill();
  const next = await successorOf(cluster, old);
  const electedMs = cluster.world.nowMs;
  expect(await (await cluster.session(next)).checkout()).toMatchObject({ t: 'granted' });
  // Less than a round, which is the shortest wait of the check.
  expect(cluster.world.nowMs - electedMs).toBeLessThan(50);
  await cluster.run(5_000);
  expect(recoveredAtMs(next)).toBeNull();
});
