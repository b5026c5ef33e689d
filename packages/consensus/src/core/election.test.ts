import { describe, expect, it } from 'vitest';
import { CoreHarness, lanTiming } from '../harness/core-harness.ts';
import { at1, preVote, reply, vote } from '../testing/core-messages.ts';
import { createRaftCore } from './core.ts';
import type { RaftInput } from './inputs.ts';
import type { PreVote } from './messages.ts';

describe('a vote', () => {
  it('is answered only once it is on disk', () => {
    const a = at1({ disk: 'manual' });
    a.deliver('b', vote());
    expect(a.take('b')).toEqual([]);
    a.finishWrite();
    expect(a.take('b')).toMatchObject([{ type: 'voteReply', granted: true, term: 2, incarnation: 'a-1' }]);
  });

  it('is never answered after a write that failed', () => {
    const a = at1({ disk: 'manual' });
    a.deliver('b', vote());
    a.step({ kind: 'disk', state: 'failed' });
    a.deliver('c', vote({ term: 3 }));
    a.advance(5_000);
    expect(a.takeAll().filter(({ message }) => message.type === 'voteReply' && message.granted)).toEqual([]);
  });

  it('goes to one candidate per term', () => {
    const a = at1();
    a.deliver('b', vote());
    a.deliver('c', vote());
    expect(a.take('b')).toMatchObject([{ granted: true }]);
    expect(a.take('c')).toMatchObject([{ granted: false }]);
  });

  it('is kept when a leader steps down in the same term', () => {
    const a = at1({ term: 2, role: 'leader' });
    a.advance(2_000);
    expect(a.state.role).not.toBe('leader');
    expect(a.state.term).toBe(2);
    a.deliver('b', vote({ lastTerm: 9, lastIndex: 9 }));
    expect(a.take('b', 'voteReply')).toMatchObject([{ granted: false }]);
    expect(a.state.votedFor).toBe('a');
  });

  it.each([
    ['has an older last term', { lastIndex: 9, lastTerm: 1 }],
    ['is shorter in the same term', { lastIndex: 2, lastTerm: 2 }],
  ])('is refused to a candidate whose log %s', (_, end) => {
    const a = new CoreHarness({ term: 2, log: [1, 2, 2] });
    a.deliver('b', vote({ term: 3, ...end }));
    expect(a.take('b')).toMatchObject([{ granted: false }]);
  });

  it('of an older term is refused with the newer one', () => {
    const a = at1({ term: 5 });
    a.deliver('b', vote({ term: 4, lastTerm: 4, lastIndex: 9 }));
    expect(a.take('b')).toMatchObject([{ granted: false, term: 5, asked: 4 }]);
    expect(a.state.votedFor).toBe(null);
  });

  it('is never refused because of rank', () => {
    const a = at1();
    a.deliver('c', vote());
    expect(a.take('c')).toMatchObject([{ granted: true }]);
  });

  it('is rejected, without a term change, after a recent message from the leader, unless that leader started the election', () => {
    const a = at1({ leader: 'b' });
    a.deliver('c', vote({ term: 9 }));
    expect(a.take('c')).toMatchObject([{ granted: false, term: 1, leader: 'b' }]);
    expect(a.state.term).toBe(1);
    a.deliver('c', vote({ term: 9, transfer: true }));
    expect(a.take('c')).toMatchObject([{ granted: true, term: 9 }]);
  });

  it('is refused by a server that was emptied, and would not be counted (I8)', () => {
    const emptied = new CoreHarness({ incarnation: 'a-2' });
    emptied.deliver('b', vote({ lastIndex: 0, lastTerm: 0 }));
    expect(emptied.take('b')).toMatchObject([{ granted: false }]);
    expect(emptied.core.role()).toBe('learner');
  });

  it('from another incarnation is not counted (I8)', () => {
    const b = new CoreHarness({ id: 'b' });
    b.advance(600);
    b.deliver('a', reply('preVoteReply', 'a', { term: 0, asked: 1, incarnation: 'a-2' }));
    expect(b.state.role).toBe('preCandidate');
    b.deliver('a', reply('preVoteReply', 'a', { term: 0, asked: 1 }));
    expect(b.state.role).toBe('candidate');
    b.deliver('a', reply('voteReply', 'a', { asked: 1, incarnation: 'a-2' }));
    b.deliver('x', reply('voteReply', 'x', { asked: 1 }));
    expect(b.state.role).toBe('candidate');
    b.deliver('a', reply('voteReply', 'a', { asked: 1 }));
    expect(b.state.role).toBe('leader');
  });

  it('for another term is not counted', () => {
    const a = at1();
    a.advance(600);
    a.deliver('b', reply('preVoteReply', 'b'));
    expect(a.state).toMatchObject({ role: 'candidate', term: 2 });
    a.deliver('b', reply('voteReply', 'b', { asked: 1 }));
    expect(a.state.role).toBe('candidate');
  });
});

describe('a candidate', () => {
  it('asks for votes, and counts its own, only when the disk has its vote', () => {
    const a = at1({ disk: 'manual' });
    a.advance(600);
    a.deliver('b', reply('preVoteReply', 'b'));
    expect(a.take('b', 'vote')).toEqual([]);
    expect(a.state.votes.size).toBe(0);
    a.finishWrite();
    expect(a.take('b', 'vote')).toMatchObject([{ term: 2, lastIndex: 1, lastTerm: 1, target: 'b-1' }]);
    expect(a.state.votes.size).toBe(1);
  });

  it('raises no term during its pre-vote', () => {
    const a = at1();
    a.advance(20_000);
    expect(a.state.term).toBe(1);
    expect(a.take('b', 'preVote').length).toBeGreaterThan(10);
  });

  it('retries soon after a vote that was split, the better rank first', () => {
    const waits = ['a', 'b', 'c'].map((id) => {
      const core = at1({ id });
      core.advance(600);
      const others = ['a', 'b', 'c'].filter((each) => each !== id);
      core.deliver(others[0]!, reply('preVoteReply', others[0]!));
      expect(core.state.role).toBe('candidate');
      for (const other of others) core.deliver(other, reply('voteReply', other, { term: 2, granted: false }));
      return core.core.wakeAt() - core.now;
    });
    expect(waits[0]).toBeLessThan(waits[1]!);
    expect(waits[1]).toBeLessThan(waits[2]!);
    expect(waits[2]).toBeLessThanOrEqual(400);
  });

  it('retries soon after a vote that was split while the third server is down', () => {
    const b = at1({ id: 'b', leader: 'a' });
    b.step({ kind: 'link', peer: 'a', up: false });
    b.step({ kind: 'peerLost', peer: 'a' });
    b.deliver('c', reply('preVoteReply', 'c'));
    b.deliver('c', reply('voteReply', 'c', { term: 2, granted: false }));
    expect(b.state).toMatchObject({ role: 'follower', term: 2 });
    expect(b.core.wakeAt() - b.now).toBeLessThanOrEqual(400);
  });

  it('waits for the third server while its link is up', () => {
    const b = at1({ id: 'b', leader: 'a' });
    b.step({ kind: 'peerLost', peer: 'a' });
    b.deliver('c', reply('preVoteReply', 'c'));
    b.deliver('c', reply('voteReply', 'c', { term: 2, granted: false }));
    b.deliver('a', reply('voteReply', 'a', { term: 2 }));
    expect(b.state).toMatchObject({ role: 'leader', term: 2 });
  });

  it('follows whoever leads its term', () => {
    const a = at1();
    a.advance(600);
    a.deliver('b', reply('preVoteReply', 'b'));
    a.deliver('c', { type: 'round', term: 2, round: 1, commit: 0, acknowledged: [] });
    expect(a.state).toMatchObject({ role: 'follower', leader: 'c', term: 2 });
  });
});

describe('a pre-vote', () => {
  it('is granted without a recent message from a leader, and resets no timer', () => {
    const a = at1();
    const due = a.core.wakeAt();
    a.deliver('b', preVote());
    expect(a.take('b')).toMatchObject([{ type: 'preVoteReply', granted: true, asked: 2, term: 1 }]);
    expect(a.core.wakeAt()).toBe(due);
    expect(a.state.votedFor).toBe(null);
  });

  it('is rejected with the name of the current leader, and resets no timer', () => {
    const a = at1({ leader: 'b' });
    a.advance(100);
    const due = a.core.wakeAt();
    a.deliver('c', preVote());
    expect(a.take('c')).toMatchObject([{ granted: false, leader: 'b' }]);
    expect(a.core.wakeAt()).toBe(due);
  });

  it("is granted again one minimum election timeout after the leader's last message", () => {
    const c = at1({ id: 'c', leader: 'a' });
    c.advance(499);
    c.deliver('b', preVote({ target: 'c-1' }));
    expect(c.take('b', 'preVoteReply')).toMatchObject([{ granted: false }]);
    c.advance(1);
    expect(c.take('b', 'preVoteReply')).toMatchObject([{ granted: true }]);
  });

  it('is not rejected for a leader that is known only indirectly, despite a recent message from its predecessor', () => {
    const c = at1({ id: 'c', leader: 'a' });
    c.deliver('b', reply('preVoteReply', 'b', { term: 2, granted: false, leader: 'b' }));
    expect(c.state).toMatchObject({ term: 2, leader: 'b' });
    c.deliver('a', preVote({ term: 3, target: 'c-1' }));
    expect(c.take('a', 'preVoteReply')).toMatchObject([{ granted: true, leader: null }]);
  });

  it('lets the better rank go first where two ask at the same instant', () => {
    const c = at1({ id: 'c', leader: 'a' });
    c.step({ kind: 'peerLost', peer: 'a' });
    expect(c.state.role).toBe('preCandidate');
    c.deliver('b', preVote({ target: 'c-1', position: 1 }));
    expect(c.take('b', 'preVoteReply')).toMatchObject([{ granted: true }]);
    c.deliver('b', reply('preVoteReply', 'b'));
    expect(c.state).toMatchObject({ role: 'follower', term: 1 });
    const b = at1({ id: 'b', leader: 'a' });
    b.step({ kind: 'peerLost', peer: 'a' });
    b.deliver('c', preVote({ target: 'b-1', position: 2 }));
    expect(b.state.role).toBe('candidate');
  });
});

describe('a pre-candidate', () => {
  const preCandidate = () => {
    const b = at1({ id: 'b', leader: 'a' });
    b.step({ kind: 'peerLost', peer: 'a' });
    b.takeAll();
    return b;
  };
  /** Its timer has expired, and it has not lost a leader, so it counts no crossing pre-vote. */
  const timedOut = () => {
    const b = at1({ id: 'b', electionTimeoutMs: 500 });
    b.advance(500);
    b.takeAll();
    return b;
  };
  const grants = (b: CoreHarness, fields: Partial<PreVote> = {}) => {
    b.deliver('c', preVote({ target: 'b-1', position: 2, ...fields }));
    return b.take('c', 'preVoteReply').map((message) => 'granted' in message && message.granted);
  };

  it('rejects a worse rank with the same log, and asks that server for its own pre-vote', () => {
    const b = timedOut();
    b.deliver('c', preVote({ target: 'b-1', position: 2 }));
    expect(b.takeAll()).toMatchObject([
      { to: 'c', message: { type: 'preVoteReply', granted: false, leader: null } },
      { to: 'c', message: { type: 'preVote', term: 2, target: 'c-1' } },
    ]);
  });

  it('grants a worse rank with a longer log', () => {
    expect(grants(preCandidate(), { lastIndex: 2 })).toEqual([true]);
  });

  it('grants a worse rank in a later term, which would reject its own request', () => {
    expect(grants(preCandidate(), { term: 3 })).toEqual([true]);
  });

  it('grants a worse rank once it is not electable itself', () => {
    const b = preCandidate();
    b.step({ kind: 'electable', on: false });
    expect(grants(b)).toEqual([true]);
  });

  it('grants a worse rank after one election timeout, however often it has asked since', () => {
    const b = timedOut();
    b.advance(499);
    expect(grants(b)).toEqual([false]);
    for (const ms of [1, 700, 5_000]) {
      b.advance(ms);
      expect(grants(b)).toEqual([true]);
    }
  });

  it('has precedence again after the next leader is lost', () => {
    const b = preCandidate();
    b.advance(5_000);
    b.deliver('a', { type: 'round', term: 1, round: 9, commit: 0, acknowledged: [] });
    b.step({ kind: 'peerLost', peer: 'a' });
    expect(grants(b)).toEqual([false]);
  });

  it('grants the real vote of a worse rank', () => {
    const b = preCandidate();
    b.deliver('c', vote({ target: 'b-1', incarnation: 'c-1' }));
    expect(b.take('c')).toMatchObject([{ type: 'voteReply', granted: true }]);
  });
});

describe('a follower whose link to the leader closed', () => {
  it('requests pre-votes immediately, then every 20 ms while refused, for one maximum election timeout', () => {
    const c = at1({ id: 'c', leader: 'a' });
    c.step({ kind: 'peerLost', peer: 'a' });
    let asked = 0;
    for (let ms = 0; ms < 1_200; ms += 5) {
      for (const message of c.take('b', 'preVote')) {
        asked += 1;
        expect(message.term).toBe(2);
        c.deliver('b', reply('preVoteReply', 'b', { granted: false, leader: 'a' }));
      }
      c.advance(5);
    }
    expect(asked).toBeGreaterThanOrEqual(49);
    // After the maximum election timeout only the ordinary election timer asks.
    expect(asked).toBeLessThanOrEqual(53);
    expect(c.state.term).toBe(1);
  });

  it('stays a follower and keeps its leader hint when the other follower names the leader', () => {
    const c = at1({ id: 'c', leader: 'a' });
    c.step({ kind: 'peerLost', peer: 'a' });
    expect(c.core.role()).toBe('candidate');
    c.deliver('b', reply('preVoteReply', 'b', { granted: false, leader: 'a' }));
    expect(c.core.role()).toBe('standby');
    expect(c.state.leader).toBe('a');
  });

  it('does not count a hint as a message from the leader, so two followers cannot keep a dead leader alive', () => {
    const c = at1({ id: 'c', leader: 'a' });
    c.step({ kind: 'peerLost', peer: 'a' });
    c.deliver('b', reply('preVoteReply', 'b', { granted: false, leader: 'a' }));
    c.deliver('b', preVote({ target: 'c-1' }));
    expect(c.take('b', 'preVoteReply')).toMatchObject([{ granted: true }]);
  });

  it('wins immediately where both links are seen to close', () => {
    const b = at1({ id: 'b', leader: 'a' });
    b.step({ kind: 'peerLost', peer: 'a' });
    b.deliver('c', reply('preVoteReply', 'c'));
    b.deliver('c', reply('voteReply', 'c', { term: 2 }));
    expect(b.state).toMatchObject({ role: 'leader', term: 2 });
  });

  it('lets the better rank win although that server saw the link close first, and was rejected', () => {
    const b = at1({ id: 'b', leader: 'a' });
    const c = at1({ id: 'c', leader: 'a' });
    const bring = (from: CoreHarness, to: CoreHarness) => to.deliver(from.id, ...from.take(to.id));
    b.step({ kind: 'peerLost', peer: 'a' });
    bring(b, c);
    bring(c, b);
    expect(b.core.role()).toBe('standby');
    for (const each of [b, c]) each.advance(8);
    c.step({ kind: 'peerLost', peer: 'a' });
    bring(c, b);
    bring(b, c);
    bring(c, b);
    expect([b.state.role, b.state.term, c.state.role]).toEqual(['leader', 2, 'follower']);
  });

  it('grants the pre-vote that it has rejected a long round trip ago', () => {
    const c = at1({ id: 'c', leader: 'a' });
    c.deliver('b', preVote({ target: 'c-1', position: 1 }));
    c.advance(200);
    c.step({ kind: 'peerLost', peer: 'a' });
    expect(c.take('b')).toMatchObject([{ granted: false, leader: 'a' }, { granted: true }]);
  });

  it('that deferred to a better rank campaigns 20 ms later if that server is gone', () => {
    const c = at1({ id: 'c', leader: 'a' });
    c.deliver('b', preVote({ target: 'c-1', position: 1 }));
    c.step({ kind: 'peerLost', peer: 'a' });
    expect(c.take('b')).toMatchObject([{ granted: false, leader: 'a' }, { granted: true }]);
    c.advance(20);
    expect(c.take('b', 'preVote').length).toBe(1);
  });

  it('grants the rejected pre-vote of a worse rank with a longer log, since it could not win itself', () => {
    const b = at1({ id: 'b', leader: 'a' });
    b.deliver('c', preVote({ target: 'b-1', position: 2, lastIndex: 2 }));
    b.step({ kind: 'peerLost', peer: 'a' });
    expect(b.take('c')).toMatchObject([{ granted: false, leader: 'a' }, { granted: true }]);
  });

  it.each([
    ['asked too long ago', { lastIndex: 5, lastTerm: 1 }, 501],
    ['has less of the log', { lastIndex: 0, lastTerm: 0 }, 1],
    ['is of a worse rank', { position: 2 }, 1],
  ])('campaigns itself immediately if the other %s', (_, fields, afterMs) => {
    const b = at1({ id: 'b', leader: 'a' });
    b.deliver('c', preVote({ target: 'b-1', position: 0, ...fields }));
    b.advance(afterMs / 2);
    b.deliver('a', { type: 'round', term: 1, round: 1, commit: 0, acknowledged: [] });
    b.advance(afterMs / 2);
    b.takeAll();
    b.step({ kind: 'peerLost', peer: 'a' });
    expect(b.take('c')).toMatchObject(
      'lastIndex' in fields && fields.lastIndex === 0
        ? [{ granted: false }, { type: 'preVote' }]
        : [{ type: 'preVote' }],
    );
  });

  it('does nothing when the link to another follower closes', () => {
    const c = at1({ id: 'c', leader: 'a' });
    c.step({ kind: 'peerLost', peer: 'b' });
    expect(c.takeAll()).toEqual([]);
    expect(c.core.role()).toBe('standby');
  });
});

describe('rank and eligibility', () => {
  it.each(['b', 'c'])('follower %s waits only the minimum election timeout for a silent leader', (id) => {
    const follower = at1({ id, leader: 'a' });
    // The timer of a server that has just started is shorter.
    follower.state.timeoutMs = lanTiming.electionTimeoutMaxMs;
    follower.advance(499);
    expect(follower.takeAll()).toEqual([]);
    follower.advance(1);
    expect(follower.take('a')).toMatchObject([{ type: 'preVote' }]);
    // The other follower may still hear the leader, so this one keeps relaying its clients.
    expect(follower.state.leader).toBe('a');
  });

  it('the better rank waits less, always within the bounds', () => {
    for (let seed = 0; seed < 50; seed += 1) {
      const waits = ['a', 'b', 'c'].map((id) => {
        const core = at1({ id, seed });
        core.deliver(id === 'a' ? 'b' : 'a', { type: 'round', term: 5, round: 1, commit: 0, acknowledged: [] });
        core.advance(3_000);
        return core.state.timeoutMs;
      });
      expect(waits[0]).toBeGreaterThanOrEqual(500);
      expect(waits[0]).toBeLessThan(waits[1]!);
      expect(waits[1]).toBeLessThan(waits[2]!);
      expect(waits[2]).toBeLessThanOrEqual(1_000);
    }
  });

  it('a drained server votes, but campaigns only after one maximum timeout without a leader', () => {
    const a = at1();
    a.step({ kind: 'electable', on: false });
    a.advance(990);
    expect(a.take('b', 'preVote')).toEqual([]);
    a.deliver('b', preVote());
    expect(a.take('b')).toMatchObject([{ granted: true }]);
    a.advance(1_000);
    expect(a.take('b', 'preVote').length).toBeGreaterThan(0);
  });

  it('a learner receives the log but never campaigns', () => {
    const a = new CoreHarness({ incarnation: 'a-2' });
    a.advance(10_000);
    expect(a.takeAll()).toEqual([]);
    a.deliver('b', { type: 'append', term: 1, prevIndex: 0, prevTerm: 0, commit: 0, probe: true, entries: [] });
    expect(a.take('b')).toMatchObject([{ type: 'appendReply', incarnation: 'a-2' }]);
  });

  it('one server alone is a quorum', () => {
    const a = new CoreHarness({ members: ['a'] });
    a.advance(400);
    expect(a.core.role()).toBe('in-control');
  });

  it('a server that reaches no majority says so', () => {
    const a = at1();
    expect(a.core.role()).toBe('candidate');
    a.step({ kind: 'link', peer: 'b', up: false });
    a.step({ kind: 'link', peer: 'c', up: false });
    expect(a.core.role()).toBe('isolated');
    a.step({ kind: 'link', peer: 'c', up: true });
    expect(a.core.role()).toBe('candidate');
    // A link that is up but answers nothing reaches nobody either.
    a.advance(3_000);
    expect(a.core.role()).toBe('isolated');
    a.deliver('c', reply('preVoteReply', 'c', { granted: false }));
    expect(a.core.role()).toBe('candidate');
    // Nor does a link whose reply comes from an incarnation that is not configured.
    a.deliver('c', reply('preVoteReply', 'c', { granted: false, incarnation: 'c-2' }));
    expect(a.core.role()).toBe('isolated');
  });
});

it('a write does not count as stalled for the time in which a command has blocked the leader', () => {
  const a = new CoreHarness({ term: 2, log: [1], role: 'leader', disk: 'manual' });
  a.core.propose(Uint8Array.of(1));
  a.step({ kind: 'tick' });
  const roleAfter = (input: RaftInput, ms: number): string => {
    a.core.step(input, a.now + ms);
    return a.state.role;
  };
  roleAfter({ kind: 'stalled', forMs: 2_000 }, 2_000);
  expect([roleAfter({ kind: 'tick' }, 2_900), roleAfter({ kind: 'tick' }, 3_100)]).toEqual(['leader', 'follower']);
});

it('the state is plain data: a copy behaves identically', () => {
  const a = at1();
  a.advance(600);
  a.deliver('b', reply('preVoteReply', 'b'));
  const copy = createRaftCore(
    { self: { id: 'a', incarnation: 'a-1' }, timing: lanTiming, witnessWaitMs: 0 },
    structuredClone(a.state),
  );
  for (const core of [a.core, copy]) {
    core.step({ kind: 'message', from: 'b', message: reply('voteReply', 'b', { term: 2 }) }, a.now);
    core.step({ kind: 'tick' }, a.now + 250);
  }
  expect(copy.ready()).toEqual(a.core.ready());
  expect(copy.state).toEqual(structuredClone(a.state));
  expect(copy.state.role).toBe('leader');
});
