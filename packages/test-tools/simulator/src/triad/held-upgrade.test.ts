import { ledgerVersions } from '@lic/core/internal/ledger';
import { describe, expect, it } from 'vitest';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { backUp, openingMs, recover, rejoin, start, startStale, twoSeats } from './rivals.test.fixture.ts';

const previous = { min: 1, max: 14 };
const newest = ledgerVersions.max;
/** Several attempts of the leader to raise the version, ms. */
const attemptsMs = 5_000;

const versionAt = (server: ClusterServer): number => server.server.inspect().ledger.summary().ledgerVersion;
const versionsIn = (cluster: Cluster): readonly number[] => cluster.servers.filter(({ isUp }) => isUp).map(versionAt);

async function restart(cluster: Cluster, server: ClusterServer, meanwhile: () => void): Promise<void> {
  await cluster.during(server.stop());
  meanwhile();
  await cluster.during(server.start({ isNew: false }));
  await cluster.until(`${server.name} takes part`, () => ['standby', 'in-control'].includes(server.state));
}

async function transfer(cluster: Cluster, to: ClusterServer): Promise<void> {
  const leader = await cluster.leader();
  await (await cluster.link(leader)).admin(leader.adminToken, { verb: 'transfer', to: to.name });
}

/** A triad that was upgraded from the previous ledger version, in which the servers with these ranks hold the upgrade. */
async function upgraded(holders: readonly number[], options: ClusterOptions = {}): Promise<Cluster> {
  const cluster = await Cluster.make({ ...twoSeats, failback: 'sticky', ...options });
  for (const server of cluster.servers) server.ledgerVersions = previous;
  await cluster.startAll();
  await cluster.run(500);
  for (const server of cluster.servers.toReversed())
    await restart(cluster, server, () => {
      server.ledgerVersions = undefined;
      server.holdsUpgrade = holders.includes(server.rank);
    });
  await cluster.run(attemptsMs);
  return cluster;
}

describe('a held upgrade', () => {
  async function expectHeldUnderEveryLeader(cluster: Cluster): Promise<void> {
    for (const server of cluster.servers) {
      await transfer(cluster, server);
      await cluster.run(attemptsMs);
      expect([server.state, versionsIn(cluster)]).toEqual(['in-control', [14, 14, 14]]);
    }
    cluster.server(3).holdsUpgrade = false;
    await cluster.run(attemptsMs);
    expect(versionsIn(cluster)).toEqual([newest, newest, newest]);
  }

  it('keeps the ledger version under every leader, until the only holder ends it', { tags: 'guarantee' }, async () => {
    await expectHeldUnderEveryLeader(await upgraded([3]));
  });

  it('does the same with a shared log', { tags: 'slow' }, async () => {
    await expectHeldUnderEveryLeader(await upgraded([3], { log: 'shared' }));
  });

  it('lets all servers be rolled back after a snapshot', { tags: 'slow' }, async () => {
    const cluster = await upgraded([1, 2, 3], { raft: { snapshotEntries: 20, keepEntries: 2 } });
    const session = await cluster.session(await cluster.leader());
    for (let turn = 0; turn < 30; turn++) await session.checkin((await session.hold()).id);
    for (const server of cluster.servers)
      await restart(cluster, server, () => {
        server.ledgerVersions = previous;
        server.holdsUpgrade = false;
      });
    await cluster.run(attemptsMs);
    expect(await cluster.status(await cluster.leader())).toMatchObject({ degraded: false, ledgerVersion: 14 });
  });

  it('survives a resync of the only holder, however long that takes', { tags: 'slow' }, async () => {
    const cluster = await upgraded([3]);
    const holder = cluster.server(3);
    holder.kill();
    holder.disk.wipe();
    holder.syncMs = 3_000;
    await cluster.during(holder.start({ isNew: false }));
    await cluster.run(attemptsMs);
    expect(versionAt(holder)).toBe(0);
    holder.syncMs = undefined;
    await cluster.until('the resync', () => holder.state === 'standby');
    await cluster.run(attemptsMs);
    expect(versionsIn(cluster)).toEqual([14, 14, 14]);
  });

  it.for([3, 1])('survives a recovery of the third server, if server %i holds it', { tags: 'slow' }, async (holder) => {
    const cluster = await upgraded([holder]);
    const lost = [cluster.server(1), cluster.server(2)];
    for (const server of lost) server.kill();
    await cluster.run(3_000);
    await recover(cluster, cluster.server(3));
    await cluster.run(openingMs + attemptsMs);
    for (const server of lost) server.disk.wipe();
    await start(cluster, ...lost);
    await cluster.until('the resyncs', () => lost.every(({ state }) => state === 'standby'));
    await cluster.run(attemptsMs);
    expect(versionsIn(cluster)).toEqual([14, 14, 14]);
  });

  it('survives a restore on a server that does not hold it', { tags: 'slow' }, async () => {
    const cluster = await upgraded([3]);
    const restore = await backUp(cluster);
    for (const server of cluster.servers) server.kill();
    for (const server of cluster.servers) server.disk.wipe();
    await restore(cluster.server(1));
    await start(cluster, cluster.server(1));
    await cluster.run(openingMs + attemptsMs);
    await cluster.startAll();
    await cluster.run(2 * attemptsMs);
    expect(versionsIn(cluster)).toEqual([14, 14, 14]);
  });

  it('ends after ten minutes without its only holder, if the log is shared', { tags: 'slow' }, async () => {
    const cluster = await upgraded([3], { log: 'shared' });
    cluster.server(3).kill();
    await cluster.run(9 * 60_000);
    expect(versionsIn(cluster)).toEqual([14, 14]);
    await cluster.run(2 * 60_000);
    expect(versionsIn(cluster)).toEqual([newest, newest]);
  });

  it('survives short absences of its only holder that are ten minutes apart', { tags: 'slow' }, async () => {
    const cluster = await upgraded([3], { log: 'shared' });
    const holder = cluster.server(3);
    holder.kill();
    await cluster.run(attemptsMs);
    // Both other servers miss the holder as leaders. One of them no longer leads when it returns.
    const former = await cluster.leader();
    await transfer(cluster, cluster.server(former.rank === 1 ? 2 : 1));
    await cluster.run(attemptsMs);
    await start(cluster, holder);
    await cluster.run(11 * 60_000);

    holder.kill();
    await transfer(cluster, former);
    await cluster.run(attemptsMs);
    expect([former.state, versionsIn(cluster)]).toEqual(['in-control', [14, 14]]);
  });
});

it.for(['own', 'shared'] as const)(
  'a new triad starts at the newest version despite a hold (%s log)',
  { tags: 'slow' },
  async (log) => {
    const cluster = await Cluster.make({ log });
    for (const server of cluster.servers) server.holdsUpgrade = true;
    const leader = await cluster.startAll();
    await cluster.run(500);
    expect(versionsIn(cluster)).toEqual([newest, newest, newest]);
    const report = await cluster.status(leader);
    expect(report.servers.map(({ holdsUpgrade }) => holdsUpgrade)).toEqual([true, true, true]);
    expect(report.noticeDetails, 'no newer version is held back').toEqual([]);
  },
);

it.for([1, 2])(
  'so does a triad that forms without its third server, if server %i has the hold',
  { tags: 'slow' },
  async (holder) => {
    const cluster = await Cluster.make();
    const present = [cluster.server(1), cluster.server(2)];
    cluster.server(holder).holdsUpgrade = true;
    await start(cluster, ...present);
    await cluster.run(1_000);
    const first = cluster.server(1);
    await (await cluster.link(first)).admin(first.adminToken, { verb: 'form' });
    await cluster.until('the first entry', () => present.every((server) => versionAt(server) > 0));
    expect(versionsIn(cluster)).toEqual([newest, newest]);
  },
);

describe('the status of a held upgrade', () => {
  it('is in sync, names the holders and the oldest release, and has one informational notice', {
    tags: 'slow',
  }, async () => {
    const cluster = await upgraded([1, 3]);
    const report = await cluster.status(cluster.server(2));
    expect(report).toMatchObject({ degraded: false, ledgerVersion: 14, oldestRelease: '1.1.0' });
    expect(report.servers.map(({ holdsUpgrade }) => holdsUpgrade)).toEqual([true, undefined, true]);
    const text = expect.stringMatching(/from ledger version 14 to 16 is on hold.* rolled back to lic 1\.1\.0/);
    expect(report.noticeDetails).toMatchObject([{ id: 'UPGRADE_HELD', severity: 'info', text }]);
    expect(report.notices).toEqual([text]);
  });

  it('names no release without a quorum, since the version may have risen', { tags: 'slow' }, async () => {
    const cluster = await upgraded([3]);
    for (const rank of [1, 2]) cluster.server(rank).kill();
    await cluster.run(3_000);
    const report = await cluster.status(cluster.server(3));
    expect([report.oldestRelease, report.servers[2]?.holdsUpgrade]).toEqual([undefined, true]);
    expect(report.noticeDetails.map(({ code }) => code)).not.toContain('UPGRADE_HELD');
  });
});

it('the preview of a rejoin says how far the server can be rolled back afterwards', { tags: 'slow' }, async () => {
  const [compare] = twoSeats.features;
  const cluster = await upgraded([3], { features: [{ ...compare, leaseSeconds: 3 }] });
  const restoreWithShorterLeases = await backUp(cluster, await cluster.signLicense({ features: [compare] }));
  const others = [cluster.server(1), cluster.server(2)];
  for (const server of others) server.kill();
  await cluster.run(3_000);
  await recover(cluster, cluster.server(3));
  await cluster.run(openingMs);
  await startStale(cluster);
  expect(await rejoin(cluster, 3, 1, { dryRun: true })).toMatchObject({
    message: expect.stringMatching(/join the instance of primary\.$/),
  });

  // This restore raises the ledger version.
  for (const server of others) server.kill();
  await restoreWithShorterLeases(cluster.server(1));
  await start(cluster, cluster.server(1));
  await cluster.run(openingMs);
  const rollback = expect.stringMatching(/primary uses ledger version 15.* older than 1\.1\.0\.$/);
  expect(await rejoin(cluster, 3, 1, { dryRun: true })).toMatchObject({ message: rollback, result: { rollback } });
  expect(versionAt(cluster.server(3))).toBe(14);
});
