// What a rejoin would lose, and how to keep it. The first two servers are in site A, and the third is recovered.
import type { StatusReport } from '@lic/protocol';
import { verbResults } from '@lic/protocol/internal/api';
import { describe, expect, it } from 'vitest';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { ScriptedSession } from '../cluster/scripted-session.ts';
import { firstOfEach } from '../site-loss/return/read-advice.ts';
import { openingMs, recover, rejoin, start, startStale, twoSeats } from './rivals.test.fixture.ts';

const siteA = ['primary', 'secondary-1'];

async function previewOf(cluster: Cluster, rank: number, other: number) {
  const answer = await rejoin(cluster, rank, other, { dryRun: true });
  if (answer.t !== 'adminAnswer') throw new Error(JSON.stringify(answer));
  return { ...verbResults.rejoin.parse(answer.result).givenUp };
}

const idOf = (key: string): string => key.padEnd(22, '_');

/** Consumes units under a key, in a new session. */
async function consume(cluster: Cluster, server: ClusterServer, key: string, count: number): Promise<void> {
  const session = new ScriptedSession(await cluster.link(server, { host: 'desk' }));
  const answer = await session.link.ask(session.consumeMessage({ feature: 'render', count, consumption: idOf(key) }));
  expect(answer.t).toBe('consumed');
}

async function refund(cluster: Cluster, server: ClusterServer, key: string): Promise<void> {
  const link = await cluster.link(server);
  await link.ask({ t: 'return', id: link.nextId(), borrow: idOf(key) });
}

async function cutOff(options: ClusterOptions & { readonly isHeld?: boolean } = {}): Promise<Cluster> {
  const cluster = await Cluster.make({ ...twoSeats, ...options });
  if (options.isHeld === true) for (const server of cluster.servers) server.ledgerVersions = { min: 1, max: 15 };
  await cluster.startAll();
  await consume(cluster, await cluster.leader(), 'before', 3);
  await cluster.run(2_000);
  cluster.network.partition(siteA, ['secondary-2']);
  await cluster.run(3_000);
  return cluster;
}

describe('the preview after both instances have served', { tags: 'slow' }, () => {
  async function split(meanwhile: (cluster: Cluster) => Promise<void>, options?: Parameters<typeof cutOff>[0]) {
    const cluster = await cutOff(options);
    await recover(cluster, cluster.server(3));
    await cluster.run(openingMs);
    await meanwhile(cluster);
    cluster.network.heal();
    await cluster.run(3_000);
    return cluster;
  }

  async function repeatOneAndLoseOne(cluster: Cluster): Promise<void> {
    await consume(cluster, cluster.server(1), 'lost', 7);
    await consume(cluster, cluster.server(3), 'kept', 7);
    await cluster.run(40_000);
    for (const rank of [1, 3]) await consume(cluster, cluster.server(rank), 'repeated', 20);
  }

  it('lists the lost request, and not the repeated one', async () => {
    const cluster = await split(repeatOneAndLoseOne);
    for (const [rank, other] of [[1, 3] as const, [3, 1] as const])
      expect(await previewOf(cluster, rank, other)).toMatchObject({
        consumed: { first: ['render 1.0: 7'] },
        consumptions: { first: [expect.stringContaining('user of desk on desk: 7 of render 1.0')] },
        unknown: [],
      });
  });

  it('says that it is not sure if the records have no request ids', async () => {
    const cluster = await split(repeatOneAndLoseOne, { isHeld: true });
    const { consumed, unknown } = await previewOf(cluster, 1, 3);
    expect(consumed?.first).toEqual(['render 1.0: 20']);
    expect(unknown).toEqual([expect.stringMatching(/before ledger version 16.*left out: 1\b/)]);
  });

  it('follows refunds at either instance', async () => {
    const cluster = await split(async (cut) => {
      const [old, recovered] = [cut.server(1), cut.server(3)];
      for (const server of [old, recovered]) await consume(cut, server, 'abandoned', 11);
      await refund(cut, recovered, 'abandoned');
      await consume(cut, old, 'undone', 13);
      await refund(cut, old, 'undone');
      await refund(cut, old, 'before');
      await consume(cut, old, 'lost', 3);
    });
    expect(await previewOf(cluster, 1, 3)).toMatchObject({
      consumed: { first: ['render 1.0: 3'] },
      consumptions: { count: 1 },
      refunds: { first: [expect.stringContaining(': 3 of render 1.0')] },
    });
  });

  it('compares more requests than fit into a control frame', async () => {
    const features = [{ ...twoSeats.features[1], count: 1_000 }];
    const repeatMany = async (cut: Cluster) => {
      for (const rank of [1, 3]) {
        const session = new ScriptedSession(await cut.link(cut.server(rank), { host: 'desk' }));
        for (let key = rank; key < 100; key++) {
          const message = session.consumeMessage({ feature: 'render', count: 1, consumption: idOf(`${key}`) });
          expect(session.noting(await session.link.ask(message)).t).toBe('consumed');
        }
      }
    };
    const cluster = await split(repeatMany, { features });
    expect(await previewOf(cluster, 1, 3)).toMatchObject({ consumed: { first: ['render 1.0: 2'] }, unknown: [] });
  });
});

it('the preview has the entries of a log that its server has not applied', { tags: 'slow' }, async () => {
  const cluster = await cutOff();
  await consume(cluster, cluster.server(1), 'lost', 20);
  await (await cluster.session(cluster.server(1))).hold();
  await cluster.run(3_000);
  // The usage files are not synced.
  for (const rank of [1, 2]) cluster.server(rank).kill({ lose: 'all-unsynced' });
  await recover(cluster, cluster.server(3));
  await cluster.run(openingMs);
  cluster.network.heal();
  for (const rank of [1, 2]) {
    await start(cluster, cluster.server(rank));
    await cluster.run(2_000);
    expect(await previewOf(cluster, rank, 3)).toMatchObject({
      consumed: { first: ['render 1.0: 20'] },
      seats: { count: 1 },
    });
    await rejoin(cluster, rank, 3);
    await cluster.run(3_000);
  }
});

describe('the newer data of a server without a leader', { tags: 'slow' }, () => {
  const unitsIn = ({ pools }: StatusReport) => pools.find(({ feature }) => feature === 'render')?.inUse;

  /** Each fault leaves the recovered server running without a leader, and the others stopped with their old data. */
  const faults: Record<string, (cluster: Cluster) => Promise<unknown>> = {
    async 'its partner was restored from an old copy'(cluster) {
      const partner = cluster.server(2);
      const copy = partner.disk.clone();
      await start(cluster, partner);
      await rejoin(cluster, 2, 3);
      await cluster.run(5_000);
      partner.kill();
      partner.disk.rollback(copy);
      await cluster.run(3_000);
    },
    async 'its log is damaged'(cluster) {
      const server = cluster.server(3);
      // The damage is in the entries that follow the newer data.
      const session = await cluster.session(server);
      for (let turn = 0; turn < 100; turn++) await session.checkin((await session.hold()).id);
      server.kill();
      expect(server.disk.damage()).toBeDefined();
      await start(cluster, server);
    },
    async 'it has restarted without its partner'(cluster) {
      await faults['its partner was restored from an old copy']?.(cluster);
      cluster.server(3).kill();
      await start(cluster, cluster.server(3));
    },
  };

  async function withNewerData(fault: string): Promise<Cluster> {
    const cluster = await Cluster.start({ ...twoSeats, failback: 'sticky' });
    await cluster.run(500);
    for (const rank of [1, 2]) cluster.server(rank).kill();
    await cluster.run(3_000);
    await recover(cluster, cluster.server(3));
    await cluster.run(openingMs);
    await consume(cluster, cluster.server(3), 'newer', 20);
    await faults[fault]?.(cluster);
    return cluster;
  }

  /** Takes the first step that keeps the third server's data, until there is none. */
  async function followAdvice(cluster: Cluster, rank: number): Promise<void> {
    let asked = cluster.server(rank);
    for (let turn = 0; turn < 20; turn++) {
      const { nextSteps = [] } = await cluster.status(asked);
      if (nextSteps.length === 0) return;
      const step = firstOfEach(nextSteps).find(({ keeps }) => keeps?.includes('secondary-2') ?? true);
      const server = cluster.servers.find(({ name }) => name === step?.server);
      if (step === undefined || server === undefined) throw new Error(JSON.stringify(nextSteps));
      asked = step.action === 'wait' ? server : cluster.server(rank);
      if (step.action === 'start') await start(cluster, server);
      else if (step.action === 'recover') await recover(cluster, server);
      else if (step.action === 'rejoin') {
        const other = cluster.servers.find(({ name }) => name === step.other)?.rank ?? 0;
        expect(await rejoin(cluster, server.rank, other)).toMatchObject({ t: 'adminAnswer' });
      }
      await cluster.run(6_000);
    }
    throw new Error('The advice does not end.');
  }

  async function expectKept(cluster: Cluster): Promise<void> {
    for (const server of cluster.servers) {
      const report = await cluster.status(server);
      expect([report.degraded, report.open, unitsIn(report)]).toEqual([false, true, 20]);
    }
  }

  const cases = Object.keys(faults).flatMap((fault) => [1, 3].map((rank) => [fault, rank] as const));

  it.each(cases)('is kept if %s, by the advice of server %d', async (fault, rank) => {
    const cluster = await withNewerData(fault);
    await startStale(cluster);
    await cluster.run(6_000);
    await followAdvice(cluster, rank);
    await expectKept(cluster);
  });

  it.each(cases)('is kept beside one old server if %s, by the advice of server %d', async (fault, rank) => {
    const cluster = await withNewerData(fault);
    await start(cluster, cluster.server(1));
    await cluster.run(6_000);
    await followAdvice(cluster, rank);
    await expectKept(cluster);
  });
});
