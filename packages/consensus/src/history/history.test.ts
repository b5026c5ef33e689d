import { isLicError, type LogEntry } from '@lic/interfaces';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { generatedInput, type SeededRandom } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { storedLog } from '../core/initial-state.ts';
import { appendEntry, compactLog, lastIndex, lastTerm, truncateFrom } from '../core/log.ts';
import type { RaftLog } from '../core/state.ts';
import { entriesOf, historyIn } from '../testing/guarded-core.ts';
import { compactedHistory, forkIndex, type History, historyOf, historyTermsMax } from './history.ts';
import {
  decodeHistory,
  decodeReport,
  encodeHistory,
  encodeReport,
  type HistoryReport,
  isReportFrame,
} from './history-report.ts';

/** Appends entries. A term begins with a no-op that has a random id, and terms repeat in other logs. */
function grow(log: RaftLog, random: SeededRandom, count: number, beginsTerm: boolean): void {
  for (let at = 0; at < count; at++) {
    const index = lastIndex(log) + 1;
    if (at === 0 ? beginsTerm : random.chance(0.3))
      appendEntry(log, { index, term: lastTerm(log) + random.between(1, 2), kind: 'noop', data: random.bytes(8) });
    else appendEntry(log, { index, term: lastTerm(log), kind: 'command', data: random.bytes(8) });
  }
}

const logOf = (entries: readonly LogEntry[]): RaftLog => storedLog({ entries });

describe('from generated input', () => {
  const { seed, numRuns } = generatedInput(process.env, 300);

  it('a history follows appends, truncations and compaction', () => {
    const random = seededRandom(seed);
    const [log, whole] = [logOf([]), logOf([])];
    let history: History = [];
    for (let step = 0; step < numRuns; step++) {
      const index = random.between(log.baseIndex, lastIndex(log));
      const dice = random.between(0, 3);
      if (dice === 0) compactLog(log, index);
      else if (dice === 1) for (const each of [log, whole]) truncateFrom(each, index + 1);
      else {
        grow(whole, random, random.between(1, 5), true);
        for (const entry of whole.entries.slice(lastIndex(log))) appendEntry(log, entry);
      }
      history = historyOf(log, history);
      const starts = whole.entries.filter(({ kind }) => kind === 'noop').slice(-history.length);
      expect(history.map((each) => each.index)).toEqual(starts.map((entry) => entry.index));
      expect(historyOf(log, history)).toBe(history);
    }
  });

  it('two logs fork where their entries first differ, also at an equal term', { tags: 'slow' }, () => {
    const random = seededRandom(seed);
    for (let run = 0; run < numRuns; run++) {
      const one = logOf([]);
      grow(one, random, random.between(1, 8), true);
      const other = logOf(one.entries);
      const shared = lastIndex(one);
      grow(one, random, random.between(1, 8), random.chance(0.5));
      expect(forkIndex(historyOf(one, []), historyOf(other, []))).toBeGreaterThan(shared);
      grow(other, random, random.between(1, 8), true);
      expect(forkIndex(historyOf(one, []), historyOf(other, []))).toBe(shared + 1);
    }
  });

  it('a report is either decoded or refused', { tags: 'slow' }, () => {
    const random = seededRandom(seed);
    for (let run = 0; run < 10 * numRuns; run++) {
      const frame = Buffer.from(encodeReport(report));
      for (let flips = random.between(1, 4); flips > 0; flips--)
        frame[random.between(0, frame.length - 1)] = random.between(0, 255);
      try {
        const decoded = decodeReport(frame.subarray(0, random.between(frame.length - 3, frame.length)));
        expect(decodeReport(encodeReport(decoded))).toEqual(decoded);
      } catch (error) {
        if (!isLicError(error, 'BAD_PEER_MESSAGE')) throw error;
      }
    }
  });
});

const report: HistoryReport = {
  history: [
    { index: 5, term: 2, leaderRun: null },
    { index: 9, term: 3, leaderRun: '' },
    { index: 2 ** 52, term: 2 ** 40, leaderRun: '0123456789abcdef' },
  ],
  commitIndex: 2 ** 52,
  commitChecksum: 0xffff_ffff,
  electable: { lastIndex: 2 ** 52, lastTerm: 2 ** 40 },
  conflictIndex: 7,
  heartbeatMs: 2 ** 31,
};

it('a report and a stored history are read as they were written', () => {
  expect(decodeReport(encodeReport(report))).toEqual(report);
  expect(decodeHistory(encodeHistory(report.history))).toEqual(report.history);
  expect(decodeHistory(Uint8Array.of(3))).toEqual([]);
});

it('a report without its optional parts is read as it was written', () => {
  const bare = { history: [], commitIndex: 0, commitChecksum: null, electable: null, conflictIndex: 3 };
  expect(decodeReport(encodeReport(bare))).toEqual(bare);
});

it('a frame of another format version is no report', () => {
  const frame = encodeReport(report);
  expect([isReportFrame(frame), isReportFrame(frame.with(0, frame[0]! + 1))]).toEqual([true, false]);
});

const start = (index: number, term: number, leaderRun: string | null = ''): History[number] => ({
  index,
  term,
  leaderRun,
});
const withTerms = (length: number): History => Array.from({ length }, (_, at) => start(at + 1, at + 1));

it.each([
  ['begins before the first entry', [start(0, 1)]],
  ['repeats an index', [start(2, 1), start(2, 2)]],
  ['repeats a term', [start(1, 2), start(2, 2)]],
  ['has a run id that is too long', [start(1, 1, '0'.repeat(17))]],
  ['has a run id that is not in hex', [start(1, 1, 'run')]],
  ['has too many terms', withTerms(historyTermsMax + 1)],
])('a history that %s is refused in a report, and ignored in the store', (_, history) => {
  expect(() => decodeReport(encodeReport({ ...report, history }))).toThrow(
    expect.objectContaining({ code: 'BAD_PEER_MESSAGE' }),
  );
  expect(decodeHistory(encodeHistory(history))).toEqual([]);
});

it.each([
  ['one continues the other', historyIn('1x 1'), historyIn('1x 1 1 1'), Number.POSITIVE_INFINITY],
  ['a term has two runs', historyIn('1x 2y 3z'), historyIn('1x 2w 3z'), 2],
  ['a term is longer in one', historyIn('1x 1 2y 2 3z'), historyIn('1x 1 1 1 3z'), 3],
  ['older servers wrote different terms', historyIn('1 2'), historyIn('1 3'), 2],
  ['one run began a term at two indexes', [start(3, 2, 'aa')], [start(1, 1), start(2, 2, 'aa')], 3],
  ['a compacted term may be the same', [start(3, 2, null)], historyIn('1x 2y'), Number.POSITIVE_INFINITY],
  ['a compacted term is another one', [start(3, 3, null)], historyIn('1x 2y'), 3],
])('the fork of two logs is found if %s', (_, one, other, index) => {
  expect([forkIndex(one, other), forkIndex(other, one)]).toEqual([index, index]);
});

it('a term that begins with a command, or among compacted entries, has no run id', () => {
  const log = { ...logOf(entriesOf('1x 1 1 2').slice(2)), baseIndex: 2, baseTerm: 1 };
  expect(historyOf(log, [])).toEqual([start(2, 1, null), start(4, 2, '')]);
});

it('a history follows a log whose last term now begins later', () => {
  expect(historyOf(logOf(entriesOf('1x 1 2z')), historyIn('1x 2y 2'))).toEqual(historyIn('1x 1 2z'));
});

it('a history that 0.5.0 has stored is read', () => {
  const stored = Buffer.from('010101011065626262343339373164306363656231', 'hex');
  expect(decodeHistory(stored)).toEqual([{ index: 1, term: 1, leaderRun: 'ebbb43971d0cceb1' }]);
});

it('a stored history counts only if it leads to the log, as after a downgrade it may not', () => {
  const log = { ...logOf([]), baseIndex: 20, baseTerm: 3 };
  expect(compactedHistory(report.history, log)).toEqual(report.history.slice(0, 2));
  expect(compactedHistory(report.history, { ...log, baseTerm: 4 })).toEqual([{ index: 20, term: 4, leaderRun: null }]);
});

it('a history keeps the newest terms, and fits into the store', () => {
  const log = logOf([]);
  const random = seededRandom(1);
  for (let term = 0; term < historyTermsMax + 5; term++) grow(log, random, 1, true);
  const history = historyOf(log, []);
  expect([history.length, history[0]?.index]).toEqual([historyTermsMax, 6]);
  expect(encodeHistory(history).length).toBeLessThan(64 * 1_024);
  expect(decodeHistory(encodeHistory(history)).length).toBe(historyTermsMax);
});
