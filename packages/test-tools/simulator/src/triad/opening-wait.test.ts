import { frozenWaitVersion } from '@lic/core/internal/ledger';
import { errorCode } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import { minuteMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { backUp } from './rivals.test.fixture.ts';

const compare = { name: 'compare', version: '12.0', count: 4, leaseSeconds: 300 };
const merge = { name: 'merge', version: '12.0', count: 4, leaseSeconds: 10 };
const features = [compare, merge];
const compareHoldMs = 304_000;

async function ask(cluster: Cluster, server: ClusterServer, request: AdminRequest) {
  return (await cluster.link(server)).admin(server.adminToken, request);
}

async function checkout(cluster: Cluster, feature: string): Promise<string> {
  const client = cluster.client();
  const outcome = await cluster.during(client.checkout(feature).then(() => 'granted', errorCode));
  await cluster.during(client.close());
  return outcome;
}

function withShorterLeases(cluster: Cluster): Promise<string> {
  return cluster.signLicense({ id: 'license-2', features: [{ ...compare, leaseSeconds: 10 }, merge] });
}

async function shortenLeases(cluster: Cluster) {
  const license = await withShorterLeases(cluster);
  return ask(cluster, await cluster.leader(), { verb: 'reload', license });
}

async function restartLeader(cluster: Cluster): Promise<void> {
  const leader = await cluster.leader();
  leader.kill();
  await cluster.during(leader.start({ isNew: false }));
  await cluster.leader();
}

async function atVersion(max: number): Promise<Cluster> {
  const cluster = await Cluster.make({ features });
  for (const server of cluster.servers) server.ledgerVersions = { min: 1, max };
  await cluster.startAll();
  return cluster;
}

/** Loses two servers permanently, and recovers the third. */
async function afterRecovery(version = frozenWaitVersion): Promise<Cluster> {
  const cluster = await atVersion(version);
  await cluster.run(1_000);
  for (const rank of [1, 2]) cluster.server(rank).kill();
  await cluster.run(5_000);
  expect(await ask(cluster, cluster.server(3), { verb: 'recover' })).toMatchObject({ t: 'adminAnswer' });
  await cluster.run(1_000);
  return cluster;
}

async function afterRollback(options: ClusterOptions): Promise<Cluster> {
  const cluster = await Cluster.start({ features, ...options });
  expect(await ask(cluster, await cluster.leader(), { verb: 'rollbackAccept' })).toMatchObject({ t: 'adminAnswer' });
  return cluster;
}

describe('the wait before checkouts open', () => {
  it.for([
    ['a recovery', () => afterRecovery()],
    ['a loss on a shared log', () => afterRollback({ log: 'shared' })],
    ['forming', () => Cluster.start({ features, isNew: false })],
  ] as const)('is not shortened by a reload and a restart after %s', { tags: 'slow' }, async ([, begin]) => {
    const cluster = await begin();
    expect(await shortenLeases(cluster)).toMatchObject({ t: 'adminAnswer' });
    await restartLeader(cluster);
    await cluster.run(compareHoldMs - 15_000);
    expect(await checkout(cluster, 'compare')).toBe('NOT_OPEN_YET');
    // The restart and a failback have each lost the time that was not committed.
    await cluster.run(40_000);
    expect(await checkout(cluster, 'compare')).toBe('granted');
  });

  it('differs by feature, continues after restarts, and is shown in a notice', { tags: 'guarantee' }, async () => {
    const cluster = await afterRecovery();
    const noticeText = async () =>
      (await cluster.status(cluster.server(3))).noticeDetails.find(({ code }) => code === 'CHECKOUTS_CLOSED')?.text;
    expect(await noticeText()).toMatch(/after a recovery.* in 1\d s: merge; in 6 min: all other features/);
    expect(await checkout(cluster, 'merge')).toBe('NOT_OPEN_YET');
    await cluster.run(12_000);
    expect(await checkout(cluster, 'merge')).toBe('granted');
    for (let restarts = 0; restarts < 4; restarts++) {
      await cluster.run(minuteMs + 1_000);
      await restartLeader(cluster);
    }
    expect(await checkout(cluster, 'merge')).toBe('granted');
    expect(await checkout(cluster, 'compare')).toBe('NOT_OPEN_YET');
    expect(await noticeText()).toMatch(/now: merge; in 6\d s: all other features/);
    await cluster.run(70_000);
    expect(await checkout(cluster, 'compare')).toBe('granted');
    expect(await noticeText()).toBeUndefined();
  });

  it.for([frozenWaitVersion - 1, frozenWaitVersion])(
    "covers the backup's leases if a restore at version %i replaces its license",
    { tags: 'slow' },
    async (version) => {
      const cluster = await atVersion(version);
      const restore = await backUp(cluster, await withShorterLeases(cluster));
      for (const server of cluster.servers) server.kill();
      const restored = cluster.server(1);
      await restore(restored);
      restored.ledgerVersions = { min: 1, max: frozenWaitVersion };
      await cluster.during(restored.start({ isNew: false }));
      await cluster.run(compareHoldMs - 5_000);
      expect(await checkout(cluster, 'compare')).toBe('NOT_OPEN_YET');
      await cluster.run(20_000);
      expect(await checkout(cluster, 'compare')).toBe('granted');
    },
  );

  it('refuses a reload that would shorten it at an earlier ledger version', { tags: 'slow' }, async () => {
    const cluster = await afterRecovery(frozenWaitVersion - 1);
    expect(await shortenLeases(cluster)).toMatchObject({ t: 'error', code: 'LICENSE_REFUSED' });
    await cluster.run(compareHoldMs - 10_000);
    expect(await checkout(cluster, 'merge')).toBe('NOT_OPEN_YET');
    await cluster.run(11_000);
    expect(await shortenLeases(cluster)).toMatchObject({ t: 'adminAnswer' });
  });
});
