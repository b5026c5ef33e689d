import type { LogEntry } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { CoreHarness, type CoreHarnessOptions, harnessEntry } from '../harness/core-harness.ts';
import { harnessMembers, harnessSnapshot } from '../harness/harness-entries.ts';
import { ack, append, at1, reply, round } from '../testing/core-messages.ts';
import type { RaftInput } from './inputs.ts';
import type { Message } from './messages.ts';
import type { RaftState } from './state.ts';

/** Corrupts the state of a server of term 3 with two entries by `change`. Returns a call that shows its reaction. */
function afterwards(change: (state: RaftState) => void, options: CoreHarnessOptions = {}): () => void {
  const a = new CoreHarness({ term: 3, log: [1, 3], commit: 1, disk: 'manual', ...options });
  a.takeAll();
  return () => {
    change(a.state);
    a.core.ready();
  };
}

const says = (message: Message) => (state: RaftState) => state.outbox.push({ to: 'b', message });
const meta = (index: number) => harnessSnapshot({ index, term: 1 }, ['a', 'b', 'c']);
const violated = (what: RegExp) =>
  expect.objectContaining({ code: 'RAFT_INVARIANT', message: expect.stringMatching(what) });

describe('a server stops instead of sending', () => {
  const vote = { type: 'voteReply', term: 3, asked: 3, granted: true, leader: null, incarnation: 'a-1' } as const;
  const ask = {
    type: 'vote',
    term: 4,
    lastIndex: 2,
    lastTerm: 3,
    target: 'b-1',
    incarnation: 'a-1',
    transfer: false,
  } as const;
  const roundReply = { type: 'roundReply', term: 3, round: 1, incarnation: 'a-1' } as const;

  it.each<[string, Message, RegExp]>([
    ['a vote that is not on its disk', vote, /a vote for b in term 3 is answered before/],
    ['a vote in a term that is not on its disk', { ...vote, term: 4 }, /a vote for b in term 4 is answered before/],
    ['that it stands in a term that is not', ask, /votes are asked for in term 4 before/],
    [
      'that it has entries that its disk has not',
      { type: 'appendReply', term: 3, match: 3, incarnation: 'a-1' },
      /entry 3 is ack/,
    ],
    [
      'that it follows a term that its disk does not know',
      { type: 'appendReply', term: 4, match: 2, incarnation: 'a-1' },
      /term 4/,
    ],
  ])('%s', (_, message, what) => {
    expect(afterwards(says(message))).toThrow(violated(what));
  });

  it.each<[string, Message]>([
    ['a vote', vote],
    ['an append', { type: 'appendReply', term: 3, match: 1, incarnation: 'a-1' }],
    ['a round', roundReply],
  ])('%s before its rollback check has passed', (_, message) => {
    const unproved = (state: RaftState) => {
      state.isProved = false;
      state.saved = { term: 3, votedFor: 'b' };
      says(message)(state);
    };
    expect(afterwards(unproved)).toThrow(violated(/rollback check/));
  });

  it.each([0, 1])('a wrong term for entry %i', (prevIndex) => {
    const wrong = append({ term: 3, prevIndex, prevTerm: 2 });
    expect(afterwards(says(wrong), { role: 'leader' })).toThrow(violated(/entry \d is of term 2/));
  });
});

describe('a server stops if it finds', () => {
  it.each<[string, (state: RaftState) => void, RegExp]>([
    ['a term on disk that it is not in', (state) => Object.assign(state, { term: 2 }), /the disk has term 3/],
    ['more on disk than went there', ({ log }) => Object.assign(log, { savedTo: 1 }), /entry 2 is on disk/],
    ['more gone to the disk than there is', ({ log }) => Object.assign(log, { savedTo: 5 }), /entry 5 went/],
    ['more committed than there is', (state) => Object.assign(state, { commit: 9 }), /entry 9 is committed/],
    ['a log that begins behind what is committed', ({ log }) => Object.assign(log, { baseIndex: 2 }), /begins after 2/],
    [
      'more being applied than is committed',
      (state) => Object.assign(state, { handedOut: 2 }),
      /entry 2 is being applied/,
    ],
    ['more applied than was to be', (state) => Object.assign(state, { commit: 2, applied: 2 }), /entry 2 is applied/],
    [
      'itself in control of an earlier term',
      (state) => Object.assign(state, { role: 'leader', controlTerm: 2 }),
      /active leader of term 2/,
    ],
    ['itself in control as a follower', (state) => Object.assign(state, { controlTerm: 3 }), /a follower of term 3 is/],
  ])('%s', (_, change, what) => {
    expect(afterwards(change)).toThrow(violated(what));
  });

  it.each([9, Number.NaN])('a time of %s ms behind one of 10', (now) => {
    const { core } = new CoreHarness({ now: 10 });
    core.step({ kind: 'tick' }, 10);
    expect(() => core.step({ kind: 'tick' }, now)).toThrow(violated(/time went backwards from 10/));
  });

  it('a committed entry that is missing from its log', () => {
    const swap = (state: RaftState) => {
      state.commit = 2;
      state.log.entries.reverse();
    };
    expect(afterwards(swap)).toThrow(violated(/entry 2 is not where it belongs/));
  });

  it('that the next entry to apply is compacted', () => {
    const forget = (state: RaftState) => Object.assign(state, { handedOut: 0, applied: 0 });
    const options = { snapshot: { index: 1, term: 1 } };
    expect(afterwards(forget, options)).toThrow(violated(/entry 1 was requested, but the log begins after 1/));
  });

  it.each([
    ['a gap', [harnessEntry(1, 1), harnessEntry(3, 1)], /entry 3 follows entry 1/],
    ['terms that fall', [harnessEntry(1, 2), harnessEntry(2, 1)], /entry 2 of term 1/],
    ['a term that the disk did not know', [harnessEntry(1, 4)], /entries of term 4/],
  ])('%s in its initial state', (_, entries, what) => {
    const stored = { vote: { term: 3, votedFor: null }, entries };
    expect(() => new CoreHarness({ stored })).toThrow(violated(what));
  });
});

describe('a server stops if its driver reports', () => {
  it.each<[string, RaftInput, RegExp]>([
    ['an uncommitted entry as applied', { kind: 'applied', index: 3 }, /entry 3 was applied before it was committed/],
    ['another write than the one in flight', { kind: 'stored', id: 2 }, /write 2 was reported done, 1 is in flight/],
    ['a committed entry as one to discard', { kind: 'truncate', index: 2 }, /entry 2 is committed and is to be/],
    ['a snapshot of more than is applied', { kind: 'snapshotSaved', meta: meta(3) }, /a snapshot at 3 of a machine/],
    ['compaction beyond the snapshot', { kind: 'compact', through: 2 }, /compaction through 2 has no snapshot/],
  ])('%s', (_, input, what) => {
    const snapshot = { index: 1, term: 1 };
    const a = new CoreHarness({ term: 1, snapshot, log: [1, 1], durable: 2, commit: 2, disk: 'manual' });
    expect(() => a.core.step(input, 0)).toThrow(violated(what));
  });

  it.each<[string, RaftInput, RegExp]>([
    ['a write that it never began', { kind: 'stored', id: 1 }, /none is in flight/],
    ['compaction without any snapshot', { kind: 'compact', through: 1 }, /has no snapshot/],
  ])('%s', (_, input, what) => {
    expect(() => at1().core.step(input, 0)).toThrow(violated(what));
  });
});

describe('a server stops if its leader sends', () => {
  const after2 = (entry: LogEntry) => append({ term: 3, prevIndex: 2, prevTerm: 3, entries: [entry] });

  it.each<[string, Message, RegExp]>([
    ['a negative term', round({ term: -1 }), /term is -1/],
    ['a term that is no integer', round({ term: 3.5 }), /term is 3.5/],
    ['an entry after a gap', after2(harnessEntry(4, 3)), /entry 4 can't follow 2/],
    ['an entry of a lower term than the one before', after2(harnessEntry(3, 2)), /entry 3 has term 2, below 3/],
    [
      'another entry than before, in the same term',
      append({ term: 3, prevIndex: 1, prevTerm: 1, entries: [harnessEntry(2, 2)] }),
      /entry 2 was found equal to the leader's and now differs/,
    ],
  ])('%s', (_, message, what) => {
    const a = at1();
    a.deliver('b', append({ term: 3, prevIndex: 1, prevTerm: 1, entries: [harnessEntry(2, 3)] }));
    expect(() => a.deliver('b', message)).toThrow(violated(what));
  });
});

describe('a server with a corrupted state stops instead of', () => {
  const members = harnessMembers(['a', 'b', 'c']);
  const config = harnessEntry(2, { term: 1, members });
  const appending = (entry: LogEntry) => (a: CoreHarness) =>
    a.deliver('b', append({ term: 2, prevIndex: 1, prevTerm: 1, entries: [entry] }));

  it.each<[string, CoreHarnessOptions, Partial<RaftState>, (a: CoreHarness) => void, RegExp]>([
    ['proposing as a follower', {}, { controlTerm: 1 }, (a) => a.propose(), /a follower is the active leader/],
    [
      'proposing for an earlier term',
      { term: 2, role: 'leader' },
      { controlTerm: 1 },
      (a) => a.propose(),
      /a leader is the active leader/,
    ],
    [
      'committing beyond its log',
      {},
      { match: 2 },
      (a) => a.deliver('b', round({ commit: 2 })),
      /entry 2 is committed, but the log ends at 1/,
    ],
    [
      'committing an entry of an older term by counting',
      { term: 2, role: 'leader' },
      { termStart: 1 },
      (a) => a.deliver('b', ack('b', 1, 2)),
      /entry 1 of term 1 is committed by counting/,
    ],
    [
      'leading a term that already has entries',
      { role: 'candidate' },
      {},
      (a) => a.deliver('b', reply('voteReply', 'b', { asked: 1 })),
      /term 1 has entries before its leader was elected/,
    ],
    [
      'lowering the term on its disk',
      { term: 2, role: 'leader', disk: 'manual' },
      { write: { id: 1, vote: { term: 1, votedFor: null }, last: 2, resets: 0, at: 0 } },
      (a) => a.finishWrite(),
      /term 1 was written after 2/,
    ],
    [
      'adopting two configurations for one entry',
      {},
      { configurations: [{ index: 2, members }] },
      appending(config),
      /the configuration of entry 2 can't follow that of entry 2/,
    ],
    [
      'keeping the configuration of a replaced entry',
      { log: [1, 1] },
      { configurations: [{ index: 2, members }] },
      appending(harnessEntry(2, 2)),
      /no configuration is left below entry 2/,
    ],
    [
      'taking a snapshot that is not newer than its own',
      {},
      { snapshot: meta(5) },
      (a) => a.step({ kind: 'snapshotReceived', meta: meta(5) }),
      /a snapshot at 5 after a newer one/,
    ],
    [
      'queueing a read out of order',
      { role: 'leader', commit: 1 },
      { reads: [{ round: 9, index: 1 }] },
      (a) => a.read(),
      /a read for round 2 behind one for 9/,
    ],
    [
      'confirming a round that has not begun',
      { role: 'leader', commit: 1, progress: { b: { round: 9 }, c: { round: 9 } } },
      {},
      (a) => a.read(),
      /round 9 is confirmed, and 1 is the newest/,
    ],
  ])('%s', (_, options, corruption, act, what) => {
    const a = at1(options);
    Object.assign(a.state, corruption);
    expect(() => act(a)).toThrow(violated(what));
  });
});

it('a snapshot that reached the disk before its term does not lower the term', () => {
  const members = ['a'];
  const { disk } = new CoreHarness({ members, term: 5, snapshot: { index: 9, term: 5 } });
  const a = new CoreHarness({
    members,
    stored: { vote: { term: 3, votedFor: null }, entries: [], snapshot: disk.snapshot },
  });
  a.advance(2_000);
  expect(a.state).toMatchObject({ role: 'leader', term: 6, commit: 10 });
});
