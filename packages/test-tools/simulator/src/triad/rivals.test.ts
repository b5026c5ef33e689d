import { type Client, createClient } from '@lic/client';
import { hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { vendor } from '../cluster/cluster-license.ts';
import { ScriptedSession } from '../cluster/scripted-session.ts';
import {
  answers,
  impersonate,
  incidents,
  quietMs,
  recoveredOnThird,
  rejoin,
  restoredThrice,
  rivalNotices,
  start,
  twoSeats,
} from './rivals.test.fixture.ts';

const denied = 'OTHER_INSTANCE';

/** A client that is given the addresses of some servers. */
function clientOf(cluster: Cluster, ...ranks: readonly number[]): Client {
  return createClient({
    servers: ranks.map((rank) => cluster.server(rank).address),
    transports: [cluster.network.transport('ann')],
    vendorKey: vendor.publicKey,
    identity: { user: 'ann', host: 'ann' },
    runtime: cluster.world.runtime('ann'),
  });
}

describe('of several instances of one license, one grants', () => {
  it('after one backup was restored on all three servers, and each reports and records the others', {
    tags: 'slow',
  }, async () => {
    const cluster = await restoredThrice(await Cluster.start(twoSeats));
    expect(await answers(cluster)).toEqual({ 1: denied, 2: denied, 3: 'granted' });

    // A client finds the instance that grants if it was given its address.
    await cluster.during(cluster.client().checkout('compare'));
    expect(cluster.server(3).server.inspect().ledger.summary().grants).toBe(1);
    const client = clientOf(cluster, 1, 2);
    await expect(cluster.during(client.checkout('compare'))).rejects.toMatchObject({ code: denied, retryable: true });

    for (const server of cluster.servers) {
      expect(await rivalNotices(cluster, server)).toMatchObject([
        { severity: 'critical', advice: expect.stringContaining('`lic repair primary --join secondary-2`') },
      ]);
      // One record for each rival, however often they meet.
      expect(await incidents(server)).toMatchObject([{ code: denied }, { code: denied }]);
    }
    expect(await cluster.status(cluster.server(1))).toMatchObject({ open: false });

    // The advice of the notice.
    for (const rank of [1, 2]) await rejoin(cluster, rank, 3);
    await cluster.run(quietMs + 2_000);
    expect(await cluster.status(cluster.server(3))).toMatchObject({ degraded: false, open: true, notices: [] });
  });
});

it('an instance with a rival does not send a client away for its probes', { tags: 'slow' }, async () => {
  const cluster = await restoredThrice(await Cluster.start(twoSeats));
  const client = clientOf(cluster, 3);
  await cluster.during(client.connect());
  await cluster.world.run({ forMs: 6_000, until: () => client.health().state !== 'available' });
  expect(client.health().state).toBe('available');
});

describe('the instance that continues', () => {
  it('is the recovered one, not stale servers whose clocks are behind', { tags: 'guarantee' }, async () => {
    const cluster = await recoveredOnThird();
    for (const rank of [1, 2]) cluster.server(rank).clock = { wallOffsetMs: -5 * hourMs };
    await start(cluster, cluster.server(1), cluster.server(2));
    // This client asks as soon as the stale servers have a leader.
    const link = await cluster.link(cluster.server(1));
    await link.next('control', { where: ({ state }) => state === 'in-control' });
    expect(await new ScriptedSession(link).checkout()).toMatchObject({ denial: { code: denied } });
    expect(await answers(cluster)).toEqual({ 1: denied, 3: 'granted' });
  });
});

describe('nothing is stopped or recorded', () => {
  it('for a stale server without a quorum', { tags: 'slow' }, async () => {
    const cluster = await recoveredOnThird();
    await start(cluster, cluster.server(1));
    await cluster.run(3_000);
    expect(await answers(cluster)).toEqual({ 3: 'granted' });
    expect(await rivalNotices(cluster, cluster.server(3))).toEqual([]);
    expect(await incidents(cluster.server(3))).toEqual([]);
  });

  it('for an unauthenticated client that claims to be a rival, and its attempts make one warning', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start(twoSeats);
    const first = cluster.server(1);
    for (let attempt = 0; attempt < 20; attempt++) await impersonate(cluster, cluster.server(2), first);
    await cluster.run(1_000);
    expect(await answers(cluster)).toEqual({ 1: 'granted' });
    expect((await cluster.status(first)).noticeDetails).toMatchObject([
      { code: 'LINK_REFUSED', severity: 'warning', text: expect.stringContaining('failed to authenticate') },
    ]);
    expect(await incidents(first)).toEqual([]);
  });
});
