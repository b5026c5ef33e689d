import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ScriptedSession } from '../cluster/scripted-session.ts';
import { triad } from './in-sync.test.fixture.ts';

/** The shortest lease that a license can have. */
const features = [{ name: 'compare', version: '12.0', count: 'uncounted' as const, leaseSeconds: 10 }];
/** Half of what profile `lan` accepts before it reports `DISK_SLOW`. */
const syncMs = 500;
/** One round of heartbeats, and the round trips around it. */
const heartbeatMsMax = 120;

/** Servers with the real limits of appends. Their log files are large, because beginning a new one takes more syncs. */
const startCluster = (): Promise<Cluster> => Cluster.start({ features, segmentBytes: 1_024 * 1_024 });

function slowDown(cluster: Cluster): void {
  for (const server of cluster.servers) server.syncMs = syncMs;
}

describe('servers whose disks are all slow', { timeout: 120_000 }, () => {
  it.each([
    { limit: 'of one connection', senders: 1, each: 100 },
    { limit: 'of all connections', senders: 18, each: 60 },
  ])('answer heartbeats while requests wait for the limit $limit', async ({ senders, each }) => {
    const cluster = await startCluster();
    const leader = await cluster.leader();
    const sessions: ScriptedSession[] = [];
    while (sessions.length <= senders) {
      const session = await cluster.session(leader);
      await session.hold();
      sessions.push(session);
    }
    slowDown(cluster);
    // The first session only holds its seat.
    for (const session of sessions.slice(1))
      for (let sent = 0; sent < each; sent++) session.link.send(session.checkoutMessage());
    await cluster.run(50);

    const beats = sessions.map((session) => ({ session, number: session.beat() }));
    await cluster.run(heartbeatMsMax);
    const answers = beats.map(({ session, number }) => session.beatAnswer(number)?.t);
    expect(answers).toEqual(sessions.map(() => 'heartbeatAnswer'));
    const grants = (): number => leader.server.inspect().ledger.summary().grants;
    expect(grants()).toBe(sessions.length);
    await cluster.until('the backlog', () => grants() === sessions.length + senders * each);
  });

  it('keep the seats of clients that resume again and again because their requests are slow', async () => {
    const cluster = await startCluster();
    const clients = Array.from({ length: 6 }, () => cluster.client());
    const grants = await cluster.during(Promise.all(clients.map((client) => client.checkout('compare'))));
    const events = { resumed: 0, lost: 0, ended: 0 };
    for (const grant of grants)
      for (const event of ['resumed', 'lost', 'ended'] as const) grant.on(event, () => void events[event]++);
    slowDown(cluster);

    const untilMs = cluster.world.nowMs + 25_000;
    const work = clients.map(async (client) => {
      while (cluster.world.nowMs < untilMs) {
        const grant = await client.checkout('compare');
        await grant[Symbol.asyncDispose]();
      }
    });
    await cluster.during(Promise.all(work));
    expect(events.resumed).toBeGreaterThan(0);
    expect(events).toMatchObject({ lost: 0, ended: 0 });
  });
});

it("a client's resume is not superseded by its own repeat if a failover makes commits wait for a slow disk", async () => {
  const cluster = await triad({ features, segmentBytes: 1_024 * 1_024 });
  const clients = Array.from({ length: 3 }, () => cluster.client());
  const grants = await cluster.during(Promise.all(clients.map((client) => client.checkout('compare'))));
  let resumes = 0;
  for (const grant of grants) grant.on('resumed', () => void resumes++);
  cluster.server(3).syncMs = 650;
  await cluster.run(25_000);
  cluster.server(1).kill();
  await cluster.during(Promise.all(clients.map((client) => client.checkout('compare'))));
  expect(resumes).toBe(clients.length);
});
