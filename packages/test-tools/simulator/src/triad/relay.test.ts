import type { Client, Grant } from '@lic/client';
import type { StatusReport } from '@lic/protocol';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { ScriptedSession } from '../cluster/scripted-session.ts';

const features = [
  { name: 'compare', version: '12.0', count: 3, leaseSeconds: 10 },
  { name: 'build', version: '1.0', count: 2, leaseSeconds: 10, reclaim: 'disconnect' as const },
];

/** A triad with the primary as leader, and a client on host `laptop` that reaches only some of the servers. */
async function barred(...from: readonly string[]): Promise<{ cluster: Cluster; client: Client }> {
  const cluster = await Cluster.start({ features });
  cluster.network.partition(['laptop'], from);
  return { cluster, client: cluster.client({ host: 'laptop' }) };
}

/** Records the events of a grant from now on. */
function eventsOf(grant: Grant): string[] {
  const told: string[] = [];
  for (const event of ['reconnecting', 'resumed', 'moving', 'lost', 'ended'] as const)
    grant.on(event, () => void told.push(event));
  return told;
}

/** A scripted session that a standby relays. */
async function relayed(cluster: Cluster, by: ClusterServer, host?: string): Promise<ScriptedSession> {
  return new ScriptedSession(
    await cluster.link(by, { hello: { relay: true }, ...(host === undefined ? {} : { host }) }),
  );
}

const grantsOf = (server: ClusterServer): number => server.server.inspect().ledger.summary().grants;
const relayedBy = ({ grants }: StatusReport): (string | undefined)[] => grants.map((grant) => grant.relayedBy);

it('a deposed leader relays after a failback', { tags: 'slow' }, async () => {
  const cluster = await Cluster.start({ features });
  const primary = cluster.server(1);
  const link = await cluster.link(primary);
  await link.admin(primary.adminToken, { verb: 'drain', server: primary.name });
  await cluster.run(2_000);
  const deposed = await cluster.leader();
  expect(deposed.name).not.toBe(primary.name);
  await link.admin(primary.adminToken, { verb: 'undrain', server: primary.name });
  await cluster.run(30_000);
  expect((await cluster.leader()).name).toBe(primary.name);

  const session = await relayed(cluster, deposed);
  expect(await session.checkout()).toMatchObject({ t: 'granted' });
});

describe('a standby that asks to be avoided', () => {
  it('tells new and connected clients while it is drained', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features });
    const drained = cluster.server(2);
    const there = await cluster.link(drained);
    const ask = (verb: 'drain' | 'undrain') => there.admin(drained.adminToken, { verb, server: drained.name });
    const from = there.received.length;
    await ask('drain');
    expect(await there.next('control', { from })).toMatchObject({ avoid: true });
    const comes = await cluster.link(drained, { hello: false });
    expect(await comes.hello()).toMatchObject({ state: 'standby', avoid: true });
    expect(await (await cluster.link(cluster.server(3), { hello: false })).hello()).not.toHaveProperty('avoid');
    await ask('undrain');
    const isHealthy = (): boolean => there.received.some(({ t }, at) => t === 'control' && at > from + 1);
    await cluster.until('the news', isHealthy);
    expect(there.received.filter(({ t }) => t === 'control').at(-1)).not.toHaveProperty('avoid');
  });

  it('says so while its clock is off', async () => {
    const cluster = await Cluster.start({ features });
    const off = cluster.server(3);
    const there = await cluster.link(off);
    off.runtime.stepWall(120_000);
    expect(await there.next('control', { where: ({ avoid }) => avoid === true })).toMatchObject({ state: 'standby' });
  });
});

describe('a client that can reach only a standby', () => {
  it('has its first seat in well under a second, and keeps it by heartbeats through the standby', {
    tags: 'guarantee',
  }, async () => {
    const { cluster, client } = await barred('primary', 'secondary-2');
    const fromMs = cluster.world.nowMs;
    const grant = await cluster.during(client.checkout('compare'));
    expect(cluster.world.nowMs - fromMs).toBeLessThan(400);
    const told = eventsOf(grant);
    await cluster.run(60_000);
    expect(grant.state).toBe('holding');
    expect(told).toEqual([]);
    await cluster.during(client.close());
    expect(grantsOf(cluster.server(1))).toBe(0);
  });

  it('waits in the queue, and is notified immediately of its seat', { tags: 'slow' }, async () => {
    const { cluster, client } = await barred('primary', 'secondary-2');
    const other = cluster.client();
    const held = await cluster.during(other.checkout('compare', { count: 3 }));
    const waiting = client.checkout('compare', { wait: 30_000 });
    await cluster.run(3_000);
    expect((await cluster.status(cluster.server(1))).pools[0]).toMatchObject({ inUse: 3, queued: 1 });
    await cluster.during(held.checkin());
    const fromMs = cluster.world.nowMs;
    await cluster.during(waiting);
    expect(cluster.world.nowMs - fromMs).toBeLessThan(50);
  });

  it('is shown with its relay in the status of every server, and after minutes with a notice', {
    tags: 'slow',
  }, async () => {
    const { cluster, client } = await barred('primary', 'secondary-2');
    const direct = cluster.client();
    await cluster.during(Promise.all([client.checkout('compare'), direct.checkout('compare')]));
    await cluster.run(170_000);
    expect((await cluster.status(cluster.server(1))).notices).toEqual([]);
    await cluster.run(35_000);
    for (const server of cluster.servers) {
      const report = await cluster.status(server);
      expect(new Set(relayedBy(report))).toEqual(new Set(['secondary-1', undefined]));
      expect(report.servers.map(({ relays }) => relays)).toEqual([undefined, 1, undefined]);
      expect(report.notices).toEqual([
        expect.stringContaining('1 client reaches primary only through secondary-1. A firewall'),
      ]);
    }
  });

  it('causes no notice if it has been idle since the direct route came back', { tags: 'slow' }, async () => {
    const { cluster, client } = await barred('primary', 'secondary-2');
    await cluster.during((await cluster.during(client.checkout('compare'))).checkin());
    cluster.network.heal();
    await cluster.run(181_000);
    expect((await cluster.status(cluster.server(1))).notices).toEqual([]);
  });

  it('switches to the leader once it can, and loses nothing', { tags: 'slow' }, async () => {
    const { cluster, client } = await barred('primary', 'secondary-2');
    const grant = await cluster.during(client.checkout('compare'));
    const told = eventsOf(grant);
    await cluster.run(10_000);
    cluster.network.heal();
    await cluster.until('the resume', () => told.includes('resumed'), 25_000);
    expect(told).toEqual(['reconnecting', 'resumed']);
    await cluster.run(1_000);
    const report = await cluster.status(cluster.server(1));
    expect(relayedBy(report)).toEqual([undefined]);
    expect(report.notices).toEqual([]);
    expect(cluster.network.connectionCount('laptop')).toBe(1);
  });

  it.each([
    ['to', 'laptop', 'primary'],
    ['from', 'primary', 'laptop'],
  ])(
    'switches to another standby when the route %s the leader fails silently',
    { tags: 'slow' },
    async (_way, from, to) => {
      const cluster = await Cluster.start({ features });
      const client = cluster.client({ host: 'laptop' });
      const grant = await cluster.during(client.checkout('compare'));
      const told = eventsOf(grant);
      cluster.network.block(from, to);
      // The next heartbeat is sent after a quarter of the lease. It goes unanswered, which starts the search.
      await cluster.until('the relay', () => told.includes('resumed'), 4_000);
      expect(told).toEqual(['reconnecting', 'resumed']);
      expect(relayedBy(await cluster.status(cluster.server(1)))).toHaveLength(1);
      expect(relayedBy(await cluster.status(cluster.server(1)))[0]).toMatch(/^secondary/);
    },
  );
});

it('a client that does not ask for it is not relayed, but told who the leader is', async () => {
  const cluster = await Cluster.start({ features });
  const session = await cluster.session(cluster.server(2));
  expect(await session.checkout()).toMatchObject({ code: 'NOT_IN_CONTROL', control: { name: 'primary' } });
});

describe('a relayed session', () => {
  it('outlives the leader', { tags: 'slow' }, async () => {
    const { cluster, client } = await barred('primary', 'secondary-2');
    const grant = await cluster.during(client.checkout('compare'));
    const told = eventsOf(grant);
    cluster.server(1).kill();
    await cluster.until('the resume', () => told.includes('resumed'), 2_000);
    expect(told).toEqual(['reconnecting', 'resumed']);
    await cluster.run(20_000);
    expect(grant.state).toBe('holding');
  });

  it('is told of a planned change, and is denied nothing meanwhile', { tags: 'slow' }, async () => {
    const { cluster, client } = await barred('primary', 'secondary-1', 'secondary-2');
    cluster.network.heal('laptop', 'secondary-1');
    cluster.network.heal('secondary-1', 'laptop');
    const grant = await cluster.during(client.checkout('compare'));
    const told = eventsOf(grant);
    const primary = cluster.server(1);
    const operator = await cluster.link(primary);
    const request = { verb: 'transfer', to: 'secondary-2' } as const;
    await operator.sendAdmin(primary.adminToken, request);
    await cluster.during(client.checkout('compare'));
    await cluster.until('the resume', () => told.includes('resumed'), 2_000);
    expect(told).toEqual(['moving', 'reconnecting', 'resumed']);
    expect(relayedBy(await cluster.status(cluster.server(3)))).toEqual(['secondary-1', 'secondary-1']);
  });

  it('goes through the other standby when the relaying one dies', { tags: 'slow' }, async () => {
    const { cluster, client } = await barred('primary');
    const grant = await cluster.during(client.checkout('compare'));
    const told = eventsOf(grant);
    const [relay] = relayedBy(await cluster.status(cluster.server(1)));
    const relaying = cluster.servers.find(({ name }) => name === relay) as ClusterServer;
    relaying.kill({ seenAs: 'silence' });
    await cluster.until('the resume', () => told.includes('resumed'), 4_000);
    expect(told).toEqual(['reconnecting', 'resumed']);
    expect(relayedBy(await cluster.status(cluster.server(1)))[0]).not.toBe(relay);
  });

  it('is interrupted while the two servers are disconnected, resumes afterwards, and keeps its seat', {
    tags: 'slow',
  }, async () => {
    const { cluster, client } = await barred('primary', 'secondary-2');
    const grant = await cluster.during(client.checkout('compare'));
    const told = eventsOf(grant);
    cluster.network.resetAll('primary', 'secondary-1');
    cluster.network.partition(['primary'], ['secondary-1']);
    await cluster.run(2_000);
    expect(cluster.server(1).state).toBe('in-control');
    expect(told).toEqual(['reconnecting']);
    cluster.network.heal('primary', 'secondary-1');
    cluster.network.heal('secondary-1', 'primary');
    await cluster.until('the resume', () => told.includes('resumed'), 2_000);
    expect(told).toEqual(['reconnecting', 'resumed']);
  });

  it('is not relayed a second time by a server that has just lost leadership', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features });
    const [primary, relaying, other] = cluster.servers as [ClusterServer, ClusterServer, ClusterServer];
    const { link } = await relayed(cluster, relaying);
    await new ScriptedSession(link).hold();
    // The standby learns of the change late, and keeps relaying to the old leader.
    for (const from of [primary.name, other.name])
      cluster.network.setLatency({ minMs: 400, maxMs: 400 }, { from, to: relaying.name });
    const operator = await cluster.link(primary);
    const request = { verb: 'transfer', to: other.name } as const;
    await operator.sendAdmin(primary.adminToken, request);
    await cluster.until('the change', () => other.state === 'in-control' && primary.state === 'standby');
    await cluster.run(20);
    link.send(new ScriptedSession(link).checkoutMessage());
    await cluster.run(200);
    expect(relaying.server.inspect().consensus?.leader).toBe(primary.key);
    await cluster.run(2_000);
    expect(grantsOf(other)).toBe(1);
  });

  it('keeps its seat when the client disconnects, since only a direct disconnect counts as an end', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ features });
    const [direct, other] = [await cluster.session(cluster.server(1)), await relayed(cluster, cluster.server(2))];
    await direct.hold({ feature: 'build' });
    await other.hold({ feature: 'build' });
    direct.link.close();
    other.link.close();
    await cluster.run(500);
    expect((await cluster.status(cluster.server(1))).grants).toMatchObject([{ host: other.link.host }]);
    // Lease × 1.01 + 1 s.
    await cluster.run(11_000);
    expect(grantsOf(cluster.server(1))).toBe(0);
  });

  it("is subject to the rules for its client's address, as the relaying server saw it", async () => {
    const cluster = await Cluster.start({ features });
    const primary = cluster.server(1);
    const operator = await cluster.link(primary);
    const text = "policy: 1\nfeatures: { compare: { exclude: [{ address: '10.1.2.3' }] } }";
    expect(await operator.admin(primary.adminToken, { verb: 'policyApply', text })).toMatchObject({ t: 'adminAnswer' });
    const from = (host: string) => relayed(cluster, cluster.server(2), host);
    expect(await (await from('10.1.2.3')).checkout()).toMatchObject({ denial: { code: 'EXCLUDED' } });
    expect(await (await from('10.1.2.4')).checkout()).toMatchObject({ t: 'granted' });
  });
});

describe('a relayed client that does not read its answers', () => {
  it('delays no other client', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({
      features: [{ name: 'compare', version: '12.0', count: 'uncounted', leaseSeconds: 600 }],
    });
    const relaying = cluster.server(2);
    const slow = await relayed(cluster, relaying);
    await slow.hold();
    for (let turn = 1; turn < 1_000; turn++) slow.link.send(slow.checkoutMessage());
    await cluster.run(2_000);
    cluster.network.block(relaying.name, slow.link.host);
    const other = await relayed(cluster, relaying);
    await other.hold();
    for (let turn = 0; turn < 300; turn++) {
      // Each answer lists a thousand grants.
      slow.link.send(slow.resumeMessage());
      slow.epoch++;
      if (turn % 50 > 0) continue;
      const fromMs = cluster.world.nowMs;
      await other.hold();
      expect(cluster.world.nowMs - fromMs).toBeLessThan(50);
    }
    // A client that does not read its answers is no longer served: only its first few resumes were carried out.
    const { ledger } = cluster.server(1).server.inspect();
    expect(ledger.session(slow.id)?.epoch).toBeLessThan(100);
    expect((await cluster.status(cluster.server(1))).term).toBe(1);
  });
});
