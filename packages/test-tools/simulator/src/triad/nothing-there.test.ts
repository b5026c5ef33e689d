import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { base64url } from '../cluster/scripted-link.ts';

/** The number of entries that the leader has applied. */
const entriesOf = async (cluster: Cluster): Promise<number> =>
  (await cluster.leader()).server.inspect().consensus!.appliedIndex;

describe('a client whose first checkout is denied', () => {
  it.each([5, 6])(
    'gets the checkouts queued behind it immediately, under ledger version %d',
    { tags: 'slow' },
    async (max) => {
      const cluster = await Cluster.make();
      for (const server of cluster.servers) server.ledgerVersions = { min: 1, max };
      const leader = await cluster.startAll();
      const client = cluster.client();
      const from = cluster.world.runtime('watch').monotonic();
      const denied = client.checkout('nothing').catch((error: unknown) => error);
      const others = ['compare', 'compare'].map((feature) => client.checkout(feature));
      expect(await cluster.during(denied)).toMatchObject({ code: 'UNKNOWN_FEATURE' });
      const [grant] = await cluster.during(Promise.all(others));
      expect(cluster.world.runtime('watch').monotonic() - from).toBeLessThan(1_000);
      await cluster.during(grant!.checkin());
      expect((await cluster.status(leader)).sessions).toBe(1);
      await cluster.during(client.close());
    },
  );

  it('leaves no session, can ask again, and closes without a wait', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    const leader = await cluster.leader();
    const client = cluster.client();
    for (let i = 0; i < 3; i++)
      expect(await cluster.during(client.checkout('nothing').catch((error: unknown) => error))).toMatchObject({
        code: 'UNKNOWN_FEATURE',
      });
    expect((await cluster.status(leader)).sessions).toBe(0);
    await cluster.during(client.close(), 500);
  });

  it('is told the holders of its own seats', async () => {
    const cluster = await Cluster.start();
    const session = await cluster.session(await cluster.leader());
    await session.hold({ count: 3 });
    const other = await cluster.session(await cluster.leader());
    const opening = { secret: session.secret, user: `user of ${session.link.host}`, host: 'elsewhere' };
    expect(await other.link.ask({ ...other.checkoutMessage(), opening })).toMatchObject({
      t: 'denied',
      epoch: 0,
      denial: { code: 'NO_SEATS', holders: [{ user: `user of ${session.link.host}`, host: '***' }] },
    });
  });
});

describe('a request that names an unknown session or borrow', () => {
  it('is answered as the ledger does, and adds nothing to the log', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    const leader = await cluster.leader();
    const session = await cluster.session(leader);
    await session.checkout({ feature: 'nothing' });
    const { link } = session;
    const borrow = base64url(link.runtime.random(16));
    await link.ask({ t: 'return', id: link.nextId(), borrow });
    await cluster.run(1_000);
    const before = await entriesOf(cluster);
    for (let i = 0; i < 20; i++) {
      expect(await session.checkin('g7')).toMatchObject({ t: 'error', code: 'ENDED' });
      expect(await link.ask({ t: 'return', id: link.nextId(), borrow })).toMatchObject({ t: 'returned' });
      const outsider = await cluster.session(leader);
      expect(await outsider.resume()).toMatchObject({ t: 'error', code: 'UNKNOWN_SESSION' });
    }
    expect(await entriesOf(cluster)).toBe(before);
  });
});
