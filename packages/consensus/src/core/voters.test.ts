// Who gets a vote, and whose vote counts.
import { absentIncarnation } from '@lic/interfaces/internal';
import { describe, expect, it } from 'vitest';
import { harnessSnapshot } from '../harness/harness-entries.ts';
import { at1, grants, msUntilPreVote, preVote, reply, vote } from '../testing/core-messages.ts';

const withLearner = ['a', 'b', 'c', { id: 'd', voter: false }];

describe('a voter', () => {
  it('rejects a pre-vote that is meant for another incarnation (I8)', () => {
    expect(grants(at1(), 'b', preVote({ target: 'a-0' }))).toBe(false);
  });

  it('rejects a candidate of a term that already has a leader, also after that leader has gone silent', () => {
    const a = at1({ term: 2, leader: 'c', heardAt: -600 });
    a.deliver('b', vote());
    expect(a.take('b')).toMatchObject([{ granted: false, leader: null }]);
  });

  it('does not repeat its vote once the winner has been heard', () => {
    expect(grants(at1({ term: 2, votedFor: 'b', leader: 'b' }), 'b', vote())).toBe(false);
  });
});

describe('a candidate', () => {
  it('does not ask a learner, nor wait for one after a split vote', () => {
    const a = at1({ members: withLearner });
    a.campaign();
    a.deliver('b', reply('preVoteReply', 'b'));
    expect(a.take('d')).toEqual([]);
    for (const id of ['b', 'c']) a.deliver(id, reply('voteReply', id, { term: 2, granted: false }));
    expect(msUntilPreVote(a, 'b')).toBeLessThan(400);
  });

  it('does not count the grants of an earlier PreVote phase', () => {
    const a = at1({ members: ['a', 'b', 'c', 'd', 'e'] });
    a.campaign();
    a.deliver('b', reply('preVoteReply', 'b'));
    a.campaign();
    a.deliver('c', reply('preVoteReply', 'c'));
    expect(a.state.term).toBe(1);
    a.deliver('b', reply('preVoteReply', 'b'));
    expect(a.state.term).toBe(2);
  });

  it('does not count its own vote if a snapshot has made it a learner', () => {
    const a = at1();
    a.campaign();
    const meta = harnessSnapshot({ index: 9, term: 1 }, [{ id: 'a', voter: false }, 'b', 'c']);
    a.step({ kind: 'snapshotReceived', meta });
    a.deliver('b', reply('preVoteReply', 'b'), reply('voteReply', 'b', { term: 2 }));
    expect(a.isLeader).toBe(false);
  });

  it.each([
    ['of an earlier term', { term: 0, leader: 'c' }],
    ['that is this server', { leader: 'a' }],
  ])('ignores the hint at a leader %s', (_, hint) => {
    const a = at1();
    a.campaign();
    a.deliver('b', reply('preVoteReply', 'b', { granted: false, ...hint }));
    expect(a.state.leader).toBe(null);
  });
});

describe('a server without a leader', () => {
  it.each([
    ['a learner', withLearner],
    ['a server that has never joined', ['a', 'b', { id: 'c', incarnation: absentIncarnation }]],
  ])('is isolated if it reaches only %s', (_, members) => {
    const a = at1({ members });
    for (const peer of ['b', 'c']) if (members.includes(peer)) a.step({ kind: 'link', peer, up: false });
    expect(a.core.role()).toBe('isolated');
  });

  it('counts a peer again over a new link, whatever the old link showed', () => {
    const a = at1({ members: ['a', 'b'] });
    a.deliver('b', reply('preVoteReply', 'b', { granted: false, incarnation: 'b-2' }));
    a.advance(1_000);
    expect(a.core.role()).toBe('isolated');
    a.step({ kind: 'link', peer: 'b', up: true });
    expect(a.core.role()).toBe('candidate');
  });

  it('sends nothing over a link that is down', () => {
    const a = at1();
    a.step({ kind: 'link', peer: 'b', up: false });
    a.campaign();
    expect(a.takeAll()).toMatchObject([{ to: 'c' }]);
  });
});
