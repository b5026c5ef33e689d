import { errorCode } from '@lic/interfaces';
import { hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';

const features = [{ name: 'compare', version: '12.0', count: 1, leaseSeconds: 20 }];
/** Checkouts open 21.2 s after a recovery. With the default lease, that takes a minute. */
const settings = { leaseMs: 20_000 };

const recoveredAtMs = ({ server }: ClusterServer) => server.inspect().ledger.summary().recoveredAtMs;

async function restart(cluster: Cluster, rank: number): Promise<void> {
  cluster.server(rank).kill();
  await cluster.during(cluster.server(rank).start({ isNew: false }));
}

function checkout(cluster: Cluster): Promise<string> {
  return cluster.during(
    cluster
      .client()
      .checkout('compare')
      .then(() => 'granted', errorCode),
  );
}

async function adviceOf(cluster: Cluster): Promise<Record<string, string>> {
  const notices = (await cluster.status(cluster.server(1))).noticeDetails;
  return Object.fromEntries(notices.map(({ id, text, advice }) => [id, `${text} ${advice}`]));
}

/** Grants the only seat, and then restores a backup from before that. */
async function loseGrant(cluster: Cluster, restore = cluster.service.backUp()): Promise<void> {
  expect(await (await cluster.session(await cluster.leader())).checkout()).toMatchObject({ t: 'granted' });
  await cluster.run(500);
  restore();
  await cluster.until('all to be fenced', () => cluster.servers.every(({ state }) => state === 'fenced'));
}

async function restored(): Promise<Cluster> {
  const cluster = await Cluster.start({ log: 'shared', features });
  await loseGrant(cluster);
  return cluster;
}

describe('a shared log that was restored from a backup', () => {
  it('serves again after the commands that the status advises', { tags: 'slow' }, async () => {
    const cluster = await restored();
    const run = async (verb: 'recover' | 'repair', server: ClusterServer) =>
      (await cluster.link(server)).admin(server.adminToken, {
        verb,
        server: server.name,
      });
    expect((await adviceOf(cluster))['NO_QUORUM']).toContain(`\`lic recover ${cluster.server(1).name}\``);
    expect(await run('recover', cluster.server(1))).toMatchObject({ t: 'adminAnswer' });
    expect(await checkout(cluster)).toBe('NOT_OPEN_YET');
    const atMs = recoveredAtMs(cluster.server(1));
    for (const server of cluster.servers.slice(1)) {
      expect((await adviceOf(cluster))[`SERVER_TROUBLE@${server.name}`]).toContain(`\`lic repair ${server.name}\`.`);
      await run('repair', server);
    }
    await cluster.run(75_000);
    expect(await checkout(cluster)).toBe('granted');
    expect(cluster.servers.map(recoveredAtMs)).toEqual([atMs, atMs, atMs]);
  });

  it('is recovered by a restarted server before its first grant, once for each loss', {
    tags: 'guarantee',
  }, async () => {
    const cluster = await Cluster.start({ log: 'shared', features, settings });
    for (let loss = 0; loss < 2; loss++) {
      await loseGrant(cluster);
      await restart(cluster, 2);
      expect(await checkout(cluster)).toBe('NOT_OPEN_YET');
      const atMs = recoveredAtMs(cluster.server(2));
      for (const rank of [2, 1, 3]) {
        await restart(cluster, rank);
        await cluster.run(3_000);
      }
      const { ledger } = cluster.server(1).server.inspect();
      expect(ledger.summary().isOpen).toBe(false);
      await cluster.until('checkouts to open', () => ledger.summary().isOpen);
      expect(cluster.servers.map(recoveredAtMs)).toEqual([atMs, atMs, atMs]);
    }
  });

  it('is recovered only once if its time is hours behind', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ log: 'shared', features, settings });
    const restore = cluster.service.backUp();
    for (const { runtime } of cluster.servers) runtime.pause();
    await cluster.run(3 * hourMs);
    for (const { runtime } of cluster.servers) runtime.resume();
    await cluster.run(5_000);
    await loseGrant(cluster, restore);
    await restart(cluster, 1);
    expect(await checkout(cluster)).toBe('NOT_OPEN_YET');
    await cluster.run(35_000);
    await restart(cluster, 1);
    expect(await checkout(cluster)).toBe('granted');
  });

  it('is recovered if all servers restart in turn before any of them leads', { tags: 'slow' }, async () => {
    const cluster = await restored();
    for (const rank of [3, 2, 1]) {
      await restart(cluster, rank);
      await cluster.run(20);
      if (rank > 1) cluster.service.cutOff(cluster.server(rank).name);
      await cluster.run(1_000);
    }
    expect(await checkout(cluster)).toBe('NOT_OPEN_YET');
  });

  it('is recovered by its usage files if all servers restart together', { tags: 'slow' }, async () => {
    const cluster = await restored();
    for (const server of cluster.servers) server.kill({ lose: 'nothing' });
    await cluster.during(Promise.all(cluster.servers.map((server) => server.start({ isNew: false }))));
    expect(await checkout(cluster)).toBe('NOT_OPEN_YET');
  });

  it('is recovered before a grant even if the log has grown past the lost record', { tags: 'slow' }, async () => {
    const cluster = await restored();
    const others = cluster.servers.slice(1);
    for (const { runtime } of others) runtime.pause();
    await restart(cluster, 1);
    for (let round = 0; round < 3; round++) await cluster.during(cluster.client().withLicense('compare', () => {}));
    cluster.server(1).kill();
    for (const { runtime } of others) runtime.resume();
    await cluster.during(cluster.server(1).start({ isNew: false }));
    expect(await checkout(cluster)).toBe('NOT_OPEN_YET');
  });

  it('needs `lic recover` also beside a server that is cut off', { tags: 'slow' }, async () => {
    const cluster = await restored();
    cluster.service.cutOff(cluster.server(3).name);
    await restart(cluster, 3);
    await cluster.run(3_000);
    expect((await adviceOf(cluster))['NO_QUORUM']).toContain('lic recover');
  });

  it.each([
    [3_000, 'NOT_OPEN_YET'],
    [8_000, 'granted'],
  ])(
    'is recovered when peers answer after %i ms, and the first checkout gets %s',
    { tags: 'slow' },
    async (silentMs, outcome) => {
      const cluster = await restored();
      for (const { runtime } of cluster.servers.slice(1)) {
        runtime.pause();
        cluster.world.schedule(silentMs, () => runtime.resume());
      }
      await restart(cluster, 1);
      expect(await checkout(cluster)).toBe(outcome);
      await cluster.until('the recovery', () => recoveredAtMs(cluster.server(1)) !== null);
    },
  );
});

describe('an intact shared log', () => {
  it('serves only after the wait for peers that refuse connections, since a firewall may do that', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ log: 'shared', features });
    for (const server of cluster.servers) server.kill();
    await cluster.run(10_000);
    const startMs = cluster.world.nowMs;
    await cluster.during(cluster.server(1).start({ isNew: false }));
    expect(await checkout(cluster)).toBe('granted');
    expect(cluster.world.nowMs - startMs).toBeGreaterThanOrEqual(4_000);
  });

  it('is not recovered beside a server that lags, and a failover waits for no silent peer', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ log: 'shared', features });
    cluster.service.cutOff(cluster.server(3).name);
    expect(await checkout(cluster)).toBe('granted');
    await restart(cluster, 1);
    await cluster.run(10_000);
    const leader = await cluster.leader();
    const next = cluster.server(leader === cluster.server(1) ? 2 : 1);
    leader.runtime.pause();
    await cluster.until('the election', () => next.state === 'in-control');
    expect(await (await cluster.session(next)).checkout()).toMatchObject({ denial: { code: 'NO_SEATS' } });
    await cluster.run(5_000);
    expect(recoveredAtMs(next)).toBeNull();
  });

  it("that is unreachable shows the engine's reason, and nobody is told to start a server", {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ log: 'shared', features });
    for (const { name } of cluster.servers) cluster.service.cutOff(name);
    await cluster.run(5_000);
    const advice = await adviceOf(cluster);
    expect(advice['NO_QUORUM']).toContain('Make sure that the service that stores the shared log is running');
    expect(advice[`SERVER_TROUBLE@${cluster.server(2).name}`]).toContain('the shared service does not answer');
  });
});
