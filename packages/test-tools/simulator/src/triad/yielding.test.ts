import { lastingYieldVersion } from '@lic/core/internal/ledger';
import { describe, expect, it } from 'vitest';
import { usageFilesOf } from '../checks/usage-checks.ts';
import { Cluster } from '../cluster/cluster.ts';
import {
  answers,
  backUp,
  confirmOtherGone,
  openingMs,
  quietMs,
  rejoin,
  restoredThrice,
  rivalNotices,
  start,
  startStale,
  twoSeats,
  writeUsageFiles,
} from './rivals.test.fixture.ts';
import {
  cutOffThird,
  oldSiteYields,
  outcomes,
  recoveredYields,
  rejoinThird,
  summaryOf,
} from './yielding.test.fixture.ts';

const denied = 'OTHER_INSTANCE';
const command = 'lic recover --other-gone';
const slow = { tags: 'slow' };
const unused = { name: 'simulate', version: '1.0', count: 1, leaseSeconds: 86_400 };

describe('an instance that yields stays closed', () => {
  it('after the link has failed, through restarts, elections and recoveries', { tags: 'guarantee' }, async () => {
    const cluster = await oldSiteYields();
    cutOffThird(cluster);
    await cluster.run(3 * quietMs);
    expect(await answers(cluster)).toEqual({ 1: denied, 3: 'granted' });

    for (const rank of [1, 2]) cluster.server(rank).kill();
    await startStale(cluster);
    await cluster.run(2_000);
    const first = cluster.server(1);
    const accepted = await (await cluster.link(first)).admin(first.adminToken, { verb: 'rollbackAccept' });
    expect(accepted).toMatchObject({ t: 'adminAnswer' });
    await cluster.run(3 * quietMs);
    expect(await outcomes(cluster)).toEqual([denied, 'granted']);
    expect(await cluster.status(cluster.server(2))).toMatchObject({ open: false, yieldsTo: ['secondary-2'] });
    const text = expect.stringContaining(command);
    expect(await rivalNotices(cluster, first)).toMatchObject([{ severity: 'critical', text }]);
    const leader = cluster.leaders()[0]!;
    expect(await (await cluster.session(leader)).checkout()).toMatchObject({ denial: { message: text } });
  });

  it.each([lastingYieldVersion - 1, lastingYieldVersion])(
    'through an automatic recovery, under ledger version %i',
    slow,
    async (version) => {
      const cluster = await recoveredYields(twoSeats, version);
      cutOffThird(cluster);
      const third = cluster.server(3);
      await cluster.run(1_000);
      const log = third.disk.clone();
      await (await cluster.link(third)).admin(third.adminToken, { verb: 'drain', server: third.name });
      await cluster.run(1_000);
      const files = await usageFilesOf(third);
      third.kill();
      third.disk.rollback(log);
      await writeUsageFiles(third, files);
      await start(cluster, third);
      await cluster.run(3 * quietMs);
      expect((await cluster.status(third)).noticeDetails).toContainEqual(
        expect.objectContaining({ code: 'ROLLED_BACK' }),
      );
      expect(await answers(cluster)).toEqual({ 1: 'granted', 3: denied });
    },
  );

  it('if the rival is a restored copy, although a server with its key is a member', slow, async () => {
    const cluster = await Cluster.start(twoSeats);
    const restore = await backUp(cluster);
    const third = cluster.server(3);
    const copy = cluster.add({ ...third.named, name: 'copy', address: 'mem://copy:7411' }, third.licenseFile!);
    for (const rank of [1, 2, 3]) cluster.server(rank).kill();
    await restore(copy);
    await start(cluster, copy);
    await cluster.run(openingMs);
    await startStale(cluster);
    await cluster.until('the triad to yield', () => summaryOf(cluster.server(1)).isYielding);
    cluster.network.partition(['copy'], ['primary', 'secondary-1', 'secondary-2']);
    await start(cluster, third);
    await cluster.run(3 * quietMs);
    expect(third.state).toBe('standby');
    expect(await outcomes(cluster)).toEqual([denied, 'granted']);
  });

  it('if the servers of the rival join with empty directories, which proves nothing', slow, async () => {
    const cluster = await recoveredYields(twoSeats);
    for (const rank of [1, 2]) {
      cluster.server(rank).kill();
      cluster.server(rank).disk.wipe();
    }
    for (const rank of [1, 2]) await cluster.during(cluster.server(rank).start({ isNew: false }));
    await cluster.run(2 * quietMs);
    expect(await outcomes(cluster)).toEqual([denied]);
    expect((await cluster.status(cluster.server(3))).nextSteps).toMatchObject([{ command }]);
  });
});

describe('the last rejoin ends the yielding', () => {
  it('and each feature then waits for its own reclaim timeout', { tags: 'guarantee' }, async () => {
    const cluster = await recoveredYields({ ...twoSeats, features: [...twoSeats.features, unused] });
    await rejoinThird(cluster, 1);
    // The log has both the rival and the first rejoin.
    for (const rank of [1, 3]) cluster.server(rank).kill();
    await start(cluster, cluster.server(1), cluster.server(3));
    await cluster.run(quietMs);
    expect(await outcomes(cluster)).toEqual([denied]);

    await rejoin(cluster, 2, 3);
    await cluster.until('the end of the yielding', () => !summaryOf(cluster.server(3)).isYielding);
    expect(await outcomes(cluster)).toEqual(['NOT_OPEN_YET']);
    await cluster.run(openingMs);
    expect(await outcomes(cluster)).toEqual(['granted']);
    const { noticeDetails, nextSteps } = await cluster.status(cluster.server(3));
    const text = expect.stringMatching(/2\d h/);
    expect([noticeDetails, nextSteps]).toMatchObject([[{ code: 'CHECKOUTS_CLOSED', text }], undefined]);
  });

  it.each([
    ['longer leases', { leaseSeconds: 60 }, 'NOT_OPEN_YET'],
    ['more seats', { count: 9 }, 'granted'],
  ])('and the instance waits for longer leases that only the rival had: %s', slow, async (_, change, outcome) => {
    const [compare, render] = twoSeats.features;
    const options = { ...twoSeats, features: [compare, render, unused] };
    const cluster = await recoveredYields(options, undefined, [{ ...compare, ...change }, render, unused]);
    for (const rank of [1, 2]) await rejoinThird(cluster, rank);
    await cluster.run(quietMs);
    expect(await outcomes(cluster)).toEqual([outcome]);
  });

  it('also if the rival was one of the voters', slow, async () => {
    const cluster = await oldSiteYields();
    await rejoin(cluster, 3, 1);
    await cluster.run(quietMs + openingMs);
    expect(await cluster.status(cluster.server(1))).toMatchObject({ open: true, degraded: false });
  });

  it('but needs the confirmation while an upgrade is held, where no recovery ends it either', slow, async () => {
    const cluster = await recoveredYields(twoSeats, lastingYieldVersion - 1);
    for (const rank of [1, 2]) await rejoinThird(cluster, rank);
    const leader = await cluster.leader();
    await (await cluster.link(leader)).admin(leader.adminToken, { verb: 'rollbackAccept' });
    await cluster.run(quietMs);
    expect(await outcomes(cluster)).toEqual([denied]);
    const text = expect.stringContaining('also necessary after a rejoin');
    expect(await rivalNotices(cluster, leader)).toMatchObject([{ text, advice: expect.stringContaining(command) }]);
    expect(await confirmOtherGone(cluster, leader)).toMatchObject({ t: 'adminAnswer' });
    expect(await outcomes(cluster)).toEqual(['NOT_OPEN_YET']);
    await cluster.run(openingMs);
    expect(await outcomes(cluster)).toEqual(['granted']);
  });
});

describe('the confirmation that the other instance is gone', () => {
  it('is refused while that grants, and otherwise keeps all members and waits', { tags: 'guarantee' }, async () => {
    const cluster = await oldSiteYields();
    const second = cluster.server(2);
    expect(await confirmOtherGone(cluster, second)).toMatchObject({ code: 'RECOVER_NOT_POSSIBLE' });
    expect(await confirmOtherGone(cluster, cluster.server(3))).toMatchObject({ code: 'RECOVER_NOT_NEEDED' });
    cluster.server(3).kill();
    expect(await confirmOtherGone(cluster, second)).toMatchObject({ t: 'adminAnswer' });
    expect(await outcomes(cluster)).toEqual(['NOT_OPEN_YET']);
    await cluster.run(openingMs);
    expect([await answers(cluster), second.state]).toEqual([{ 1: 'granted' }, 'standby']);

    // If the other instance returns after all, it is the one that yields.
    await start(cluster, cluster.server(3));
    await cluster.run(openingMs);
    expect(await answers(cluster)).toEqual({ 1: 'granted', 3: denied });
  });

  it('is the way out for instances that all yield, and never lets two of them grant', slow, async () => {
    const cluster = await restoredThrice(await Cluster.start(twoSeats));
    const closed = [cluster.server(1), cluster.server(2)];
    cluster.server(3).kill();
    await cluster.run(2 * quietMs);
    expect(await outcomes(cluster)).toEqual([denied, denied]);
    for (const server of closed)
      expect(await rivalNotices(cluster, server)).toMatchObject([{ text: expect.stringContaining(command) }]);
    for (const server of closed) await (await cluster.link(server)).sendAdmin(server.adminToken, { verb: 'otherGone' });
    await cluster.run(quietMs);
    expect((await outcomes(cluster)).sort()).toEqual([denied, 'granted']);
  });
});
