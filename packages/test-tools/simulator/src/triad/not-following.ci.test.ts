import { describe, expect, it } from 'vitest';
import type { Cluster, ClusterOptions } from '../cluster/cluster.ts';
import { degradedBy, inSync, isReady, triad, verdict } from './in-sync.test.fixture.ts';
import { TwoRollbacks } from './two-rollbacks.test.fixture.ts';

/** Snapshots have no history, like those of servers before 0.5.0. */
const wrapConsensus: NonNullable<ClusterOptions['wrapConsensus']> = (factory) => (context) => {
  const { history: _, ...contents } = context.contents;
  return factory({ ...context, contents });
};

/** The two restored servers have a leader with a short log, when the third returns with a long, compacted one. */
async function lateThird(): Promise<TwoRollbacks> {
  const rollbacks = await TwoRollbacks.start({ seed: 1, good: 3, snapshotEntries: 10 }, { wrapConsensus });
  const { cluster, good, restored } = rollbacks;
  await rollbacks.borrowBoth();
  await rollbacks.work(0, 15);
  good.kill({ lose: 'nothing' });
  rollbacks.rollBack();
  await cluster.during(Promise.all(restored.map((server) => server.start())));
  await cluster.leader();
  await cluster.during(good.start());
  await cluster.run(6_000);
  return rollbacks;
}

describe('a server that drops the appends of two servers from copies without a history', () => {
  it('is no standby, and raises one critical notice, also after a restart', async () => {
    const { cluster, good } = await lateThird();
    // Its position makes the others commit a recovery. With that entry, its restart shows where the logs differ.
    const notices = [
      ['NOT_FOLLOWING', /^NOT_FOLLOWING secondary-2: This server is rejecting log entries from /],
      ['TWO_HISTORIES', /^TWO_HISTORIES /],
    ] as const;
    for (const [code, text] of notices) {
      expect(await verdict(cluster)).toEqual(degradedBy(text, /^CHECKOUTS_CLOSED /));
      expect((await cluster.status(good)).noticeDetails).toContainEqual(
        expect.objectContaining({ code, severity: 'critical' }),
      );
      expect([good.state, await isReady(cluster, good)]).toEqual(['fenced', false]);
      good.kill();
      await cluster.during(good.start());
      await cluster.run(6_000);
    }
  });

  it.each([
    ['recover', 2, [true, true, false]],
    ['repair', 0, [false, false, true]],
  ] as const)('accepts %s, and the losing side keeps a copy', async (verb, borrowed, copies) => {
    const rollbacks = await lateThird();
    const { cluster, good } = rollbacks;
    expect(await rollbacks.admin({ verb, server: good.name })).toMatchObject({ t: 'adminAnswer' });
    await cluster.run(1_000);
    await rollbacks.expectInSync(borrowed);
    if (verb === 'repair')
      expect(await rollbacks.admin({ verb: 'rollbackAccept' })).toMatchObject({ t: 'adminAnswer' });
    await cluster.run(1_000);
    expect(await rollbacks.critical()).toEqual([]);
    expect(cluster.servers.map((server) => rollbacks.hasCopy(server))).toEqual(copies);
  });
});

/** Lets `secondary-1` win a new term. */
async function changeLeader(cluster: Cluster): Promise<void> {
  const first = cluster.server(1);
  const answer = await (await cluster.link(first)).admin(first.adminToken, { verb: 'transfer', to: 'secondary-1' });
  expect(answer).toMatchObject({ t: 'adminAnswer' });
}

describe('a standby', () => {
  it('is in sync only once the leader has matched an entry of its own term there', async () => {
    let isMute = false;
    // The third server's frames of consensus are lost. It still hears the leader, and answers for its status.
    const cluster = await triad({
      wrapConsensus: (factory, server) => (context) => {
        const { network } = context;
        const channel: typeof network.channel = (name) => ({
          onLink: (listener) =>
            network.channel(name).onLink((link) => {
              const send = link.send.bind(link);
              link.send = (frame) => isMute || send(frame);
              listener(link);
            }),
        });
        const onLost = network.onLost.bind(network);
        return factory(server.rank === 3 ? { ...context, network: { ...network, channel, onLost } } : context);
      },
    });
    isMute = true;
    await changeLeader(cluster);
    expect(await verdict(cluster)).toEqual(
      degradedBy(/^SERVER_BEHIND secondary-2: The server has not acknowledged any entry/),
    );
    isMute = false;
    await cluster.run(3_000);
    expect(await verdict(cluster)).toEqual(inSync);
    await cluster.run(120_000);
    expect(await verdict(cluster)).toEqual(inSync);
  });

  it('is never fenced by a full disk, a rollback check or a catch-up by snapshot', async () => {
    const states = new Set<string>();
    const cluster = await triad({ raft: { snapshotEntries: 10, keepEntries: 0 }, wrapConsensus });
    const third = cluster.server(3);
    third.disk.isFull = true;
    const session = await cluster.session(cluster.server(1));
    while (third.server.inspect().consensus?.trouble === null) await session.checkin((await session.hold()).id);
    await changeLeader(cluster);
    await cluster.run(3_000);
    expect((await verdict(cluster)).notices.join()).not.toMatch(/NOT_FOLLOWING|SERVER_BEHIND/);

    third.kill();
    third.disk.isFull = false;
    const later = await cluster.session(cluster.server(2));
    for (let times = 0; times < 20; times++) await later.checkin((await later.hold()).id);
    cluster.network.partition(['primary'], ['secondary-2']);
    await cluster.during(third.start());
    await cluster.world.run({ forMs: 12_000, until: () => states.add(third.state).has('fenced') });
    expect([...states]).not.toContain('fenced');
    cluster.network.heal();
    await cluster.run(5_000);
    expect(await verdict(cluster)).toEqual(inSync);
  });
});
