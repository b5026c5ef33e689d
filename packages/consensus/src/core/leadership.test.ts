import { describe, expect, it } from 'vitest';
import { CoreHarness, type CoreHarnessOptions, harnessEntry } from '../harness/core-harness.ts';
import {
  ack,
  activeLeader,
  answerRounds,
  append,
  at1,
  grants,
  msUntilPreVote,
  preVote,
  reply,
  vote,
} from '../testing/core-messages.ts';
import type { RaftInput } from './inputs.ts';

function acknowledge(a: CoreHarness, from: string, match: number): void {
  a.deliver(from, ack(from, match, 2));
}

describe('leadership', () => {
  it('is announced only when the first entry of the term is committed and applied', () => {
    const a = new CoreHarness({ term: 2, log: [1], commit: 0, role: 'leader' });
    expect(a.core.role()).toBe('candidate');
    acknowledge(a, 'b', 1);
    expect(a.core.role()).toBe('candidate');
    acknowledge(a, 'b', 2);
    expect(a.core.role()).toBe('in-control');
    expect(a.committed.map((entry) => entry.index)).toEqual([1, 2]);
  });

  it('is not gained before everything is applied', () => {
    const a = new CoreHarness({ term: 2, log: [1], commit: 0, role: 'leader' });
    a.core.step(
      { kind: 'message', from: 'b', message: { type: 'appendReply', term: 2, match: 2, incarnation: 'b-1' } },
      0,
    );
    a.core.step({ kind: 'applied', index: 1 }, 0);
    expect(a.core.role()).toBe('candidate');
    expect(a.core.propose(Buffer.from('x'))).toBe(0);
    a.core.step({ kind: 'applied', index: 2 }, 0);
    expect(a.core.role()).toBe('in-control');
  });

  it('is given up when no quorum answered for one election timeout', () => {
    const a = activeLeader();
    answerRounds(a, 5_000, ['b']);
    expect(a.core.role()).toBe('in-control');
    a.advance(1_100);
    expect(a.core.role()).not.toBe('in-control');
    expect(a.state).toMatchObject({ role: expect.not.stringMatching('leader'), stepDownReason: 'no-quorum', term: 2 });
  });

  it('is given up if only servers outside the configuration answer (I8)', () => {
    const a = activeLeader();
    for (let ms = 0; ms < 1_200; ms += 50) {
      a.advance(50);
      a.deliver('b', { type: 'roundReply', term: 2, round: a.state.round, incarnation: 'b-2' });
    }
    expect(a.state.stepDownReason).toBe('no-quorum');
  });

  it('without a vote lasts until that configuration is committed, if a quorum of the others answers', () => {
    const members = [{ id: 'a', voter: false }, 'b', 'c'];
    const isLeaderWith = (from: readonly string[]) => {
      const a = new CoreHarness({ term: 2, log: [{ term: 1, members }], role: 'leader' });
      answerRounds(a, 1_200, from);
      return a.isLeader;
    };
    expect([isLeaderWith(['b', 'c']), isLeaderWith(['b'])]).toEqual([true, false]);
  });

  it('is kept when a late rejection names another leader', () => {
    const a = activeLeader();
    a.deliver('b', reply('preVoteReply', 'b', { term: 2, granted: false, leader: 'c' }));
    expect(a.state).toMatchObject({ role: 'leader', leader: 'a' });
  });
});

describe('a disk that hangs or fails', () => {
  it('makes the leader hand over, although it could continue heart-beating', () => {
    const a = activeLeader({ disk: 'manual' });
    a.propose('x');
    answerRounds(a, 900, ['b', 'c']);
    expect(a.state.role).toBe('leader');
    answerRounds(a, 200, ['b', 'c']);
    expect(a.state).toMatchObject({ role: 'follower', stepDownReason: 'disk' });
    expect(a.take('b', 'timeoutNow')).toMatchObject([{ term: 2 }]);
    expect(a.take('c', 'timeoutNow')).toEqual([]);
  });

  it('keeps a server from campaigning and from granting pre-votes', () => {
    const a = new CoreHarness({ term: 1, log: [1], disk: 'manual' });
    a.deliver('b', vote());
    a.advance(5_000);
    expect(a.take('b', 'preVote').length).toBeLessThanOrEqual(2);
    a.deliver('c', { type: 'preVote', term: 3, lastIndex: 9, lastTerm: 2, target: 'a-1', position: 2 });
    expect(a.take('c', 'preVoteReply')).toMatchObject([{ granted: false }]);
  });

  it.each(['full', 'failed'] as const)('%s: the leader hands over immediately and stops campaigning', (state) => {
    const a = activeLeader({ disk: 'manual' });
    a.propose('x');
    a.step({ kind: 'disk', state });
    expect(a.take('b', 'timeoutNow').length).toBe(1);
    expect(a.state.role).toBe('follower');
    a.advance(5_000);
    expect(a.take(undefined, 'preVote')).toEqual([]);
  });

  it('keeps a server from voting once a write of entries has taken longer than the maximum election timeout', () => {
    const a = at1({ disk: 'manual' });
    a.deliver('c', append({ prevIndex: 1, prevTerm: 1, entries: [harnessEntry(2, 1)] }));
    a.advance(1_000);
    expect(grants(a, 'b', preVote({ lastIndex: 3 }))).toBe(true);
    a.advance(1);
    expect(grants(a, 'b', preVote({ lastIndex: 3 }))).toBe(false);
  });

  it('failed: no further write begins', () => {
    const a = at1({ disk: 'manual' });
    a.failWrite('failed');
    a.deliver('b', vote());
    expect(a.write).toBe(null);
  });

  it('does not end the term of a leader whose disk is reported as well', () => {
    const a = activeLeader();
    a.step({ kind: 'disk', state: 'well' });
    expect(a.core.role()).toBe('in-control');
  });

  it.each([
    ['the voter with the most entries', 'c-1', 500, 'c'],
    ['no other incarnation (I8)', 'c-2', 0, 'b'],
    ['no server that has been silent for more than the minimum election timeout', 'c-1', 550, 'b'],
  ])('makes the leader hand over to %s', (_, incarnation, silentMs, successor) => {
    const a = activeLeader();
    a.propose();
    a.deliver('c', { ...ack('c', 3, 2), incarnation });
    answerRounds(a, silentMs, ['b']);
    a.takeAll();
    a.failWrite('full');
    expect(a.takeAll()).toEqual([{ to: successor, message: { type: 'timeoutNow', term: 2 } }]);
  });

  it('full: the server campaigns again once there is space', () => {
    const a = activeLeader({ disk: 'manual' });
    a.propose('x');
    a.step({ kind: 'disk', state: 'full' });
    a.advance(3_000);
    a.finishWrite();
    a.advance(2_000);
    expect(a.take('b', 'preVote').length).toBeGreaterThan(0);
  });
});

describe('a transfer', () => {
  it('brings the target up to date, then tells it to campaign', () => {
    const a = activeLeader();
    a.propose('x');
    a.step({ kind: 'transfer', to: 'c' });
    expect(a.propose('y')).toBe(0);
    acknowledge(a, 'c', 1);
    expect(a.take('c', 'timeoutNow')).toEqual([]);
    acknowledge(a, 'c', 3);
    expect(a.take('c', 'timeoutNow')).toMatchObject([{ term: 2 }]);
    expect(a.core.role()).toBe('in-control');
  });

  it('lets the target campaign immediately, despite a recent message from the leader', () => {
    const c = new CoreHarness({ id: 'c', term: 2, log: [1, 2], leader: 'a' });
    c.deliver('a', { type: 'timeoutNow', term: 2 });
    const [request] = c.take('b', 'vote');
    expect(request).toMatchObject({ term: 3, transfer: true, incarnation: 'c-1' });
    const b = new CoreHarness({ id: 'b', term: 2, log: [1, 2], leader: 'a' });
    b.deliver('c', request!);
    expect(b.take('c', 'voteReply')).toMatchObject([{ granted: true }]);
  });

  it('is aborted after one maximum election timeout, and the leader keeps leadership', () => {
    const a = activeLeader();
    a.step({ kind: 'transfer', to: 'c' });
    answerRounds(a, 900, ['b']);
    expect(a.wishes).toEqual([]);
    answerRounds(a, 200, ['b']);
    expect(a.wishes).toMatchObject([{ transferFailed: true }]);
    expect(a.core.role()).toBe('in-control');
    expect(a.propose('y')).toBe(3);
  });

  it('fails immediately to a server that is no member, or from one that is not the leader', () => {
    const a = activeLeader();
    a.step({ kind: 'transfer', to: 'x' });
    expect(a.wishes).toMatchObject([{ transferFailed: true }]);
    const b = new CoreHarness({ id: 'b', leader: 'a' });
    b.step({ kind: 'transfer', to: 'c' });
    expect(b.wishes).toMatchObject([{ transferFailed: true }]);
  });

  it('is refused by a drained server, and if it does not come from the leader', () => {
    const c = new CoreHarness({ id: 'c', term: 2, log: [1, 2], leader: 'a' });
    c.deliver('b', { type: 'timeoutNow', term: 2 });
    c.deliver('a', { type: 'timeoutNow', term: 1 });
    c.step({ kind: 'electable', on: false });
    c.deliver('a', { type: 'timeoutNow', term: 2 });
    expect(c.state).toMatchObject({ role: 'follower', term: 2 });
  });

  it('fails immediately before the leader is active, or during another transfer', () => {
    const elected = new CoreHarness({ term: 2, log: [1], role: 'leader' });
    elected.transfer('b');
    expect(elected.wishes).toMatchObject([{ transferFailed: true }]);
    const a = activeLeader();
    a.transfer('c');
    a.transfer('b');
    expect(a.wishes).toMatchObject([{ transferFailed: true }]);
    expect(a.take('b', 'timeoutNow')).toEqual([]);
  });

  it('waits until the leader has applied every proposal, so that each has a known outcome', () => {
    const a = activeLeader();
    a.propose();
    a.transfer('b');
    // The harness would apply the entry immediately.
    const sentAfter = (input: RaftInput) => {
      a.core.step(input, a.now);
      return a.core.ready().messages.map(({ message }) => message.type);
    };
    expect(sentAfter({ kind: 'message', from: 'b', message: ack('b', 3, 2) })).not.toContain('timeoutNow');
    expect(sentAfter({ kind: 'applied', index: 3 })).toEqual(['timeoutNow']);
  });

  it('fails if its target is removed meanwhile', () => {
    const a = activeLeader({ members: ['a', 'b'] });
    a.changeMembers(['a']);
    a.transfer('b');
    acknowledge(a, 'b', 3);
    a.advance(1_000);
    expect(a.take('b', 'timeoutNow')).toEqual([]);
    expect(a.wishes).toMatchObject([{ transferFailed: true }]);
  });

  it.each<[string, CoreHarnessOptions]>([
    ['a learner', { incarnation: 'a-2' }],
    ['a server whose rollback check has not passed', { isStarting: true }],
    ['a server that has given up on that leader', { role: 'preCandidate' }],
  ])('is refused by %s', (_, options) => {
    const a = at1({ leader: 'b', ...options });
    a.deliver('b', { type: 'timeoutNow', term: 1 });
    expect(a.state.term).toBe(1);
  });

  it('goes to no other incarnation (I8)', () => {
    const a = activeLeader();
    a.deliver('c', { type: 'appendReply', term: 2, match: 2, incarnation: 'c-2' });
    a.step({ kind: 'transfer', to: 'c' });
    expect(a.take('c', 'timeoutNow')).toEqual([]);
  });
});

describe('a server that may not take part (damaged, rolled back, fenced)', () => {
  it('hands over, and from then on only watches who leads', () => {
    const a = activeLeader();
    a.step({ kind: 'mute', reason: 'damaged' });
    expect(a.take('b', 'timeoutNow').length).toBe(1);
    expect(a.core.role()).toBe('learner');
    a.deliver('b', {
      type: 'vote',
      term: 3,
      lastIndex: 9,
      lastTerm: 9,
      target: 'a-1',
      transfer: true,
      incarnation: 'b-1',
    });
    expect(a.take('b', 'voteReply')).toMatchObject([{ granted: false }]);
    a.deliver('b', { type: 'round', term: 3, round: 1, commit: 0, acknowledged: [] });
    a.deliver('b', { type: 'append', term: 3, prevIndex: 2, prevTerm: 2, commit: 2, probe: true, entries: [] });
    expect(a.take('b')).toEqual([]);
    expect(a.state.leader).toBe('b');
    a.advance(5_000);
    expect(a.takeAll()).toEqual([]);
  });

  it('abandons its campaign, so that a late vote does not elect it', () => {
    const a = at1({ term: 2, role: 'candidate' });
    a.step({ kind: 'mute', reason: 'rolledBack' });
    a.deliver('b', reply('voteReply', 'b', { term: 2 }));
    expect(a.isLeader).toBe(false);
  });

  it('still knows the leader that it followed', () => {
    const a = at1({ leader: 'b' });
    a.step({ kind: 'mute', reason: 'fenced' });
    expect(a.state.leader).toBe('b');
  });

  it('waits a whole election timeout for a leader after its suspension', () => {
    const a = at1();
    a.step({ kind: 'mute', reason: 'suspended' });
    a.advance(5_000);
    a.step({ kind: 'unmute' });
    expect(msUntilPreVote(a, 'b')).toBeGreaterThanOrEqual(500);
  });

  it('drops the messages that waited for its disk', () => {
    const a = new CoreHarness({ term: 2, log: [1, 2], disk: 'manual' });
    const vote = { type: 'vote', term: 3, lastIndex: 9, lastTerm: 2, transfer: false } as const;
    a.deliver('b', { ...vote, target: 'a-1', incarnation: 'b-1' });
    a.step({ kind: 'mute', reason: 'suspended' });
    a.finishWrite();
    expect(a.take('b')).toEqual([]);
    const entry = { index: 3, term: 3, kind: 'command' as const, data: Buffer.from('x') };
    const b = new CoreHarness({ id: 'b', term: 3, log: [1, 2], disk: 'manual' });
    b.deliver('a', { type: 'append', term: 3, prevIndex: 2, prevTerm: 2, commit: 2, probe: false, entries: [entry] });
    b.takeAll();
    b.step({ kind: 'mute', reason: 'suspended' });
    b.finishWrite();
    expect(b.take('a')).toEqual([]);
  });

  it('participates again when its suspension ends, unless another reason remains', () => {
    const round = { type: 'round', term: 3, round: 1, commit: 0, acknowledged: [] } as const;
    for (const isDamaged of [false, true]) {
      const a = activeLeader();
      a.step({ kind: 'mute', reason: 'suspended' });
      if (isDamaged) a.step({ kind: 'mute', reason: 'damaged' });
      a.step({ kind: 'unmute' });
      a.deliver('b', round);
      expect(a.take('b', 'roundReply').length).toBe(isDamaged ? 0 : 1);
      a.advance(5_000);
      expect(a.take('c', 'preVote').length > 0).toBe(!isDamaged);
    }
  });
});
