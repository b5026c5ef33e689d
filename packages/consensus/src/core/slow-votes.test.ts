// With syncs of 450 ms, every election timed out before its votes were on disk.
import { describe, expect, it } from 'vitest';
import { CoreHarness } from '../harness/core-harness.ts';
import { at1, grants, msUntilPreVote, preVote, vote } from '../testing/core-messages.ts';

const logEnd = { lastIndex: 1, lastTerm: 1, target: 'a-1' };
const voteRequest = { type: 'vote', term: 2, ...logEnd, transfer: false, incarnation: 'b-1' } as const;
const grant = { asked: 2, granted: true, leader: null, incarnation: 'b-1' };

function preCandidate(): CoreHarness {
  const a = new CoreHarness({ term: 1, log: [1], disk: 'manual' });
  a.campaign();
  a.takeAll();
  return a;
}

/** A candidate of term 2 whose own vote is not on disk yet. */
function candidate(): CoreHarness {
  const a = preCandidate();
  a.deliver('b', { type: 'preVoteReply', term: 1, ...grant });
  return a;
}

describe('a candidate', () => {
  it.each([450, 950])("wins if its own write and the voter's take %i ms each", (syncMs) => {
    const a = candidate();
    a.advance(syncMs);
    a.finishWrite();
    a.deliver('c', { type: 'voteReply', term: 2, ...grant, granted: false, incarnation: 'c-1' });
    a.advance(syncMs);
    a.deliver('b', { type: 'voteReply', term: 2, ...grant });
    expect(a.state).toMatchObject({ role: 'leader', term: 2 });
  });

  it('grants no pre-vote for the next term while it stores its vote', () => {
    const a = candidate();
    a.deliver('b', { type: 'preVote', term: 3, ...logEnd, position: 1 });
    expect(a.take('b')).toMatchObject([{ granted: false }]);
  });

  it('that is the only server leads only once the vote of this term is on disk', () => {
    const a = at1({ members: ['a'], term: 2, role: 'leader', disk: 'manual' });
    a.step({ kind: 'mute', reason: 'suspended' });
    a.step({ kind: 'unmute' });
    a.campaign();
    // This write began in term 2, in which the server has also voted for itself.
    a.finishWrite();
    expect(a.state).toMatchObject({ role: 'candidate', term: 3 });
    a.finishWrite();
    expect(a.isLeader).toBe(true);
  });

  it('keeps waiting for a slow voter after a request of an older term', () => {
    const a = candidate();
    a.finishWrite();
    a.deliver('c', vote({ term: 1, incarnation: 'c-1' }));
    expect(msUntilPreVote(a, 'b')).toBe(1_000);
  });

  it('waits only the usual timeout for a silent server once it has a rival', () => {
    const a = candidate();
    a.finishWrite();
    a.deliver('b', voteRequest);
    a.advance(700);
    expect(a.take('b', 'preVote')).toHaveLength(1);
  });
});

describe('a voter', () => {
  it('counts its timeout from the moment at which its vote leaves', () => {
    const a = preCandidate();
    a.deliver('b', voteRequest);
    a.advance(950);
    a.finishWrite();
    a.advance(490);
    expect(a.take('b')).toMatchObject([{ type: 'voteReply', granted: true }]);
  });

  it('waits the timeout of its rank for the winner', () => {
    const a = at1();
    a.deliver('b', vote());
    const waitMs = msUntilPreVote(a, 'b');
    expect(waitMs).toBeGreaterThanOrEqual(500);
    expect(waitMs).toBeLessThan(667);
  });

  it('answers a repeated request only once the vote is on disk', () => {
    const a = at1({ disk: 'manual' });
    a.deliver('b', vote(), vote());
    expect(a.take('b')).toEqual([]);
    a.finishWrite();
    expect(a.take('b')).toMatchObject([{ granted: true }, { granted: true }]);
  });

  it('answers a vote once a later term has replaced it on disk', () => {
    const a = at1({ durable: 0, disk: 'manual' });
    a.deliver('b', vote());
    a.deliver('c', vote({ term: 3, incarnation: 'c-1' }));
    a.finishWrite();
    expect(a.takeAll()).toEqual([]);
    a.finishWrite();
    expect(a.disk.vote).toEqual({ term: 3, votedFor: 'c' });
    expect(a.take(undefined, 'voteReply')).toMatchObject([{ term: 2 }, { term: 3 }]);
  });

  it.each([
    ['its first vote of a term', { term: 2 }],
    ['a vote for the same server as in the term before', { term: 1, votedFor: 'b' }],
  ])('grants no pre-vote while it stores %s', (_, options) => {
    const a = at1({ disk: 'manual', ...options });
    a.deliver('b', vote());
    expect(grants(a, 'c', preVote({ term: 3 }))).toBe(false);
    a.finishWrite();
    expect(grants(a, 'c', preVote({ term: 3 }))).toBe(true);
  });

  it('grants a pre-vote while it stores only a term', () => {
    const a = at1({ disk: 'manual' });
    a.deliver('b', { type: 'newerTerm', term: 2 });
    expect(grants(a, 'c', preVote({ term: 3 }))).toBe(true);
  });

  it('drops the PreVote phase that it began while the candidate was storing its vote', () => {
    const a = new CoreHarness({ term: 2, log: [1], disk: 'manual' });
    a.campaign();
    a.deliver('b', voteRequest);
    a.deliver('b', { type: 'preVoteReply', term: 2, ...grant, asked: 3 });
    expect(a.state).toMatchObject({ role: 'follower', term: 2, votedFor: 'b' });
  });
});
