import { describe, expect, it } from 'vitest';
import { CoreHarness } from '../harness/core-harness.ts';
import type { HarnessStored } from '../harness/core-harness-options.ts';
import { harnessLog, harnessMembers, harnessSnapshot } from '../harness/harness-entries.ts';
import { append } from '../testing/core-messages.ts';
import { configuration } from './membership.ts';
import { recoveryWrite } from './recovery.ts';

const vote = { term: 3, votedFor: null };
const triad = ['a', 'b', 'c'];
const snapshot = harnessSnapshot({ index: 4, term: 2 }, triad);
const start = (entries: HarnessStored['entries']) =>
  new CoreHarness({ stored: { vote, entries, snapshot }, disk: 'manual' });

describe('a stored log with a snapshot at entry 4', () => {
  it.each([
    ['begins at the first entry', harnessLog([1, 1, 1, 2, 3]), [1, 2, 3, 4, 5]],
    ['begins within the snapshot', harnessLog([1, 2, 3], 3), [4, 5]],
    ['begins after the snapshot', harnessLog([3], 5), [5]],
    ['is empty', [], []],
  ])('is kept if it %s', (_, entries, indexes) => {
    const a = start(entries);
    expect(a.log.map(({ index }) => index)).toEqual(indexes);
    expect(a.state).toMatchObject({ commit: 4, applied: 0 });
    expect(a.write).toBe(null);
  });

  it.each([
    ['has another term at that entry', harnessLog([1, 1, 2], 3)],
    ['ends before that entry', harnessLog([1, 2])],
  ])('is dropped if it %s, and the snapshot is acknowledged once the disk has dropped it too', (_, entries) => {
    const a = start(entries);
    expect(a.log).toEqual([]);
    expect(a.write).toMatchObject({ reset: { index: 4 } });
    a.deliver('b', append({ term: 3, prevIndex: 4, prevTerm: 2, probe: true }));
    expect(a.take('b')).toEqual([]);
    a.finishWrite();
    expect(a.take('b')).toMatchObject([{ type: 'appendReply', match: 4 }]);
  });

  it("does not replace the snapshot's configuration by an earlier one", () => {
    const a = start(harnessLog([1, { term: 1, members: ['a', 'b'] }, 1, 2]));
    expect(configuration(a.state).members).toEqual(harnessMembers(triad));
  });

  it('loses its configurations if it is dropped', () => {
    const a = start(harnessLog([1, 1, 1, 1, { term: 1, members: ['a', 'b'] }]));
    expect(configuration(a.state).members).toEqual(harnessMembers(triad));
  });
});

describe('recovery writes a configuration unless this server is the only voter already', () => {
  const self = { id: 'a', incarnation: 'a-1' };

  it.each([
    ['this server', self, false],
    ['another server', { ...self, id: 'b' }, true],
    ['another incarnation of this server', { ...self, incarnation: 'a-0' }, true],
    ['this server as a learner', { ...self, voter: false }, true],
  ])('the only member is %s', (_, member, isNeeded) => {
    const entries = harnessLog([{ term: 1, members: [member] }]);
    expect(recoveryWrite(self, { vote, entries, members: harnessMembers(triad) }) !== null).toBe(isNeeded);
  });
});
