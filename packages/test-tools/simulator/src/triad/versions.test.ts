import { ledgerVersions } from '@lic/core/internal/ledger';
import { sleep } from '@lic/runtime/internal/async';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';

/** The version ranges of servers without and with the terms of ledger version 5. */
const old = { min: 1, max: 2 };
const next = { min: 1, max: 5 };

const versionAt = (server: ClusterServer): number => server.server.inspect().ledger.summary().ledgerVersion;

async function start(options: Parameters<typeof Cluster.make>[0] = {}): Promise<Cluster> {
  const cluster = await Cluster.make(options);
  for (const server of cluster.servers) server.ledgerVersions = old;
  await cluster.startAll();
  await cluster.run(500);
  return cluster;
}

/** Stops a server gracefully, and restarts it with newer ledger versions. */
async function upgrade(cluster: Cluster, server: ClusterServer): Promise<void> {
  await cluster.during(server.stop());
  server.ledgerVersions = next;
  await cluster.during(server.start());
  await cluster.leader();
  await cluster.run(5_000);
}

describe('the ledger version', () => {
  it('is raised once all servers know the next one, upgraded one by one, under load', {
    tags: 'slow',
  }, async () => {
    const cluster = await start();
    const client = cluster.client();
    const pause = cluster.world.runtime('work');
    let isOver = false;
    const outcomes: string[] = [];
    const work = async (): Promise<void> => {
      while (!isOver) {
        try {
          await (await client.checkout('compare')).checkin();
          outcomes.push('granted');
          await sleep(pause, 50);
        } catch (error) {
          outcomes.push((error as { readonly code: string }).code);
        }
      }
    };
    const working = work();
    for (const rank of [3, 2, 1]) {
      expect(cluster.servers.map(versionAt)).toEqual([2, 2, 2]);
      await upgrade(cluster, cluster.server(rank));
    }
    await cluster.until('the raise', () => cluster.servers.every((server) => versionAt(server) === next.max), 10_000);
    isOver = true;
    await cluster.during(working);
    await cluster.during(client.close());
    expect(new Set(outcomes)).toEqual(new Set(['granted']));
  });

  it('begins with the newest that all know, also where the first answer comes late', { tags: 'slow' }, async () => {
    const cluster = await Cluster.make();
    cluster.network.setLatency({ minMs: 210, maxMs: 210 });
    await cluster.during(Promise.all(cluster.servers.map((server) => server.start())));
    await cluster.until(
      'control',
      () => cluster.servers.some(({ server }) => server.inspect().consensus?.state === 'in-control'),
      30_000,
    );
    await cluster.run(450);
    cluster.network.setLatency({ minMs: 1, maxMs: 2 });
    await cluster.until('the first entry', () => cluster.servers.every((server) => versionAt(server) > 0), 10_000);
    expect(cluster.servers.map(versionAt)).toEqual(cluster.servers.map(() => ledgerVersions.current));
  });

  it('begins with the one that the license needs if a server dies right after forming', async () => {
    const cluster = await Cluster.make({ features: [{ name: 'compare', version: '1.0', count: 2, overdraft: 1 }] });
    await cluster.during(Promise.all(cluster.servers.map((server) => server.start())));
    await cluster.until('an election', () => (cluster.server(1).server.inspect().consensus?.term ?? 0) > 0);
    cluster.server(3).kill();
    await cluster.until('the first entry', () => versionAt(cluster.server(1)) > 0, 10_000);
    expect(versionAt(cluster.server(1))).toBe(5);
  });

  it('is not raised while one server can not be asked', { tags: 'guarantee' }, async () => {
    const cluster = await start();
    for (const rank of [3, 2]) await upgrade(cluster, cluster.server(rank));
    cluster.server(1).kill();
    await cluster.leader();
    await cluster.run(30_000);
    expect([2, 3].map((rank) => versionAt(cluster.server(rank)))).toEqual([2, 2]);
  });

  it('that a request needs is not reached by an upgrade alone, while that is held', { tags: 'slow' }, async () => {
    const cluster = await start();
    for (const server of cluster.servers) server.holdsUpgrade = true;
    const leader = await cluster.leader();
    const request = { verb: 'policyApply', text: 'policy: 1\n' } as const;
    expect(await (await cluster.link(leader)).admin(leader.adminToken, request)).toMatchObject({
      details: { reason: 'LEDGER_VERSION' },
      message: expect.stringMatching(/Update all servers first\. .* finalize it by removing `holdUpgrade`\.$/),
    });
  });

  it('that a new triad begins with is known to all of its servers', { tags: 'slow' }, async () => {
    const cluster = await Cluster.make();
    for (const server of cluster.servers) server.ledgerVersions = server.rank === 3 ? old : next;
    await cluster.startAll();
    await cluster.run(5_000);
    expect(cluster.servers.map(versionAt)).toEqual([2, 2, 2]);
    expect(cluster.servers.map(({ state }) => state)).toEqual(['in-control', 'standby', 'standby']);
  });
});

describe('a server that does not know the active ledger version', () => {
  it('applies nothing and is fenced, with advice', async () => {
    const cluster = await start();
    for (const rank of [3, 2, 1]) await upgrade(cluster, cluster.server(rank));
    await cluster.until('the raise', () => cluster.servers.every((server) => versionAt(server) === next.max), 10_000);
    const third = cluster.server(3);
    await cluster.during(third.stop());
    third.ledgerVersions = old;
    await cluster.during(third.start());
    await cluster.until('the fence', () => third.state === 'fenced', 10_000);
    const own = (await cluster.status(third)).servers.find(({ name }) => name === third.name);
    expect(own?.trouble).toMatch(
      /Ledger version 5 is active, but this server knows 1 to 2\. It can't apply log entries until it is updated/,
    );
    expect(versionAt(third)).toBe(2);
    expect(await (await cluster.session(await cluster.leader())).checkout()).toMatchObject({ t: 'granted' });
    // After an upgrade, the server continues.
    third.kill();
    third.ledgerVersions = next;
    await cluster.during(third.start());
    await cluster.until('its return', () => third.state === 'standby', 15_000);
  });

  it('does not restore a snapshot of it: neither its own, nor one that it is sent', { tags: 'slow' }, async () => {
    const cluster = await start({ raft: { snapshotEntries: 20, keepEntries: 2 } });
    for (const rank of [3, 2, 1]) await upgrade(cluster, cluster.server(rank));
    await cluster.until('the raise', () => cluster.servers.every((server) => versionAt(server) === next.max), 10_000);
    const session = await cluster.session(await cluster.leader());
    for (let turn = 0; turn < 30; turn++) await session.checkin((await session.hold()).id);
    const [second, third] = [cluster.server(2), cluster.server(3)];
    // State from the server's own disk.
    await cluster.during(third.stop());
    third.ledgerVersions = old;
    await cluster.during(third.start());
    await cluster.until('the fence', () => third.state === 'fenced', 15_000);
    // State from another server.
    await cluster.during(second.stop());
    second.disk.wipe();
    third.kill();
    third.ledgerVersions = next;
    await cluster.during(third.start());
    await cluster.leader();
    second.ledgerVersions = old;
    await cluster.during(second.start());
    await cluster.until('the fence of the second', () => second.state === 'fenced', 15_000);
    for (const server of [second, third]) {
      const own = (await cluster.status(server)).servers.find(({ name }) => name === server.name);
      if (server === second) expect(own?.trouble).toMatch(/ledger version 5/i);
    }
  });
});
