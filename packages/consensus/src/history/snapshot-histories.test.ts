import { describe, expect, it } from 'vitest';
import { b, GuardedCore, historyIn } from '../testing/guarded-core.ts';

const own = '1x 1 2y 2';

describe('a snapshot can be checked', () => {
  it.each([
    ['both histories name the run of the last committed entry', true, own, 3, `${own} 3z`],
    ['only later entries are from an older server', true, '1x 1 2', 2, '1x 1 2 3z'],
    ['this log does not name that run', false, '1x 1 2', 3, `${own} 3z`],
    ["the leader's log does not name it", false, own, 3, '1x 1 2 3z'],
    ['no commit is known, and both name the run of the last entry', true, own, 0, `${own} 3z`],
    ['no commit is known, and the last entry is from an older server', false, '1x 1 2', 0, '1x 1 2 3z'],
  ])('if %s: %s', (_, canCheck, log, commit, leaderLog) => {
    const { guard } = new GuardedCore(log, commit).meet(b(leaderLog));
    expect(guard.canCheckSnapshot('b', 3)).toBe(canCheck);
  });

  it('only with the history of the compacted entries', () => {
    const { guard } = new GuardedCore(own, 4, { compacted: 4, history: [] }).meet(b(`${own} 3z`));
    expect(guard.canCheckSnapshot('b', 3)).toBe(false);
  });

  it('only with a report of the same term', () => {
    const a = new GuardedCore(own, 4);
    expect(a.guard.canCheckSnapshot('b', 3)).toBe(false);
    expect(a.link('b').guard.canCheckSnapshot('b', 3)).toBe(false);
    expect(a.meet(b(own)).guard.canCheckSnapshot('b', 3)).toBe(false);
  });

  it('always by a server that has no entry to lose', () => {
    expect(new GuardedCore('', 0).link('b').guard.canCheckSnapshot('b', 3)).toBe(true);
  });
});

describe('the history that is stored with a snapshot', () => {
  it.each([
    [2, '1x 1'],
    [3, '1x 1 2y'],
  ])('of this server at entry %i ends there', (index, log) => {
    const { guard } = new GuardedCore(own, 4);
    expect(guard.historyFor(b(own).snapshot(index).meta)).toEqual(historyIn(log));
  });

  it("from the leader is the leader's, and replaces this server's together with the log", () => {
    const leader = b('1x 1 3z 3 3 4w', 5);
    const a = new GuardedCore(own, 2).meet(leader);
    const chunk = leader.snapshot(5);
    a.receive('b', chunk);
    expect(a.guard.historyFor(chunk.meta, 'b')).toEqual(historyIn('1x 1 3z'));
    // A snapshot of this server's own state may be saved during the transfer.
    a.guard.historyFor(b(own).snapshot(2).meta);
    a.core.step({ kind: 'snapshotReceived', meta: chunk.meta });
    a.guard.update();
    expect(a.reports.at(-1)).toMatchObject({ history: historyIn('1x 1 3z'), commitIndex: 5 });
    expect(a.conflicts).toEqual([]);
  });

  it("from a leader without reports is this server's own", () => {
    const { guard } = new GuardedCore(own, 4).link('b');
    expect(guard.historyFor(b(`${own} 2 2`).snapshot(6).meta, 'b')).toEqual(historyIn(own));
  });
});
