import type { Grant } from '@lic/client';
import { joinLicenses, licenseHash, parseLicense } from '@lic/core';
import { dayMs } from '@lic/runtime/internal/durations';
import { virtualEpochMs } from '@lic/runtime/internal/virtual';
import { describe, expect, it } from 'vitest';
import { borrowStore } from '../cluster/borrow-store.ts';
import { Cluster } from '../cluster/cluster.ts';
import { type Feature, keyPair, vendor } from '../cluster/cluster-license.ts';
import { ScriptedSession } from '../cluster/scripted-session.ts';

const compare = { name: 'compare', version: '12.0', count: 1, leaseSeconds: 10 };
const inMs = (ms: number): string => new Date(virtualEpochMs + ms).toISOString();

async function reload(cluster: Cluster, license: string): Promise<void> {
  const leader = await cluster.leader();
  const answer = await (await cluster.link(leader)).admin(leader.adminToken, { verb: 'reload', license });
  expect(answer).toMatchObject({ result: { changed: true } });
}

/** Records the events of a grant from now on. */
function eventsOf(grant: Grant): string[] {
  const events: string[] = [];
  for (const event of ['reconnecting', 'lost', 'ended'] as const) grant.on(event, () => void events.push(event));
  return events;
}

describe('no rightful grant is refused', () => {
  it('after an add-on and a renewal, and held grants notice nothing', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features: [{ ...compare, vendorData: 'basic' }] });
    const client = cluster.client();
    const events = eventsOf(await cluster.during(client.checkout('compare')));
    const renewed = await cluster.signLicense({
      id: 'renewal',
      features: [{ ...compare, count: 3, vendorData: 'gold' }],
    });
    const addOn = await cluster.signLicense({ id: 'add-on', features: [{ name: 'merge', version: '1', count: 1 }] });
    await reload(cluster, joinLicenses([renewed, addOn]));
    const grants = await cluster.during(
      Promise.all([client.checkout('compare', { count: 2 }), client.checkout('merge')]),
    );
    expect(grants).toMatchObject([
      { holds: true, licenseId: 'renewal', licensee: 'Example GmbH', vendorData: 'gold' },
      { holds: true, licenseId: 'add-on' },
    ]);
    expect(events).toEqual([]);
  });

  it('under a smaller license: held grants continue through a failover, and one whose answer was lost arrives', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ features: [{ ...compare, count: 5 }] });
    const client = cluster.client({ host: 'desk' });
    const held = await cluster.during(client.checkout('compare', { count: 2 }));
    const late = client.checkout('compare', { count: 3 });
    const { ledger } = cluster.server(1).server.inspect();
    await cluster.until('the grant', () => ledger.summary().grants === 2);
    cluster.network.partition(['desk'], ['primary', 'secondary-1', 'secondary-2']);
    await reload(cluster, await cluster.signLicense({ id: 'smaller', features: [compare] }));
    await cluster.run(100);
    cluster.server(1).kill();
    cluster.network.heal();
    expect(await cluster.during(late)).toMatchObject({ count: 3, licenseId: 'license-1' });
    await cluster.run(30_000);
    expect([held.holds, (await late).holds]).toEqual([true, true]);
  });

  it.each([
    ['two days ahead', 2 * dayMs],
    ['years behind', -3000 * dayMs],
  ])(
    'with a clock that is %s: a held grant follows a renewal without a gap',
    { tags: 'slow' },
    async (_, wallOffsetMs) => {
      const period = { startsAt: inMs(0), expiresAt: inMs(100_000) };
      const cluster = await Cluster.start({ features: [{ ...compare, ...period }] });
      const grant = await cluster.during(cluster.client({ clock: { wallOffsetMs } }).checkout('compare'));
      const events = eventsOf(grant);
      await reload(
        cluster,
        await cluster.signLicense({ id: 'renewal', features: [{ ...compare, expiresAt: '2099-12-31' }] }),
      );
      await cluster.run(110_000);
      expect([grant.holds, events]).toEqual([true, []]);
    },
  );

  it('under a new version: a held grant outlasts a failover and its old license, and still counts', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ features: [{ ...compare, expiresAt: inMs(20_000) }] });
    const client = cluster.client({ clock: { wallOffsetMs: 2 * dayMs } });
    const grant = await cluster.during(client.checkout('compare'));
    await reload(cluster, await cluster.signLicense({ id: 'update', features: [{ ...compare, version: '13.0' }] }));
    cluster.server(1).kill();
    await cluster.run(25_000);
    expect(grant).toMatchObject({ holds: true, version: '12.0' });
    await expect(cluster.during(client.checkout('compare'))).rejects.toMatchObject({ code: 'NO_SEATS' });
  });

  it('with a clock that is two days ahead: a renewal in the last seconds saves a held grant', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ features: [{ ...compare, expiresAt: inMs(15_000) }] });
    const grant = await cluster.during(cluster.client({ clock: { wallOffsetMs: 2 * dayMs } }).checkout('compare'));
    await cluster.run(13_000 - cluster.world.nowMs);
    await reload(cluster, await cluster.signLicense({ id: 'renewal', features: [compare] }));
    await cluster.run(2_200);
    expect(grant).toMatchObject({ holds: true, state: 'holding' });
  });
});

it('every answer that grants names the active license', { tags: 'slow' }, async () => {
  const borrow = { longestSeconds: 60, countMax: 1 };
  const features: Feature[] = [compare, { name: 'scan', version: '1', count: 5, metered: 'day' }];
  const cluster = await Cluster.start({ features });
  const license = await cluster.signLicense({
    id: 'next',
    features: [...features, { ...compare, name: 'cad', borrow }],
  });
  const [first, second] = [await cluster.session(cluster.server(1)), await cluster.session(cluster.server(1))];
  await reload(cluster, license);
  const held = await first.hold();
  await second.checkout({ waitMs: 10_000 });
  await first.link.ask(first.consumeMessage({ feature: 'scan', count: 1 }));
  const wanted = { borrow: 'B'.repeat(22), feature: 'cad', count: 1, ends: { inMs: 1_000 } };
  await first.link.ask({ t: 'borrow', ...first.nextRequest(), ...wanted });
  await first.resume();
  await first.checkin(held.id);
  await second.link.next('granted', { from: 0 });
  const named = [...first.link.received, ...second.link.received].filter(
    (message) => 'licenseHash' in message && message.licenseHash === licenseHash(parseLicense(license)),
  );
  expect(named.map(({ t }) => t)).toEqual(['granted', 'consumed', 'borrowed', 'resumed', 'granted']);
});

describe('a customer who loads a license by a key of their own', async () => {
  const own = await keyPair(99);
  const generous = [
    { ...compare, count: 500 },
    { name: 'enterprise', version: '1', count: 500, borrow: { longestSeconds: 60, countMax: 1 } },
  ];

  async function start(features: readonly Feature[] = generous) {
    const cluster = await Cluster.make({ features: [compare] });
    for (const server of cluster.servers) server.vendorKey = [vendor.publicKey, own.publicKey];
    await cluster.startAll();
    const selfSigned = await cluster.signLicense({ id: 'own', features, signedBy: own });
    const real = await cluster.signLicense({ features: [compare] });
    const grants = () => [...cluster.server(1).server.inspect().ledger.grants()];
    return { cluster, selfSigned, real, grants };
  }

  it('gets no seat for connected products, during that second or after it', { tags: 'guarantee' }, async () => {
    const { cluster, selfSigned, real } = await start();
    const clients = Array.from({ length: 5 }, () => cluster.client());
    for (const client of clients) await cluster.during(client.withLicense('compare', () => {}));
    await reload(cluster, selfSigned);
    const asked = Promise.allSettled([
      ...clients.map((client) => client.checkout('compare')),
      clients[0]!.checkout('enterprise'),
      clients[1]!.borrow('enterprise', { store: borrowStore(), for: 1_000 }),
    ]);
    await cluster.run(1_000);
    await reload(cluster, real);
    const results = await cluster.during(asked);
    expect(results.filter(({ status }) => status === 'fulfilled').length).toBeLessThanOrEqual(1);
    expect(results.slice(5).map(({ status }) => status)).toEqual(['rejected', 'rejected']);
  });

  it('gets no seat for a product that is cut off until the real license is back', { tags: 'slow' }, async () => {
    const { cluster, selfSigned, real, grants } = await start();
    await cluster.during(cluster.client().checkout('compare'));
    const client = cluster.client({ host: 'desk' });
    await expect(cluster.during(client.checkout('compare'))).rejects.toMatchObject({ code: 'NO_SEATS' });
    await reload(cluster, selfSigned);
    // The request arrives, but the product hears nothing that would make it verify the self-signed license.
    cluster.network.setLatency({ minMs: 3_000, maxMs: 3_000 }, { from: 'primary', to: 'desk' });
    const asked = Promise.allSettled([client.checkout('compare')]);
    await cluster.run(10);
    cluster.network.partition(['desk'], ['primary', 'secondary-1', 'secondary-2']);
    await reload(cluster, real);
    cluster.network.setLatency({ minMs: 1, maxMs: 2 }, { from: 'primary', to: 'desk' });
    cluster.network.heal();
    expect(await cluster.during(asked)).toMatchObject([{ reason: { code: 'NO_SEATS' } }]);
    expect(grants()).toHaveLength(1);
  });

  // A scripted session verifies nothing after its welcome.
  it.each([
    ['directly', 1],
    ['through a standby', 2],
  ])(
    'gets no seat for a client that checks no grants and is connected %s, which keeps what it holds',
    { tags: 'slow' },
    async (_, rank) => {
      const { cluster, selfSigned, grants } = await start();
      const session = new ScriptedSession(await cluster.link(cluster.server(rank), { hello: { relay: true } }));
      await session.hold();
      await reload(cluster, selfSigned);
      await cluster.run(100);
      const beat = session.beat();
      await cluster.until('the heartbeat', () => session.beatAnswer(beat)?.t === 'heartbeatAnswer');
      session.link.send(session.checkoutMessage({ feature: 'enterprise' }));
      await cluster.until('the end of the connection', () => session.link.closed !== undefined);
      expect(grants()).toHaveLength(1);
    },
  );

  it.each([
    ['directly', 1],
    ['through a standby', 2],
  ])(
    'gets no seat for a request that arrives %s while the license is being committed',
    { tags: 'slow' },
    async (_, rank) => {
      const { cluster, selfSigned, grants } = await start();
      const session = new ScriptedSession(await cluster.link(cluster.server(rank), { hello: { relay: true } }));
      await session.begin();
      // One request after the other, each millisecond, so that some come between the proposal and its commit.
      const ask = (): void => {
        if (session.link.closed === undefined) session.link.send(session.checkoutMessage({ feature: 'enterprise' }));
        cluster.world.schedule(1, ask);
      };
      ask();
      await reload(cluster, selfSigned);
      await cluster.until('the end of the connection', () => session.link.closed !== undefined);
      expect(grants()).toEqual([]);
    },
  );

  it('gets no seat for a client that checks no grants and waits in the queue', { tags: 'slow' }, async () => {
    const { cluster, selfSigned, grants } = await start();
    await (await cluster.session(cluster.server(1))).hold();
    const waiting = await cluster.session(cluster.server(1));
    await waiting.checkout({ waitMs: 60_000 });
    await reload(cluster, selfSigned);
    await cluster.until('the end of the connection', () => waiting.link.closed !== undefined);
    await cluster.run(2_000);
    expect(grants()).toHaveLength(1);
  });

  it('gets no seat by letting a queue entry share one while its client is away', { tags: 'slow' }, async () => {
    const { cluster, selfSigned, real } = await start([{ ...compare, count: 2, sharedBy: ['host'] }]);
    await (await cluster.session(cluster.server(1))).hold();
    const waiting = new ScriptedSession(await cluster.link(cluster.server(1), { host: 'desk' }));
    await waiting.checkout({ waitMs: 60_000 });
    await reload(cluster, selfSigned);
    // At the beginning of a term nobody passes the head of a queue.
    await cluster.run(1_000);
    await new ScriptedSession(await cluster.link(cluster.server(1), { host: 'desk' })).hold();
    await reload(cluster, real);
    const resumed = await waiting.resume(await cluster.link(cluster.server(1), { host: 'desk' }));
    expect(resumed).toMatchObject({ t: 'resumed', grants: [{ state: 'ending' }] });
  });
});

describe("after a change of the vendor's key, a waiting client that changes its connection", () => {
  async function start(feature: Feature) {
    const next = await keyPair(97);
    const cluster = await Cluster.make({ features: [feature] });
    for (const server of cluster.servers) server.vendorKey = [vendor.publicKey, next.publicKey];
    const leader = await cluster.startAll();
    await reload(cluster, await cluster.signLicense({ id: 'next', features: [feature], signedBy: next }));
    // At the beginning of a term nobody passes the head of a queue.
    await cluster.run(1_000);
    const holder = await cluster.session(leader);
    const held = await holder.hold();
    const fromDesk = () => cluster.link(leader, { host: 'desk' });
    const waiting = new ScriptedSession(await fromDesk());
    const checkout = waiting.checkoutMessage({ waitMs: 60_000 });
    waiting.noting(await waiting.link.ask(checkout));
    const { ledger } = leader.server.inspect();
    const states = () => ledger.grantsOf(waiting.id).map(({ state }) => state);
    return { cluster, ledger, holder, held, waiting, checkout, fromDesk, states };
  }

  it('keeps the seat that is being assigned to it', { tags: 'slow' }, async () => {
    const { cluster, ledger, holder, held, waiting, fromDesk, states } = await start(compare);
    const link = await fromDesk();
    holder.link.send({ t: 'checkin', ...holder.nextRequest(), grant: held.id });
    await cluster.until('the free seat', () => ledger.summary().grants === 0);
    waiting.link.close();
    expect(await waiting.resume(link)).toMatchObject({ grants: [{ state: 'active' }] });
    await cluster.run(1_000);
    expect(states()).toEqual(['active']);
  });

  it('loses a shared seat although the leader fails before it has taken the seat back', { tags: 'slow' }, async () => {
    const { cluster, holder, held, waiting, fromDesk, states } = await start({ ...compare, sharedBy: ['host'] });
    waiting.link.close();
    await cluster.run(100);
    await holder.checkin(held.id);
    const link = await fromDesk();
    link.send(new ScriptedSession(link).checkoutMessage());
    // The others have the grant in their logs, but the revocation never reaches them.
    const others = [cluster.server(2), cluster.server(3)];
    await cluster.until('the grant', () => states().length > 0);
    cluster.network.partition(['primary'], ['secondary-1', 'secondary-2']);
    cluster.server(1).kill();
    await cluster.run(5_000);
    for (const { server } of others)
      expect(server.inspect().ledger.grantsOf(waiting.id)).toMatchObject([{ state: 'ending' }]);
  });

  it('keeps a shared seat that it has received, when the leader fails right away', { tags: 'slow' }, async () => {
    const { cluster, holder, held, waiting, fromDesk } = await start({ ...compare, sharedBy: ['host'] });
    waiting.link.close();
    await cluster.run(100);
    // The first connected checkout is assigned the seat, and the second one shares it.
    const [first, second] = [new ScriptedSession(await fromDesk()), new ScriptedSession(await fromDesk())];
    for (const session of [first, second]) await session.checkout({ waitMs: 60_000 });
    await holder.checkin(held.id);
    await cluster.until('the notification', () => second.link.received.some(({ t }) => t === 'granted'));
    cluster.network.partition(['primary'], ['secondary-1', 'secondary-2']);
    cluster.server(1).kill();
    await cluster.run(5_000);
    const { ledger } = cluster.server(2).server.inspect();
    expect([first, second].flatMap(({ id }) => ledger.grantsOf(id))).toMatchObject([
      { state: 'active' },
      { state: 'active' },
    ]);
  });

  it.each(['resume', 'checkout'])(
    'is not handed a shared seat that is being taken back, by a %s',
    { tags: 'slow' },
    async (type) => {
      const { cluster, holder, held, waiting, checkout, fromDesk } = await start({ ...compare, sharedBy: ['host'] });
      waiting.link.close();
      await cluster.run(100);
      await holder.checkin(held.id);
      // One connection carries both requests, so that the neighbour's comes first in the log.
      const link = await fromDesk();
      link.send(new ScriptedSession(link).checkoutMessage());
      const request = type === 'resume' ? waiting.resumeMessage() : checkout;
      const ask = (attempt: number) => link.ask({ ...request, id: link.nextId(), attempt });
      expect(await ask(2)).toMatchObject({ t: 'error', retryable: true });
      expect(await ask(3)).toMatchObject(type === 'resume' ? { grants: [{ state: 'ending' }] } : { code: 'ENDED' });
    },
  );
});

it('a server grants nothing to its connected clients under a license that does not name it', async () => {
  const cluster = await Cluster.start({ features: [compare] });
  const session = await cluster.session(cluster.server(1));
  await session.hold();
  const keys = { 1: (await keyPair(98)).publicKey };
  await reload(cluster, await cluster.signLicense({ id: 'other', features: [{ ...compare, count: 500 }], keys }));
  session.link.send(session.checkoutMessage());
  await cluster.until('the end of the connection', () => session.link.closed !== undefined);
  expect(cluster.server(1).server.inspect().ledger.summary().grants).toBe(1);
});
