import { describe, expect, it } from 'vitest';
import { encodeMessage } from '../wire/codec.ts';
import { commit, watchedTriad } from './triad.test.fixture.ts';

describe('a leader that was replaced while it was paused', () => {
  it('confirms no read and answers no command with the replies that had waited for it', async () => {
    const { triad, a, b, sent } = await watchedTriad();
    sent.length = 0;
    await triad.until(() => sent.some(({ message }) => message.type === 'round'));
    a.runtime.pause();
    await triad.until(() => b.consensus.status().state === 'in-control');
    await triad.propose(b, 'kept');
    const calls = Promise.allSettled([a.consensus.readBarrier(), a.consensus.propose(Buffer.from('lost'))]);
    a.runtime.resume();
    expect(await triad.settled(calls)).toMatchObject([
      { reason: { code: 'NOT_IN_CONTROL' } },
      { reason: { code: 'UNKNOWN' } },
    ]);
    await triad.until(() => a.machine.list.length > 0);
    expect(a.machine.list).toEqual(['kept']);
  });
});

describe('a leader that learns of a newer term', () => {
  it('tells its listeners immediately, without waiting for its write of that term', async () => {
    const { triad, a } = await watchedTriad();
    a.disk.stall();
    triad.hub.inject('b', 'a', encodeMessage({ type: 'newerTerm', term: 2 }));
    await triad.until(() => a.disk.isWriting);
    expect(a.events).toEqual(['gained 1', 'lost 1']);
  });

  it('stops sending its snapshot', async () => {
    const { triad, a, c, sent } = await watchedTriad({ snapshotEntries: 4, keepEntries: 0 });
    triad.kill(c);
    await commit(triad, 4);
    await triad.boot(c);
    await triad.until(() => sent.some(({ message }) => message.type === 'snapshot'));
    triad.hub.silence('c', 'a');
    await triad.settled(a.consensus.transferControl('b'));
    sent.length = 0;
    await triad.run(2_100);
    expect(sent.filter(({ from, message }) => from === 'a' && message.type === 'snapshot')).toEqual([]);
  });
});

describe('a round of an old leader', () => {
  it("does not change the leader's commit index in the status of a follower", async () => {
    const { triad, a, c } = await watchedTriad();
    await triad.settled(a.consensus.transferControl('b'));
    await triad.until(() => c.consensus.status().localLog?.leaderCommitIndex === 2);
    triad.hub.inject('a', 'c', encodeMessage({ type: 'round', term: 1, round: 9, commit: 1, acknowledged: [] }));
    triad.hub.inject('b', 'c', encodeMessage({ type: 'newerTerm', term: 2 }));
    await triad.run(2);
    expect(c.consensus.status().localLog?.leaderCommitIndex).toBe(2);
  });
});
