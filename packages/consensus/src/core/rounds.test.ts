import { describe, expect, it } from 'vitest';
import { CoreHarness } from '../harness/core-harness.ts';
import { activeLeader, append, reply } from '../testing/core-messages.ts';
import type { RoundReply } from './messages.ts';

const ack = (round: number, fields: Partial<RoundReply> = {}): RoundReply => ({
  type: 'roundReply',
  term: 2,
  round,
  incarnation: 'b-1',
  ...fields,
});

describe('a read barrier', () => {
  it('is confirmed by a quorum that acknowledged a round begun after the request', () => {
    const a = activeLeader();
    const round = a.read();
    expect(round).toBe(2);
    a.advance(100);
    expect(a.take('b', 'round')).toMatchObject([{ round: 2 }]);
    expect(a.state.readsThrough).toBe(0);
    a.deliver('b', ack(2));
    expect(a.state.readsThrough).toBe(2);
  });

  it('is not confirmed by a round that had begun before the request', () => {
    const a = activeLeader();
    a.read();
    a.deliver('b', ack(1));
    a.deliver('c', ack(1, { incarnation: 'c-1' }));
    expect(a.state.readsThrough).toBe(0);
  });

  it('is not confirmed by an acknowledgement of another term', () => {
    const a = activeLeader();
    a.read();
    a.advance(100);
    a.deliver('b', ack(2, { term: 1 }));
    expect(a.state.readsThrough).toBe(0);
  });

  it('is not confirmed by another incarnation, nor by a non-member', () => {
    const a = activeLeader();
    a.read();
    a.advance(100);
    a.deliver('c', ack(2, { incarnation: 'c-2' }));
    a.deliver('x', ack(2, { incarnation: 'x-1' }));
    expect(a.state.readsThrough).toBe(0);
  });

  it("is not confirmed by another incarnation's acknowledgement after a late message of the configured one", () => {
    const a = activeLeader();
    a.read();
    a.advance(100);
    a.deliver('b', ack(2, { incarnation: 'b-2' }), ack(1));
    expect(a.readsThrough).toBe(0);
  });

  it('stays acknowledged when the reply to an earlier round arrives late', () => {
    const a = activeLeader({ members: ['a', 'b', 'c', 'd'] });
    a.deliver('c', { type: 'appendReply', term: 2, match: 2, incarnation: 'c-1' });
    const round = a.read();
    a.advance(100);
    a.deliver('b', ack(2), ack(1));
    a.deliver('c', ack(2, { incarnation: 'c-1' }));
    expect(a.readsThrough).toBe(round);
  });

  it('of a leader that was elected again needs a round of the new term', () => {
    const a = activeLeader();
    a.advance(300);
    a.read();
    a.advance(100);
    a.deliver('b', ack(5));
    expect(a.readsThrough).toBe(5);
    a.read();

    a.deliver('b', { type: 'newerTerm', term: 3 });
    a.campaign();
    a.deliver('b', reply('preVoteReply', 'b', { term: 3, asked: 4 }));
    a.takeAll();
    a.deliver('b', reply('voteReply', 'b', { term: 4, asked: 4 }));
    expect(a.take('b', 'round')).toMatchObject([{ term: 4, round: 1 }]);
    a.deliver('b', { type: 'appendReply', term: 4, match: 3, incarnation: 'b-1' });
    const round = a.read();
    a.advance(100);
    expect(a.readsThrough).toBeLessThan(round);
    a.deliver('b', ack(round, { term: 4 }));
    expect(a.readsThrough).toBe(round);
  });

  it('is not confirmed by an acknowledgement of a round that never began', () => {
    const a = activeLeader();
    a.read();
    a.deliver('b', ack(7));
    a.advance(100);
    expect(a.state.readsThrough).toBe(0);
  });

  it('is not confirmed by an append that is acknowledged later', () => {
    const a = activeLeader();
    a.propose('x');
    a.read();
    a.deliver('b', { type: 'appendReply', term: 2, match: 3, incarnation: 'b-1' });
    expect(a.state.commit).toBe(3);
    expect(a.state.readsThrough).toBe(0);
  });

  it('waits until what was committed at the request is applied', () => {
    const a = activeLeader();
    // Committed, but this harness would apply it immediately: look at the core alone.
    a.core.propose(Buffer.from('x'));
    a.core.step(
      { kind: 'message', from: 'b', message: { type: 'appendReply', term: 2, match: 2, incarnation: 'b-1' } },
      a.now,
    );
    a.core.ready();
    a.core.step({ kind: 'stored', id: a.state.write!.id }, a.now);
    a.core.step(
      { kind: 'message', from: 'b', message: { type: 'appendReply', term: 2, match: 3, incarnation: 'b-1' } },
      a.now,
    );
    expect(a.state.commit).toBe(3);
    const round = a.core.read(a.now);
    a.core.ready();
    a.core.step({ kind: 'tick' }, a.now + 100);
    a.core.step({ kind: 'message', from: 'b', message: ack(round) }, a.now + 100);
    expect(a.core.ready().readsThrough).toBe(0);
    a.core.step({ kind: 'applied', index: 3 }, a.now + 100);
    expect(a.core.ready().readsThrough).toBe(round);
  });

  it('that shares its round with an earlier one waits for what was committed in between', () => {
    const a = activeLeader();
    a.propose('x');
    a.read();
    // The harness would apply the entry immediately.
    const { core } = a;
    core.step(
      { kind: 'message', from: 'b', message: { type: 'appendReply', term: 2, match: 3, incarnation: 'b-1' } },
      0,
    );
    const round = core.read(0);
    core.step({ kind: 'tick' }, 100);
    core.step({ kind: 'message', from: 'b', message: ack(round) }, 100);
    expect(core.ready().readsThrough).toBe(0);
    core.step({ kind: 'applied', index: 3 }, 100);
    expect(core.ready().readsThrough).toBe(round);
  });

  it('is refused until an entry of the own term is committed', () => {
    const a = new CoreHarness({ term: 2, log: [1], commit: 1, role: 'leader' });
    expect(a.read()).toBe(0);
  });

  it('is refused by every server but the leader', () => {
    expect(new CoreHarness({ term: 2, leader: 'b' }).read()).toBe(0);
    expect(new CoreHarness({ term: 0 }).read()).toBe(0);
  });

  it('starts a round immediately if the last is old enough, and shares it among all barriers', () => {
    const a = activeLeader();
    a.now += 150;
    const rounds = [a.read(), a.read()];
    expect(rounds).toEqual([2, 3]);
    expect(a.take('b', 'round')).toMatchObject([{ round: 2 }]);
    const more = [a.read(), a.read()];
    expect(more).toEqual([3, 3]);
    a.advance(99);
    expect(a.take('b', 'round')).toEqual([]);
    a.advance(1);
    expect(a.take('b', 'round')).toMatchObject([{ round: 3 }]);
    a.deliver('b', ack(3));
    expect(a.state.readsThrough).toBe(3);
  });

  it('needs no peer if one server is the quorum', () => {
    const a = new CoreHarness({ members: ['a'] });
    a.advance(400);
    const round = a.read();
    expect(a.state.readsThrough).toBe(round);
  });
});

describe('rounds', () => {
  it('go out at least every roundMs', () => {
    const a = activeLeader();
    for (let each = 0; each < 10; each += 1) {
      a.advance(100);
      a.deliver('b', ack(a.state.round));
    }
    expect(a.take('c', 'round').length).toBe(10);
  });

  it('of an older term are not acknowledged, and commit nothing', () => {
    const b = new CoreHarness({ id: 'b', term: 3, log: [1] });
    b.deliver('c', append({ term: 3, prevIndex: 1, prevTerm: 1 }));
    b.deliver('a', { type: 'round', term: 2, round: 7, commit: 1, acknowledged: [] });
    expect(b.take('a')).toEqual([{ type: 'newerTerm', term: 3 }]);
    expect(b.committed).toEqual([]);
  });

  it('of a single server are not repeated while a read waits for an entry to be applied', () => {
    const a = activeLeader({ members: ['a'], disk: 'manual' });
    a.propose('x');
    // The harness would apply the entry immediately.
    a.core.step({ kind: 'stored', id: a.write!.id }, 0);
    a.core.read(0);
    expect(a.core.ready().readsThrough).toBe(0);
    expect(a.core.wakeAt()).toBe(100);
  });

  it('are answered immediately, although the disk is busy', () => {
    const b = new CoreHarness({ id: 'b', disk: 'manual' });
    b.deliver('a', { type: 'round', term: 3, round: 7, commit: 0, acknowledged: [] });
    expect(b.take('a')).toEqual([{ type: 'roundReply', term: 3, round: 7, incarnation: 'b-1' }]);
  });
});
