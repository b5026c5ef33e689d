// The inputs by which the history guard protects committed entries from disks that were restored from older copies.
import { describe, expect, it } from 'vitest';
import { CoreHarness, harnessEntry } from '../harness/core-harness.ts';
import { activeLeader, append, at1, grants, preVote, reply, round, vote } from '../testing/core-messages.ts';
import { configuration } from './membership.ts';

const forever = Number.POSITIVE_INFINITY;

function setFloor(server: CoreHarness, lastIndex: number, lastTerm: number, until = forever): CoreHarness {
  server.step({ kind: 'floors', floors: [{ lastIndex, lastTerm, until }] });
  return server;
}

describe('an election floor', () => {
  it.each([preVote, vote])('denies every request of a log below it (%#)', (request) => {
    const isGranted = (lastIndex: number) => grants(setFloor(at1(), 3, 1), 'b', request({ lastIndex }));
    expect([2, 3].map(isGranted)).toEqual([false, true]);
  });

  it('ends after its time', () => {
    const a = setFloor(at1(), 3, 1, 50);
    a.advance(50);
    expect(grants(a, 'b', preVote())).toBe(false);
    a.advance(1);
    expect(grants(a, 'b', preVote())).toBe(true);
  });

  it.each([
    ['preCandidate', 1, reply('preVoteReply', 'b')],
    ['candidate', 2, reply('voteReply', 'b', { term: 2 })],
  ] as const)('stops a %s below it, although a quorum has agreed', (role, term, granted) => {
    const a = setFloor(at1({ role, term }), 2, 1);
    a.deliver('b', granted);
    expect(a.state).toMatchObject({ role, term });
  });

  it.each([
    ['deposes a leader that lacks a committed entry', 3, forever, false],
    ['keeps a leader that has the committed entry', 2, forever, true],
    ['keeps a leader that only lacks an entry that may be uncommitted', 3, 1_000, true],
  ])('%s', (_, lastIndex, until, staysLeader) => {
    expect(setFloor(activeLeader(), lastIndex, 2, until).isLeader).toBe(staysLeader);
  });

  it('lets a follower below it keep its leader', () => {
    expect(setFloor(at1({ leader: 'b' }), 3, 1).core.role()).toBe('standby');
  });
});

describe('discarding entries', () => {
  /** A follower of `b` that has acknowledged three entries, and then discards the last two. */
  function discarded(): CoreHarness {
    const a = at1({ disk: 'manual' });
    const entries = [harnessEntry(2, { term: 1, members: ['a', 'b'] }), harnessEntry(3, 1)];
    a.deliver('b', append({ prevIndex: 1, prevTerm: 1, entries }));
    a.finishWrite();
    a.takeAll();
    a.step({ kind: 'truncate', index: 2 });
    return a;
  }

  it('restores the configuration before them, and keeps the leader', () => {
    const a = discarded();
    expect(configuration(a.state).members).toHaveLength(3);
    expect(a.core.role()).toBe('standby');
  });

  it("keeps the leader's commit index from covering them", () => {
    const a = discarded();
    a.deliver('b', round({ commit: 3 }));
    expect(a.commands).toEqual(['1.1']);
  });

  it('makes room for others of the same term, each acknowledged once it is on disk', () => {
    const a = discarded();
    for (const index of [2, 3]) {
      const entries = [harnessEntry(index, { term: 1, data: 'other' })];
      a.deliver('b', append({ prevIndex: index - 1, prevTerm: 1, commit: index, entries }));
    }
    expect(a.take('b')).toEqual([]);
    for (const match of [2, 3]) {
      a.finishWrite();
      expect(a.take('b')).toMatchObject([{ type: 'appendReply', match }]);
    }
    expect(a.commands).toEqual(['1.1', 'other', 'other']);
  });

  it('ends a campaign that was based on them', () => {
    const a = new CoreHarness({ term: 2, log: [1, 1], role: 'candidate' });
    a.step({ kind: 'truncate', index: 2 });
    a.deliver('b', reply('voteReply', 'b', { term: 2 }));
    expect(a.isLeader).toBe(false);
  });
});
