import { noticeText } from '@lic/protocol/internal';
import { expect } from 'vitest';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';

/** The {@link verdict} on a healthy triad. */
export const inSync = { degraded: false, notices: [] };

/** A settled triad whose servers probe their idle disks. */
export async function triad(options: ClusterOptions = {}): Promise<Cluster> {
  const cluster = await Cluster.make({ failback: 'sticky', ...options });
  for (const server of cluster.servers) server.enableDiskProbe();
  await cluster.startAll();
  await cluster.run(2_000);
  expect(await verdict(cluster)).toEqual(inSync);
  return cluster;
}

/** Whether the triad is degraded, and each notice with its code. Status and metrics must agree. */
export async function verdict(cluster: Cluster) {
  const leader = await cluster.leader();
  const [{ degraded, noticeDetails = [] }, readings] = await cluster.during(
    Promise.all([leader.server.status(), leader.server.readings()]),
  );
  expect(readings.isDegraded).toBe(degraded);
  return { degraded, notices: noticeDetails.map((one) => `${one.code} ${noticeText(one)}`) };
}

/** Matches the {@link verdict} on a degraded triad with exactly these notices. */
export const degradedBy = (...notices: RegExp[]) => ({
  degraded: true,
  notices: notices.map((one) => expect.stringMatching(one)),
});

/** The answer of `/ready`. */
export async function isReady(cluster: Cluster, { server }: ClusterServer): Promise<boolean> {
  return (await cluster.during(server.readings())).isReady === true;
}

/** The distinct answers of a probe that asks twice a second, in order. */
export async function readinessFor(forMs: number, cluster: Cluster, server: ClusterServer): Promise<boolean[]> {
  const seen: boolean[] = [];
  for (const endMs = cluster.world.nowMs + forMs; cluster.world.nowMs < endMs; await cluster.run(500)) {
    const answer = await isReady(cluster, server);
    if (answer !== seen.at(-1)) seen.push(answer);
  }
  return seen;
}
