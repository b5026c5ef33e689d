import { describe, expect, it } from 'vitest';
import { onPair, takeoversOf } from './cluster.test.fixture.ts';

describe('hosting processes on one database', () => {
  it('keep a seat and the places in its queue when the process is killed', () =>
    onPair(async ({ cluster, first, customer, holder }) => {
      const ann = await holder(customer);
      const bob = cluster.addUser(customer);
      const eve = cluster.addUser(customer);
      for (const user of [bob, eve]) {
        void user.checkout({ queues: true });
        await cluster.pass(1_000);
      }
      first.kill();
      await cluster.pass(5_000);
      expect(takeoversOf(cluster, customer)).toBe(2);
      await cluster.pass(10_000);
      expect(ann.grant?.state).toBe('holding');

      await ann.leave();
      await cluster.pass(3_000);
      expect([bob.holds, eve.holds]).toEqual([true, false]);
      await bob.leave();
      await cluster.pass(3_000);
      expect(eve.holds).toBe(true);
    }));

  it('serve a customer within the default wait when its process returns right after a takeover', () =>
    onPair(async ({ cluster, first, customer, holder }) => {
      await (await holder(customer)).leave();
      await first.stop();
      await (await holder(customer)).leave();
      await first.start();
      await cluster.within(2_000, () => cluster.balancers.route(customer.label) === first);
      expect(await cluster.addUser(customer).checkout()).toBe('granted');
      expect(takeoversOf(cluster, customer)).toBe(3);
    }));

  it('fail the health check without the database, and pass it again afterwards', () =>
    onPair(async ({ cluster, first, second }) => {
      cluster.database.cutOff(first.runtime, 10_000);
      await cluster.pass(6_000);
      expect(await first.health()).toEqual({ ok: false, problems: ['storage'] });
      expect(await second.health()).toEqual({ ok: true, problems: [] });
      await cluster.pass(6_000);
      expect(await first.health()).toEqual({ ok: true, problems: [] });
    }));

  it("close a customer's connections within seconds after another process has taken it", () =>
    onPair(async ({ cluster, first, customer, holder }) => {
      const ann = await holder(customer);
      await cluster.pass(11_000);
      let disconnections = 0;
      ann.client.on('disconnected', () => disconnections++);

      cluster.balancers.separate('west', [first]);
      await cluster.addUser(customer, { preferred: 'west' }).checkout();
      expect(takeoversOf(cluster, customer)).toBe(2);
      await cluster.pass(3_000);
      expect(disconnections).toBe(1);
      expect(await first.metric('lic_hosting_open_connections')).toBe(0);
      expect(await first.metric('lic_hosting_depositions_total')).toBe(1);
    }));
});
