// What an administrator may do to an instance while it yields (guarantee M9 One instance grants).
import { lastingYieldVersion } from '@lic/core/internal/ledger';
import type { AdminRequest } from '@lic/protocol';
import { dayMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import type { Cluster } from '../cluster/cluster.ts';
import { keyPair, signFor } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { backUp, confirmOtherGone, openingMs, quietMs, recover, start, twoSeats } from './rivals.test.fixture.ts';
import { oldSiteYields, outcomes, recoveredYields, rejoinThird, summaryOf } from './yielding.test.fixture.ts';

const denied = 'OTHER_INSTANCE';
const done = { t: 'adminAnswer' };
const heldVersion = lastingYieldVersion - 1;
const [compare, render] = twoSeats.features;

async function ask(cluster: Cluster, server: ClusterServer, request: AdminRequest) {
  return (await cluster.link(server)).admin(server.adminToken, request);
}

/** Checks that the status asks for the confirmation without promising another way out, and that it opens checkouts. */
async function expectConfirmationOpens(cluster: Cluster): Promise<void> {
  const leader = await cluster.leader();
  expect(await outcomes(cluster)).toEqual([denied]);
  const { nextSteps } = await cluster.status(leader);
  expect(nextSteps?.at(-1)?.text).toMatch(/^Once the servers of the other instance .* run `lic recover --other-gone`/);
  expect(await confirmOtherGone(cluster, leader)).toMatchObject(done);
  expect(await outcomes(cluster)).toEqual(['NOT_OPEN_YET']);
  await cluster.run(openingMs);
  expect(await outcomes(cluster)).toEqual(['granted']);
}

/** Gives a server a new machine and identity, and loads the license for it into the instance of `leader`. */
async function replace(cluster: Cluster, server: ClusterServer, leader: ClusterServer): Promise<void> {
  server.kill();
  server.exchange(await keyPair(50));
  const servers = cluster.servers.map(({ named }) => named);
  const license = await signFor(servers, { id: 'license-2', features: twoSeats.features });
  server.licenseFile = license;
  await cluster.during(server.start({ isNew: false }));
  expect(await ask(cluster, leader, { verb: 'reload', license })).toMatchObject(done);
  await cluster.until('the new server to follow', () => server.state === 'standby');
  await cluster.run(quietMs);
}

describe('an instance that yields', { tags: 'slow' }, () => {
  it.each([heldVersion, lastingYieldVersion])(
    "loads no license that would shorten the wait for its rival's seats, under ledger version %i",
    async (version) => {
      const features = [{ ...compare, leaseSeconds: 15 }, render];
      const cluster = await recoveredYields({ ...twoSeats, features }, version);
      const third = cluster.server(3);
      const reload = async (leaseSeconds: number) => {
        const changed = { id: `license-${leaseSeconds}`, features: [{ ...compare, leaseSeconds }, render] };
        return ask(cluster, third, { verb: 'reload', license: await cluster.signLicense(changed) });
      };
      await cluster.until('the end of its own wait', () => summaryOf(third).isOpen);
      for (const rank of [1, 2]) cluster.server(rank).kill();
      const whileYielding = await reload(2);
      expect(await confirmOtherGone(cluster, third)).toMatchObject(done);
      expect(await reload(3)).toMatchObject(done);
      await cluster.run(15_000);
      expect(await outcomes(cluster)).toEqual(['NOT_OPEN_YET']);
      expect(whileYielding).toMatchObject({
        code: 'LICENSE_REFUSED',
        message: expect.stringContaining('--other-gone'),
      });
    },
  );

  it('stays closed when the upgrade becomes final, and then still needs the confirmation', async () => {
    const cluster = await recoveredYields(twoSeats, heldVersion);
    const third = cluster.server(3);
    for (const server of cluster.servers) {
      server.kill();
      server.ledgerVersions = undefined;
    }
    await start(cluster, ...cluster.servers);
    await cluster.run(openingMs);
    for (const rank of [1, 2]) await rejoinThird(cluster, rank);
    expect(summaryOf(third).ledgerVersion).toBe(lastingYieldVersion);
    await expectConfirmationOpens(cluster);
  });

  it.each([heldVersion, lastingYieldVersion])(
    'still yields after its backup of ledger version %i is restored on a server of the rival',
    async (version) => {
      const cluster = await recoveredYields(twoSeats, version);
      for (const rank of [1, 2]) cluster.server(rank).kill();
      const restore = await backUp(cluster);
      cluster.server(3).kill();
      await restore(cluster.server(1));
      await start(cluster, cluster.server(1));
      await cluster.run(quietMs);
      await expectConfirmationOpens(cluster);
    },
  );

  it('asks for the confirmation once a server of the rival has been replaced', async () => {
    const cluster = await oldSiteYields();
    await replace(cluster, cluster.server(3), cluster.leaders()[0]!);
    await expectConfirmationOpens(cluster);
  });

  it('opens after the last rejoin, although it is drained and the first server to rejoin was replaced', async () => {
    const cluster = await recoveredYields(twoSeats);
    const [first, second, third] = [cluster.server(1), cluster.server(2), cluster.server(3)];
    await rejoinThird(cluster, 1);
    expect(await ask(cluster, third, { verb: 'drain', server: third.name })).toMatchObject(done);
    first.kill();
    await cluster.run(openingMs);
    await recover(cluster, third);
    await cluster.run(openingMs);
    await replace(cluster, first, third);
    expect(await outcomes(cluster)).toEqual([denied]);
    second.licenseFile = first.licenseFile;
    await rejoinThird(cluster, 2);
    expect(await outcomes(cluster)).toEqual(['granted']);
  });

  it('stays closed through a reset of license time, and still opens after the last rejoin', async () => {
    const cluster = await recoveredYields(twoSeats);
    const third = cluster.server(3);
    for (const [offsetMs, request] of [
      [800 * dayMs, { verb: 'timeAccept' }],
      [0, { verb: 'timeReset', yes: true }],
    ] as const) {
      third.kill();
      third.clock = { wallOffsetMs: offsetMs };
      await start(cluster, third);
      await cluster.run(openingMs);
      expect(await ask(cluster, third, request)).toMatchObject(done);
      expect(summaryOf(third).licenseTimeMs - summaryOf(cluster.server(1)).licenseTimeMs > dayMs).toBe(offsetMs > 0);
      expect(await outcomes(cluster)).toEqual(['granted', denied]);
    }
    for (const rank of [1, 2]) await rejoinThird(cluster, rank);
    expect(await outcomes(cluster)).toEqual(['granted']);
  });

  it("waits for the rival's lease although all its servers have since been given a shorter one", async () => {
    const cluster = await recoveredYields({ ...twoSeats, settings: { leaseMs: 15_000 } });
    const third = cluster.server(3);
    for (const server of cluster.servers) server.wantedSettings = twoSeats.settings;
    for (const rank of [1, 2]) {
      cluster.server(rank).kill();
      cluster.server(rank).disk.wipe();
      await cluster.during(cluster.server(rank).start({ isNew: false }));
    }
    await cluster.run(25_000);
    expect(summaryOf(third).settings).toMatchObject(twoSeats.settings);
    expect(await confirmOtherGone(cluster, third)).toMatchObject(done);
    await cluster.run(14_000);
    expect(await outcomes(cluster)).toEqual(['NOT_OPEN_YET']);
  });
});
