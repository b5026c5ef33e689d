import { absentIncarnation } from '@lic/interfaces/internal';
import { describe, expect, it } from 'vitest';
import { CoreHarness, type CoreHarnessOptions, harnessEntry } from '../harness/core-harness.ts';
import { append, reply, round } from '../testing/core-messages.ts';
import { encodeConfiguration } from '../wire/configuration.ts';
import type { Acknowledged, PreVote } from './messages.ts';

/** Server `a` as it starts on a disk that holds term 3 and entries of these terms. */
const starting = (log: readonly number[], options: CoreHarnessOptions = {}) =>
  new CoreHarness({
    stored: { vote: { term: 3, votedFor: null }, entries: log.map((term, at) => harnessEntry(at + 1, term)) },
    isStarting: true,
    ...options,
  });
const known = (term: number, index: number, entryTerm: number): Acknowledged => ({
  id: 'a',
  incarnation: 'a-1',
  term,
  index,
  entryTerm,
});
const answer = (about: Acknowledged | null) => ({ type: 'witnessAnswer' as const, term: 3, known: about });
const preVote: PreVote = { type: 'preVote', term: 9, lastIndex: 99, lastTerm: 8, target: 'a-1', position: 1 };

function wouldVote(a: CoreHarness): boolean {
  a.take('b', 'preVoteReply');
  a.deliver('b', preVote);
  const [reply] = a.take('b', 'preVoteReply');
  return reply?.type === 'preVoteReply' && reply.granted;
}

describe('the rollback check of a starting server', () => {
  it('asks both peers what they know of it, and votes once both have answered', () => {
    const a = starting([1, 3]);
    a.step({ kind: 'link', peer: 'b', up: true });
    expect(a.take('b')).toMatchObject([{ type: 'witnessQuestion', incarnation: 'a-1' }]);
    expect(wouldVote(a)).toBe(false);
    a.deliver('b', answer(null));
    expect(wouldVote(a)).toBe(false);
    a.deliver('c', answer(known(3, 2, 3)));
    expect(wouldVote(a)).toBe(true);
    expect(a.core.role()).not.toBe('learner');
  });

  it('waits at most 10 s for the second peer, and indefinitely for the first', () => {
    const a = starting([1, 3]);
    a.advance(11_000);
    expect(wouldVote(a)).toBe(false);
    expect(a.take('c', 'preVote')).toEqual([]);
    a.deliver('b', answer(null));
    expect(wouldVote(a)).toBe(true);
    const later = starting([1, 3]);
    later.deliver('b', answer(null));
    later.advance(9_900);
    expect(wouldVote(later)).toBe(false);
    later.advance(200);
    expect(wouldVote(later)).toBe(true);
  });

  it('asks again until it is answered', () => {
    const a = starting([1]);
    a.advance(2_000);
    expect(a.take('b', 'witnessQuestion').length).toBeGreaterThan(2);
    a.deliver('b', answer(null));
    a.advance(2_000);
    expect(a.take('b', 'witnessQuestion')).toEqual([]);
  });

  it('asks once per election timeout, and when the link to a peer that has not answered comes up', () => {
    const a = starting([1]);
    a.advance(0);
    a.deliver('b', answer(null));
    a.takeAll();
    a.advance(499);
    a.step({ kind: 'link', peer: 'b', up: true });
    expect(a.takeAll()).toEqual([]);
    a.advance(1);
    a.step({ kind: 'link', peer: 'c', up: true });
    expect(a.take('c', 'witnessQuestion')).toHaveLength(2);
  });

  it('wakes the server when the wait for the second peer ends, and passes then', () => {
    const a = starting([1, 3], { witnessWaitMs: 1_250 });
    a.deliver('b', answer(null));
    a.advance(1_249);
    expect([wouldVote(a), a.core.wakeAt()]).toEqual([false, 1_250]);
    a.advance(1);
    expect(wouldVote(a)).toBe(true);
  });

  it('needs the answers of two peers where there are five servers', () => {
    const a = starting([1, 3], { members: ['a', 'b', 'c', 'd', 'e'] });
    a.deliver('b', answer(null));
    a.advance(11_000);
    expect(wouldVote(a)).toBe(false);
    a.deliver('c', answer(null));
    expect(wouldVote(a)).toBe(true);
  });

  it.each([
    ['a learner', { id: 'c', voter: false }],
    ['a server that has never joined', { id: 'c', incarnation: absentIncarnation }],
  ])('does not wait for %s', (_, c) => {
    const a = new CoreHarness({ term: 3, log: [{ term: 1, members: ['a', 'b', c] }], isStarting: true });
    a.deliver('b', answer(null));
    expect(wouldVote(a)).toBe(true);
  });

  it('does not ask a peer again because a configuration repeats it, nor a voter that is added afterwards', () => {
    const a = starting([1]);
    const adopt = (index: number, members: readonly string[]) => {
      const entries = [harnessEntry(index, { term: 1, members })];
      a.deliver('b', append({ term: 3, prevIndex: index - 1, prevTerm: 1, entries }));
    };
    a.deliver('b', answer(null));
    adopt(2, ['a', 'b', 'c']);
    a.deliver('c', answer(null));
    adopt(3, ['a', 'b', 'c', 'd']);
    a.advance(1_000);
    expect(a.take(undefined, 'witnessQuestion')).toEqual([]);
  });

  it('acknowledges neither appends nor rounds before that: it may have forgotten a newer term', () => {
    const a = starting([1, 3]);
    a.deliver('b', { type: 'round', term: 3, round: 1, commit: 0, acknowledged: [] });
    a.deliver('b', { type: 'append', term: 3, prevIndex: 2, prevTerm: 3, commit: 0, probe: true, entries: [] });
    expect(a.take('b').filter(({ type }) => type !== 'witnessQuestion')).toEqual([]);
    a.deliver('b', answer(null));
    a.deliver('c', answer(null));
    expect(a.take('b', 'appendReply')).toMatchObject([{ match: 2 }]);
  });

  it("uses the disk's contents at the start, not entries that a newer leader has replaced since", () => {
    const a = starting([1, 3], { disk: 'manual' });
    const entries = [harnessEntry(2, 4)];
    a.deliver('b', { type: 'append', term: 4, prevIndex: 1, prevTerm: 1, commit: 0, probe: true, entries });
    a.deliver('b', answer(known(3, 2, 3)));
    expect(a.state.mutes.has('rolledBack')).toBe(false);
    const older = starting([1]);
    older.deliver('b', { type: 'append', term: 4, prevIndex: 1, prevTerm: 1, commit: 0, probe: true, entries });
    older.deliver('b', answer(known(3, 2, 3)));
    expect(older.state.mutes.has('rolledBack')).toBe(true);
  });

  it('uses the term of a snapshot that reached the disk before the term did', () => {
    const a = new CoreHarness({
      isStarting: true,
      stored: {
        vote: { term: 2, votedFor: null },
        entries: [],
        snapshot: { index: 28, term: 3, config: new Uint8Array() },
      },
    });
    // In term 2 it had acknowledged entries that the leader of term 3 replaced by that snapshot.
    a.deliver('b', answer(known(2, 45, 2)));
    expect(a.state.mutes.has('rolledBack')).toBe(false);
  });

  it('also checks a late answer, except for what the server has sent since starting', () => {
    const late = () => {
      const a = starting([1, 3]);
      a.deliver('b', answer(null));
      a.advance(10_100);
      const entries = [harnessEntry(3, 4)];
      a.deliver('b', { type: 'append', term: 4, prevIndex: 2, prevTerm: 3, commit: 0, probe: true, entries });
      expect(a.take('b', 'appendReply')).toMatchObject([{ match: 3 }]);
      return a;
    };
    const honest = late();
    honest.deliver('c', answer(known(4, 3, 4)));
    expect(honest.state.mutes.has('rolledBack')).toBe(false);
    for (const about of [known(4, 4, 4), known(5, 0, 0)]) {
      const older = late();
      older.deliver('c', answer(about));
      expect(older.state.mutes.has('rolledBack')).toBe(true);
    }
  });

  it('compares a late answer about the term in which it passed with what is on disk now', () => {
    const isAlarmedBy = (about: Acknowledged) => {
      const a = starting([1, 3]);
      a.deliver('b', answer(null));
      a.advance(10_000);
      a.deliver('b', append({ term: 3, prevIndex: 2, prevTerm: 3, entries: [harnessEntry(3, 3)] }));
      a.deliver('c', answer(about));
      return a.core.role() === 'learner';
    };
    expect([known(3, 3, 3), known(3, 4, 3)].map(isAlarmedBy)).toEqual([false, true]);
  });

  it('is not alarmed by a late answer about entries that a later leader has replaced', () => {
    const a = starting([1, 3, 3]);
    a.deliver('b', answer(null));
    a.advance(10_000);
    a.deliver('b', append({ term: 4, prevIndex: 1, prevTerm: 1, entries: [harnessEntry(2, 4)] }));
    a.deliver('c', answer(known(3, 3, 3)));
    expect(a.core.role()).toBe('standby');
  });

  it('is not alarmed by a late answer about an earlier term of this process', () => {
    const a = starting([1, 3]);
    a.deliver('b', answer(null));
    a.advance(10_000);
    a.deliver('b', append({ term: 4, prevIndex: 2, prevTerm: 3, entries: [harnessEntry(3, 4)] }), round({ term: 5 }));
    a.advance(1);
    a.deliver('c', answer(known(4, 3, 4)));
    expect(a.core.role()).toBe('standby');
  });

  it('is not fooled by a late answer about an earlier term after it has followed a newer leader', () => {
    const a = starting([1, 3]);
    a.deliver('b', round({ term: 4 }), answer(null));
    a.advance(10_000);
    a.deliver('c', answer(known(3, 3, 3)));
    expect(a.core.role()).toBe('learner');
  });

  it('is not alarmed by an entry within its snapshot, whose term it does not know', () => {
    const a = new CoreHarness({ term: 3, snapshot: { index: 5, term: 3 }, isStarting: true });
    a.deliver('b', answer(known(3, 2, 1)));
    a.deliver('c', answer(known(3, 5, 3)));
    expect(wouldVote(a)).toBe(true);
  });

  it('waits for nobody when it is alone', () => {
    const a = starting([1], { members: ['a'] });
    a.advance(1);
    expect(a.core.role()).toBe('in-control');
  });

  it.each([
    ['acknowledged more in the newest term', known(3, 5, 3)],
    ['acknowledged another entry in the newest term', known(3, 2, 2)],
    ['voted or acknowledged in a newer term', known(4, 0, 0)],
  ])('knows that an older copy was restored, if it %s', (_, about) => {
    const a = starting([1, 3]);
    a.deliver('b', answer(about), answer(null));
    a.deliver('c', answer(null));
    expect(a.state.mutes.has('rolledBack')).toBe(true);
    expect(a.core.role()).toBe('learner');
    expect(wouldVote(a)).toBe(false);
    a.deliver('b', { type: 'append', term: 5, prevIndex: 2, prevTerm: 3, commit: 0, probe: true, entries: [] });
    expect(a.take('b', 'appendReply')).toEqual([]);
  });

  it.each([
    ['what it has', known(3, 2, 3)],
    ['less', known(3, 1, 1)],
    ['no more the term of what it has', known(3, 2, 0)],
    ['more, but in an older term: later leaders may have taken that back', known(2, 9, 2)],
    ['something of another server', { ...known(4, 9, 4), id: 'b' }],
    ['something of another incarnation', { ...known(4, 9, 4), incarnation: 'a-0' }],
  ])('is not alarmed by a peer that knows %s', (_, about) => {
    const a = starting([1, 3]);
    a.deliver('b', answer(about));
    a.deliver('c', answer(null));
    expect(a.state.mutes.has('rolledBack')).toBe(false);
    expect(wouldVote(a)).toBe(true);
  });
});

it('counts a snapshot on disk even before the log is reset to it', () => {
  const a = starting([1, 3], { disk: 'manual' });
  a.deliver('b', { type: 'round', term: 3, round: 1, commit: 0, acknowledged: [] });
  const config = encodeConfiguration([{ id: 'a', incarnation: 'a-1', voter: true }]);
  a.step({ kind: 'snapshotReceived', meta: { index: 9, term: 3, config } });
  a.deliver('b', answer(known(3, 2, 3)));
  expect(a.state.mutes.has('rolledBack')).toBe(false);
});

describe('a peer that answers the rollback check', () => {
  const question = (incarnation: string) => ({ type: 'witnessQuestion' as const, term: 0, incarnation });

  it("knows from the leader's rounds what the other follower has acknowledged", () => {
    const b = new CoreHarness({ id: 'b' });
    const about = { id: 'c', incarnation: 'c-1', term: 2, index: 7, entryTerm: 2 };
    b.deliver('a', { type: 'round', term: 2, round: 1, commit: 0, acknowledged: [about] });
    const older = { ...about, index: 5 };
    b.deliver('a', { type: 'round', term: 2, round: 2, commit: 0, acknowledged: [older] });
    b.takeAll();
    b.deliver('c', question('c-1'), question('c-2'));
    expect(b.take('c')).toMatchObject([{ known: about }, { known: null }]);
  });

  const first = { id: 'c', incarnation: 'c-1', term: 2, index: 7, entryTerm: 2 };

  it.each([
    ['a later entry', { ...first, index: 8 }, true],
    ['a later term, even with fewer entries', { ...first, term: 3, index: 0, entryTerm: 0 }, true],
    ['another incarnation, even with fewer entries', { ...first, incarnation: 'c-2', index: 1 }, true],
    ['an earlier term, even with more entries', { ...first, term: 1, index: 9 }, false],
    ['the same entry without its term', { ...first, entryTerm: 0 }, false],
  ])('keeps the newest acknowledgement when it hears of %s', (_, second, isNewer) => {
    const b = new CoreHarness({ id: 'b' });
    b.deliver('a', round({ term: 3, acknowledged: [first] }), round({ term: 3, acknowledged: [second] }));
    b.deliver('c', question(second.incarnation));
    expect(b.take('c')).toMatchObject([{ known: isNewer ? second : first }]);
  });

  it('does not take a pre-vote or a rejection as proof of a term on disk', () => {
    const a = new CoreHarness({ term: 1, log: [1] });
    a.deliver('b', reply('preVoteReply', 'b'), reply('voteReply', 'b', { granted: false }), question('b-1'));
    expect(a.take('b')).toMatchObject([{ known: null }]);
  });

  it('as leader knows the acknowledgements directly, and also reports its own disk', () => {
    const a = new CoreHarness({ term: 2, log: [1], role: 'leader' });
    a.deliver('b', { type: 'appendReply', term: 2, match: 2, incarnation: 'b-1' });
    a.advance(100);
    const round = a.take('c', 'round').at(-1);
    expect(round).toMatchObject({
      acknowledged: [
        { id: 'a', incarnation: 'a-1', term: 2, index: 2, entryTerm: 2 },
        { id: 'b', incarnation: 'b-1', term: 2, index: 2, entryTerm: 2 },
      ],
    });
    a.takeAll();
    a.deliver('b', question('b-1'));
    expect(a.take('b')).toMatchObject([{ known: { term: 2, index: 2, entryTerm: 2 } }]);
  });

  it('does not treat an acknowledged round as an acknowledged write', () => {
    const a = new CoreHarness({ term: 2, log: [1], role: 'leader' });
    a.deliver('b', { type: 'roundReply', term: 2, round: 1, incarnation: 'b-1' });
    a.advance(100);
    expect(a.take('c', 'round').at(-1)).toMatchObject({ acknowledged: [{ id: 'a' }] });
  });

  it('remembers votes that it received or was asked for', () => {
    const a = new CoreHarness({ term: 1, log: [1] });
    const vote = { type: 'vote' as const, term: 4, lastIndex: 1, lastTerm: 1, target: 'a-1', transfer: false };
    a.deliver('b', { ...vote, incarnation: 'b-1' });
    a.deliver('c', { type: 'voteReply', term: 5, asked: 5, granted: true, leader: null, incarnation: 'c-1' });
    a.takeAll();
    a.deliver('b', question('b-1'));
    a.deliver('c', question('c-1'));
    expect(a.takeAll().map(({ message }) => message)).toMatchObject([{ known: { term: 4 } }, { known: { term: 5 } }]);
  });
});
