import { describe, expect, it } from 'vitest';
import type { Message } from '../core/messages.ts';
import { b, c, entriesOf, GuardedCore, historyIn, type ScriptedPeer } from '../testing/guarded-core.ts';

const own = '1x 1 2y 2 2';

describe('a leader that has sent a report', () => {
  it.each([
    ['continues this log', 5, '1x 1 2y 2 2 3z'],
    ['forks after the commit index', 2, '1x 1 3z 3'],
    ['uses the term of the uncommitted entries again', 2, '1x 1 2z 2 2 2'],
  ])('is followed if its log %s', (_, commit, log) => {
    const leader = b(log, entriesOf(log).length);
    const a = new GuardedCore(own, commit).meet(leader);
    expect(a.receive('b', leader.append(commit))).toBe(true);
    expect(a.core.committed).toEqual(entriesOf(log));
    expect(a.reports.at(-1)?.history).toEqual(historyIn(log));
    expect([a.conflicts, a.refusals]).toEqual([[], []]);
  });

  it.each([
    [own, '1x 1 2z 2 2'],
    [own, '1x 1 1 2z 2'],
    ['1x 1 2y', '1x 1 2z'],
  ])('cannot commit the tail of %s for its own entries of the same term in %s', (log, leaderLog) => {
    const last = entriesOf(log).length;
    const leader = b(leaderLog, last);
    const a = new GuardedCore(log, 2).meet(leader);
    a.receive('b', leader.append(last));
    expect([a.core.log, a.core.committed]).toEqual([entriesOf('1x 1'), []]);
  });

  it('removes no entry that Raft would keep for now', () => {
    const leader = b('1x 1 3z', 2);
    const a = new GuardedCore(own, 2).meet(leader);
    expect(a.receive('b', leader.round())).toBe(true);
    expect(a.core.log).toEqual(entriesOf(own));
  });

  it.each([
    ['at the commit index', 3, '1x 1 3z 3'],
    ['below the commit index', 5, '1x 1 3z 3 3 3'],
    ['in the same term', 3, '1x 1 2z 2 2 2'],
  ])('is refused if its log forks %s', (_, commit, leaderLog) => {
    const leader = b(leaderLog, 2);
    const a = new GuardedCore(own, commit).meet(leader);
    for (const message of [leader.round(), leader.append(4), leader.append(2), leader.snapshot(2)])
      expect(a.receive('b', message)).toBe(false);
    expect(a.core.log).toEqual(entriesOf(own));
    expect([a.guard.refusedLeader, a.refusals, a.conflicts]).toEqual(['b', ['b'], []]);
  });

  it('is refused for a fork among compacted entries, also after a restart', () => {
    const leader = b('1x 1 2z 2 2 2', 2);
    const a = new GuardedCore(own, 5, { compacted: 5 }).meet(leader);
    expect(a.receive('b', leader.append(5))).toBe(false);
  });

  it('is not judged by a report of an earlier term', () => {
    const a = new GuardedCore(own, 5).meet(b('1x 1 3z', 2));
    expect(a.receive('b', b(`${own} 4z`, 5).append(5))).toBe(true);
  });
});

describe('a leader without reports', () => {
  const contradictions: [string, string, number, (leader: ScriptedPeer) => Message][] = [
    ['follows an entry of an older term', '1x 1 1 3z', 3, (leader) => leader.append(3)],
    ['follows an entry of a newer term', '1x 1 2y 3z 3', 4, (leader) => leader.append(4)],
    ['follows a later entry of an older term', '1x 1 1 1 1 3z', 4, (leader) => leader.append(5)],
    ['has the same data in another term', '1x 1 2y 3', 4, (leader) => leader.append(2)],
    ['has other data in the same term', '1x 1 2y 2* 2', 4, (leader) => leader.append(0)],
  ];

  it.each(contradictions)(
    'is refused if its append contradicts a committed entry: it %s',
    (_, log, differsAt, messageOf) => {
      const a = new GuardedCore(own, 4, { compacted: 1 }).link('b');
      expect(a.receive('b', messageOf(b(log, differsAt - 1)))).toBe(false);
      expect([a.guard.refusedLeader, a.conflicts]).toEqual(['b', []]);

      expect(a.receive('b', messageOf(b(log, differsAt)))).toBe(false);
      expect(a.conflicts).toEqual([{ peer: 'b', sharedIndex: differsAt - 1 }]);
      expect(a.core.log).toEqual(entriesOf(own).slice(1));
    },
  );

  it.each([
    ['1x 1 1 3z', 3, 2],
    ['1x 1 2y 3z', 4, 3],
    ['1x 1 1 1 1 1 3z', 6, 3],
  ])('has another history if it sends a snapshot of %s at entry %i', (log, index, sharedIndex) => {
    const a = new GuardedCore(own, 4).link('b');
    expect(a.receive('b', b(log).snapshot(index))).toBe(false);
    expect(a.conflicts).toEqual([{ peer: 'b', sharedIndex }]);
  });

  it.each([2, 4, 5, 6])('may send a snapshot at entry %i of a log with all committed entries', (index) => {
    const a = new GuardedCore(own, 4).link('b');
    expect(a.receive('b', b('1x 1 2y 2 3z 3').snapshot(index))).toBe(true);
  });

  it.each(['1x 1 2y 2 2 3z', '1x 1 2y 2 3z 3', '1x 1 2y 2 2*', '1x 1 2y 2 2* 2'])(
    'is followed with the log %s, which has all committed entries',
    (log) => {
      const a = new GuardedCore(own, 4, { compacted: 2 }).link('b');
      expect(a.receive('b', b(log, 4).append(0))).toBe(true);
      expect(a.core.log).toEqual(entriesOf(log).slice(2));
    },
  );

  it.each([
    ['ends its log with a committed entry of its own term', false, b('1x 1 3z', 3).round()],
    ['has committed nothing of its term', true, b('1x 1 3z', 2).round()],
    ['has only older entries on disk', true, b(`${own} 3z`, 2).round([2])],
    ['has the committed entry on some disk', true, b(own, 3).round([4, 3])],
    ['knows the same commit index', true, b(own, 4).round([3])],
  ])('that %s gets its round through: %s', (_, isFollowed, round) => {
    const a = new GuardedCore(own, 4).link('b');
    expect([a.receive('b', round), a.core.log]).toEqual([isFollowed, entriesOf(own)]);
  });

  it('whose log ended too early stays refused for its term, however long that log grows', () => {
    const a = new GuardedCore(own, 4).link('b');
    a.receive('b', b('1x 1 3z', 3).round());
    expect(a.receive('b', b('1x 1 3z 3 3 3', 3).append(5))).toBe(false);
    expect(a.conflicts).toEqual([]);
    expect(a.receive('b', b('1x 1 3z 3 3 3', 6).snapshot(6))).toBe(false);
    expect(a.conflicts).toEqual([{ peer: 'b', sharedIndex: 3 }]);
  });
});

describe('the refusal of a leader', () => {
  function refusing(): GuardedCore {
    const a = new GuardedCore(own, 4).link('b').link('c');
    a.receive('b', b('1x 1 3z', 3).round());
    return a;
  }

  it.each<[string, (a: GuardedCore) => unknown]>([
    ['their link closes', (a) => a.link('b', false)],
    ['it leads a later term with the committed entries', (a) => a.receive('b', b(`${own} 4z`, 4).append(5))],
    ['this server follows another leader', (a) => a.receive('c', c(`${own} 4z`).append(5))],
    ['this server leads', (a) => a.isElected()],
  ])('ends when %s', (_, end) => {
    const a = refusing();
    end(a);
    expect([a.guard.refusedLeader, a.refusals]).toEqual([undefined, ['b', undefined]]);
  });

  it('outlasts the link to the third server', () => {
    expect(refusing().link('c', false).guard.refusedLeader).toBe('b');
  });

  it('does not fence a server that follows another leader', () => {
    const a = new GuardedCore(own, 4).link('b').link('c');
    a.receive('c', c(`${own} 3w`, 4).append(5));
    expect(a.receive('b', b('1x 1 3z', 3).round())).toBe(false);
    expect([a.core.state.leader, a.refusals]).toEqual(['c', []]);
  });

  it('does not apply to a leader of an earlier term, which is told that its term is over', () => {
    const leader = b('1x 1 2z', 2);
    const a = new GuardedCore('1x 1 3y', 3).meet(leader);
    a.receive('b', leader.round());
    expect([a.core.take('b', 'newerTerm'), a.refusals]).toEqual([[{ type: 'newerTerm', term: 3 }], []]);
  });
});

describe('a leader that hears from another one', () => {
  const leading = (): GuardedCore => new GuardedCore(own, 2, { role: 'leader' });

  it('keeps its log and its term if the other uses the same term with another history', () => {
    const rival = b('1x 1 2z 2', 2);
    const a = leading().meet(rival);
    expect(a.receive('b', rival.append(2))).toBe(false);
    expect([a.core.isLeader, a.core.log, a.refusals]).toEqual([true, entriesOf(own), []]);
  });

  it('reports a violated invariant if the other uses the same term with the same history', () => {
    const rival = b(own, 2);
    expect(() => leading().meet(rival).receive('b', rival.round())).toThrow('claims to be the leader of term 2');
  });

  it('follows it in a later term, and gives up its uncommitted entries', () => {
    const next = b('1x 1 3z', 2);
    const a = leading().meet(next);
    a.receive('b', next.append(2));
    expect([a.core.state.leader, a.core.log]).toEqual(['b', entriesOf('1x 1 3z')]);
  });
});
