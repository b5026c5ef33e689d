import type { Grant } from '@lic/client';
import { encodeCommand } from '@lic/core/internal/ledger';
import { describe, expect, it } from 'vitest';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';
import { keyPair, nameServers, signFor } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';

const features = [{ name: 'compare', version: '12.0', count: 3, leaseSeconds: 10 }];
/** Lease × 1.01 + 1 s. */
const holdMs = 11_100;

const start = (options: ClusterOptions = {}): Promise<Cluster> =>
  Cluster.start({ log: 'shared', features, failback: 'sticky', ...options });
const hashOf = (server: ClusterServer): string => server.server.inspect().ledger.hash();
const inUseAt = (server: ClusterServer): number | undefined => server.server.inspect().ledger.pools()[0]?.inUse;

/** All running servers have applied the same entries, and have the same state. */
const untilSame = (cluster: Cluster): Promise<number> =>
  cluster.until('the same state everywhere', () => {
    const up = cluster.servers.filter(({ isUp }) => isUp);
    return new Set(up.map(hashOf)).size === 1 && up.every(({ state }) => ['in-control', 'standby'].includes(state));
  });

/** Checks from now on that clients never believe they hold more seats than are licensed (I3). */
function watchSeats(cluster: Cluster, grants: readonly Grant[]): void {
  const runtime = cluster.world.runtime('watch');
  const sample = (): void => {
    const held = grants.reduce((sum, grant) => sum + (grant.state === 'holding' ? grant.count : 0), 0);
    if (held > 3) throw new Error(`clients hold ${held} of 3 seats`);
    runtime.setTimer(100, sample);
  };
  sample();
}

describe('servers with a shared log', () => {
  it('grant, queue, and keep the queue order when the leader is killed', async () => {
    const cluster = await start();
    const first = await cluster.leader();
    const clients = Array.from({ length: 4 }, () => cluster.client());
    const [a, b, c, d] = clients as [
      (typeof clients)[0],
      (typeof clients)[0],
      (typeof clients)[0],
      (typeof clients)[0],
    ];
    const held = await cluster.during(Promise.all([a.checkout('compare'), b.checkout('compare', { count: 2 })]));
    const order: string[] = [];
    const noting = (who: string) => (): void => void order.push(who);
    const third = c.checkout('compare', { wait: 60_000 }).then(noting('c'));
    await cluster.run(100);
    const fourth = d.checkout('compare', { wait: 60_000 }).then(noting('d'));
    await cluster.run(100);
    watchSeats(cluster, held);

    first.kill();
    const second = await cluster.leader();
    expect(second).not.toBe(first);
    await cluster.run(2_000);
    expect(held.map(({ state }) => state)).toEqual(['holding', 'holding']);
    expect(inUseAt(second)).toBe(3);
    await cluster.during(held[0].checkin());
    await cluster.run(100);
    expect(order).toEqual(['c']);
    await cluster.during(held[1].checkin());
    await cluster.during(Promise.all([third, fourth]));
    expect(order).toEqual(['c', 'd']);

    // It comes back with an empty disk, and lacks nothing.
    first.disk.wipe();
    await cluster.during(first.start());
    await untilSame(cluster);
    await cluster.run(1_000);
    expect(await cluster.status(first)).toMatchObject({ quorum: true, degraded: false, notices: [] });
    await cluster.during(Promise.all(clients.map((client) => client.close())));
  });

  it('lose nothing when all of them lose power, and their disks', { tags: 'slow' }, async () => {
    const cluster = await start();
    const client = cluster.client();
    const grant = await cluster.during(client.checkout('compare', { count: 2 }));
    const events: string[] = [];
    for (const event of ['resumed', 'lost', 'ended'] as const) grant.on(event, () => events.push(event));
    for (const server of cluster.servers) {
      server.kill();
      server.disk.wipe();
    }
    await cluster.run(3_000);
    const leader = await cluster.startAll();
    await cluster.until('the resume', () => events.length > 0);
    expect(events).toEqual(['resumed']);
    expect(inUseAt(leader)).toBe(2);
    await untilSame(cluster);
    await cluster.during(client.close());
    expect(inUseAt(leader)).toBe(0);
  });

  it('need not all run: one of three serves alone from the first start, by its own clock', async () => {
    const cluster = await Cluster.make({ log: 'shared', features });
    const last = cluster.server(3);
    await cluster.during(last.start());
    expect(await cluster.leader()).toBe(last);
    const client = cluster.client();
    const grant = await cluster.during(client.checkout('compare'));
    expect(await cluster.status(last)).toMatchObject({ quorum: true, degraded: true, open: true, inControl: 3 });
    const { licenseTimeMs } = last.server.inspect().ledger.summary();
    expect(Math.abs(licenseTimeMs - last.runtime.now())).toBeLessThan(5_000);
    await cluster.run(2 * holdMs);
    expect(grant.state).toBe('holding');
    await cluster.during(client.close());
  });

  it('may be five, of which any one is enough', { tags: 'slow' }, async () => {
    const cluster = await start({ servers: 5 });
    const client = cluster.client();
    const grant = await cluster.during(client.checkout('compare'));
    for (let left = 5; left > 1; left--) {
      (await cluster.leader()).kill();
      await cluster.leader();
      await cluster.run(500);
      expect(grant.state).toBe('holding');
    }
    const last = await cluster.leader();
    expect(inUseAt(last)).toBe(1);
    await cluster.during(grant.checkin());
    await cluster.startAll();
    await untilSame(cluster);
    await cluster.during(client.close());
  });

  it('may be two', async () => {
    const cluster = await start({ servers: 2 });
    (await cluster.leader()).kill();
    const client = cluster.client();
    await cluster.during(client.checkout('compare'));
    await cluster.during(client.close());
  });
});

describe('the leader', () => {
  it('cut off from the service can grant nothing and confirm nothing, and nothing is granted twice', {
    tags: 'slow',
  }, async () => {
    const cluster = await start();
    const old = await cluster.leader();
    const session = await cluster.session(old);
    await session.hold({ count: 2 });
    const clients = [cluster.client(), cluster.client()];
    const grants = [await cluster.during(clients[0]!.checkout('compare'))];
    watchSeats(cluster, grants);

    cluster.service.cutOff(old.name);
    session.beat();
    session.link.send(session.checkoutMessage());
    expect(await session.link.next('heartbeatRefused')).toMatchObject({ number: 1 });
    const next = await cluster.leader().catch(() => undefined);
    await cluster.until('another one in control', () => cluster.leaders().some((server) => server !== old));
    await cluster.until('it to notice', () => old.state !== 'in-control');
    expect(next).not.toBe(old);
    // The silent session's seats come free once its lease has certainly expired.
    grants.push(await cluster.during(clients[1]!.checkout('compare', { count: 2, wait: 2 * holdMs })));
    expect(grants.map(({ state }) => state)).toEqual(['holding', 'holding']);

    cluster.service.heal(old.name);
    await untilSame(cluster);
    expect(inUseAt(old)).toBe(3);
    await cluster.during(Promise.all(clients.map((client) => client.close())));
  });

  it('confirms no earlier request after a pause beyond its lease', { tags: 'slow' }, async () => {
    const cluster = await start();
    const old = await cluster.leader();
    const session = await cluster.session(old);
    await session.hold({ count: 3 });
    session.beat();
    await session.link.next('heartbeatAnswer');
    old.runtime.pause();
    session.beat();
    await cluster.until('another one in control', () => cluster.leaders().some((server) => server !== old));
    const client = cluster.client();
    const grant = await cluster.during(client.checkout('compare', { wait: 2 * holdMs }));
    const from = session.link.received.length;
    old.runtime.resume();
    expect(await session.link.next('heartbeatRefused', { from })).toMatchObject({ number: 2 });
    await untilSame(cluster);
    expect([grant.state, inUseAt(old)]).toEqual(['holding', 1]);
    await cluster.during(client.close());
  });
});

it('while the service is unreachable, nothing is granted or reclaimed, and status says so', {
  tags: 'slow',
}, async () => {
  const cluster = await start();
  const client = cluster.client();
  const grant = await cluster.during(client.checkout('compare'));
  for (const { name } of cluster.servers) cluster.service.cutOff(name);
  await cluster.until('all to notice', () => cluster.servers.every(({ state }) => state === 'isolated'));
  expect(await cluster.status(cluster.server(2))).toMatchObject({ quorum: false, stale: true, inControl: null });
  await cluster.run(3 * holdMs);
  expect(inUseAt(cluster.server(1))).toBe(1);
  expect(grant.state).toBe('lost');
  for (const { name } of cluster.servers) cluster.service.heal(name);
  await cluster.until('the resume', () => grant.state === 'holding');
  await cluster.during(client.close());
});

it('a server that starts while the service is down is isolated, says why, and starts serving once it is up', async () => {
  const cluster = await Cluster.make({ log: 'shared', features });
  const only = cluster.server(1);
  cluster.service.cutOff(only.name);
  await cluster.during(only.start());
  await cluster.run(1_000);
  const { servers } = await cluster.status(only);
  expect(servers[0]).toMatchObject({ state: 'isolated', trouble: expect.stringContaining('service') });
  expect(only.logger.lines.filter(({ message }) => message.includes('waiting for the shared log'))).toHaveLength(1);
  cluster.service.heal(only.name);
  expect(await cluster.leader()).toBe(only);
});

describe('a license', () => {
  it('may replace any servers simultaneously: added ones become electable, and removed ones do not', {
    tags: 'slow',
  }, async () => {
    const cluster = await start();
    const old = await cluster.leader();
    const [first, ...others] = await nameServers(5);
    const successors = await Promise.all(
      others.map(async (server, at) => ({
        ...server,
        name: `new-${at}`,
        address: `mem://new-${at}:7411`,
        identity: await keyPair(40 + at),
      })),
    );
    const license = await signFor([first!, ...successors], { id: 'license-2', features });
    const link = await cluster.link(old);
    expect(await link.admin(old.adminToken, { verb: 'reload', license })).toMatchObject({ t: 'adminAnswer' });
    const added = successors.map((server) => cluster.add(server, license));
    await cluster.during(Promise.all(added.map((server) => server.start())));
    const gone = [cluster.server(2), cluster.server(3)];
    await cluster.until('the old ones to be out', () => gone.every(({ state }) => state === 'fenced'));
    await untilIn(cluster, added);
    cluster.server(1).kill();
    expect(added).toContain(await cluster.leader());
  });

  it('excludes its new server until it is loaded, and that server reports it', { tags: 'slow' }, async () => {
    const cluster = await start();
    const leader = await cluster.leader();
    const named = await nameServers(4);
    const license = await signFor(named, { id: 'license-2', features });
    const added = cluster.add(named[3]!, license);
    await cluster.during(added.start());
    await cluster.until('it to know the log', () => added.state === 'fenced');
    expect(cluster.leaders()).toEqual([leader]);
    await (await cluster.link(leader)).admin(leader.adminToken, { verb: 'reload', license });
    await cluster.until('it to be in', () => added.state === 'standby');
    for (const server of cluster.servers) if (server !== added) server.kill();
    expect(await cluster.leader()).toBe(added);
  });

  it('that no longer names a server takes leadership from it', { tags: 'slow' }, async () => {
    const cluster = await start();
    const old = await cluster.leader();
    const servers = (await nameServers(3)).slice(1).map((server, at) => ({ ...server, rank: at + 1 }));
    const license = await signFor(servers, { id: 'license-2', features });
    await (await cluster.link(old)).admin(old.adminToken, { verb: 'reload', license });
    await cluster.until('the old one to be out', () => old.state === 'fenced');
    expect(await cluster.leader()).not.toBe(old);
    const { servers: shown } = await cluster.status(await cluster.leader());
    expect(shown.map(({ name }) => name)).toEqual(['secondary-1', 'secondary-2']);
  });

  it.each([2, 5])('that names %d servers is refused by servers with local logs', async (count) => {
    const cluster = await Cluster.make({ servers: count });
    const refused = expect(cluster.server(1).start()).rejects.toMatchObject({ code: 'SERVERS_NEED_SHARED_LOG' });
    await cluster.during(refused);
    const triad = await Cluster.start();
    const license = await signFor(await nameServers(count), { id: 'license-2' });
    const leader = await triad.leader();
    expect(await (await triad.link(leader)).admin(leader.adminToken, { verb: 'reload', license })).toMatchObject({
      code: 'LICENSE_REFUSED',
      message: expect.stringContaining(`lists ${count} servers`),
    });
  });
});

it('two or three servers whose states differ rebuild them from the log', { tags: 'slow' }, async () => {
  const cluster = await start({ servers: 2, features: [{ ...features[0]!, leaseSeconds: 3_600 }] });
  const session = await cluster.session(await cluster.leader());
  const grant = await session.hold();
  await cluster.run(12_000);
  const bad = cluster.server(2);
  const { ledger } = bad.server.inspect();
  const at = ledger.summary().licenseTimeMs;
  ledger.apply(0, encodeCommand({ kind: 'drain', server: bad.key, on: true, at }));
  session.beat();
  await session.begin();
  const isTold = (): boolean => bad.logger.lines.some(({ message }) => message.includes('STATE HASH DIFFERS'));

  await cluster.until('the alarm', isTold, 20_000);
  await untilSame(cluster);
  expect(bad.server.inspect().ledger.summary().drained).toEqual([]);
  expect(bad.server.inspect().ledger.grant(grant.id)?.state).toBe('active');
});

describe("an operator's commands", () => {
  it('give advice if a server has no local log', async () => {
    const cluster = await start();
    const leader = await cluster.leader();
    const link = await cluster.link(leader);
    const ask = (request: Parameters<typeof link.admin>[1]) => link.admin(leader.adminToken, request);
    expect(await ask({ verb: 'form' })).toMatchObject({ code: 'FORM_NOT_NEEDED' });
    expect(await ask({ verb: 'repair' })).toMatchObject({ code: 'REPAIR_NOT_NEEDED' });
    const other = cluster.servers.find((server) => server !== leader)!;
    expect(await ask({ verb: 'recover', server: other.name })).toMatchObject({ code: 'RECOVER_NOT_POSSIBLE' });
  });

  it('recover: the log may have lost entries, so nothing is granted for one longest hold', {
    tags: 'slow',
  }, async () => {
    const cluster = await start();
    const leader = await cluster.leader();
    const client = cluster.client();
    const grant = await cluster.during(client.checkout('compare'));
    const link = await cluster.link(leader);
    expect(await link.admin(leader.adminToken, { verb: 'recover' })).toMatchObject({ t: 'adminAnswer' });
    const session = await cluster.session(leader);
    expect(await session.checkout()).toMatchObject({ t: 'denied', denial: { code: 'NOT_OPEN_YET' } });
    await cluster.run(leader.server.inspect().ledger.longestHoldMs() + 100);
    expect(await (await cluster.session(leader)).checkout()).toMatchObject({ t: 'granted' });
    expect(grant.state).toBe('holding');
    await cluster.during(client.close());
  });

  it('recover: a second one restarts the wait', { tags: 'slow' }, async () => {
    const cluster = await start();
    const leader = await cluster.leader();
    const { ledger } = leader.server.inspect();
    for (const recovery of ['first', 'second']) {
      const link = await cluster.link(leader);
      expect(await link.admin(leader.adminToken, { verb: 'recover' })).toMatchObject({ t: 'adminAnswer' });
      await cluster.run(0.6 * ledger.longestHoldMs());
      expect(ledger.summary().isOpen, `after the ${recovery} recovery`).toBe(false);
    }
    await cluster.run(0.5 * ledger.longestHoldMs());
    expect(ledger.summary().isOpen).toBe(true);
  });
});

/** Waits until the leader considers all of them electable. */
async function untilIn(cluster: Cluster, servers: readonly ClusterServer[]): Promise<void> {
  const leader = await cluster.leader();
  await cluster.until('all to be members', () => {
    const members = leader.server.inspect().consensus?.members.map(({ id }) => id) ?? [];
    return servers.every(({ key }) => members.includes(key));
  });
}
