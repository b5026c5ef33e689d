import { describe, expect, it } from 'vitest';
import { b, c, GuardedCore, historyIn } from '../testing/guarded-core.ts';

const own = '1x 1 2y 2';

describe('a candidate with a newer term whose log forks at entry 3', () => {
  const candidate = b('1x 1 3z', 2);

  it.each([
    [2, true],
    [3, false],
    [4, false],
  ])('asks a server with commit index %i, and gets its pre-vote and its vote: %s', (commit, granted) => {
    const a = new GuardedCore(own, commit).meet(candidate);
    a.receive('b', { ...candidate.vote(4), type: 'preVote', position: 1 });
    expect(a.core.take('b', 'preVoteReply')).toMatchObject([{ granted }]);
    expect(a.votesFor(candidate)).toBe(granted);
  });

  it('gets the vote once its log has changed, before its next report', () => {
    const a = new GuardedCore(own, 4).meet(candidate);
    expect(a.votesFor(b(`${own} 4z`))).toBe(true);
  });
});

it('a candidate gets no vote if it lacks an entry that was committed in the same event-loop iteration', () => {
  const leader = b('1x 1 2y', 3);
  const candidate = c('1x 1 1 3z', 2);
  const a = new GuardedCore('1x 1', 2).link('b').meet(candidate);
  a.take('b', leader.append(2));
  expect(a.votesFor(candidate)).toBe(false);
});

describe('while a peer reports a committed entry that this server lacks', () => {
  const ahead = b(`${own} 2`, 5);

  it('no log without it is elected, however long that takes', () => {
    const a = new GuardedCore(own, 4).meet(ahead).link('c');
    a.core.now += 3_600_000;
    expect([a.isElected(), a.votesFor(c(own)), a.votesFor(c(`${own} 2`))]).toEqual([false, false, true]);
  });

  it('this server steps down', () => {
    expect(new GuardedCore(own, 4, { role: 'leader' }).meet(ahead).core.isLeader).toBe(false);
  });

  it('elections wait only until the link to that peer closes', () => {
    const a = new GuardedCore(own, 4).meet(ahead).link('b', false);
    expect(a.guard.peerHistories(10_000)).toEqual([]);
    a.guard.onReport('b', ahead.report(), 0);
    expect([a.isElected(), a.reports.length]).toEqual([true, 1]);
  });

  it('the peer is named as newer after three election timeouts without a leader', () => {
    const a = new GuardedCore(own, 4);
    a.core.now = 5_000;
    a.meet(ahead).meet(c(own, 4));
    expect(a.guard.peerHistories(8_000)).toEqual([]);
    expect(a.guard.peerHistories(8_001)).toEqual([{ id: 'b', relation: 'newer' }]);
    a.receive('b', ahead.round());
    expect(a.guard.peerHistories(8_001)).toEqual([]);
  });
});

describe('a longer log that is not known to be committed', () => {
  const longer = b(`${own} 2`, 4);

  it('is preferred after a start, until 1.5 election timeouts after the newest report', () => {
    const a = new GuardedCore(own, 4).meet(longer);
    a.core.now = 1_000;
    a.meet(c(own, 4));
    a.core.now = 2_500;
    expect(a.isElected()).toBe(false);
    a.core.now = 2_501;
    expect(a.isElected()).toBe(true);
  });

  it('is not preferred if its server could not be elected', () => {
    expect(new GuardedCore(own, 4).meet(longer, { electable: null }).isElected()).toBe(true);
  });

  it('does not delay a failover once this server has known a leader', () => {
    const a = new GuardedCore(own, 4).meet(longer);
    a.receive('b', longer.round());
    expect(a.isElected()).toBe(true);
  });
});

describe('the report of this server', () => {
  it('describes its log', () => {
    expect(new GuardedCore(own, 3).link('b').reports).toEqual([{ ...b(own, 3).report(), to: 'b' }]);
  });

  it('offers no log for election if the server is fenced or has lost its data', () => {
    const fenced = new GuardedCore(own, 3);
    fenced.core.step({ kind: 'mute', reason: 'fenced' });
    for (const a of [fenced, new GuardedCore(own, 3, { incarnation: 'a-2' })])
      expect(a.link('b').reports).toMatchObject([{ electable: null }]);
  });

  it('is sent to each peer again when a term begins, and not for other entries', () => {
    const a = new GuardedCore(own, 3).link('b').link('c');
    a.reports.length = 0;
    a.receive('b', b(`${own} 2`).append(4));
    a.receive('b', b(`${own} 2 3z`).append(5));
    const history = historyIn(`${own} 2 3z`);
    expect(a.reports).toMatchObject([
      { to: 'b', history },
      { to: 'c', history },
    ]);
  });

  it('includes the entries that arrived just before a link came up', () => {
    const a = new GuardedCore(own, 2).link('b');
    a.take('b', b('1x 1 3z', 3).append(2));
    expect(a.link('c').reports.at(-1)).toMatchObject({ to: 'c', history: historyIn('1x 1 3z'), commitIndex: 3 });
  });
});
