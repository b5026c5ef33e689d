import { describe, expect, it } from 'vitest';
import type { CoreHarness } from '../harness/core-harness.ts';
import {
  activeLeader,
  answerRounds,
  at1,
  grants,
  msUntilPreVote,
  preVote,
  reply,
  round,
} from '../testing/core-messages.ts';

/** The waits between the unanswered pre-votes of server `a`, without the short first one. */
function timeouts(a: CoreHarness, count: number): number[] {
  msUntilPreVote(a, 'b');
  return Array.from({ length: count }, () => msUntilPreVote(a, 'b'));
}

/** Blocks the server, which sees no tick meanwhile. */
function stall(server: CoreHarness, forMs: number): void {
  server.now += forMs;
  server.step({ kind: 'stalled', forMs });
}

describe('the election timeout', () => {
  it("is spread over the rank's third of the range", () => {
    const waits = timeouts(at1(), 30);
    const quarters = new Set(waits.map((ms) => Math.floor((4 * (ms - 500)) / (500 / 3))));
    expect(quarters).toEqual(new Set([0, 1, 2, 3]));
  });

  it('differs between servers with similar seeds', () => {
    const waits = [1, 2, 3, 4, 5, 6].flatMap((seed) => timeouts(at1({ seed }), 1));
    expect(Math.max(...waits) - Math.min(...waits)).toBeGreaterThan(50);
  });

  it('follows a change of rank', () => {
    const a = at1();
    a.step({ kind: 'rank', position: 4, positions: 5 });
    for (const ms of timeouts(a, 5)) expect(Math.floor(ms / 100)).toBe(9);
  });

  it('after a split vote counts from the last rejection', () => {
    const a = at1();
    a.campaign();
    a.deliver('b', reply('preVoteReply', 'b'));
    a.advance(400);
    for (const id of ['b', 'c']) a.deliver(id, reply('voteReply', id, { term: 2, granted: false }));
    expect(msUntilPreVote(a, 'b')).toBeGreaterThanOrEqual(100);
  });

  it('is not postponed by the pre-vote after a closed link', () => {
    const a = at1({ leader: 'c', electionTimeoutMs: 500 });
    a.advance(400);
    a.step({ kind: 'peerLost', peer: 'c' });
    expect(msUntilPreVote(a, 'b')).toBe(100);
  });
});

describe('a server that is not electable', () => {
  it('campaigns one maximum election timeout after it has forgotten a silent leader', () => {
    const a = at1({ leader: 'c' });
    a.step({ kind: 'electable', on: false });
    expect(msUntilPreVote(a, 'b')).toBe(2_001);
  });

  it('does not wait longer because terms pass without a leader', () => {
    const a = at1();
    a.step({ kind: 'electable', on: false });
    a.advance(900);
    a.deliver('c', { type: 'newerTerm', term: 2 });
    expect(msUntilPreVote(a, 'b')).toBe(100);
  });
});

describe('after a command has blocked it for 2 s', () => {
  it('a follower gives its leader as long again, plus the maximum election timeout', () => {
    const a = at1({ leader: 'c' });
    // The timer of a server that has just started is shorter.
    a.state.timeoutMs = 600;
    stall(a, 2_000);
    a.deliver('c', round());
    a.advance(2_999);
    expect(a.take('b', 'preVote')).toEqual([]);
    expect(grants(a, 'b', preVote())).toBe(false);
    expect(msUntilPreVote(a, 'b')).toBe(1);
    expect(grants(a, 'b', preVote({ lastIndex: 2 }))).toBe(true);
    expect(msUntilPreVote(a, 'b')).toBeLessThan(1_000);
  });

  it('a server without a leader votes as usual', () => {
    const a = at1();
    stall(a, 2_000);
    expect(grants(a, 'b', preVote())).toBe(true);
  });

  it('a leader gives its followers as long again, plus the maximum election timeout', () => {
    const a = activeLeader();
    a.now += 2_000;
    a.deliver('b', { type: 'roundReply', term: 2, round: 1, incarnation: 'b-1' });
    a.step({ kind: 'stalled', forMs: 2_000 });
    a.advance(2_999);
    expect(a.isLeader).toBe(true);
    a.advance(1);
    expect(a.state.stepDownReason).toBe('no-quorum');
  });

  it('a write that began afterwards gets only the usual time', () => {
    const a = activeLeader({ disk: 'manual' });
    a.now += 2_000;
    a.core.step({ kind: 'applied', index: 2 }, a.now);
    a.propose();
    a.step({ kind: 'stalled', forMs: 2_000 });
    answerRounds(a, 1_050, ['b']);
    expect(a.state.stepDownReason).toBe('disk');
  });
});

it('a command that blocks a follower for one round does not delay an election', () => {
  const a = at1({ leader: 'c', electionTimeoutMs: 500 });
  stall(a, 100);
  expect(msUntilPreVote(a, 'b')).toBe(400);
});
