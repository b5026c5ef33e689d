import { timingProfiles } from '@lic/core/internal';
import { describe, expect, it } from 'vitest';
import { degradedBy, inSync, isReady, readinessFor, triad, verdict } from './in-sync.test.fixture.ts';

const { wan } = timingProfiles;

describe('a slow disk', () => {
  it.each(['busy', 'idle'])(
    'of a standby degrades a triad that is %s, also between two syncs',
    { tags: 'slow' },
    async (load) => {
      const cluster = await triad();
      const slow = cluster.server(3);
      slow.syncMs = 40_000;
      if (load === 'busy') await (await cluster.session(cluster.server(1))).hold();
      expect(await readinessFor(12_000, cluster, slow)).toEqual([true, false]);
      for (let step = 0; step < 2; step++) {
        expect(await verdict(cluster)).toEqual(degradedBy(/^DISK_SLOW secondary-2: A disk write/));
        expect(await readinessFor(22_000, cluster, slow)).toEqual([false]);
      }
      expect(await isReady(cluster, cluster.server(2))).toBe(true);

      slow.syncMs = undefined;
      await cluster.run(45_000);
      expect(await verdict(cluster)).toEqual(inSync);
      expect(await isReady(cluster, slow)).toBe(true);
    },
  );

  it('leaves a server ready if only one sync is slow', { tags: 'slow' }, async () => {
    const cluster = await triad();
    const slow = cluster.server(3);
    const session = await cluster.session(cluster.server(1));
    const end = slow.disk.stall();
    await session.hold();
    cluster.world.runtime('disk').setTimer(4_500, end);
    expect(await readinessFor(10_000, cluster, slow)).toEqual([true]);
    expect(await verdict(cluster)).toEqual(inSync);
  });

  it('makes a server unready whose every sync takes 2 s', { tags: 'slow' }, async () => {
    const cluster = await triad();
    cluster.server(3).syncMs = 2_000;
    expect(await readinessFor(20_000, cluster, cluster.server(3))).toEqual([true, false]);
  });

  it('for which the leader gives up control raises a notice that outlasts it', { tags: 'slow' }, async () => {
    const cluster = await triad();
    const first = cluster.server(1);
    const session = await cluster.session(first);
    const end = first.disk.stall();
    await session.hold();
    await cluster.until('another leader', () => cluster.leaders().some((leader) => leader !== first));
    end();
    await cluster.run(5_000);
    expect(await verdict(cluster)).toEqual({
      degraded: false,
      notices: [
        expect.stringMatching(
          /^CONTROL_GIVEN_UP primary: The server stepped down as leader at .* UTC, because a disk write/,
        ),
      ],
    });
  });
});

it('a full disk of a standby degrades the triad, and makes only that server unready', async () => {
  const cluster = await triad();
  cluster.server(3).disk.isFull = true;
  const session = await cluster.session(cluster.server(1));
  // The log has some space left in its newest file.
  while (cluster.server(3).server.inspect().consensus?.trouble === null)
    await session.checkin((await session.hold()).id);
  const { degraded, notices } = await verdict(cluster);
  expect(degraded).toBe(true);
  expect(notices).toContainEqual(expect.stringMatching(/^DISK_FULL secondary-2/));
  expect((await cluster.status(cluster.server(1))).servers[2]?.troubleCause).toEqual({ code: 'DISK_FULL' });
  expect(await isReady(cluster, cluster.server(3))).toBe(false);
  expect(await isReady(cluster, cluster.server(2))).toBe(true);
});

describe('a broken link between the standbys', () => {
  it('degrades the triad, since they could not elect a leader', async () => {
    const cluster = await triad();
    cluster.network.partition(['secondary-1'], ['secondary-2']);
    await cluster.run(25_000);
    expect(await verdict(cluster)).toEqual(
      degradedBy(/^LINK_DOWN secondary-.: .* not connected to secondary-.* time out/),
    );
    expect(await isReady(cluster, cluster.server(2))).toBe(true);
    cluster.network.heal();
    await cluster.run(5_000);
    expect(await verdict(cluster)).toEqual(inSync);
  });

  it('is reported, but degrades no triad whose log is shared', { tags: 'slow' }, async () => {
    const cluster = await triad({ log: 'shared' });
    cluster.network.partition(['secondary-1'], ['secondary-2']);
    await cluster.run(25_000);
    expect(await verdict(cluster)).toEqual({ degraded: false, notices: [expect.stringMatching(/^LINK_DOWN/)] });
  });
});

describe('a restarted standby', () => {
  it('is neither ready nor in sync before it may vote', { tags: 'slow' }, async () => {
    const cluster = await triad();
    const third = cluster.server(3);
    third.kill();
    cluster.network.partition(['secondary-1'], ['secondary-2']);
    await cluster.during(third.start());
    await cluster.until('it follows', () => third.state === 'standby');
    expect(await isReady(cluster, third)).toBe(false);
    expect((await verdict(cluster)).notices).toContainEqual(expect.stringMatching(/^SERVER_JOINING secondary-2/));
    cluster.network.heal();
    expect(await readinessFor(5_000, cluster, third)).toEqual([false, true]);
    expect(await verdict(cluster)).toEqual(inSync);
  });
});

it('a server stays ready while the leader fails, and when it is the last one', { tags: 'slow' }, async () => {
  const cluster = await triad();
  const last = cluster.server(3);
  cluster.network.partition(['primary'], ['secondary-1', 'secondary-2']);
  expect(await readinessFor(3_000, cluster, last)).toEqual([true]);
  cluster.server(2).kill();
  expect(await readinessFor(10_000, cluster, last)).toEqual([true]);
  expect(last.state).toBe('isolated');
});

describe('a server without an answer', () => {
  it('is to be started only if connections to it are refused', { tags: 'slow' }, async () => {
    const cluster = await triad();
    cluster.server(3).kill();
    await cluster.run(2_000);
    expect((await cluster.status(cluster.server(2))).noticeDetails).toMatchObject([
      {
        code: 'SERVER_LOST',
        cause: { code: 'NO_CONNECTION' },
        text: expect.stringContaining(`Connections to ${cluster.server(3).address} fail: connection refused.`),
        advice: expect.stringMatching(/^Start the server/),
      },
    ]);
  });

  it('is shown as slow while its link lasts, and then with the timeout of its connections', {
    tags: 'slow',
  }, async () => {
    const cluster = await triad();
    cluster.network.partition(['secondary-2'], ['primary', 'secondary-1']);
    expect(await verdict(cluster)).toEqual(degradedBy(/^SERVER_LOST secondary-2: .* connected, but .* within 1.5 s/));
    await cluster.run(25_000);
    expect(await verdict(cluster)).toEqual(degradedBy(/^SERVER_LOST secondary-2: .* time out/));
  });
});

it.each([
  ['lan', 700, {}],
  ['wan', 3_000, { timing: wan }],
])(
  'with the profile %s, a server that takes %i ms to answer is not lost',
  { tags: 'slow' },
  async (_profile, ms, options) => {
    const cluster = await triad(options);
    cluster.network.setLatency({ minMs: ms, maxMs: ms }, { from: 'secondary-2', to: 'primary' });
    expect(await cluster.status(cluster.server(2))).toMatchObject({ quorum: true, degraded: false, noticeDetails: [] });
  },
);
