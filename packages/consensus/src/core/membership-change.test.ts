import type { ConfiguredMember } from '@lic/interfaces';
import { absentIncarnation } from '@lic/interfaces/internal';
import { describe, expect, it } from 'vitest';
import { CoreHarness, harnessEntry } from '../harness/core-harness.ts';
import { activeLeader, answerRounds, append } from '../testing/core-messages.ts';
import { encodeConfiguration } from '../wire/configuration.ts';

const voter = (id: string, life = 1): ConfiguredMember => ({ id, incarnation: `${id}-${life}`, voter: true });
const learner = (id: string, life = 1): ConfiguredMember => ({ ...voter(id, life), voter: false });
const formed = [voter('a'), voter('b'), voter('c')];
const readmitted = [voter('a'), voter('b'), voter('c', 2)];

function has(a: CoreHarness, from: string, match: number, incarnation = `${from}-1`): void {
  a.deliver(from, { type: 'appendReply', term: 2, match, incarnation });
}

function answers(a: CoreHarness, from: string, round = a.state.round, incarnation = `${from}-1`): void {
  a.deliver(from, { type: 'roundReply', term: 2, round, incarnation });
}

/** A leader that has had a reply from `c` under a second incarnation, and another from `b` after that. */
function withNewIncarnationOfC(): CoreHarness {
  const a = activeLeader();
  has(a, 'c', 2, 'c-2');
  a.advance(100);
  answers(a, 'b');
  return a;
}

function change(a: CoreHarness, members: readonly ConfiguredMember[]): string {
  const answer = a.core.changeMembers(members);
  a.settle();
  if (answer === 'not-in-control') return answer;
  return 'index' in answer ? `in force by ${answer.index}` : answer.refused;
}

const membersOf = (a: CoreHarness) => a.state.configurations.at(-1)!.members;

describe('a change of members', () => {
  it('is one entry, in effect as soon as it is appended, and replicated to newcomers', () => {
    const a = activeLeader();
    expect(change(a, [...formed, learner('d')])).toBe('in force by 3');
    expect(membersOf(a)).toEqual([...formed, learner('d')]);
    expect(a.take('d', 'append')).toMatchObject([{ prevIndex: 3, probe: true }]);
    expect(a.take('b', 'append')).toMatchObject([{ entries: [{ index: 3, kind: 'config' }] }]);
    expect(a.state.commit).toBe(2);
    has(a, 'd', 3);
    expect(a.state.commit).toBe(2);
    has(a, 'b', 3);
    expect(a.state.commit).toBe(3);
  });

  it('that equals the current configuration appends no entry', () => {
    const a = activeLeader();
    expect(change(a, [...formed].reverse())).toBe('in force by 0');
    expect(a.lastIndex).toBe(2);
  });

  it.each<[string, readonly ConfiguredMember[], string]>([
    ['more than one voter comes', [...formed, voter('d'), voter('e')], 'more than one voter'],
    ['one comes and another goes', [voter('a'), voter('b'), voter('d')], 'more than one voter'],
    ['two identities are swapped at once', [voter('a'), voter('b', 2), voter('c', 2)], 'more than one voter'],
    ['one is readmitted and another comes', [...readmitted, voter('d')], 'more than one voter'],
    ['one is readmitted and another goes', [voter('a'), voter('b', 2)], 'more than one voter'],
    [
      'one is replaced under its incarnation',
      [voter('a'), voter('b'), { ...voter('c'), id: 'd' }],
      'more than one voter',
    ],
    ['the leader would be no voter', [learner('a'), voter('b'), voter('c')], 'hand control over first'],
    ['the leader would have another incarnation', [voter('a', 2), voter('b'), voter('c')], 'hand control over first'],
    ['a member is listed twice', [...formed, learner('c')], 'listed twice'],
    ['a voter is repeated', [...formed, voter('c')], 'listed twice'],
    ['a voter is repeated in place of another', [voter('a'), voter('b'), voter('b')], 'listed twice'],
    ['there are too many', [...formed, ...[...'defghij'].map((id) => learner(id))], '10 members'],
    ['a voter comes that is no learner', [...formed, voter('d')], 'learner first'],
    ['a voter comes back that was not heard', readmitted, 'is not responding with incarnation c-2'],
    [
      'nobody can have the incarnation',
      [voter('a'), voter('b'), { ...voter('c'), incarnation: absentIncarnation }],
      'absent',
    ],
  ])('is refused where %s', (_, members, why) => {
    const a = activeLeader();
    expect(change(a, members)).toMatch(why);
    expect(a.lastIndex).toBe(2);
    expect(membersOf(a)).toEqual(formed);
  });

  it('may bring the number of members to the limit', () => {
    expect(change(activeLeader(), [...formed, ...[...'defghi'].map((id) => learner(id))])).toBe('in force by 3');
  });

  it('is refused unless the server is the active leader', () => {
    expect(change(new CoreHarness({ term: 2, log: [1], leader: 'b' }), formed)).toBe('not-in-control');
    expect(change(new CoreHarness({ term: 0 }), [voter('a'), voter('b')])).toBe('not-in-control');
    const elected = new CoreHarness({ term: 2, log: [1], role: 'leader' });
    expect(change(elected, [voter('a'), voter('b')])).toBe('not-in-control');
  });

  it('is refused while the previous change is uncommitted, or during a leadership transfer', () => {
    const a = activeLeader();
    change(a, [voter('a'), voter('b'), learner('c')]);
    expect(change(a, formed)).toMatch('entry 3) is not committed yet');
    has(a, 'b', 3);
    has(a, 'c', 3);
    expect(change(a, formed)).toBe('in force by 4');
    has(a, 'b', 4);
    a.transfer('b');
    expect(change(a, [voter('a'), voter('b')])).toMatch('handed to b');
  });

  it('adds no voter that is more than a round behind', () => {
    const a = activeLeader();
    change(a, [...formed, learner('d')]);
    has(a, 'b', 3);
    for (let each = 0; each < 3; each += 1) a.propose();
    has(a, 'b', 6);
    a.advance(100);
    has(a, 'd', 5);
    expect(change(a, [...formed, voter('d')])).toMatch('up to 5 of 6');
    has(a, 'd', 6);
    a.propose();
    expect(change(a, [...formed, voter('d')])).toBe('in force by 8');
  });

  it('adds no voter that has acknowledged nothing', () => {
    const a = new CoreHarness({ term: 2, log: [1], role: 'leader' });
    has(a, 'b', 2);
    change(a, [...formed, learner('d')]);
    has(a, 'b', 3);
    a.deliver('d', { type: 'appendRefused', term: 2, prevIndex: 3, hintIndex: 0, hintTerm: 0, incarnation: 'd-1' });
    expect(change(a, [...formed, voter('d')])).toMatch('up to 0 of 2');
  });

  it('adds no voter that has stopped responding', () => {
    const a = activeLeader();
    change(a, [...formed, learner('d')]);
    has(a, 'd', 3);
    for (let each = 0; each < 30; each += 1) {
      a.advance(50);
      answers(a, 'b');
      has(a, 'b', 3);
    }
    expect(change(a, [...formed, voter('d')])).toMatch('is not responding');
  });

  it('that removes a voter needs only a quorum of both configurations', () => {
    const a = activeLeader();
    expect(change(a, [voter('a'), voter('b')])).toBe('in force by 3');
    expect([...a.state.peers.keys()]).toEqual(['b']);
    has(a, 'b', 3);
    expect(a.state.commit).toBe(3);
  });

  it('that removes one of two voters is not committed by the other alone after it has stepped down', () => {
    const a = activeLeader({ members: ['a', 'b'], disk: 'manual' });
    change(a, [voter('a')]);
    a.failWrite('full');
    a.finishWrite();
    expect(a.state.commit).toBe(2);
  });

  it('that removes one of two voters needs that voter, which gets no messages afterwards', () => {
    const a = activeLeader({ members: ['a', 'b'] });
    change(a, [voter('a')]);
    answerRounds(a, 200, ['b']);
    expect(a.state.commit).toBe(2);
    a.takeAll();
    has(a, 'b', 3);
    a.advance(200);
    expect([a.state.commit, a.takeAll()]).toEqual([3, []]);
  });
});

describe('a server that lost its disk (I8)', () => {
  it('is not counted until it is readmitted', () => {
    const a = activeLeader();
    has(a, 'c', 2, 'c-2');
    a.propose();
    has(a, 'c', 3, 'c-2');
    expect(a.state.commit).toBe(2);
  });

  it('is not admitted before the other server has answered a round that began after its new incarnation was seen', () => {
    const a = activeLeader();
    a.advance(100);
    const before = a.state.round;
    has(a, 'c', 2, 'c-2');
    expect(change(a, readmitted)).toMatch('b must respond again, because c rejoined');
    answers(a, 'b', before);
    expect(change(a, readmitted)).toMatch('b must respond again');
    a.advance(100);
    answers(a, 'c', a.state.round, 'c-2');
    expect(change(a, readmitted)).toMatch('b must respond again');
    answers(a, 'b', a.state.round, 'b-2');
    expect(change(a, readmitted)).toMatch('b must respond again');
    answers(a, 'b');
    has(a, 'b', 2);
    a.advance(100);
    answers(a, 'b');
    expect(change(a, readmitted)).toBe('in force by 3');
  });

  it('is not admitted after a late message of its old incarnation, which restarts the wait', () => {
    const a = activeLeader();
    has(a, 'c', 2, 'c-2');
    a.advance(100);
    has(a, 'c', 2, 'c-1');
    has(a, 'c', 2, 'c-2');
    answers(a, 'b');
    expect(change(a, readmitted)).toMatch('b must respond again');
    a.advance(100);
    answers(a, 'b');
    expect(change(a, readmitted)).toBe('in force by 3');
  });

  it('is admitted by a change that both others have acknowledged; its own acknowledgement does not count', () => {
    const a = withNewIncarnationOfC();
    expect(change(a, readmitted)).toBe('in force by 3');
    has(a, 'c', 3, 'c-2');
    expect(a.state.commit).toBe(2);
    has(a, 'b', 3);
    expect(a.state.commit).toBe(3);
    a.propose();
    has(a, 'c', 4, 'c-2');
    expect(a.state.commit).toBe(4);
  });

  it('counts for neither rounds nor CheckQuorum before that', () => {
    const a = withNewIncarnationOfC();
    change(a, readmitted);
    const round = a.read();
    a.advance(100);
    answers(a, 'c', a.state.round, 'c-2');
    expect(a.readsThrough).toBeLessThan(round);
    for (let each = 0; each < 30; each += 1) {
      a.advance(50);
      answers(a, 'c', a.state.round, 'c-2');
    }
    expect(a.state).toMatchObject({ stepDownReason: 'no-quorum', commit: 2 });
  });

  it('needs all others where there are more than three', () => {
    const five = ['a', 'b', 'c', 'd', 'e'];
    const a = activeLeader({ members: five });
    has(a, 'd', 2);
    has(a, 'c', 2, 'c-2');
    a.advance(100);
    for (const id of ['b', 'd']) answers(a, id);
    const members = five.map((id) => voter(id, id === 'c' ? 2 : 1));
    expect(change(a, members)).toMatch('e must respond again');
    answers(a, 'e');
    has(a, 'e', 2);
    a.advance(100);
    for (const id of ['b', 'd', 'e']) answers(a, id);
    expect(change(a, members)).toBe('in force by 3');
  });

  it('that was never there is admitted like one that was emptied', () => {
    const a = activeLeader({ members: ['a', 'b', { id: 'c', incarnation: absentIncarnation }] });
    has(a, 'c', 2, absentIncarnation);
    a.propose();
    has(a, 'c', 3, absentIncarnation);
    expect(a.state.commit).toBe(2);
    has(a, 'b', 3);
    has(a, 'c', 3, 'c-2');
    a.advance(100);
    answers(a, 'b');
    expect(change(a, readmitted)).toBe('in force by 4');
  });

  it('votes under its new incarnation only for candidates that know it', () => {
    const c = new CoreHarness({ id: 'c', incarnation: 'c-2', term: 2, log: [1] });
    const vote = { type: 'vote', term: 3, lastIndex: 9, lastTerm: 2, transfer: false, incarnation: 'b-1' } as const;
    c.deliver('b', { ...vote, target: 'c-1' });
    expect(c.take('b', 'voteReply')).toMatchObject([{ granted: false }]);
    c.deliver('a', { ...vote, target: 'c-2' });
    expect(c.take('a', 'voteReply')).toMatchObject([{ granted: true, incarnation: 'c-2' }]);
  });

  it('is counted by the newest configuration alone under a new leader, without all servers acknowledging it', () => {
    const entries = [
      harnessEntry(1, 1),
      { index: 2, term: 2, kind: 'config' as const, data: encodeConfiguration(readmitted) },
    ];
    const b = new CoreHarness({ id: 'b', stored: { vote: { term: 2, votedFor: null }, entries } });
    b.advance(1_000);
    b.deliver('c', { type: 'preVoteReply', term: 2, asked: 3, granted: true, leader: null, incarnation: 'c-2' });
    b.deliver('c', { type: 'voteReply', term: 3, asked: 3, granted: true, leader: null, incarnation: 'c-2' });
    expect(b.isLeader).toBe(true);
    b.deliver('c', { type: 'appendReply', term: 3, match: 3, incarnation: 'c-2' });
    expect(b.state.commit).toBe(3);
  });
});

describe('a configuration', () => {
  it('that was appended and lost is not active any more', () => {
    const b = new CoreHarness({ id: 'b', term: 2, log: [1, { term: 2, members: ['a', 'b'] }], commit: 1 });
    expect(membersOf(b).length).toBe(2);
    b.deliver('c', {
      type: 'append',
      term: 3,
      prevIndex: 1,
      prevTerm: 1,
      commit: 1,
      probe: false,
      entries: [harnessEntry(2, 3)],
    });
    expect(membersOf(b)).toEqual(formed);
  });

  it.each([0, 1])('that is lost gives way to the one before it, with %i entries compacted', (compacted) => {
    const before = [...formed, learner('d')];
    const log = [1, { term: 1, members: before }, { term: 1, members: [...formed, voter('d')] }];
    const b = new CoreHarness({ id: 'b', term: 1, log, commit: compacted });
    b.snapshot();
    b.deliver('c', append({ term: 2, prevIndex: 2, prevTerm: 1, entries: [harnessEntry(3, 2)] }));
    expect(membersOf(b)).toEqual(before);
  });

  it('is in no snapshot that ends before its entry', () => {
    const b = new CoreHarness({ id: 'b', term: 1, log: [1, 1, { term: 1, members: ['a', 'b'] }], commit: 1 });
    b.snapshot();
    b.deliver('a', append({ prevIndex: 2, prevTerm: 1, commit: 2 }));
    expect(b.snapshot()).toBe(2);
    expect(b.disk.snapshot?.config).toEqual(encodeConfiguration(formed));
  });

  it('in which the leader is not a voter ends its term once committed', () => {
    const a = new CoreHarness({
      members: ['a', 'b'],
      term: 2,
      log: [1, { term: 1, members: [{ id: 'a', voter: false }, 'b'] }],
      role: 'leader',
    });
    has(a, 'b', 3);
    expect(a.state.commit).toBe(3);
    a.advance(100);
    expect(a.state).toMatchObject({ role: 'follower', stepDownReason: 'removed' });
    a.advance(5_000);
    expect(a.take(undefined, 'preVote')).toEqual([]);
  });

  it('from a snapshot adds its members to the rollback check', () => {
    const a = new CoreHarness({ isStarting: true });
    const config = encodeConfiguration([voter('a'), voter('b'), voter('d')]);
    a.deliver('b', { type: 'round', term: 2, round: 1, commit: 0, acknowledged: [] });
    a.step({ kind: 'snapshotReceived', meta: { index: 9, term: 2, config } });
    expect([...a.state.toAsk].sort()).toEqual(['b', 'c', 'd']);
  });

  it('that adds a peer during the rollback check makes the server ask that peer too', () => {
    const members = [voter('a'), voter('b'), voter('d')];
    const a = new CoreHarness({
      isStarting: true,
      stored: { vote: { term: 2, votedFor: null }, entries: [harnessEntry(1, 1)] },
    });
    const entry = { index: 2, term: 2, kind: 'config' as const, data: encodeConfiguration(members) };
    a.deliver('b', { type: 'append', term: 2, prevIndex: 1, prevTerm: 1, commit: 1, probe: true, entries: [entry] });
    a.deliver('b', { type: 'witnessAnswer', term: 2, known: null });
    expect(a.take('b', 'appendReply')).toEqual([]);
    a.advance(600);
    expect(a.take('d', 'witnessQuestion').length).toBeGreaterThan(0);
    a.deliver('d', { type: 'witnessAnswer', term: 2, known: null });
    expect(a.take('b', 'appendReply')).toEqual([]);
    // A removed member may know more than the current ones.
    a.deliver('c', { type: 'witnessAnswer', term: 2, known: null });
    expect(a.take('b', 'appendReply')).toMatchObject([{ match: 2 }]);
  });
});
