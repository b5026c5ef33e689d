import { type BorrowStore, openBorrow } from '@lic/client';
import { errorCode } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { borrowStore } from '../cluster/borrow-store.ts';
import { Cluster } from '../cluster/cluster.ts';
import { type Feature, vendor } from '../cluster/cluster-license.ts';

const forMs = 29 * 86_400_000;
type Limit = Pick<NonNullable<Feature['borrow']>, 'returnsMax' | 'returnsPer'>;
const never = { returnsMax: 0 };
const oneAYear = { returnsMax: 1, returnsPer: 'year' } as const;

const start = (limit: Limit, count = 1) =>
  Cluster.start({
    features: [
      { name: 'compare', version: '12.0', count, borrow: { longestSeconds: 30 * 86_400, countMax: count, ...limit } },
    ],
  });
const open = (cluster: Cluster, store: BorrowStore, host: string) =>
  openBorrow({ store, host, vendorKey: vendor.publicKey, runtime: cluster.world.runtime(`${host} off line`) });
const inUse = async (cluster: Cluster) => (await cluster.status(await cluster.leader())).pools[0]?.inUse;

describe('borrow, copy the file, return, five times', () => {
  const cases = [
    ['no limit', {}, 5, 0],
    ['no early returns', never, 1, 1],
    ['one early return', oneAYear, 2, 1],
  ] as const;
  for (const [name, limit, holding, counted] of cases)
    it(`with ${name} and a failover after the first`, { tags: limit === oneAYear ? 'guarantee' : 'slow' }, async () => {
      const cluster = await start(limit);
      let holders = 0;
      for (const host of ['a', 'b', 'c', 'd', 'e']) {
        const [client, store, copy] = [cluster.client({ host }), borrowStore(), borrowStore()];
        const outcome = await cluster.during(client.borrow('compare', { store, for: forMs })).catch(errorCode);
        if (outcome === 'BORROW_LIMIT') continue;
        copy.text = store.text;
        if ((await open(cluster, copy, host)).holds) holders++;
        // As a program of the user's own would, so that the servers decide.
        const { borrow } = JSON.parse(JSON.parse(store.text ?? '').token);
        const leader = await cluster.leader();
        const link = await cluster.link(leader);
        await link.ask({ t: 'return', id: link.nextId(), borrow });
        await cluster.during(client.close());
        if (host !== 'a') continue;
        await cluster.during(leader.stop());
        await cluster.during(leader.start());
        await cluster.leader();
      }
      expect([holders, await inUse(cluster)]).toEqual([holding, counted]);
    });
});

describe('a refused return', () => {
  it.each([
    ['no early returns', never, 0],
    ['one early return', oneAYear, 1],
  ])('is refused from another host too, with %s', { tags: 'slow' }, async (_, limit, returns) => {
    const cluster = await start(limit);
    const [laptop, desktop] = [cluster.client({ host: 'laptop' }), cluster.client({ host: 'desktop' })];
    const store = borrowStore();
    for (let returned = 0; returned < returns; returned++) {
      await cluster.during(laptop.borrow('compare', { store, for: forMs }));
      await cluster.during(desktop.returnBorrow(store));
    }
    await cluster.during(laptop.borrow('compare', { store, for: forMs }));
    await expect(cluster.during(desktop.returnBorrow(store))).rejects.toMatchObject({ code: 'BORROW_NOT_RETURNABLE' });
    await expect(open(cluster, store, 'desktop')).rejects.toMatchObject({ code: 'BORROW_OTHER_HOST' });
    expect([(await open(cluster, store, 'laptop')).holds, await inUse(cluster)]).toEqual([true, 1]);
  });

  it('that the license forbids interrupts no use, and is refused to operators too', { tags: 'slow' }, async () => {
    const cluster = await start(never);
    const [client, store] = [cluster.client({ host: 'laptop' }), borrowStore()];
    const { untilMs, earlyReturn } = await cluster.during(client.borrow('compare', { store, for: forMs }));
    expect(earlyReturn).toBe('never');
    const used = await open(cluster, store, 'laptop');
    await expect(cluster.during(client.returnBorrow(store))).rejects.toMatchObject({
      code: 'BORROW_NOT_RETURNABLE',
      message: expect.stringContaining(new Date(untilMs).toISOString()),
    });
    const leader = await cluster.leader();
    const link = await cluster.link(leader);
    const borrow = (await cluster.status(leader)).grants[0]?.id ?? '';
    const asked = (request: Parameters<typeof link.admin>[1]) => link.admin(leader.adminToken, request);
    expect(await asked({ verb: 'return', borrow })).toMatchObject({
      details: { reason: 'BORROW_NOT_RETURNABLE', untilMs },
    });
    expect(await asked({ verb: 'revoke', grants: [borrow], reason: '' })).toMatchObject({ t: 'error' });
    expect(await asked({ verb: 'remove', holder: { host: 'laptop' }, reason: '' })).toMatchObject({ t: 'error' });
    expect([used.holds, await inUse(cluster)]).toEqual([true, 1]);
  });

  it('beyond the limit leaves the borrow usable, also if the first attempt reached no server', {
    tags: 'slow',
  }, async () => {
    const cluster = await start(oneAYear);
    const [client, store] = [cluster.client({ host: 'laptop' }), borrowStore()];
    const borrow = () => cluster.during(client.borrow('compare', { store, for: forMs }));
    expect(await borrow()).toMatchObject({ earlyReturn: 'limited' });
    await cluster.during(client.returnBorrow(store));
    const { untilMs } = await borrow();
    const { text } = store;
    for (const server of cluster.servers) server.kill();
    await expect(cluster.during(client.returnBorrow(store))).rejects.toMatchObject({ code: 'NO_SERVER' });
    await expect(open(cluster, store, 'laptop')).rejects.toMatchObject({ code: 'BORROW_UNKNOWN' });
    await cluster.startAll();
    await expect(cluster.during(client.returnBorrow(store))).rejects.toMatchObject({
      code: 'BORROW_NOT_RETURNABLE',
      details: { feature: 'compare', untilMs },
    });
    expect([store.text, await inUse(cluster)]).toEqual([text, 1]);
  });

  it('of a borrow whose call was aborted keeps the seat, and the next call gets its token', {
    tags: 'slow',
  }, async () => {
    const cluster = await start(never, 3);
    const [client, store] = [cluster.client({ host: 'laptop' }), borrowStore()];
    const { ledger } = (await cluster.leader()).server.inspect();
    const giveUp = new AbortController();
    const asked = client.borrow('compare', { store, for: forMs, signal: giveUp.signal }).catch(() => 'aborted');
    await cluster.world.run({ until: () => ledger.summary().grants > 0, forMs: 5_000 });
    giveUp.abort();
    expect(await asked).toBe('aborted');
    await cluster.run(5_000);
    const [lent] = ledger.grants();
    const refusal = { code: 'BORROW_NOT_RETURNABLE', message: expect.stringContaining('borrow the same feature') };
    await expect(cluster.during(client.returnBorrow(store))).rejects.toMatchObject(refusal);
    await expect(cluster.during(client.borrow('compare', { store, for: forMs, count: 2 }))).rejects.toMatchObject(
      refusal,
    );
    expect(await cluster.during(client.borrow('compare', { store, for: 60_000 }))).toMatchObject({
      untilMs: lent?.untilMs,
    });
    expect(JSON.parse(store.text ?? '').markMs).toBeGreaterThan(lent!.sinceMs + 4_000);
    expect([(await open(cluster, store, 'laptop')).holds, await inUse(cluster)]).toEqual([true, 1]);
  });
});
