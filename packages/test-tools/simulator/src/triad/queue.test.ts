import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import type { Answer } from '../cluster/scripted-link.ts';
import type { ScriptedSession } from '../cluster/scripted-session.ts';

const one = [
  { name: 'compare', version: '12.0', count: 1, leaseSeconds: 10 },
  { name: 'build', version: '12.0', count: 9, leaseSeconds: 60 },
];

const wait = { waitMs: 60_000 };

/** The session that holds the one seat. */
function holder(server: ClusterServer): string | undefined {
  return [...server.server.inspect().ledger.grants()].find(({ feature }) => feature === 'compare')?.session;
}

/** Sessions with a long lease, so that they stop responding only when the test wants it. */
async function sessions(cluster: Cluster, leader: ClusterServer, count: number): Promise<ScriptedSession[]> {
  const made: ScriptedSession[] = [];
  for (let at = 0; at < count; at++) {
    const session = await cluster.session(leader);
    await session.hold({ feature: 'build' });
    made.push(session);
  }
  return made;
}

/** Advances time while these sessions send heartbeats. */
async function runBeating(cluster: Cluster, beating: readonly ScriptedSession[], forMs: number): Promise<void> {
  for (let goneMs = 0; goneMs < forMs; goneMs += 500) {
    for (const session of beating) session.beat();
    await cluster.run(Math.min(500, forMs - goneMs));
  }
}

describe('a queue', () => {
  it('serves in arrival order, as soon as a seat is free', { tags: 'guarantee' }, async () => {
    const cluster = await Cluster.start({ features: one });
    const leader = await cluster.leader();
    const [a, b, c] = (await sessions(cluster, leader, 3)) as [ScriptedSession, ScriptedSession, ScriptedSession];
    const seat = await a.hold();
    expect(await b.checkout(wait)).toMatchObject({ t: 'queued', place: { position: 1 } });
    expect(await c.checkout(wait)).toMatchObject({ t: 'queued', place: { position: 2 } });
    const [bFrom, cFrom] = [b.link.received.length, c.link.received.length];
    await a.checkin(seat.id);
    const toB = await b.link.next('granted', { from: bFrom });
    expect(toB).toMatchObject({ seq: b.seq, epoch: 1, grant: { feature: 'compare', checkoutSeq: b.seq } });
    expect(toB.id).toBeUndefined();
    await b.checkin(toB.grant.id);
    expect(await c.link.next('granted', { from: cFrom })).toMatchObject({ seq: c.seq });
  });

  it('lets no later checkout pass, whether or not it may wait, also in the same moment', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features: one });
    const leader = await cluster.leader();
    const [a, b, c, d] = (await sessions(cluster, leader, 4)) as [
      ScriptedSession,
      ScriptedSession,
      ScriptedSession,
      ScriptedSession,
    ];
    const seat = await a.hold();
    // The queue entry of `d` is unbound, so new checkouts may pass it. They must not pass `b`, whose request is still
    // in flight.
    await d.checkout(wait);
    d.link.abort();
    await cluster.run(1_500);
    for (const { host } of [a.link, b.link, c.link]) {
      cluster.network.setLatency({ minMs: 1, maxMs: 1 }, { from: host, to: leader.name });
    }
    b.link.send(b.checkoutMessage(wait));
    await cluster.run(0.5);
    a.link.send({ t: 'checkin', ...a.nextRequest(), grant: seat.id });
    await cluster.run(0.5);
    c.link.send(c.checkoutMessage());
    await cluster.until('an answer', () => c.link.received.some(({ t }) => t === 'denied'));
    await cluster.until('a holder', () => holder(leader) !== undefined);
    expect(holder(leader)).toBe(b.id);
  });

  it('skips unbound entries, which keep their position', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features: one });
    const leader = await cluster.leader();
    const [a, b, c] = (await sessions(cluster, leader, 3)) as [ScriptedSession, ScriptedSession, ScriptedSession];
    const seat = await a.hold();
    await b.checkout(wait);
    await c.checkout(wait);
    b.link.abort();
    await cluster.run(10);
    const cFrom = c.link.received.length;
    await a.checkin(seat.id);
    const toC = await c.link.next('granted', { from: cFrom });
    expect(await b.resume(await cluster.link(leader))).toMatchObject({ queue: [{ feature: 'compare', position: 1 }] });
    const bFrom = b.link.received.length;
    await c.checkin(toC.grant.id);
    await b.link.next('granted', { from: bFrom });
    expect(holder(leader)).toBe(b.id);
  });

  it('loses an unbound entry when its hold has passed', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features: one });
    const leader = await cluster.leader();
    const [a, b] = (await sessions(cluster, leader, 2)) as [ScriptedSession, ScriptedSession];
    await a.hold();
    await b.checkout(wait);
    b.link.abort();
    await runBeating(cluster, [a], 11_000);
    expect(leader.server.inspect().ledger.summary().queued).toBe(1);
    await runBeating(cluster, [a], 500);
    expect(leader.server.inspect().ledger.summary().queued).toBe(0);
    expect(await b.resume(await cluster.link(leader))).toMatchObject({ t: 'resumed', queue: [] });
  });

  it('serves a new checkout if no queued session is bound', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features: one });
    const leader = await cluster.leader();
    const [a, b, c] = (await sessions(cluster, leader, 3)) as [ScriptedSession, ScriptedSession, ScriptedSession];
    const seat = await a.hold();
    await b.checkout(wait);
    b.link.abort();
    await cluster.run(1_500);
    await a.checkin(seat.id);
    expect(await c.checkout()).toMatchObject({ t: 'granted' });
  });

  it('ends a wait at its limit, with a denial that has a code', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features: one });
    const leader = await cluster.leader();
    const [a, b] = (await sessions(cluster, leader, 2)) as [ScriptedSession, ScriptedSession];
    await a.hold();
    const message = { ...b.checkoutMessage({ waitMs: 3_000 }), awaited: 1 };
    expect(await b.link.ask(message)).toMatchObject({ t: 'queued' });
    const queuedMs = cluster.world.nowMs;
    const denied = await b.link.next('denied');
    expect(denied).toMatchObject({ seq: b.seq, denial: { code: 'WAIT_OVER', feature: 'compare', count: 1, inUse: 1 } });
    expect(cluster.world.nowMs - queuedMs).toBeGreaterThan(2_990);
    expect(cluster.world.nowMs - queuedMs).toBeLessThan(3_100);
    expect(await b.repeat(message)).toMatchObject({ t: 'denied', denial: denied.denial });
    expect(leader.server.inspect().ledger.summary().queued).toBe(0);
  });

  it('notifies queued clients when a reload removes their feature', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features: one });
    const leader = await cluster.leader();
    const [a, b] = (await sessions(cluster, leader, 2)) as [ScriptedSession, ScriptedSession];
    await a.hold();
    await b.checkout(wait);
    const license = await cluster.signLicense({ id: 'license-2', features: one.slice(1) });
    const from = b.link.received.length;
    const outcome = await (await cluster.link(leader)).admin(leader.adminToken, { verb: 'reload', license });
    expect(outcome).toMatchObject({ t: 'adminAnswer' });
    expect(await b.link.next('denied', { from })).toMatchObject({ seq: b.seq, denial: { code: 'UNKNOWN_FEATURE' } });
    expect(await a.link.next('ending', { from: 0 })).toMatchObject({ grants: [{ reason: 'removed' }] });
  });

  it('frees a cancelled queue entry, and reports if the seat was granted meanwhile', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features: one });
    const leader = await cluster.leader();
    const [a, b] = (await sessions(cluster, leader, 2)) as [ScriptedSession, ScriptedSession];
    const seat = await a.hold();
    await b.checkout(wait);
    expect(await b.cancel(b.seq)).toMatchObject({ t: 'done' });
    expect(leader.server.inspect().ledger.summary().queued).toBe(0);
    await b.checkout(wait);
    const waiting = b.seq;
    await a.checkin(seat.id);
    await cluster.run(50);
    expect(await b.cancel(waiting)).toMatchObject({ t: 'granted', grant: { checkoutSeq: waiting } });
  });
});

describe('a queue entry that ends in the batch of the request that lists it', { tags: 'slow' }, () => {
  const outdated = { t: 'error', code: 'BUSY', details: { reason: 'OUTDATED' } };

  it('is not reported as queued to a repeated checkout on another connection', async () => {
    const cluster = await Cluster.start({ features: one, latency: { minMs: 1, maxMs: 1 } });
    const leader = await cluster.leader();
    for (const server of cluster.servers) server.syncMs = 4;
    const [a] = (await sessions(cluster, leader, 1)) as [ScriptedSession];
    const answers: Answer[] = [];
    for (let offsetMs = 0; offsetMs < 6; offsetMs += 0.25) {
      const seat = await a.hold();
      const b = await cluster.session(leader);
      const message = b.checkoutMessage(wait);
      await b.repeat(message, 1);
      b.link = await cluster.link(leader);
      a.link.send({ t: 'checkin', ...a.nextRequest(), grant: seat.id });
      await cluster.run(1);
      // While the disks write this request, the next commands gather in one batch.
      a.link.send(a.checkoutMessage());
      await cluster.run(offsetMs);
      // An HTTP caller repeats its checkout as the same attempt, so the epoch stays.
      answers.push(await b.repeat(message, 1));
      if (answers.at(-1)?.t === 'error') await b.repeat(message, 1);
      await cluster.run(20);
      expect(b.link.received.at(-1), `after ${offsetMs} ms`).toMatchObject({ t: 'granted' });
      await b.goodbye();
    }
    expect(answers.find(({ t }) => t === 'error')).toMatchObject(outdated);
  });

  it('is not reported as queued to a resume', async () => {
    const latency = { minMs: 10, maxMs: 10 };
    const cluster = await Cluster.start({ features: one, latency, raft: { appendsInFlightMax: 1 } });
    const leader = await cluster.leader();
    const [a, b] = (await sessions(cluster, leader, 2)) as [ScriptedSession, ScriptedSession];
    await a.hold();
    const answers: Answer[] = [];
    for (let offsetMs = 0; offsetMs < 100; offsetMs += 10) {
      const link = await cluster.link(leader);
      await b.checkout({ waitMs: 100 });
      await cluster.run(offsetMs);
      // While this request fills the window, the next commands gather in one batch.
      a.link.send(a.checkoutMessage());
      await cluster.run(1);
      b.link = link;
      const resume = b.resumeMessage();
      answers.push(b.noting(await link.ask(resume)));
      if (answers.at(-1)?.t === 'error') b.noting(await link.ask({ ...resume, id: link.nextId(), attempt: 2 }));
      await cluster.run(200);
      const last = link.received.at(-1);
      expect(last, `after ${offsetMs} ms`).toMatchObject(last?.t === 'resumed' ? { queue: [] } : { t: 'denied' });
    }
    expect(answers.find(({ t }) => t === 'error')).toMatchObject(outdated);
  });
});

describe('in a new term', () => {
  it('the head of a queue is awaited for a second, and then passed over', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features: one, failback: 'sticky' });
    const first = await cluster.leader();
    const [a, b, c, d] = (await sessions(cluster, first, 4)) as [
      ScriptedSession,
      ScriptedSession,
      ScriptedSession,
      ScriptedSession,
    ];
    const seat = await a.hold();
    await b.checkout(wait);
    await c.checkout(wait);
    first.kill();
    const leader = await cluster.leader();
    const gainedMs = cluster.world.nowMs;
    // The head, `b`, does not come back.
    await a.resume(await cluster.link(leader));
    await c.resume(await cluster.link(leader));
    await d.resume(await cluster.link(leader));
    await a.checkin(seat.id);
    expect(await d.checkout()).toMatchObject({ t: 'denied', denial: { code: 'NO_SEATS' } });
    await cluster.run(800);
    expect(holder(leader)).toBeUndefined();
    await cluster.until('the next in the queue', () => holder(leader) !== undefined);
    expect(holder(leader)).toBe(c.id);
    expect(cluster.world.nowMs - gainedMs).toBeLessThan(1_100);
    expect(cluster.world.nowMs - gainedMs).toBeGreaterThan(900);
  });

  it('the next entry is awaited too if the head waits for other seats', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features: [...one, { ...one[0]!, version: '11.0' }], failback: 'sticky' });
    const first = await cluster.leader();
    const [a, head, next, last] = await sessions(cluster, first, 4);
    await a!.hold({ version: '12.0' });
    const older = await a!.hold({ version: '11.0' });
    await head!.checkout({ ...wait, version: '12.0' });
    for (const session of [next, last]) await session!.checkout({ ...wait, version: '11.0' });
    first.kill();
    const leader = await cluster.leader();
    for (const session of [a, head, last]) await session!.resume(await cluster.link(leader));
    await a!.checkin(older.id);
    await cluster.run(100);
    await next!.resume(await cluster.link(leader));
    await cluster.run(100);
    const holders = [...leader.server.inspect().ledger.grants()].filter(({ feature }) => feature === 'compare');
    expect(holders.map(({ session }) => session)).toEqual([a!.id, next!.id]);
  });

  it('the order of a queue is kept, whoever resumes first', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features: one, failback: 'sticky' });
    const first = await cluster.leader();
    const [a, b, c] = (await sessions(cluster, first, 3)) as [ScriptedSession, ScriptedSession, ScriptedSession];
    const seat = await a.hold();
    await b.checkout(wait);
    await c.checkout(wait);
    first.kill();
    const leader = await cluster.leader();
    await c.resume(await cluster.link(leader));
    await a.resume(await cluster.link(leader));
    await a.checkin(seat.id);
    expect(holder(leader)).toBeUndefined();
    await b.resume(await cluster.link(leader));
    await cluster.until('the head of the queue', () => holder(leader) !== undefined);
    expect(holder(leader)).toBe(b.id);
  });
});
