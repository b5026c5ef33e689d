import { describe, expect, it } from 'vitest';
import { encodeMessage } from '../wire/codec.ts';
import { BlockedMachine, commit, type WatchedTriad, watchedTriad } from './triad.test.fixture.ts';

const options = { snapshotEntries: 4, keepEntries: 0 };

/** Each leads to a moment at which a server has work left. */
const moments: [string, (watched: WatchedTriad) => Promise<void>][] = [
  [
    'a command is being written',
    async ({ triad, a, b }) => {
      a.consensus.propose(Buffer.from('x')).catch(() => {});
      await triad.until(() => b.disk.isWriting);
    },
  ],
  [
    'the followers have not been told of a commit',
    async ({ triad, a }) => {
      await triad.propose(a, 'x');
    },
  ],
  [
    'a follower has not applied a commit',
    async ({ triad, a, b }) => {
      await triad.propose(a, 'x');
      await triad.until(() => b.consensus.status().commitIndex === 2);
    },
  ],
  [
    'a snapshot is being sent',
    async ({ triad, c, sent }) => {
      triad.kill(c);
      await commit(triad, 4);
      await triad.boot(c);
      await triad.until(() => sent.some(({ message }) => message.type === 'snapshotReply'));
    },
  ],
  [
    'a snapshot is unreadable',
    async ({ triad, c }) => {
      await commit(triad, 4);
      triad.kill(c);
      await triad.boot(c, new BlockedMachine());
      await triad.until(() => c.consensus.status().trouble !== null);
    },
  ],
];

describe('stopped servers', () => {
  it.each(moments)('send and apply nothing more, and come to rest, if %s', async (_, reach) => {
    const errors: string[] = [];
    const watched = await watchedTriad({ ...options, onError: (text) => errors.push(text) });
    const { triad, sent } = watched;
    await reach(watched);
    const lists = (): string[][] => triad.servers.map(({ machine }) => [...machine.list]);
    const before = lists();
    sent.length = 0;
    await triad.settled(Promise.all(triad.servers.map(({ consensus }) => consensus.stop())), 50);
    await triad.run(1_000);
    const { events } = triad.world;
    await triad.run(3_000);
    expect([sent, lists(), errors]).toEqual([[], before, []]);
    expect(triad.world.events).toBe(events);
  });
});

describe('a leader that has stopped for a broken invariant', () => {
  async function broken(watched: WatchedTriad): Promise<void> {
    const { triad, a } = watched;
    triad.hub.inject('c', 'a', encodeMessage({ type: 'round', term: 1, round: 1, commit: 0, acknowledged: [] }));
    await triad.until(() => a.consensus.status().state === 'fenced');
  }

  it('confirms no read, sends nothing on old or new links, and stays fenced after a suspension', async () => {
    const errors: string[] = [];
    const watched = await watchedTriad({ onError: (text) => errors.push(text) });
    const { triad, a, sent } = watched;
    const barrier = a.consensus.readBarrier().catch((error: unknown) => error);
    await broken(watched);
    sent.length = 0;
    a.consensus.suspend('wait');
    a.consensus.suspend(null);
    triad.hub.open('a', 'b');
    await triad.until(() => triad.leader !== undefined);
    expect(await barrier).toMatchObject({ code: 'NOT_IN_CONTROL' });
    expect(sent.filter(({ from }) => from === 'a')).toEqual([]);
    expect(a.consensus.status().state).toBe('fenced');
    expect(errors).toEqual(['consensus violated an invariant and has stopped']);
  });

  it('does not repeat a write that its disk refuses', async () => {
    const watched = await watchedTriad();
    const { triad, a } = watched;
    const end = a.disk.stall();
    await triad.propose(a, 'x');
    await broken(watched);
    a.disk.failNext('STORE_FULL');
    end();
    await triad.run(1_100);
    expect(a.disk.entryAt(2)).toBeUndefined();
  });
});
