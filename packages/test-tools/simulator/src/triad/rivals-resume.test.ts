import type { Grant } from '@lic/client';
import { hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { borrowStore } from '../cluster/borrow-store.ts';
import { Cluster } from '../cluster/cluster.ts';
import type { Feature } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { ScriptedSession } from '../cluster/scripted-session.ts';
import { recover, rejoin, start, startStale } from './rivals.test.fixture.ts';

const features = [{ name: 'compare', version: '12.0', count: 8, borrow: { longestSeconds: 7_200, countMax: 2 } }];
const leaseMs = 12_000;
/** The reclaim timeout of that lease, ms. */
const holdMs = 13_120;
const sentAway = { t: 'error', code: 'NOT_IN_CONTROL', details: { reason: 'OTHER_INSTANCE' } };

const ledgerOf = (server: ClusterServer) => server.server.inspect().ledger;
const startTriad = (more: readonly Feature[] = []) =>
  Cluster.start({ features: [...features, ...more], settings: { leaseMs } });

/** Kills the other servers, recovers this one, and waits until it grants. */
async function recoverOn(cluster: Cluster, rank: number): Promise<void> {
  await cluster.run(500);
  for (const server of cluster.servers) if (server.rank !== rank && server.isUp) server.kill();
  await cluster.run(3_000);
  await recover(cluster, cluster.server(rank));
  await cluster.run(holdMs + 2_000);
}

async function rejoinAll(cluster: Cluster, rank: number): Promise<void> {
  const others = cluster.servers.filter((server) => server.rank !== rank);
  for (const server of others) {
    if (!server.isUp) await start(cluster, server);
    await cluster.run(2_000);
    expect(await rejoin(cluster, server.rank, rank)).toMatchObject({ t: 'adminAnswer' });
  }
  await cluster.run(5_000);
}

/** Starts the old site, and returns its leader once that yields. */
async function bootOldSite(cluster: Cluster): Promise<ClusterServer> {
  await startStale(cluster);
  await cluster.until('the old site yields', () => ledgerOf(oldLeader(cluster)).summary().isYielding);
  return oldLeader(cluster);
}

const oldLeader = (cluster: Cluster): ClusterServer => cluster.leaders().find(({ rank }) => rank !== 3)!;

/** A real client on the host `desk` that holds a seat. `troubles` collects the losses and ends of its seats. */
async function holder(cluster: Cluster) {
  const client = cluster.client({ host: 'desk' });
  const troubles: string[] = [];
  const checkout = async (): Promise<Grant> => {
    const grant = await cluster.during(client.checkout('compare'));
    for (const event of ['lost', 'ended'] as const) grant.on(event, () => void troubles.push(event));
    return grant;
  };
  await checkout();
  return { client, troubles, checkout };
}

/** Resets the holder's connections, and hides the third server from it for a while, so that it asks the old site. */
async function resetTowardsOldSite(cluster: Cluster): Promise<void> {
  const undo = cluster.network.dropDials(cluster.server(3).name);
  cluster.network.resetAll('desk');
  await cluster.run(2_000);
  undo();
  await cluster.run(holdMs + 2_000);
}

/** A session that no instance has ever had. */
async function unknownSession(cluster: Cluster, at: ClusterServer): Promise<ScriptedSession> {
  const session = await cluster.session(at);
  session.epoch = 1;
  session.seq = 1;
  return session;
}

describe('a holder of the recovered server keeps its seats when the old site returns', () => {
  it('if it took them after the recovery, however often its connection is reset', { tags: 'guarantee' }, async () => {
    const cluster = await startTriad();
    await recoverOn(cluster, 3);
    const { troubles } = await holder(cluster);
    await bootOldSite(cluster);
    // The second reset comes more than a reclaim timeout after the first.
    await resetTowardsOldSite(cluster);
    await resetTowardsOldSite(cluster);
    expect(troubles).toEqual([]);
    expect(ledgerOf(cluster.server(3)).summary().grants).toBe(1);
  });

  it.for(['never', 'once'])('if the old site has its session, and was %s recovered', { tags: 'slow' }, async (was) => {
    const cluster = await startTriad();
    if (was === 'once') {
      await recoverOn(cluster, 1);
      await rejoinAll(cluster, 1);
    }
    const { troubles, checkout } = await holder(cluster);
    await recoverOn(cluster, 3);
    await checkout();
    await bootOldSite(cluster);
    await resetTowardsOldSite(cluster);
    expect(troubles).toEqual([]);
    expect(ledgerOf(cluster.server(3)).summary().grants).toBe(2);
  });

  it('if only one old server returns, which has no quorum', { tags: 'slow' }, async () => {
    const cluster = await startTriad();
    await recoverOn(cluster, 3);
    const { troubles } = await holder(cluster);
    await start(cluster, cluster.server(1));
    await resetTowardsOldSite(cluster);
    expect(troubles).toEqual([]);
    // That server can hold no session, so nobody waits for it.
    const unknown = await unknownSession(cluster, cluster.server(3));
    expect(await unknown.resume()).toMatchObject({ code: 'ENDED' });
  });

  it('if one old server returns that is an instance by itself', { tags: 'slow' }, async () => {
    const cluster = await startTriad();
    const { troubles, checkout } = await holder(cluster);
    await cluster.run(500);
    for (const rank of [2, 3]) cluster.server(rank).kill();
    await cluster.run(3_000);
    await recover(cluster, cluster.server(1));
    await cluster.run(3_000);
    cluster.server(1).kill();
    await start(cluster, cluster.server(3));
    await recoverOn(cluster, 3);
    await checkout();
    await start(cluster, cluster.server(1));
    await cluster.until('the old server leads', () => cluster.server(1).state === 'in-control');
    await resetTowardsOldSite(cluster);
    expect(troubles).toEqual([]);
  });

  it('if it asks before the old site has met the recovered server', { tags: 'slow' }, async () => {
    const cluster = await startTriad();
    await recoverOn(cluster, 3);
    const { troubles } = await holder(cluster);
    cluster.network.partition(['primary', 'secondary-1'], ['secondary-2']);
    await startStale(cluster);
    await resetTowardsOldSite(cluster);
    expect(troubles).toEqual([]);
  });

  it('if it has a slow link to the recovered server', { tags: 'slow' }, async () => {
    const cluster = await startTriad();
    await recoverOn(cluster, 3);
    const { troubles } = await holder(cluster);
    await bootOldSite(cluster);
    cluster.network.setLatency({ minMs: 700, maxMs: 700 }, { from: 'secondary-2', to: 'desk' });
    cluster.network.resetAll('desk');
    await cluster.run(holdMs + 2_000);
    expect(troubles).toEqual([]);
  });

  it('if a standby of the old site relays its resume', { tags: 'slow' }, async () => {
    const cluster = await startTriad();
    await recoverOn(cluster, 3);
    const { troubles } = await holder(cluster);
    const leader = await bootOldSite(cluster);
    cluster.network.partition(['desk'], [leader.name]);
    const undo = cluster.network.dropDials('secondary-2');
    cluster.network.resetAll('desk');
    await cluster.run(6_000);
    undo();
    await cluster.run(holdMs);
    expect(troubles).toEqual([]);
  });
});

describe('while two instances have a leader', { tags: 'slow' }, () => {
  it("the old site's own holder resumes there immediately, and is sent back by the recovered server", async () => {
    const cluster = await startTriad();
    const session = await cluster.session(await cluster.leader());
    const { id } = await session.hold();
    await recoverOn(cluster, 3);
    const leader = await bootOldSite(cluster);
    expect(await session.resume(await cluster.link(leader))).toMatchObject({ t: 'resumed', grants: [{ id }] });
    expect(await session.resume(await cluster.link(cluster.server(3)))).toMatchObject(sentAway);
  });

  it('no message of an unbound session ends it, and a resume names the other instance', async () => {
    const cluster = await startTriad();
    await recoverOn(cluster, 3);
    const leader = await bootOldSite(cluster);
    const session = await cluster.session(cluster.server(3));
    const { id } = await session.hold();
    expect(await session.resume(await cluster.link(leader))).toMatchObject({ ...sentAway, control: { rank: 3 } });
    // The clients for C, Java and Python leave a server only after this announcement. It may arrive with the refusal.
    expect(await session.link.next('control', { from: 0 })).toMatchObject({ state: 'standby', control: { rank: 3 } });
    session.beat();
    expect(await session.link.next('heartbeatRefused')).toMatchObject({ code: 'NOT_IN_CONTROL' });
    expect(await session.checkin(id)).toMatchObject(sentAway);
    expect(await session.goodbye()).toMatchObject(sentAway);
  });

  it('a resume with an outdated epoch is sent away too', async () => {
    const cluster = await startTriad();
    await recoverOn(cluster, 3);
    await bootOldSite(cluster);
    const session = await cluster.session(cluster.server(3));
    await session.hold();
    const copy = new ScriptedSession(await cluster.link(cluster.server(3)), session);
    await session.resume();
    expect(await copy.resume()).toMatchObject(sentAway);
    await cluster.run(holdMs / 2);
    await session.resume();
    await cluster.run(holdMs / 2);
    expect(await copy.resume()).toMatchObject({ code: 'SUPERSEDED' });
  });

  it.for(['all servers', 'a relay'])('a session that nobody knows ends, if its client reaches %s', async (reach) => {
    const cluster = await startTriad();
    await recoverOn(cluster, 3);
    const { troubles } = await holder(cluster);
    const leader = await bootOldSite(cluster);
    cluster.network.partition(['desk'], ['*']);
    await cluster.run(holdMs + 1_000);
    cluster.network.resetAll('desk');
    cluster.network.heal();
    if (reach === 'a relay') cluster.network.partition(['desk'], [leader.name, 'secondary-2']);
    await cluster.run(holdMs - 1_000);
    expect(troubles).toEqual(['lost']);
    await cluster.until('the end of the seat', () => troubles.includes('ended'), holdMs);
  });

  it('a client that keeps asking is refused once a second', async () => {
    const cluster = await startTriad();
    await recoverOn(cluster, 3);
    const leader = await bootOldSite(cluster);
    const session = await unknownSession(cluster, leader);
    await session.resume();
    await cluster.run(1_000);
    const startMs = cluster.world.nowMs;
    for (let round = 0; round < 3; round++)
      expect(await session.resume(await cluster.link(leader))).toMatchObject(sentAway);
    expect(cluster.world.nowMs - startMs).toBeGreaterThanOrEqual(3_000);
  });

  it('only the yielding instance waits for the longest lease', async () => {
    const cluster = await startTriad([{ name: 'batch', version: '1.0', count: 1, leaseSeconds: 30 }]);
    await recoverOn(cluster, 3);
    const leaders = [await bootOldSite(cluster), cluster.server(3)];
    const sessions = [await unknownSession(cluster, leaders[0]!), await unknownSession(cluster, leaders[1]!)];
    const codesAfter = async (ms: number) => {
      await cluster.run(ms);
      const codes = [];
      for (const [at, session] of sessions.entries()) {
        const answer = await session.resume(await cluster.link(leaders[at]!));
        codes.push(answer.t === 'error' && answer.code);
      }
      return codes;
    };
    expect(await codesAfter(0)).toEqual(['NOT_IN_CONTROL', 'NOT_IN_CONTROL']);
    expect(await codesAfter(holdMs)).toEqual(['NOT_IN_CONTROL', 'ENDED']);
    expect(await codesAfter(20_000)).toEqual(['UNKNOWN_SESSION', 'ENDED']);
  });

  it.for(['before', 'after'])('the return of a borrow from %s the recovery frees its seat', async (when) => {
    const cluster = await startTriad();
    const store = borrowStore();
    const borrow = () => cluster.during(cluster.client({ host: 'laptop' }).borrow('compare', { store, for: hourMs }));
    if (when === 'before') await borrow();
    await recoverOn(cluster, 3);
    if (when === 'after') await borrow();
    await bootOldSite(cluster);
    const borrowed = () => [...ledgerOf(cluster.server(3)).grants()].length;
    expect(borrowed()).toBe(1);
    await cluster.during(cluster.client({ host: 'desk' }).returnBorrow(store));
    expect(borrowed()).toBe(0);
  });

  it('the return of a borrow that nobody knows succeeds', async () => {
    const cluster = await startTriad();
    await recoverOn(cluster, 3);
    await bootOldSite(cluster);
    const store = borrowStore();
    await store.save(JSON.stringify({ pending: 'A'.repeat(22) }));
    await cluster.during(cluster.client().returnBorrow(store));
    expect(await store.load()).toBeUndefined();
  });
});

describe('an unknown session ends immediately', { tags: 'slow' }, () => {
  it('after the old site has rejoined', async () => {
    const cluster = await startTriad();
    await recoverOn(cluster, 3);
    await bootOldSite(cluster);
    await rejoinAll(cluster, 3);
    const unknown = await unknownSession(cluster, await cluster.leader());
    expect(await unknown.resume()).toMatchObject({ code: 'ENDED' });
  });

  it('after a failover', async () => {
    const cluster = await startTriad();
    (await cluster.leader()).kill();
    await cluster.run(2_000);
    const unknown = await unknownSession(cluster, await cluster.leader());
    expect(await unknown.resume()).toMatchObject({ code: 'UNKNOWN_SESSION' });
  });

  it('once two servers that started without the third have served for 10 s', async () => {
    const cluster = await startTriad();
    await cluster.run(500);
    for (const server of cluster.servers) server.kill();
    await startStale(cluster);
    await cluster.run(9_000);
    const unknown = await unknownSession(cluster, await cluster.leader());
    expect(await unknown.resume()).toMatchObject(sentAway);
    await cluster.run(1_500);
    expect(await unknown.resume()).toMatchObject({ code: 'UNKNOWN_SESSION' });
  });
});
