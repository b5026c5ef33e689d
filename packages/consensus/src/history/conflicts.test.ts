import { describe, expect, it } from 'vitest';
import { b, c, entriesOf, GuardedCore, ScriptedPeer } from '../testing/guarded-core.ts';

const own = '1x 1 2y 2';

describe('two servers have two histories', () => {
  it.each([
    ['the logs fork at both commit indexes', 3, b('1x 1 3z', 3), 2],
    ['the logs fork below both, and reuse a term', 4, b('1x 1 2z 2 2', 5), 2],
    ['the last committed entry of both has other data', 4, b('1x 1 2y 2*', 4), 3],
    ['the last committed entry of the peer has other data', 4, b('1x 1*', 2), 1],
  ])('if %s', (_, commit, peer, sharedIndex) => {
    const a = new GuardedCore(own, commit).meet(peer);
    expect(a.conflicts).toEqual([{ peer: 'b', sharedIndex }]);
    expect(a.guard.peerHistories(10_000)).toEqual([{ id: 'b', relation: 'other', sharedIndex }]);
    expect(a.reports.at(-1)).toMatchObject({ to: 'b', conflictIndex: sharedIndex + 1 });
  });

  it('if only the peer has found that', () => {
    const a = new GuardedCore(own, 4).meet(b(own, 4), { conflictIndex: 4 });
    expect(a.conflicts).toEqual([{ peer: 'b', sharedIndex: 3 }]);
  });

  it('as soon as this server commits the entry at the fork', () => {
    const a = new GuardedCore(own, 2).meet(b('1x 1 3z', 3)).link('c');
    a.receive('c', c(own, 2).append(4));
    expect(a.conflicts).toEqual([]);
    a.receive('c', c(own, 3).append(4));
    expect(a.conflicts).toEqual([{ peer: 'b', sharedIndex: 2 }]);
    // The commit index of the other history no longer matters in elections.
    expect(a.isElected()).toBe(true);
  });
});

describe('two servers have one history', () => {
  it.each([
    ['only this server has committed the entry at the fork', 3, b('1x 1 3z', 2)],
    ['only the peer has', 2, b('1x 1 3z', 3)],
    ['only the peer has committed the entry with other data', 3, b('1x 1 2y 2*', 4)],
  ])('if %s', (_, commit, peer) => {
    const a = new GuardedCore(own, commit).meet(peer);
    expect([a.conflicts, a.guard.peerHistories(0)]).toEqual([[], []]);
  });

  it('if the forked entries were replaced just before the report', () => {
    const a = new GuardedCore(own, 2).link('b').link('c');
    a.take('b', b('1x 1 3z', 3).append(2));
    a.guard.onReport('c', c('1x 1 3z', 3).report(), 0);
    expect(a.conflicts).toEqual([]);
  });
});

describe('a peer with another history', () => {
  const other = b('1x 1 3z 3', 4);

  it('changes nothing with any message, and does not count as reachable', () => {
    const a = new GuardedCore(own, 4).meet(other).link('c', false);
    for (const message of [other.append(2), other.vote(9), { type: 'newerTerm', term: 9 } as const])
      expect(a.receive('b', message)).toBe(false);
    expect([a.core.state.term, a.core.log, a.core.core.role()]).toEqual([2, entriesOf(own), 'isolated']);
    expect(a.conflicts.length).toBe(1);
  });

  it('does not depose the leader, although its committed entries are newer', () => {
    expect(new GuardedCore(own, 4, { role: 'leader' }).meet(other).core.isLeader).toBe(true);
  });

  it('is the refused leader once the third server says that it leads', () => {
    const a = new GuardedCore(own, 4).meet(other).link('c');
    a.guard.update();
    expect(a.refusals).toEqual([]);
    a.receive('c', { type: 'preVoteReply', term: 3, asked: 3, granted: false, leader: 'b', incarnation: 'c-1' });
    expect(a.refusals).toEqual(['b']);
  });

  it('is heard again on a new link, after an administrator has chosen a history', () => {
    const repaired = b(`${own} 4z`, 4);
    const a = new GuardedCore(own, 4).meet(other).link('b', false);
    expect(a.guard.peerHistories(0)).toEqual([]);
    expect(a.meet(repaired).receive('b', repaired.append(4))).toBe(true);
  });

  it('outvotes this server only together with another voter', () => {
    const a = new GuardedCore(own, 4, { members: ['a', 'b', 'c', { id: 'd', voter: false }] });
    a.meet(other).meet(new ScriptedPeer('d', '1x 1 3z 3', 4));
    expect(a.guard.isOutvoted).toBe(false);
    expect(a.meet(c('1x 1 3z 3', 4)).guard.isOutvoted).toBe(true);
  });
});
