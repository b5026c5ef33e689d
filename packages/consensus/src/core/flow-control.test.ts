import { describe, expect, it } from 'vitest';
import { CoreHarness } from '../harness/core-harness.ts';
import { ack, activeLeader, answerRounds } from '../testing/core-messages.ts';
import type { RaftInput } from './inputs.ts';
import type { AppendRefused } from './messages.ts';
import { appendBytesInFlightMax } from './replication.ts';

/** Takes the appends for `to`, and returns the indexes of the entries in each. */
const batches = (a: CoreHarness, to = 'b') =>
  a.take(to, 'append').map((message) => (message.type === 'append' ? message.entries.map(({ index }) => index) : []));

const refusal = (prevIndex: number, hintIndex: number): AppendRefused => ({
  type: 'appendRefused',
  term: 2,
  prevIndex,
  hintIndex,
  hintTerm: 2,
  incarnation: 'b-1',
});

it('an append is filled up to its size limit, and a larger entry is sent alone', () => {
  const a = activeLeader({ appends: { bytesMax: 10, entriesMax: 100, inFlightMax: 8 } });
  for (const bytes of [4, 3, 3, 1, 11, 1]) a.core.propose(new Uint8Array(bytes));
  a.settle();
  expect(batches(a)).toEqual([[3, 4, 5], [6], [7], [8]]);
});

describe('the limit for data in flight', () => {
  const half = new Uint8Array(appendBytesInFlightMax / 2);

  /** A leader with five large entries, from index 3. The core is used directly, because the harness formats all data. */
  function saturated(): (input: RaftInput) => number[] {
    const { core } = activeLeader();
    for (let each = 0; each < 5; each += 1) core.propose(half);
    return function sentAfter(input) {
      core.step(input, 0);
      const toB = core.ready().messages.filter(({ to }) => to === 'b');
      return toB.flatMap(({ message }) => (message.type === 'append' ? message.entries.map(({ index }) => index) : []));
    };
  }

  it('holds entries back until earlier ones are acknowledged', () => {
    const sentAfter = saturated();
    expect(sentAfter({ kind: 'tick' })).toEqual([3, 4]);
    expect(sentAfter({ kind: 'message', from: 'b', message: ack('b', 3, 2) })).toEqual([5]);
  });

  it('does not count what was lost with a link', () => {
    const sentAfter = saturated();
    sentAfter({ kind: 'tick' });
    expect(sentAfter({ kind: 'link', peer: 'b', up: true })).toEqual([3]);
    expect(sentAfter({ kind: 'message', from: 'b', message: ack('b', 3, 2) })).toEqual([4, 5]);
  });
});

describe('a new link', () => {
  it('is not congested because the old one was', () => {
    const a = activeLeader();
    a.step({ kind: 'congestion', peer: 'b', on: true });
    a.propose();
    a.step({ kind: 'link', peer: 'b', up: true });
    expect(batches(a)).toEqual([[3]]);
  });

  it('to a follower whose log is unknown is probed at the end of the log', () => {
    const a = activeLeader();
    a.step({ kind: 'link', peer: 'c', up: true });
    expect(a.take('c')).toMatchObject([{ type: 'round' }, { probe: true, prevIndex: 2, entries: [] }]);
  });
});

describe('a leader resends entries', () => {
  it('an election timeout after the oldest unacknowledged append, although newer ones follow', () => {
    const a = activeLeader();
    answerRounds(a, 500, ['b']);
    for (const ms of [500, 500]) {
      a.propose();
      answerRounds(a, ms, ['b']);
    }
    expect(batches(a)).toEqual([[3], [4]]);
    answerRounds(a, 100, ['b']);
    expect(batches(a)).toEqual([[3, 4]]);
  });

  it('not while acknowledgements keep arriving', () => {
    const a = activeLeader();
    a.propose();
    a.propose();
    a.takeAll();
    answerRounds(a, 700, ['b']);
    a.deliver('b', ack('b', 3, 2));
    answerRounds(a, 700, ['b']);
    expect(batches(a)).toEqual([]);
  });

  it('not before a probe that congestion has delayed is an election timeout old', () => {
    const a = activeLeader();
    a.step({ kind: 'congestion', peer: 'c', on: true });
    answerRounds(a, 2_000, ['b']);
    a.step({ kind: 'congestion', peer: 'c', on: false });
    answerRounds(a, 1_000, ['b']);
    expect(batches(a, 'c')).toEqual([[2]]);
  });

  it('not after a late refusal of what the follower has acknowledged since', () => {
    const a = activeLeader();
    a.deliver('b', refusal(2, 1));
    expect(batches(a)).toEqual([]);
  });

  it('from the refused entry at the latest, whatever the hint says', () => {
    const a = new CoreHarness({ term: 2, log: [1, 1], role: 'leader' });
    a.takeAll();
    a.deliver('b', refusal(2, 3));
    expect(batches(a)).toEqual([[2, 3]]);
  });

  it('only after those that a late acknowledgement covers', () => {
    const a = new CoreHarness({
      term: 2,
      log: [1, 1, 1, 1, 1],
      role: 'leader',
      appends: { bytesMax: 100, entriesMax: 1, inFlightMax: 1 },
    });
    a.takeAll();
    a.deliver('b', ack('b', 1, 2), ack('b', 3, 2));
    expect(batches(a)).toEqual([[2], [4]]);
  });
});
