import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';

const quietMs = 65 * 60_000;
/** Long rounds make the quiet time cheap. */
const timing = { roundMs: 2_000, electionTimeoutMinMs: 5_000, electionTimeoutMaxMs: 10_000 };

describe('after a long time without any request', { tags: 'slow' }, () => {
  it.each([1, 3] as const)('%d restarted servers know the present, and see no leap', async (servers) => {
    const cluster = await Cluster.start({ servers, timing });
    await cluster.run(quietMs);
    for (const server of cluster.servers) server.kill();
    await cluster.run(60_000);
    const leader = await cluster.startAll();
    await cluster.run(2_000);
    const report = await cluster.status(leader);
    expect(Math.abs(Date.parse(report.licenseTime ?? '') - leader.runtime.now())).toBeLessThan(5_000);
    expect(report.noticeDetails.map(({ code }) => code)).not.toContain('TIME_LEAP');
  });

  it('a server that has not found the leader since its start does not report the time of its snapshot', async () => {
    const cluster = await Cluster.start({ timing, raft: { snapshotEntries: 3, keepEntries: 0 } });
    await cluster.run(1_000_000);
    for (const server of cluster.servers) server.kill();
    await cluster.run(quietMs);
    const first = cluster.server(3);
    void first.start();
    await cluster.run(1_000);
    const report = await cluster.status(first);
    expect(Math.abs(Date.parse(report.licenseTime ?? '') - first.runtime.now())).toBeLessThan(5_000);
  });
});
