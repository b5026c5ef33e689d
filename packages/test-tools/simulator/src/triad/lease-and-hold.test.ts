import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';

/** The lease of the sample feature and the reclaim timeout that goes with it: lease × 1.01 + 1 s. */
const leaseMs = 10_000;
const holdMs = 11_100;

const short = { name: 'compare', version: '12.0', count: 3, leaseSeconds: 10 };
const long = { name: 'build', version: '12.0', count: 3, leaseSeconds: 30 };

async function inUse(cluster: Cluster): Promise<number> {
  return cluster.leaders()[0]?.server.inspect().ledger.pools()[0]?.inUse ?? -1;
}

describe('a heartbeat', () => {
  it('is answered with its number, the epoch and the shortest lease', async () => {
    const cluster = await Cluster.start({ features: [short, long] });
    const session = await cluster.session(await cluster.leader());
    await session.hold({ feature: 'build' });
    session.beat();
    expect(await session.link.next('heartbeatAnswer')).toMatchObject({ number: 1, epoch: 1, leaseMs: 30_000 });
    await session.hold({ feature: 'compare' });
    session.beat();
    expect(await session.link.next('heartbeatAnswer')).toMatchObject({
      number: 2,
      epoch: 1,
      leaseMs: 10_000,
      ending: [],
    });
  });

  it('is answered only by a round that began after it arrived, not by an older round or another ack', async () => {
    const roundTripMs = 60;
    const cluster = await Cluster.start({ latency: { minMs: roundTripMs / 2, maxMs: roundTripMs / 2 } });
    const leader = await cluster.leader();
    const [session, other] = [await cluster.session(leader), await cluster.session(leader)];
    for (const { host } of [session.link, other.link]) {
      cluster.network.setLatency({ minMs: 0, maxMs: 0 }, { from: host, to: leader.name });
      cluster.network.setLatency({ minMs: 0, maxMs: 0 }, { from: leader.name, to: host });
    }
    await session.hold();
    await other.begin();
    for (let step = 0; step < 40; step++) {
      // Covers every phase of the rounds, with acknowledgements of other sessions' commands in flight.
      await cluster.run(7);
      if (step % 2 === 0) other.link.send(other.checkoutMessage({ feature: 'nothing' }));
      await cluster.run(13);
      const sentMs = cluster.world.nowMs;
      session.beat();
      await session.link.next('heartbeatAnswer');
      expect(cluster.world.nowMs - sentMs).toBeGreaterThanOrEqual(roundTripMs);
      expect(cluster.world.nowMs - sentMs).toBeLessThanOrEqual(roundTripMs + 101);
    }
  });

  it('is not answered while a reclaim is in flight, although a resume from before it was committed meanwhile', async () => {
    // One entry at a time, so that much time goes by between the commits of a resume and of the reclaim behind it.
    const cluster = await Cluster.start({
      latency: { minMs: 10, maxMs: 10 },
      raft: { appendEntriesMax: 1, appendsInFlightMax: 1 },
    });
    const leader = await cluster.leader();
    const session = await cluster.session(leader);
    const grant = await session.hold();
    const other = await cluster.session(leader);
    await other.begin();
    // Nothing is committed for longer than the reclaim timeout, while rounds continue.
    const standbys = cluster.servers.filter((server) => server !== leader);
    const goOn = standbys.map(({ disk }) => disk.stall());
    const link = await cluster.link(leader);
    session.link = link;
    link.send(session.resumeMessage());
    await cluster.run(10);
    for (let more = 0; more < 20; more++) other.link.send(other.checkoutMessage({ feature: 'nothing' }));
    await cluster.run(holdMs + 200);
    for (const end of goOn) end();
    session.noting(await link.next('resumed'));
    session.beat();
    expect(await link.next('heartbeatRefused')).toMatchObject({ code: 'RESUME' });
    expect(leader.server.inspect().ledger.grant(grant.id), 'its reclaim is still in progress').toBeDefined();
    expect(await session.resume()).toMatchObject({ t: 'error', code: 'ENDED', reason: 'reclaimed' });
  });

  it('shares its round with all that wait: at most one in 100 ms', async () => {
    const cluster = await Cluster.start({ latency: { minMs: 0, maxMs: 0 } });
    const leader = await cluster.leader();
    const sessions = [await cluster.session(leader), await cluster.session(leader), await cluster.session(leader)];
    for (const session of sessions) await session.hold();
    await cluster.run(100);
    const answeredMs = new Set<number>();
    for (let step = 0; step < 50; step++) {
      for (const session of sessions) session.beat();
      await cluster.run(10);
    }
    await cluster.run(200);
    for (const session of sessions) {
      expect(session.link.received.filter(({ t }) => t === 'heartbeatAnswer')).toHaveLength(50);
      for (const ms of session.link.receivedMs('heartbeatAnswer')) answeredMs.add(ms);
    }
    expect(answeredMs.size).toBeLessThanOrEqual(7);
  });

  it('of a server that is cut off extends nothing: it is never answered, and then refused', async () => {
    const cluster = await Cluster.start();
    const leader = await cluster.leader();
    const session = await cluster.session(leader);
    await session.hold();
    cluster.network.partition(
      [leader.name],
      cluster.servers.filter((s) => s !== leader).map((s) => s.name),
    );
    session.beat();
    const refused = await session.link.next('heartbeatRefused');
    expect(refused.code).toBe('NO_QUORUM');
    expect(session.link.received.some(({ t }) => t === 'heartbeatAnswer')).toBe(false);
    await cluster.until('isolation', () => leader.state === 'isolated');
    session.beat();
    expect(await session.link.next('heartbeatRefused')).toMatchObject({ code: 'NO_QUORUM' });
    expect(await session.checkout()).toMatchObject({ t: 'error', code: 'NO_QUORUM', retryable: true });
  });

  it('on an unbound connection is answered RESUME and extends nothing', async () => {
    const cluster = await Cluster.start();
    const leader = await cluster.leader();
    const session = await cluster.session(leader);
    await session.hold();
    session.link.abort();
    session.link = await cluster.link(leader);
    for (let step = 0; step < 12; step++) {
      await cluster.run(1_000);
      session.beat();
    }
    const answers = session.link.received.flatMap((message) =>
      message.t === 'heartbeatRefused' ? [message.code] : [],
    );
    expect(answers.slice(0, 10)).toEqual(Array(10).fill('RESUME'));
    // The session was still silent for its hold, and has ended.
    expect(await inUse(cluster)).toBe(0);
    session.beat();
    expect(await session.link.next('heartbeatRefused')).toMatchObject({ code: 'ENDED' });
  });
});

describe('a silent session', () => {
  it('is reclaimed a hold after its last heartbeat was received, not sooner', async () => {
    const cluster = await Cluster.start();
    const session = await cluster.session(await cluster.leader());
    await session.hold();
    await cluster.run(5_000);
    session.beat();
    await session.link.next('heartbeatAnswer');
    const receivedMs = cluster.world.nowMs;
    // The answer took a round: the heartbeat was received at most 110 ms before it.
    await cluster.run(holdMs - 120);
    expect(await inUse(cluster)).toBe(1);
    await cluster.until('the reclaim', () => cluster.leaders()[0]?.server.inspect().ledger.pools()[0]?.inUse === 0);
    expect(cluster.world.nowMs - receivedMs).toBeLessThan(holdMs + 50);
    expect(cluster.world.nowMs - receivedMs).toBeGreaterThan(leaseMs);
  });

  it('does not keep its seat by commands of others, nor lose it while its own commands come', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ features: [{ ...short, count: 10 }] });
    const leader = await cluster.leader();
    const [silent, busy] = [await cluster.session(leader), await cluster.session(leader)];
    await silent.hold();
    const kept = await busy.hold();
    for (let step = 0; step < 3; step++) {
      await cluster.run(holdMs - 3_000);
      await busy.checkin((await busy.hold()).id);
    }
    expect(await inUse(cluster)).toBe(1);
    expect(leader.server.inspect().ledger.grant(kept.id)).toBeDefined();
  });

  it('whose reclaim is in flight is not answered, although a quorum confirms every round', async () => {
    const cluster = await Cluster.start();
    const leader = await cluster.leader();
    const session = await cluster.session(leader);
    await session.hold();
    const others = cluster.servers.filter((server) => server !== leader);
    // A disk that hangs keeps the reclaim from being committed, but not a round from being acknowledged.
    await cluster.run(holdMs - 100);
    const endStalls = others.map(({ disk }) => disk.stall());
    await cluster.run(250);
    expect(await inUse(cluster)).toBe(1);
    session.beat();
    const resume = session.resumeMessage();
    session.link.send(resume);
    await cluster.run(400);
    expect(leader.state).toBe('in-control');
    expect(session.link.received.some(({ t }) => t === 'heartbeatAnswer' || t === 'resumed')).toBe(false);
    for (const end of endStalls) end();
    expect(await session.link.answer(resume.id)).toMatchObject({ t: 'error', code: 'ENDED', reason: 'reclaimed' });
    expect(await inUse(cluster)).toBe(0);
  });

  it('loses the grants whose hold has passed, then gets RESUME and the remaining grants', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ features: [short, long] });
    const session = await cluster.session(await cluster.leader());
    const gone = await session.hold({ feature: 'compare' });
    const kept = await session.hold({ feature: 'build' });
    await cluster.run(holdMs + 200);
    expect(await inUse(cluster)).toBe(0);
    session.beat();
    expect(await session.link.next('heartbeatRefused')).toMatchObject({ code: 'RESUME' });
    expect(await session.checkout({ feature: 'build' })).toMatchObject({ t: 'error', code: 'RESUME' });
    session.seq--;
    expect(await session.resume()).toMatchObject({
      t: 'resumed',
      grants: [{ id: kept.id, state: 'active' }],
      ended: [{ grant: gone.id, reason: 'reclaimed' }],
    });
    session.beat();
    expect(await session.link.next('heartbeatAnswer')).toMatchObject({ leaseMs: 30_000 });
    expect(await session.checkout({ feature: 'build' })).toMatchObject({ t: 'granted' });
  });

  it('ends as a whole when its longest hold has passed, and its id is remembered', async () => {
    const cluster = await Cluster.start({ features: [short, long] });
    const session = await cluster.session(await cluster.leader());
    await session.hold({ feature: 'compare' });
    await session.hold({ feature: 'build' });
    await cluster.run(31_500);
    expect((await cluster.status(cluster.server(1))).sessions).toBe(0);
    expect(await session.resume()).toMatchObject({ t: 'error', code: 'ENDED', reason: 'reclaimed' });
  });

  it('without grants ends by the default lease, also where it held a longer one before', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({
      features: [{ ...long, leaseSeconds: 3_600 }],
      settings: { leaseMs: 20_000 },
    });
    const session = await cluster.session(await cluster.leader());
    await session.checkin((await session.hold({ feature: 'build' })).id);
    await cluster.run(20_900);
    expect((await cluster.status(cluster.server(1))).sessions).toBe(1);
    await cluster.run(500);
    expect((await cluster.status(cluster.server(1))).sessions).toBe(0);
  });
});

describe('holds', () => {
  it('restart with every new leader', async () => {
    const cluster = await Cluster.start({ failback: 'sticky' });
    const first = await cluster.leader();
    const session = await cluster.session(first);
    await session.hold();
    await cluster.run(holdMs - 1_500);
    first.kill();
    const second = await cluster.leader();
    const gainedMs = cluster.world.nowMs;
    await cluster.run(holdMs - 300);
    expect(second.server.inspect().ledger.pools()[0]?.inUse).toBe(1);
    const stillMs = cluster.world.nowMs;
    expect(stillMs - gainedMs).toBeGreaterThan(leaseMs);
    // Holds are checked every 200 ms, and the reclaim then has to commit.
    await cluster.run(300 + 200 + 20);
    expect(second.server.inspect().ledger.pools()[0]?.inUse).toBe(0);
  });

  it('do not pass while fewer than two servers are up, and restart when a quorum returns', async () => {
    const cluster = await Cluster.start();
    const leader = await cluster.leader();
    const session = await cluster.session(leader);
    const grant = await session.hold();
    for (const server of cluster.servers) if (server !== leader) server.kill();
    await cluster.run(5 * holdMs);
    expect(leader.server.inspect().ledger.grant(grant.id)?.state).toBe('active');
    const again = await cluster.startAll();
    await cluster.run(holdMs - 500);
    const answer = await session.resume(await cluster.link(again));
    expect(answer).toMatchObject({ t: 'resumed', grants: [{ id: grant.id }] });
  });

  it('are extended by a stall of the server that is longer than the margin', async () => {
    const cluster = await Cluster.start({ servers: 1 });
    const leader = await cluster.leader();
    const session = await cluster.session(leader);
    await session.hold();
    await cluster.run(9_000);
    // The connection has just been used, so only the heartbeat arrives during the stall.
    await session.link.status();
    leader.runtime.pause();
    await cluster.run(3_000);
    // The server reads the heartbeat only after its overdue timers, when the reclaim timeout has passed by the clock.
    session.beat();
    await cluster.run(500);
    leader.runtime.resume();
    await session.link.next('heartbeatAnswer');
    expect(await inUse(cluster)).toBe(1);
    await cluster.run(holdMs + 100);
    expect(await inUse(cluster)).toBe(0);
  });

  it('survive a power cut of all three: the ledger is replayed and sessions resume', async () => {
    const cluster = await Cluster.start();
    const session = await cluster.session(await cluster.leader());
    const grant = await session.hold();
    for (const server of cluster.servers) server.kill();
    await cluster.run(60_000);
    const leader = await cluster.startAll();
    expect(await session.resume(await cluster.link(leader))).toMatchObject({
      t: 'resumed',
      grants: [{ id: grant.id }],
    });
  });
});

describe('leases of so many clients that they could not reconnect within one lease', () => {
  const clientCount = 10;

  it('are extended, so no client cut off for longer than a lease loses its seat or is told so', {
    tags: 'guarantee',
  }, async () => {
    const cluster = await Cluster.start({
      features: [{ name: 'compare', version: '12.0', count: clientCount, leaseSeconds: 2 }],
      settings: { leaseMs: 2_000, marginMs: 100 },
      returnMsOfClient: 100,
    });
    const hosts = Array.from({ length: clientCount }, (_, at) => `host-${at}`);
    const clients = hosts.map((host) => cluster.client({ host }));
    const grants = await cluster.during(Promise.all(clients.map((client) => client.checkout('compare'))));
    const ledger = () => cluster.leaders()[0]!.server.inspect().ledger;
    await cluster.until('the extension', () => ledger().leaseExtensionMs() > 0, 5_000);
    // Each client learns of it by its next heartbeat.
    await cluster.run(1_000);
    let lost = 0;
    for (const grant of grants) grant.on('lost', () => lost++);
    const servers = cluster.servers.map(({ name }) => name);
    cluster.network.partition(hosts, servers);
    await cluster.run(3_000);
    expect([lost, await inUse(cluster)]).toEqual([0, clientCount]);
    cluster.network.heal();
    await cluster.run(3_000);
    expect([lost, grants.filter(({ signal }) => signal.aborted).length, await inUse(cluster)]).toEqual([
      0,
      0,
      clientCount,
    ]);
    // Later leases are as short as before.
    await cluster.during(Promise.all(clients.slice(1).map((client) => client.close())));
    await cluster.until('the end of the extension', () => ledger().leaseExtensionMs() === 0, 20_000);
    cluster.network.partition(hosts, servers);
    await cluster.run(5_000);
    expect([lost, await inUse(cluster)]).toEqual([1, 0]);
  });
});
