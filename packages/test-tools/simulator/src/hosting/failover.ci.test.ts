import { ledgerVersions } from '@lic/core/internal/ledger';
import { runningMs, sharedLimits } from '@lic/hosting/internal';
import { describe, expect, it } from 'vitest';
import { onPair, type Pair, takeoversOf } from './cluster.test.fixture.ts';
import type { HostingCluster } from './cluster.ts';
import { freeingMsMax } from './faults.ts';
import { feature, holdMs } from './office.ts';

const minuteMs = 60_000;

function writesOf({ database: { calls } }: HostingCluster): number {
  return (calls.get('confirm') ?? 0) + (calls.get('write') ?? 0);
}

/** Goes back to a backup, waits for the alarm, and starts the second process with `isRestored`. */
async function restore({ cluster, first, second }: Pair, backup: HostingCluster['database']['tables']): Promise<void> {
  cluster.checker.promised = 'count';
  cluster.database.goBackTo(backup);
  await cluster.pass(20_000);
  expect(await first.health()).toEqual({ ok: false, problems: ['lostCommits'] });
  await second.stop();
  await second.start({ isRestored: true });
  await cluster.pass(5_000);
}

describe('a balancer that spreads a customer', () => {
  it('causes a limited rate of takeovers, and the alarm that names it', () =>
    onPair(async ({ cluster, first, second, customer, holder }) => {
      await holder(customer);
      cluster.checker.promised = 'count';
      cluster.balancers.balancing = 'spread';
      for (let seconds = 0; seconds < 60; seconds++) {
        const user = cluster.addUser(customer);
        void user.checkout().then(() => user.leave());
        await cluster.pass(1_000);
      }
      expect(takeoversOf(cluster, customer)).toBeGreaterThan(sharedLimits.spreadContests);
      expect(takeoversOf(cluster, customer)).toBeLessThanOrEqual(1 + minuteMs / sharedLimits.takeoverGapMs);
      expect([await first.health(), await second.health()]).toContainEqual({ ok: true, problems: ['spread'] });
    }));
});

describe('correct balancers', () => {
  it('are not blamed when a process dies and returns again and again', () =>
    onPair(async ({ cluster, first, second, customer, holder }) => {
      await holder(customer);
      for (let round = 0; round < 4; round++) {
        await cluster.pass(20_000);
        first.kill();
        await cluster.addUser(customer).checkout();
        await first.start();
        await cluster.pass(20_000);
        await cluster.addUser(customer).checkout();
      }
      expect(takeoversOf(cluster, customer)).toBe(9);
      for (const machine of [first, second]) expect(await machine.health()).toEqual({ ok: true, problems: [] });
    }));
});

describe('a full disk of the database', () => {
  it('is reported, disconnects no holder, and needs no restart once there is room', () =>
    onPair(async ({ cluster, first, holder }) => {
      const customer = await cluster.office.sell(2);
      const ann = await holder(customer);
      let disconnections = 0;
      ann.client.on('disconnected', () => disconnections++);

      cluster.database.noRoomChance = 1;
      await expect(ann.client.checkout(feature)).rejects.toMatchObject({
        code: 'BUSY',
        message: expect.stringContaining('is full'),
      });
      const bob = cluster.addUser(customer);
      expect(await bob.checkout()).not.toBe('granted');
      await bob.leave();
      await cluster.pass(2 * holdMs);
      expect(await first.health()).toEqual({ ok: true, problems: ['storageFull'] });
      expect(await first.metric('lic_hosting_problems{kind="storageFull"}')).toBe(1);
      expect(await first.metric('lic_hosting_depositions_total')).toBe(0);
      expect([ann.holds, disconnections]).toEqual([true, 0]);

      cluster.database.noRoomChance = 0;
      await cluster.pass(minuteMs);
      await holder(customer);
      expect(await first.health()).toEqual({ ok: true, problems: [] });
      expect(takeoversOf(cluster, customer)).toBe(1);
    }));

  it('leaves no gap in the usage record of a server that compacts its log and goes to sleep meanwhile', () =>
    onPair(async ({ cluster, customer, holder }) => {
      await (await holder(customer)).leave();
      const ann = cluster.addUser(customer, { isPatient: true });
      cluster.database.noRoomChance = 0.5;
      for (let round = 0; round < 70; round++) await (await ann.client.checkout(feature)).checkin();
      cluster.database.noRoomChance = 0;
      await ann.leave();
      await (await holder(customer)).leave();
      expect(takeoversOf(cluster, customer)).toBe(1);

      cluster.database.noRoomChance = 1;
      await cluster.pass(minuteMs);
      cluster.database.noRoomChance = 0;
      await cluster.pass(freeingMsMax);
      await cluster.checker.checkUsageRecord(customer);
    }));
});

describe('heartbeats', () => {
  it('of many customers share confirming writes', () =>
    onPair(async ({ cluster, holder }) => {
      const customers = await Promise.all(Array.from({ length: 60 }, () => cluster.office.sell(1)));
      const users = await Promise.all(customers.map(holder));
      // The first heartbeats are due after a quarter of the lease.
      await cluster.pass(40_000);
      const before = writesOf(cluster);
      await cluster.pass(40_000);
      const whileIdle = (2 * 40_000) / sharedLimits.confirmEveryMs;
      expect(writesOf(cluster) - before).toBeLessThan(whileIdle + users.length / 4);
      await cluster.pass(230_000);
      expect(users.filter(({ holds }) => !holds)).toEqual([]);
    }));

  it('are answered while checkouts queue behind commits of a second', () =>
    onPair(async ({ cluster, first, holder }) => {
      const customer = await cluster.office.sell(100);
      const ann = await holder(customer);
      let reconnects = 0;
      ann.grant?.on('reconnecting', () => reconnects++);
      cluster.database.commitMs = 1_000;
      const outcomes = new Set<string>();
      const endMs = cluster.world.nowMs + holdMs;
      async function checkOutAgainAndAgain(): Promise<void> {
        const user = cluster.addUser(customer);
        while (cluster.world.nowMs < endMs) {
          outcomes.add(await user.checkout());
          await user.grant?.checkin();
        }
      }
      await Promise.all(Array.from({ length: 5 }, checkOutAgainAndAgain));
      expect([...outcomes]).toEqual(['granted']);
      expect([ann.holds, reconnects, takeoversOf(cluster, customer)]).toEqual([true, 0, 1]);
      expect(await first.health()).toEqual({ ok: true, problems: [] });
    }));
});

describe('a customer whose clients have died', () => {
  it('is not taken from a silent owner before the taker has written for one hold itself', () =>
    onPair(async ({ cluster, first, customer, holder }) => {
      (await holder(customer)).runtime.kill();
      first.kill();
      cluster.database.killPrimary(2 * holdMs);
      await cluster.pass(3 * holdMs - 5_000);
      expect(takeoversOf(cluster, customer)).toBe(1);
      await cluster.pass(40_000);
      expect(takeoversOf(cluster, customer)).toBe(2);
    }));

  it('is freed after a restore, though its restored row names a process that still runs', () =>
    onPair(async (pair) => {
      const { cluster, customer, holder } = pair;
      const ann = await holder(customer);
      const backup = cluster.database.tables.copy();
      await ann.leave();
      await cluster.pass(minuteMs);
      await restore(pair, backup);
      await cluster.pass(freeingMsMax);
      await holder(customer);
    }));
});

describe('a restore', () => {
  it('of a backup that is hours old opens checkouts one hold after the start, at the present time', () =>
    onPair(async ({ cluster, first, second, customer, holder }) => {
      await (await holder(customer)).leave();
      await Promise.all([first.stop(), second.stop()]);
      await cluster.pass(120 * minuteMs);
      await first.start({ isRestored: true });
      await cluster.pass(holdMs - 30_000);
      expect(await cluster.addUser(customer).checkout()).not.toBe('granted');
      await cluster.pass(30_000);
      await holder(customer);
      expect(await first.health()).toEqual({ ok: true, problems: [] });
    }));

  it('is noticed if the backup is from before the last restore, and grants nothing until older leases have ended', () =>
    onPair(async (pair) => {
      const { cluster, customer, holder } = pair;
      await (await holder(customer)).leave();
      await cluster.pass(minuteMs);
      const backup = cluster.database.tables.copy();
      await cluster.pass(minuteMs);
      await restore(pair, backup);
      await cluster.pass(holdMs);
      const ann = await holder(customer);
      // She hears nothing of the second restore, and trusts her lease.
      ann.runtime.pause();

      await restore(pair, backup);
      const bob = cluster.addUser(customer);
      void bob.checkout({ queues: true });
      await cluster.pass(holdMs - 10_000);
      expect(bob.holds).toBe(false);
      await cluster.pass(20_000);
      expect(bob.holds).toBe(true);
    }));
});

describe('an upgrade', () => {
  const older = ledgerVersions.max - 1;

  it('raises the ledger version once no older process runs, and then refuses one', () =>
    onPair(async ({ cluster, first, second, customer, holder }) => {
      await first.stop();
      first.ledgerVersionMax = ledgerVersions.max;
      await first.start();
      await cluster.pass(runningMs + minuteMs);
      await (await holder(customer)).leave();
      expect(cluster.checker.ledgerVersion).toBe(older);

      await second.stop();
      // This seat keeps the server from sleeping, so the server has to raise the version while it runs.
      const ann = await holder(customer);
      await cluster.pass(runningMs + 2 * minuteMs);
      expect(cluster.checker.ledgerVersion).toBe(ledgerVersions.max);
      expect(ann.holds).toBe(true);
      await expect(second.start()).rejects.toMatchObject({ code: 'STORE_VERSION' });
    }, older));
});

describe('a wrong clock', () => {
  it('of a process sends its customers to another', () =>
    onPair(async ({ cluster, first, second, customer, holder }) => {
      const ann = await holder(customer);
      await cluster.pass(minuteMs);
      first.runtime.stepWall(5 * minuteMs);
      await cluster.pass(10_000);
      expect(await first.health()).toEqual({ ok: false, problems: ['clockDiffers'] });
      expect(await second.metric('lic_hosting_sessions')).toBe(1);
      expect(ann.grant?.state).toBe('holding');
    }));

  it('of the database stops no holder, but no further server starts', () =>
    onPair(async ({ cluster, first, customer, holder }) => {
      const ann = await holder(customer);
      cluster.database.clockOffsetMs = 5 * minuteMs;
      await cluster.pass(holdMs);
      expect(await first.health()).toEqual({ ok: true, problems: ['clockDiffers'] });
      expect(ann.holds).toBe(true);
      const other = await cluster.office.sell(1);
      expect(await cluster.addUser(other).checkout()).not.toBe('granted');
      expect(takeoversOf(cluster, other)).toBe(0);
    }));
});
