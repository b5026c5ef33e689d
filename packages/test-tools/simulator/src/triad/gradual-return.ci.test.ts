import type { Grant } from '@lic/client';
import { describe, expect, it } from 'vitest';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';

const holderCount = 20;

interface CrowdOptions extends ClusterOptions {
  /** The servers' estimate for all holders. Above 15 s, they extend leases. */
  readonly estimateMs: number;
  readonly leaseSeconds?: number;
}

/** Real clients that only hold a seat each, and have learnt the leader's estimate. One more seat is free. */
async function startCrowd({ estimateMs, leaseSeconds = 60, ...options }: CrowdOptions) {
  const cluster = await Cluster.start({
    features: [{ name: 'compare', version: '12.0', count: holderCount + 1, leaseSeconds }],
    returnMsOfClient: estimateMs / holderCount,
    ...options,
  });
  const away = new Set<Grant>();
  const lost = new Set<Grant>();
  for (let holder = 1; holder <= holderCount; holder++) {
    const grant = await cluster.during(cluster.client({ host: `holder-${holder}` }).checkout('compare'));
    grant
      .on('reconnecting', () => away.add(grant))
      .on('resumed', () => away.delete(grant))
      .on('lost', () => lost.add(grant))
      .on('ended', () => lost.add(grant));
  }
  // The leader extends leases within a second, and each holder learns of it by its next heartbeat.
  await cluster.run(2_000 + (1_000 * leaseSeconds) / 4);

  async function killLeader() {
    const leader = await cluster.leader();
    leader.kill();
    await cluster.until('all holders to notice', () => away.size === holderCount);
    return leader;
  }
  const untilBack = (count = holderCount) =>
    cluster.until(`${count} holders`, () => holderCount - away.size >= count, 120_000);
  return { cluster, away, lost, killLeader, untilBack };
}

describe('holders return gradually', { tags: 'guarantee', timeout: 60_000 }, () => {
  it('so a new checkout does not wait for them', async () => {
    const costs = { acceptMs: 50, frameMs: 1, kibibyteMs: 0, commandMs: 10 };
    const { cluster, away, lost, killLeader, untilBack } = await startCrowd({ estimateMs: 4_000, costs });
    await killLeader();
    await cluster.leader();
    await cluster.during(cluster.client().checkout('compare'));
    expect(away.size).toBeGreaterThan(holderCount / 2);
    await untilBack();
    expect(lost.size).toBe(0);
  });

  it.each([10, 60])('and a frozen second server costs no seat with a lease of %i s', async (leaseSeconds) => {
    // On a shared log, the third server can lead alone.
    const crowd = await startCrowd({ estimateMs: 14_000, leaseSeconds, log: 'shared' });
    const leader = await crowd.cluster.leader();
    crowd.cluster.servers.find((server) => server !== leader)?.runtime.pause();
    await crowd.killLeader();
    await crowd.untilBack();
    expect(crowd.lost.size).toBe(0);
  });

  it.each([
    { leaseSeconds: 10, estimateMs: 14_000 },
    { leaseSeconds: 60, estimateMs: 14_000 },
    { leaseSeconds: 10, estimateMs: 60_000 },
  ])('and a second failure costs no seat: lease $leaseSeconds s, estimate $estimateMs ms', async (options) => {
    const { cluster, lost, killLeader, untilBack } = await startCrowd({ ...options, failback: 'sticky' });
    const first = await killLeader();
    await cluster.during(first.start());
    await untilBack(holderCount / 2);
    await killLeader();
    await untilBack();
    expect(lost.size).toBe(0);
  });

  it('and the new leader tells the first of them the estimate for all', async () => {
    const { cluster, killLeader, untilBack } = await startCrowd({ estimateMs: 20_000 });
    await killLeader();
    await untilBack(1);
    const link = await cluster.link(await cluster.leader(), { hello: false });
    expect(await link.hello()).toMatchObject({ settings: { returnOverMs: 20_000, spreadOverMs: 60_000 } });
  });

  it('and failback waits until they are back', async () => {
    const { cluster, away, lost, killLeader } = await startCrowd({ estimateMs: 14_000, failbackAfterMs: 500 });
    const primary = await killLeader();
    await cluster.leader();
    await cluster.during(primary.start());
    const back = new Set<Grant>();
    const holders = [...away];
    await cluster.until('failback', () => {
      for (const grant of holders) if (!away.has(grant)) back.add(grant);
      return primary.state === 'in-control';
    });
    expect([back.size, lost.size]).toEqual([holderCount, 0]);
  });

  it('but failback does not wait for the reclaim timeout of a dead client', async () => {
    const { cluster, killLeader } = await startCrowd({ estimateMs: 1_000, failbackAfterMs: 500 });
    const dead = await cluster.session(await cluster.leader());
    await dead.hold();
    const primary = await killLeader();
    await cluster.leader();
    await cluster.during(primary.start());
    await cluster.until('failback', () => primary.state === 'in-control');
    expect(primary.server.inspect().ledger.summary().sessions).toBe(holderCount + 1);
  });
});
