// Which of several servers campaigns first after the loss of a leader.
import { describe, expect, it } from 'vitest';
import type { CoreHarness, CoreHarnessOptions } from '../harness/core-harness.ts';
import { at1, grants, msUntilPreVote, preVote, reply, round, vote } from '../testing/core-messages.ts';
import type { PreVote } from './messages.ts';

/** Server `b`, whose position by rank is 1, as a follower of `a`. */
const follower = (options: CoreHarnessOptions = {}) => at1({ id: 'b', leader: 'a', ...options });
const asking = (position: number, fields: Partial<PreVote> = {}) => preVote({ target: 'b-1', position, ...fields });

/** Closes the link to the leader, and returns the servers whose rejected pre-vote is granted after all. */
function loseLeader(b: CoreHarness): string[] {
  b.takeAll();
  b.step({ kind: 'peerLost', peer: 'a' });
  return b.takeAll().flatMap(({ to, message }) => (message.type === 'preVoteReply' && message.granted ? to : []));
}

function preCandidate(options: CoreHarnessOptions = {}): CoreHarness {
  const b = follower(options);
  loseLeader(b);
  return b;
}

describe('a pre-candidate', () => {
  it.each([
    ['a better rank that it rejects', asking(0, { lastIndex: 0, lastTerm: 0 })],
    ['an equal rank', asking(1)],
  ])('does not defer to %s', (_, request) => {
    const b = preCandidate();
    b.deliver('c', request, reply('preVoteReply', 'c'));
    expect(b.state).toMatchObject({ role: 'candidate', term: 2 });
  });

  it.each([
    ['an equal rank', asking(1)],
    ['a worse rank whose log is as long but ends in a later term', asking(2, { lastTerm: 2, term: 3 })],
  ])('has no precedence over %s', (_, request) => {
    expect(grants(preCandidate({ term: request.term - 1 }), 'c', request)).toBe(true);
  });

  it('that has deferred to a better rank has no precedence, and asks again after 20 ms', () => {
    const b = preCandidate();
    b.deliver('a', asking(0));
    expect(grants(b, 'c', asking(2))).toBe(true);
    expect(msUntilPreVote(b, 'c')).toBe(20);
  });

  it('that has voted gives the candidate an election timeout', () => {
    const b = preCandidate();
    b.deliver('c', reply('preVoteReply', 'c', { granted: false, leader: 'a' }));
    b.deliver('c', vote({ target: 'b-1', incarnation: 'c-1' }));
    expect(msUntilPreVote(b, 'c')).toBeGreaterThanOrEqual(500);
  });

  it('stops its fast retries when the leader is heard again, despite a late rejection', () => {
    const b = preCandidate({ electionTimeoutMs: 500 });
    b.deliver('a', round());
    b.deliver('c', reply('preVoteReply', 'c', { granted: false, leader: 'a' }));
    expect(msUntilPreVote(b, 'c')).toBe(500);
  });
});

describe('the crossing pre-vote of a worse rank', () => {
  it('counts as its grant after the loss of a leader', () => {
    const b = preCandidate();
    b.deliver('c', asking(2));
    expect(b.state).toMatchObject({ role: 'candidate', term: 2 });
  });

  it.each([
    ['a shorter log', 'c', { lastIndex: 0, lastTerm: 0 }],
    ['a longer log', 'c', { lastIndex: 2 }],
    ['an earlier term', 'c', { term: 1 }],
    ['a later term', 'c', { term: 3 }],
    ['another incarnation as its target', 'c', { target: 'b-2' }],
    ['a sender that is no member', 'd', {}],
  ])('does not count with %s', (_, from, fields) => {
    const b = preCandidate();
    b.deliver(from, asking(2, fields));
    expect(b.state).toMatchObject({ role: 'preCandidate', term: 1 });
  });

  it('does not count once the leader is heard again', () => {
    const b = preCandidate();
    b.deliver('a', round());
    b.deliver('c', asking(2));
    expect(b.state).toMatchObject({ role: 'follower', term: 1 });
  });

  it('counts only once, so a server that cannot win lets the worse rank go ahead', () => {
    const b = preCandidate();
    b.deliver('c', asking(2));
    msUntilPreVote(b, 'c');
    expect(grants(b, 'c', asking(2, { term: 3 }))).toBe(false);
    b.advance(500);
    expect(grants(b, 'c', asking(2, { term: 3 }))).toBe(true);
    expect(b.state.term).toBe(2);
  });

  it('is not sent by a server that has just started and still hears its leader', () => {
    const c = at1({ id: 'c' });
    c.state.timeoutMs = 300;
    c.deliver('a', round());
    expect(msUntilPreVote(c, 'b')).toBe(500);
  });
});

it('a candidate does not defer to the pre-vote of a better rank', () => {
  const b = at1({ id: 'b', term: 2, role: 'candidate' });
  b.deliver('a', asking(0, { term: 3 }));
  b.deliver('c', reply('voteReply', 'c', { term: 2 }));
  expect(b.isLeader).toBe(true);
});

describe('a pre-vote that was rejected for a live leader', () => {
  /** `b` has the worst rank of five. */
  const last = () => follower({ members: ['a', 'c', 'd', 'e', 'b'] });
  const waitWithLeader = (b: CoreHarness, forMs: number) => {
    for (const ms of [forMs / 2, forMs / 2]) {
      b.advance(ms);
      b.deliver('a', round());
    }
  };

  it.each([
    ['the better rank, if it asked first', 1, 2, 0, 'c'],
    ['the better rank, if it asked last', 2, 1, 0, 'd'],
    ['the first of equal ranks', 1, 1, 0, 'c'],
    ['the better rank, until the minimum election timeout has passed', 1, 2, 500, 'c'],
    ['the worse rank, if the better one has stopped asking', 1, 2, 502, 'd'],
  ])('is granted after its loss to %s', (_, positionOfC, positionOfD, betweenMs, winner) => {
    const b = last();
    b.deliver('c', asking(positionOfC));
    waitWithLeader(b, betweenMs);
    b.deliver('d', asking(positionOfD));
    expect(loseLeader(b)).toEqual([winner]);
  });

  it('is remembered for as long as its sender repeats it', () => {
    const b = last();
    for (let each = 0; each < 2; each += 1) {
      b.deliver('c', asking(1));
      waitWithLeader(b, 400);
    }
    expect(loseLeader(b)).toEqual(['c']);
  });

  it('is granted only once', () => {
    const b = last();
    b.deliver('c', asking(1));
    loseLeader(b);
    b.deliver('a', round());
    expect(loseLeader(b)).toEqual([]);
  });

  it.each([
    [true, []],
    [false, ['c']],
  ])('of a rank that is no better is granted only by a server that is not electable (electable: %s)', (on, granted) => {
    const b = follower();
    b.step({ kind: 'electable', on });
    b.deliver('c', asking(1));
    expect(loseLeader(b)).toEqual(granted);
  });
});
