import { expect } from 'vitest';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { answers, openingMs, quietMs, recover, recoveredOnThird, rejoin, startStale } from './rivals.test.fixture.ts';

export const cutOffThird = (cluster: Cluster) => cluster.network.partition(['primary', 'secondary-1'], ['secondary-2']);
export const summaryOf = ({ server }: ClusterServer) => server.inspect().ledger.summary();
export const outcomes = async (cluster: Cluster) => Object.values(await answers(cluster));

/** The first two servers have booted, and yield to the recovered third. */
export async function oldSiteYields(): Promise<Cluster> {
  const cluster = await recoveredOnThird();
  await startStale(cluster);
  await cluster.run(3_000);
  return cluster;
}

/** Only the link had failed. The third server was recovered, and yields to the others. */
export async function recoveredYields(
  options: ClusterOptions,
  ledgerVersionMax?: number,
  reloaded?: ClusterOptions['features'],
): Promise<Cluster> {
  const cluster = await Cluster.make(options);
  if (ledgerVersionMax !== undefined)
    for (const server of cluster.servers) server.ledgerVersions = { min: 1, max: ledgerVersionMax };
  await cluster.startAll();
  await cluster.run(2_000);
  cutOffThird(cluster);
  await cluster.run(3_000);
  if (reloaded !== undefined) {
    // A reload waits for each server that still has a link.
    await cluster.run(2 * quietMs);
    const leader = await cluster.leader();
    const request = {
      verb: 'reload',
      license: await cluster.signLicense({ id: 'license-2', features: reloaded }),
    } as const;
    expect(await (await cluster.link(leader)).admin(leader.adminToken, request)).toMatchObject({ t: 'adminAnswer' });
  }
  await recover(cluster, cluster.server(3));
  await cluster.run(openingMs);
  cluster.network.heal();
  await cluster.until('the third server to yield', () => summaryOf(cluster.server(3)).isYielding);
  return cluster;
}

export async function rejoinThird(cluster: Cluster, rank: number): Promise<void> {
  expect(await rejoin(cluster, rank, 3)).toMatchObject({ t: 'adminAnswer' });
  await cluster.run(quietMs);
}
