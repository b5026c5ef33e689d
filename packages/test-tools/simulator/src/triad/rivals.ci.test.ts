import { incidentsVersion } from '@lic/core/internal/ledger';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import {
  answers,
  backUp,
  confirmOtherGone,
  incidents,
  isolateAll,
  openingMs,
  quietMs,
  recover,
  recoveredOnThird,
  restoredThrice,
  rivalNotices,
  start,
  startStale,
  twoSeats,
} from './rivals.test.fixture.ts';

const denied = 'OTHER_INSTANCE';

/** The first two servers are a stale instance, which has met the recovered third server. */
async function staleAndRecovered(): Promise<Cluster> {
  const cluster = await recoveredOnThird();
  await startStale(cluster);
  await cluster.run(3_000);
  return cluster;
}

const cutOffThird = (cluster: Cluster) => cluster.network.partition(['primary', 'secondary-1'], ['secondary-2']);

describe('of several instances of one license, one grants', () => {
  it('after lic recover on each server, and the others keep their grants', async () => {
    const cluster = await Cluster.start(twoSeats);
    await cluster.run(500);
    isolateAll(cluster);
    await cluster.run(20_000);
    for (const rank of [2, 3, 1]) {
      await recover(cluster, cluster.server(rank));
      await cluster.run(2_000);
    }
    await cluster.run(openingMs);
    const first = cluster.server(1);
    const [holder, waiter] = [await cluster.session(first), await cluster.session(first)];
    const [kept, returned] = [await holder.hold(), await holder.hold()];
    expect(await waiter.checkout({ waitMs: 60_000 })).toMatchObject({ t: 'queued' });
    const beatFor = async (seconds: number): Promise<void> => {
      for (let left = seconds; left > 0; left--) {
        for (const session of [holder, waiter]) session.beat();
        await cluster.run(1_000);
      }
    };
    cluster.network.heal();
    await beatFor(4);
    expect(await answers(cluster)).toEqual({ 1: denied, 2: 'granted', 3: denied });

    await holder.checkin(returned.id);
    const { ledger } = first.server.inspect();
    await beatFor(4);
    expect([...ledger.grants()].map(({ id }) => id)).toEqual([kept.id]);
    expect(ledger.summary().queued).toBe(1);
    const render = holder.consumeMessage({ feature: 'render', count: 1 });
    expect(await holder.link.ask(render)).toMatchObject({ denial: { code: denied } });

    // The queue is served again once the rivals are confirmed to be gone.
    for (const rank of [2, 3]) cluster.server(rank).kill();
    await beatFor(1);
    await (await cluster.link(first)).sendAdmin(first.adminToken, { verb: 'otherGone' });
    await beatFor(quietMs / 1_000 + 2);
    expect(ledger.summary()).toMatchObject({ queued: 0, grants: 2 });
    expect(await rivalNotices(cluster, first)).toEqual([]);
  });

  it('if the backup has an earlier ledger version', async () => {
    const old = await Cluster.make(twoSeats);
    for (const server of old.servers) server.ledgerVersions = { min: 1, max: incidentsVersion - 1 };
    await old.startAll();
    for (const server of old.servers) server.ledgerVersions = undefined;
    const cluster = await restoredThrice(old);
    expect(await answers(cluster)).toEqual({ 1: denied, 2: denied, 3: 'granted' });
    expect(await incidents(cluster.server(3))).toHaveLength(2);
  });

  it('if a server of the yielding instance knows only an earlier ledger version', async () => {
    const cluster = await Cluster.make(twoSeats);
    cluster.server(2).ledgerVersions = { min: 1, max: incidentsVersion - 1 };
    const restore = await cluster.startAll().then(() => backUp(cluster));
    for (const server of cluster.servers) server.kill();
    await restore(cluster.server(3));
    await start(cluster, cluster.server(3));
    await cluster.run(openingMs);
    await startStale(cluster);
    await cluster.run(3_000);
    expect(await answers(cluster)).toEqual({ 1: 'STATE_DIFFERS', 3: 'granted' });
    expect(cluster.server(2).state).toBe('standby');
    cluster.server(3).kill();
    await cluster.run(quietMs + 1_000);
    await confirmOtherGone(cluster, cluster.server(1));
    await cluster.run(openingMs);
    expect(await answers(cluster)).toEqual({ 1: 'granted' });
  });

  it('if only a standby reaches the rival', async () => {
    const cluster = await recoveredOnThird();
    cluster.network.partition(['primary'], ['secondary-2']);
    await startStale(cluster);
    await cluster.run(3_000);
    expect(await answers(cluster)).toEqual({ 1: denied, 3: 'granted' });
  });
});

describe('the instance that continues', () => {
  it('is the running triad, not a copy that is restored beside it, even after a restart of its leader', async () => {
    const cluster = await Cluster.start(twoSeats);
    const restore = await backUp(cluster);
    await cluster.run(2_000);
    const copy = cluster.add(
      { ...cluster.server(3).named, name: 'copy', address: 'mem://copy:7411' },
      cluster.server(3).licenseFile!,
    );
    cluster.network.partition(['copy'], ['primary', 'secondary-1']);
    await restore(copy);
    await start(cluster, copy);
    await cluster.run(openingMs);
    // The leader is restarted and gets leadership back, so only the others know for how long the triad has served.
    cluster.server(1).kill();
    await start(cluster, cluster.server(1));
    await cluster.until('a failback', () => cluster.server(1).state === 'in-control');
    cluster.network.heal();
    await cluster.run(4_000);
    expect(await answers(cluster)).toEqual({ 1: 'granted', 3: denied });
  });

  it('is the recovered one, even if the stale servers start first after a power cut', async () => {
    const cluster = await recoveredOnThird();
    cluster.server(3).kill();
    await startStale(cluster);
    await cluster.run(5_000);
    await start(cluster, cluster.server(3));
    await cluster.run(3_000);
    expect(await answers(cluster)).toEqual({ 1: denied, 3: 'granted' });
  });
});

describe('an instance that yields', () => {
  it('grants nothing between the meetings of a flapping link, not even after a restart', async () => {
    const cluster = await staleAndRecovered();
    for (const restarted of [[], [1], [1, 2]]) {
      cutOffThird(cluster);
      for (const rank of restarted) cluster.server(rank).kill();
      await startStale(cluster);
      await cluster.run(quietMs - 3_000);
      expect(Object.values(await answers(cluster))).toEqual([denied, 'granted']);
      cluster.network.heal();
      await cluster.run(4_000);
    }
  });
});
