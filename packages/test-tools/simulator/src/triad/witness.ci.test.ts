// Two data centers with a server each, and a drained server in a third place that clients can't reach.
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { nameServers, signFor } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { inSync, verdict } from './in-sync.test.fixture.ts';

const features = [{ name: 'compare', version: '12.0', count: 10 }];
const sites = { A: ['primary', 'user-a', 'newcomer-a'], B: ['secondary-1', 'user-b', 'newcomer-b'] } as const;
const users = [...sites.A.slice(1), ...sites.B.slice(1)];

async function drain(cluster: Cluster, server: string): Promise<void> {
  const leader = await cluster.leader();
  const link = await cluster.link(leader);
  await link.admin(leader.adminToken, { verb: 'drain', server });
}

async function withWitness(): Promise<Cluster> {
  const cluster = await Cluster.start({ features });
  await drain(cluster, 'secondary-2');
  cluster.network.partition(['secondary-2'], users);
  return cluster;
}

const checkout = (cluster: Cluster, host: string) => cluster.during(cluster.client({ host }).checkout('compare'));

/** Checks out a seat, and returns a list to which each loss of it is added. */
async function hold(cluster: Cluster, host: string): Promise<readonly string[]> {
  const losses: string[] = [];
  const grant = await checkout(cluster, host);
  grant.on('lost', () => losses.push('lost'));
  grant.on('ended', () => losses.push('ended'));
  return losses;
}

function cutPower({ network }: Cluster, server: ClusterServer): () => void {
  server.kill({ seenAs: 'silence' });
  return network.dropDials(server.name);
}

it('a witness raises no notice, and the status shows that it is drained', async () => {
  const cluster = await withWitness();
  await hold(cluster, 'user-a');
  await hold(cluster, 'user-b');
  await cluster.run(240_000);
  expect(await verdict(cluster)).toEqual(inSync);
  expect((await cluster.status(cluster.server(2))).servers.map(({ drained }) => drained)).toEqual([false, false, true]);
});

it.each([
  { lost: 'A', rank: 1, survivor: 'secondary-1', site: 'b' },
  { lost: 'B', rank: 2, survivor: 'primary', site: 'a' },
])('site $lost can fail and return without any action', async ({ rank, survivor, site }) => {
  const cluster = await withWitness();
  const losses = await hold(cluster, `user-${site}`);
  const restorePower = cutPower(cluster, cluster.server(rank));
  await checkout(cluster, `newcomer-${site}`);
  await cluster.run(90_000);
  expect((await cluster.leader()).name).toBe(survivor);

  restorePower();
  await cluster.during(cluster.server(rank).start());
  await cluster.run(60_000);
  expect(await verdict(cluster)).toEqual(inSync);
  expect(losses).toEqual([]);
});

it('the witness leads briefly if only it has the newest entries', async () => {
  const cluster = await withWitness();
  const losses = await hold(cluster, 'user-b');
  cluster.network.partition(['primary'], ['secondary-1']);
  await hold(cluster, 'user-a');
  cutPower(cluster, cluster.server(1));
  await cluster.until('the witness to lead', () => cluster.server(3).state === 'in-control');
  await cluster.until('a handover', () => cluster.server(2).state === 'in-control', 10_000);
  await checkout(cluster, 'newcomer-b');
  expect((await cluster.status(cluster.server(2))).control).toMatchObject({ reason: 'drain', from: 'secondary-2' });
  expect(losses).toEqual([]);
});

it('if only the line between the sites fails, the users of the site without the leader get NO_QUORUM', async () => {
  const cluster = await withWitness();
  const lossesInA = await hold(cluster, 'user-a');
  const lossesInB = await hold(cluster, 'user-b');
  cluster.network.partition(sites.A, sites.B);
  await cluster.run(70_000);
  await checkout(cluster, 'newcomer-a');
  await expect(checkout(cluster, 'newcomer-b')).rejects.toMatchObject({ code: 'NO_QUORUM' });
  expect((await cluster.leader()).name).toBe('primary');
  expect({ lossesInA, lossesInB }).toEqual({ lossesInA: [], lossesInB: ['lost'] });
});

it('the replacement of a witness is drained too, and the answer says so', async () => {
  const cluster = await withWitness();
  const first = cluster.server(1);
  const witness = cluster.server(3);
  const isDrained = async () => (await cluster.status(first)).servers[2]?.drained;
  witness.kill();
  const [, , , spare] = await nameServers(4);
  witness.exchange(spare!.identity);
  const license = await signFor(
    cluster.servers.map(({ named }) => named),
    { features },
  );
  witness.licenseFile = license;
  await cluster.during(witness.start({ isNew: false }));
  const link = await cluster.link(first);
  const answer = await link.admin(first.adminToken, { verb: 'reload', license });
  expect(answer).toMatchObject({ message: expect.stringContaining(`lic undrain ${witness.name}`) });
  await cluster.until('the new server to follow', () => witness.state === 'standby');
  expect(await isDrained()).toBe(true);
});
