import { describe, expect, it } from 'vitest';
import type { Cluster, ClusterOptions } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { degradedBy, inSync, triad, verdict } from './in-sync.test.fixture.ts';
import { TwoRollbacks } from './two-rollbacks.test.fixture.ts';

const raft = { snapshotEntries: 10, keepEntries: 0 };
/** The second byte of a frame with a history report. */
const reportType = 16;

/** No server sends a history report, so each sees its leader as one of 0.4.0. */
const withoutReports: NonNullable<ClusterOptions['wrapConsensus']> = (factory) => (context) => {
  const { network } = context;
  const channel: typeof network.channel = (name) => ({
    onLink: (listener) =>
      network.channel(name).onLink((link) => {
        const send = link.send.bind(link);
        link.send = (frame) => frame[1] === reportType || send(frame);
        listener(link);
      }),
  });
  const onLost: typeof network.onLost = (listener) => network.onLost(listener);
  return factory({ ...context, network: { self: network.self, peers: () => network.peers(), onLost, channel } });
};

/** The copies on a server's disk, finished or not, without their times. */
async function copiesOf({ disk }: ClusterServer): Promise<string[]> {
  const names = await disk.fileSystem().list('/');
  return names.filter((name) => name.startsWith('store-')).map((name) => name.replace(/\d{8}T\d{6}Z/, 'TIME'));
}

/** Leaves room for a new segment or a snapshot, but not for a copy of the log. */
function nearlyFill({ disk }: ClusterServer): void {
  disk.capacityBytes = disk.usedBytes + 20_000;
}

/** Keeps the third server down until the leader has compacted what it lacks. */
async function fallBehind(cluster: Cluster, beforeStart: (third: ClusterServer) => void = () => {}): Promise<void> {
  const third = cluster.server(3);
  third.kill({ lose: 'nothing' });
  const session = await cluster.session(await cluster.leader());
  for (let times = 0; times < 15; times++) await session.checkin((await session.hold()).id);
  beforeStart(third);
  await cluster.during(third.start());
  await cluster.run(4_000);
}

describe('a catch-up by snapshot', () => {
  it('makes no copy if the histories can be compared', async () => {
    const cluster = await triad({ raft });
    await fallBehind(cluster);
    expect([await verdict(cluster), await copiesOf(cluster.server(3))]).toEqual([inSync, []]);
  });

  it('from a leader without a history needs nobody, and keeps the oldest and the newest copy', async () => {
    const cluster = await triad({ raft, wrapConsensus: withoutReports });
    for (let times = 0; times < 3; times++) {
      await fallBehind(cluster);
      expect(await verdict(cluster)).toEqual(inSync);
    }
    expect(await copiesOf(cluster.server(3))).toEqual(['store-aside-TIME-auto1', 'store-aside-TIME-auto3']);
  });

  it('makes one copy, however often the transfer begins', async () => {
    const cluster = await triad({ raft, wrapConsensus: withoutReports });
    await fallBehind(cluster, ({ disk }) => {
      disk.faults.inject({
        meets: ({ kind, name }) => kind === 'open' && name === 'snapshot.tmp',
        code: 'EMFILE',
        times: 2,
      });
    });
    expect([await verdict(cluster), await copiesOf(cluster.server(3))]).toEqual([inSync, ['store-aside-TIME-auto1']]);
  });

  it('waits for room for its copy, as a full disk, and then continues automatically', async () => {
    const cluster = await triad({ raft, wrapConsensus: withoutReports });
    const third = cluster.server(3);
    const { snapshotIndex } = third.disk;
    await fallBehind(cluster, nearlyFill);
    expect(await verdict(cluster)).toEqual(
      degradedBy(/^DISK_FULL secondary-2: No space left for a copy of the log in/),
    );
    expect([third.disk.snapshotIndex, await copiesOf(third)]).toEqual([snapshotIndex, []]);
    third.disk.isFull = false;
    await cluster.run(4_000);
    expect([await verdict(cluster), await copiesOf(third)]).toEqual([inSync, ['store-aside-TIME-auto1']]);
  });
});

/** The third server returns with a borrow that the two restored servers lack, after they have outgrown its log. */
async function outgrown(options: ClusterOptions = {}): Promise<TwoRollbacks> {
  const rollbacks = await TwoRollbacks.start({ seed: 1, good: 3, snapshotEntries: 10 }, options);
  const { cluster, good, restored } = rollbacks;
  await rollbacks.borrowBoth();
  good.kill({ lose: 'nothing' });
  rollbacks.rollBack();
  await cluster.during(Promise.all(restored.map((server) => server.start())));
  await cluster.leader();
  await rollbacks.work(0, 15);
  await cluster.during(good.start());
  await cluster.run(6_000);
  return rollbacks;
}

it('a history that a snapshot has replaced is brought back from its copy, as failures.md says', async () => {
  const rollbacks = await outgrown({ wrapConsensus: withoutReports });
  const { cluster, good, restored } = rollbacks;
  await rollbacks.expectInSync(0);

  for (const server of cluster.servers) server.kill({ lose: 'nothing' });
  const files = good.disk.fileSystem();
  const copy = (await files.list('/')).find((name) => name.startsWith('store-aside-'));
  await files.rename('/store', '/replaced');
  await files.rename(`/${copy}`, '/store');
  await cluster.during(good.start());
  expect(await rollbacks.admin({ verb: 'recover', server: good.name })).toMatchObject({ t: 'adminAnswer' });
  for (const server of restored) {
    server.disk.wipe();
    await cluster.during(server.start());
  }
  await rollbacks.expectInSync(2);
});

describe('a command that sets a log aside', () => {
  it.each([
    ['recover', 2, 2, [1, 2]],
    ['repair', 3, 0, [3]],
  ] as const)('%s changes nothing while server %d has no room for the copy', async (verb, rank, borrowed, losers) => {
    const rollbacks = await outgrown();
    const { cluster, good } = rollbacks;
    const full = cluster.server(rank);
    const states = cluster.servers.map(({ state }) => state);
    nearlyFill(full);
    expect(await rollbacks.admin({ verb, server: good.name })).toMatchObject({
      code: 'ADMIN_FAILED',
      message: expect.stringContaining(`${full.name}: No space left for a copy of the log in /:`),
      details: { reason: 'STORE_FULL', server: full.name, directory: '/' },
    });
    await cluster.run(2_000);
    expect(cluster.servers.map(({ state }) => state)).toEqual(states);
    expect(await Promise.all(cluster.servers.map(copiesOf))).toEqual([[], [], []]);

    full.disk.isFull = false;
    expect(await rollbacks.admin({ verb, server: good.name })).toMatchObject({ t: 'adminAnswer' });
    await cluster.run(1_000);
    await rollbacks.expectInSync(borrowed);
    for (const loser of losers) expect(await copiesOf(cluster.server(loser))).toEqual(['store-aside-TIME']);
  });

  it('recover discards no log while the recovered server has a full disk', async () => {
    const rollbacks = await outgrown();
    const { cluster, good } = rollbacks;
    good.disk.isFull = true;
    const details = { reason: 'STORE_FULL', server: good.name };
    expect(await rollbacks.admin({ verb: 'recover', server: good.name })).toMatchObject({ details });
    await cluster.run(2_000);
    expect(await Promise.all(cluster.servers.map(copiesOf))).toEqual([[], [], []]);
  });

  it('keeps the log and names the disk, if that fills up after the check', async () => {
    const rollbacks = await outgrown();
    const { cluster, good } = rollbacks;
    expect(await rollbacks.admin({ verb: 'repair', server: good.name })).toMatchObject({ t: 'adminAnswer' });
    nearlyFill(good);
    await cluster.run(3_000);
    expect((await cluster.status(good)).noticeDetails).toContainEqual(expect.objectContaining({ code: 'DISK_FULL' }));
    expect(await copiesOf(good)).toEqual([]);
    good.disk.isFull = false;
    await rollbacks.expectInSync(0);
    expect(await copiesOf(good)).toEqual(['store-aside-TIME']);
  });
});
