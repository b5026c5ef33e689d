import type { LedgerSettings } from '@lic/core';
import { changedSettingsVersion } from '@lic/core/internal/ledger';
import { errorCode } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { backUp, confirmOtherGone, recover, recoveredOnThird, start, startStale } from './rivals.test.fixture.ts';

const shortMs = 2_000;
const longMs = 20_000;
const longHoldMs = 21_200;
/** Long enough for the leader to notice a changed configuration. */
const noticedMs = 2_500;
const options = {
  settings: { leaseMs: shortMs },
  features: [
    { name: 'compare', version: '12.0', count: 1 },
    { name: 'merge', version: '12.0', count: 1, leaseSeconds: 1 },
  ],
} as const satisfies ClusterOptions;

async function configure(
  cluster: Cluster,
  wanted: Partial<LedgerSettings>,
  servers: readonly ClusterServer[] = cluster.servers,
): Promise<void> {
  for (const server of servers) server.wantedSettings = wanted;
  await cluster.run(noticedMs);
}

/** The lease of a new grant, or the code of the denial. */
async function checkout(cluster: Cluster, feature = 'compare'): Promise<number | string> {
  const client = cluster.client();
  const outcome = await cluster.during(client.checkout(feature).then(({ leaseMs }) => leaseMs, errorCode));
  await cluster.during(client.close());
  return outcome;
}

async function pendingNotices(cluster: Cluster) {
  const { noticeDetails } = await cluster.status(await cluster.leader());
  return noticeDetails.filter(({ code }) => code === 'SETTING_PENDING');
}

async function expectLongWait(cluster: Cluster): Promise<void> {
  await cluster.run(longHoldMs - 2_000);
  expect(await checkout(cluster)).toBe('NOT_OPEN_YET');
  await cluster.run(4_000);
  expect(await checkout(cluster)).toBeTypeOf('number');
}

describe('a changed lease', () => {
  it('takes effect once all configurations have it, and is shown until then', { tags: 'guarantee' }, async () => {
    const cluster = await Cluster.start(options);
    await configure(cluster, { leaseMs: longMs }, cluster.servers.slice(0, 2));
    expect(await checkout(cluster)).toBe(shortMs);
    expect(await pendingNotices(cluster)).toMatchObject([
      {
        id: 'SETTING_PENDING/lease',
        severity: 'warning',
        text: 'The active `lease` is 2 s, which differs from the configuration (primary: 20 s, secondary-1: 20 s, secondary-2: not set).',
      },
    ]);
    await configure(cluster, { leaseMs: longMs });
    expect(await checkout(cluster)).toBe(longMs);
    expect(await pendingNotices(cluster)).toEqual([]);
    await configure(cluster, {});
    expect(await checkout(cluster)).toBe(longMs);
  });

  it.for(['own', 'shared'] as const)('waits for a server that is down (%s log)', { tags: 'slow' }, async (log) => {
    const cluster = await Cluster.start({ ...options, log });
    cluster.server(3).kill();
    await configure(cluster, { leaseMs: longMs });
    expect((await pendingNotices(cluster))[0]?.text).toContain('no response');
    expect(await checkout(cluster)).toBe(shortMs);
    await cluster.during(cluster.server(3).start({ isNew: false }));
    await cluster.run(2 * noticedMs);
    expect(await checkout(cluster)).toBe(longMs);
  });

  it('changes each key on which the servers agree', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start(options);
    const agreed = { drift: 0.1, marginMs: 500, borrowMarginMs: 60_000, allowShortLeases: false };
    for (const server of cluster.servers) server.wantedSettings = { ...agreed, leaseMs: longMs * server.rank };
    await cluster.run(noticedMs);
    expect(cluster.server(3).server.inspect().ledger.summary().settings).toEqual({ ...agreed, leaseMs: shortMs });
  });

  it('waits for a held upgrade on a single server', { tags: 'slow' }, async () => {
    const cluster = await Cluster.make({ ...options, servers: 1 });
    const server = cluster.server(1);
    server.ledgerVersions = { min: 1, max: changedSettingsVersion - 1 };
    await cluster.startAll();
    await cluster.during(server.stop());
    server.ledgerVersions = undefined;
    server.holdsUpgrade = true;
    await cluster.during(server.start({ isNew: false }));
    await configure(cluster, { leaseMs: longMs });
    expect(await checkout(cluster)).toBe(shortMs);
    expect(await pendingNotices(cluster)).toMatchObject([
      { severity: 'info', text: expect.stringContaining('A change needs ledger version 16.') },
    ]);
    server.holdsUpgrade = false;
    await cluster.run(2 * noticedMs);
    expect(await checkout(cluster)).toBe(longMs);
  });

  it("lets a new leader reclaim a dead client's seat after its earlier, shorter hold", { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ ...options, features: options.features.slice(0, 1) });
    await cluster.during(cluster.client({ host: 'dead' }).checkout('compare'));
    await configure(cluster, { leaseMs: longMs });
    for (const { name } of cluster.servers) cluster.network.block('dead', name);
    (await cluster.leader()).kill();
    await cluster.leader();
    await cluster.run(4_000);
    expect(await checkout(cluster)).toBe(longMs);
  });

  it('serves a client that was idle while the lease was shortened', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ ...options, servers: 1, settings: { leaseMs: 10 * longMs } });
    const client = cluster.client();
    await cluster.during((await cluster.during(client.checkout('compare'))).checkin());
    await configure(cluster, { leaseMs: shortMs });
    await cluster.during((await cluster.during(client.checkout('compare'))).checkin());
    await cluster.run(5_000);
    expect(await cluster.during(client.checkout('compare'))).toMatchObject({ leaseMs: shortMs });
  });
});

describe('the wait before checkouts open', () => {
  it.for([changedSettingsVersion - 1, changedSettingsVersion])(
    "covers the configuration's longer lease after a restore at ledger version %i",
    { tags: 'slow' },
    async (max) => {
      const cluster = await Cluster.make(options);
      for (const server of cluster.servers) server.ledgerVersions = { min: 1, max };
      await cluster.startAll();
      const restore = await backUp(cluster);
      for (const server of cluster.servers) server.kill();
      const restored = cluster.server(1);
      await restore(restored);
      restored.ledgerVersions = undefined;
      restored.wantedSettings = { leaseMs: longMs };
      await cluster.during(restored.start({ isNew: false }));
      await expectLongWait(cluster);
    },
  );

  it('is prolonged only for the default lease, and stays so without the key', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ ...options, log: 'shared' });
    const leader = await cluster.leader();
    leader.wantedSettings = { leaseMs: longMs };
    const answer = await (await cluster.link(leader)).admin(leader.adminToken, { verb: 'rollbackAccept' });
    expect(answer).toMatchObject({ result: { holdMs: longHoldMs } });
    await cluster.run(3_000);
    expect(await checkout(cluster, 'merge')).toBe(1_000);
    leader.kill();
    await cluster.run(10_000);
    expect(await checkout(cluster)).toBe('NOT_OPEN_YET');
  });

  it('covers an earlier, longer lease after a recovery while a seat has it', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ ...options, settings: { leaseMs: longMs } });
    const grant = await cluster.during(cluster.client().checkout('compare'));
    await configure(cluster, { leaseMs: shortMs });
    for (const rank of [1, 2]) cluster.server(rank).kill();
    await cluster.run(3_000);
    await recover(cluster, cluster.server(3));
    await cluster.during(grant.checkin());
    await expectLongWait(cluster);
    await cluster.run(noticedMs);
    expect(cluster.server(3).server.inspect().ledger.longestHoldMs()).toBeLessThan(longMs);
  });

  it("covers the log's longer lease if a rollback is reported after the shorter one took effect", {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ ...options, servers: 1, settings: { leaseMs: longMs } });
    const server = cluster.server(1);
    await cluster.run(2_000);
    const copy = server.disk.clone();
    await cluster.during(cluster.client({ host: 'away' }).checkout('compare'));
    cluster.network.block('away', server.name);
    server.kill();
    server.disk.rollback(copy);
    server.wantedSettings = { leaseMs: shortMs };
    await cluster.during(server.start({ isNew: false }));
    await cluster.run(2 * noticedMs);
    const answer = await (await cluster.link(server)).admin(server.adminToken, { verb: 'rollbackAccept' });
    expect(answer).toMatchObject({ result: { holdMs: longHoldMs } });
  });

  it("covers any server's lease after forming", { tags: 'slow' }, async () => {
    const cluster = await Cluster.make({ ...options, isNew: false });
    cluster.server(3).wantedSettings = { leaseMs: longMs };
    await start(cluster, ...cluster.servers);
    await cluster.leader();
    await expectLongWait(cluster);
  });

  it("covers the configuration's lease after yielding", { tags: 'slow' }, async () => {
    const cluster = await recoveredOnThird(options);
    const winner = cluster.server(3);
    await startStale(cluster);
    await cluster.run(3_000);
    winner.kill();
    const yielding = await cluster.leader();
    yielding.wantedSettings = { leaseMs: longMs };
    await cluster.run(12_000);
    expect(await confirmOtherGone(cluster, yielding)).toMatchObject({ result: { holdMs: longHoldMs } });
    await expectLongWait(cluster);
  });
});
