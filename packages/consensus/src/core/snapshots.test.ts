import type { SnapshotMeta } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { CoreHarness, harnessEntry } from '../harness/core-harness.ts';
import { ack } from '../testing/core-messages.ts';
import { encodeConfiguration } from '../wire/configuration.ts';
import type { RaftInput } from './inputs.ts';
import { configuration } from './membership.ts';

const members = ['a', 'b', 'c'].map((id) => ({ id, incarnation: `${id}-1`, voter: true }));
const meta = (index: number, term: number, of = members): SnapshotMeta => ({
  index,
  term,
  config: encodeConfiguration(of),
});

/** A leader of term 2 whose log begins after a snapshot at 4. */
function compacted(): CoreHarness {
  const a = new CoreHarness({ term: 2, log: [1, 1, 1, 1, 1], commit: 5, role: 'leader' });
  a.step({ kind: 'snapshotSaved', meta: meta(4, 1) });
  a.step({ kind: 'compact', through: 4 });
  expect(a.state.log.baseIndex).toBe(4);
  return a;
}

const refused = (fields: object = {}) => ({
  type: 'appendRefused' as const,
  term: 2,
  prevIndex: 5,
  hintIndex: 0,
  hintTerm: 0,
  incarnation: 'b-1',
  ...fields,
});

describe('a leader', () => {
  it('sends a snapshot to a follower whose next entry is compacted, then continues after it', () => {
    const a = compacted();
    a.deliver('b', refused());
    expect(a.wishes).toMatchObject([{ snapshotsFor: ['b'] }]);
    a.takeAll();
    a.propose('x');
    expect(a.take('b', 'append')).toEqual([]);
    a.step({ kind: 'snapshotSent', to: 'b', index: 4 });
    expect(a.take('b', 'append')).toMatchObject([{ prevIndex: 4, probe: true, entries: [{ index: 5 }, { index: 6 }] }]);
  });

  it('also continues when the follower acknowledges the snapshot itself', () => {
    const a = compacted();
    a.deliver('b', refused());
    a.takeAll();
    a.deliver('b', ack('b', 4, 2));
    expect(a.take('b', 'append')).toMatchObject([{ prevIndex: 4, entries: [{ index: 5 }, { index: 6 }] }]);
  });

  it('does not mistake an old entry of a higher term at its base for a common one', () => {
    const a = new CoreHarness({ term: 5, log: [1, 1, 3, 3, 3], commit: 5, role: 'leader' });
    a.step({ kind: 'snapshotSaved', meta: meta(4, 3) });
    a.step({ kind: 'compact', through: 4 });
    a.deliver('b', refused({ term: 5, hintIndex: 5, hintTerm: 2 }));
    expect(a.wishes).toMatchObject([{ snapshotsFor: ['b'] }]);
  });

  it('waits one election timeout after a failure before it tries again', () => {
    const a = compacted();
    a.deliver('b', refused());
    a.step({ kind: 'snapshotFailed', to: 'b' });
    const wishes = () => a.wishes.length;
    for (let ms = 0; ms < 900; ms += 100) {
      a.advance(100);
      a.deliver('b', refused({ prevIndex: 0 }));
      a.deliver('c', { type: 'roundReply', term: 2, round: a.state.round, incarnation: 'c-1' });
    }
    expect(wishes()).toBe(1);
    a.advance(200);
    expect(wishes()).toBe(2);
  });

  it('begins no second transfer because of late replies to appends', () => {
    const a = compacted();
    a.deliver('b', refused());
    a.deliver('b', refused(), ack('b', 2, 2));
    expect(a.wishes).toHaveLength(1);
  });

  it('sends a snapshot to a follower that has acknowledged only compacted entries', () => {
    const a = compacted();
    a.deliver('b', ack('b', 2, 2));
    expect(a.wishes).toMatchObject([{ snapshotsFor: ['b'] }]);
  });

  it('tries again immediately over a new link', () => {
    const a = compacted();
    a.deliver('b', refused());
    a.step({ kind: 'snapshotFailed', to: 'b' });
    a.step({ kind: 'link', peer: 'b', up: true });
    a.deliver('b', refused({ prevIndex: 6 }));
    expect(a.wishes).toHaveLength(2);
  });

  it.each<RaftInput>([
    { kind: 'snapshotSent', to: 'b', index: 4 },
    { kind: 'snapshotFailed', to: 'b' },
    { kind: 'snapshotReceived', meta: meta(9, 2) },
    { kind: 'compact', through: 2 },
  ])('is not disturbed by a late $kind', (input) => {
    const a = compacted();
    a.deliver('b', ack('b', 6, 2));
    a.takeAll();
    a.step(input);
    a.propose('x');
    expect(a.take('b')).toMatchObject([{ prevIndex: 6, probe: false, entries: [{ index: 7 }] }]);
    expect(a.logTerms).toEqual([1, 2, 2]);
  });

  it('keeps sending to the others meanwhile', () => {
    const a = compacted();
    a.deliver('b', refused());
    a.deliver('c', ack('c', 6, 2));
    expect(a.core.role()).toBe('in-control');
  });
});

describe('compaction', () => {
  it('keeps entries that are not on disk yet', () => {
    const b = new CoreHarness({ id: 'b', term: 1, log: [1, 1, 1], durable: 2, commit: 3, disk: 'manual' });
    b.step({ kind: 'snapshotSaved', meta: meta(3, 1) });
    b.compact(3);
    expect(b.log).toHaveLength(3);
    b.finishWrite();
    b.compact(3);
    expect(b.log).toEqual([]);
  });

  it('relies on the newest snapshot, also if an older one is reported later', () => {
    const b = new CoreHarness({ id: 'b', term: 1, log: [1, 1, 1], commit: 3 });
    for (const index of [1, 3, 2]) b.step({ kind: 'snapshotSaved', meta: meta(index, 1) });
    b.compact(3);
    expect(b.log).toEqual([]);
  });
});

describe('a snapshot from the leader', () => {
  it('keeps the follower from campaigning while its chunks arrive', () => {
    const b = new CoreHarness({ id: 'b', term: 2, leader: 'a' });
    for (let sequence = 0; sequence < 20; sequence += 1) {
      b.deliver('a', { type: 'snapshot', term: 2, meta: meta(9, 2), sequence, checksum: null, data: Uint8Array.of(1) });
      b.advance(100);
    }
    expect(b.takeAll()).toEqual([]);
  });

  it('replaces the state machine and a log that lacks it, and is acknowledged once the log is reset on disk', () => {
    const b = new CoreHarness({ id: 'b', term: 1, log: [1, 1], commit: 1, disk: 'manual' });
    b.deliver('a', { type: 'round', term: 2, round: 1, commit: 0, acknowledged: [] });
    b.finishWrite();
    b.takeAll();
    b.step({ kind: 'snapshotReceived', meta: meta(9, 2) });
    expect(b.wishes).toMatchObject([{ restore: { index: 9 } }]);
    expect(b.write).toMatchObject({ reset: { index: 9 }, entries: [] });
    expect(b.take('a')).toEqual([]);
    b.finishWrite();
    expect(b.take('a')).toMatchObject([{ type: 'appendReply', match: 9 }]);
    expect(b.state).toMatchObject({ commit: 9, applied: 9 });
  });

  it('that arrived during a write is not acknowledged by the completion of that write', () => {
    const b = new CoreHarness({ id: 'b', term: 2, log: [1], disk: 'manual' });
    const entries = [2, 3, 4].map((index) => harnessEntry(index, 2));
    b.deliver('a', { type: 'append', term: 2, prevIndex: 1, prevTerm: 1, commit: 0, probe: false, entries });
    b.takeAll();
    b.step({ kind: 'snapshotReceived', meta: meta(9, 2) });
    b.finishWrite();
    expect(b.take('a')).toEqual([]);
    b.finishWrite();
    expect(b.take('a')).toMatchObject([{ match: 9 }]);
  });

  it('that is older than what is committed changes nothing', () => {
    const b = new CoreHarness({ id: 'b', term: 2, log: [1, 1, 2], commit: 3, leader: 'a' });
    b.step({ kind: 'snapshotReceived', meta: meta(2, 1) });
    expect(b.logTerms).toEqual([1, 1, 2]);
    expect(b.wishes).toEqual([]);
    expect(b.take('a')).toMatchObject([{ match: 3 }]);
  });

  it('allows the compaction of the entries that it includes', () => {
    const b = new CoreHarness({ id: 'b', term: 2, log: [1, 1, 2, 2], leader: 'a' });
    b.step({ kind: 'snapshotReceived', meta: meta(3, 2) });
    b.compact(3);
    expect(b.logTerms).toEqual([2]);
  });

  it('that arrives a second time changes nothing', () => {
    const b = new CoreHarness({ id: 'b', term: 2, leader: 'a' });
    b.step({ kind: 'snapshotReceived', meta: meta(9, 2) });
    b.step({ kind: 'snapshotReceived', meta: meta(9, 2) });
    expect(b.wishes).toHaveLength(1);
  });

  it('that the log already contains only advances the commit index', () => {
    const b = new CoreHarness({ id: 'b', term: 2, log: [1, 1, 2, 2], commit: 1, leader: 'a' });
    b.step({ kind: 'snapshotReceived', meta: meta(3, 2) });
    expect(b.logTerms).toEqual([1, 1, 2, 2]);
    expect(b.wishes).toEqual([]);
    expect(b.committed.map((entry) => entry.index)).toEqual([2, 3]);
    expect(b.take('a')).toMatchObject([{ type: 'appendReply', match: 3 }]);
  });

  it('of another history replaces entries that go beyond it', () => {
    const b = new CoreHarness({ id: 'b', term: 3, log: [1, 2, 2, 2], commit: 1, leader: 'a' });
    b.step({ kind: 'snapshotReceived', meta: meta(3, 3) });
    expect(b.logTerms).toEqual([]);
    expect(b.state.log).toMatchObject({ baseIndex: 3, baseTerm: 3 });
  });

  it('brings the active configuration with it', () => {
    const b = new CoreHarness({ id: 'b', term: 2, leader: 'a' });
    const changed = members.map((member) => (member.id === 'c' ? { ...member, incarnation: 'c-2' } : member));
    b.step({ kind: 'snapshotReceived', meta: meta(9, 2, changed) });
    expect(configuration(b.state).members).toEqual(changed);
  });
});

describe('a configuration entry', () => {
  const changed = members.map((member) => (member.id === 'b' ? { ...member, incarnation: 'b-2' } : member));
  const entry = { index: 2, term: 1, kind: 'config' as const, data: encodeConfiguration(changed) };
  const append = (fields: object) => ({
    type: 'append' as const,
    term: 1,
    prevIndex: 1,
    prevTerm: 1,
    commit: 0,
    probe: false,
    entries: [entry],
    ...fields,
  });

  it('is active on append, and inactive when it is removed', () => {
    const b = new CoreHarness({ id: 'b', term: 1, log: [1] });
    expect(b.core.role()).not.toBe('learner');
    b.deliver('a', append({}));
    expect(configuration(b.state).members).toEqual(changed);
    expect(b.core.role()).toBe('learner');
    b.deliver('c', append({ term: 2, entries: [harnessEntry(2, 2)] }));
    expect(configuration(b.state).members).toEqual(members);
    expect(b.core.role()).toBe('standby');
  });

  it('is found again in a stored log', () => {
    const vote = { term: 1, votedFor: null };
    const b = new CoreHarness({ id: 'b', incarnation: 'b-2', stored: { vote, entries: [harnessEntry(1, 1), entry] } });
    expect(configuration(b.state)).toMatchObject({ index: 2, members: changed });
    expect(b.core.role()).not.toBe('learner');
  });
});
