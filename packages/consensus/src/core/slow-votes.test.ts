// With syncs of 450 ms, every election timed out before its votes were on disk.
import { describe, expect, it } from 'vitest';
import { CoreHarness } from '../harness/core-harness.ts';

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

  it('drops the PreVote phase that it began while the candidate was storing its vote', () => {
    const a = new CoreHarness({ term: 2, log: [1], disk: 'manual' });
    a.campaign();
    a.deliver('b', voteRequest);
    a.deliver('b', { type: 'preVoteReply', term: 2, ...grant, asked: 3 });
    expect(a.state).toMatchObject({ role: 'follower', term: 2, votedFor: 'b' });
  });
});
