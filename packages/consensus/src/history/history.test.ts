import { isLicError, type LogEntry } from '@lic/interfaces';
import { generatedInput, type SeededRandom, seededRandom } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { storedLog } from '../core/initial-state.ts';
import { appendEntry, compactLog, lastIndex, lastTerm, truncateFrom } from '../core/log.ts';
import type { RaftLog } from '../core/state.ts';
import { compactedHistory, forkIndex, type History, historyOf, historyTermsMax } from './history.ts';
import { decodeHistory, decodeReport, encodeHistory, encodeReport, type HistoryReport } from './history-report.ts';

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
      expect(history.map((start) => start.index)).toEqual(starts.map((entry) => entry.index));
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
};

it('a report and a stored history are read as they were written', () => {
  expect(decodeReport(encodeReport(report))).toEqual(report);
  expect(decodeHistory(encodeHistory(report.history))).toEqual(report.history);
  expect(decodeHistory(Uint8Array.of(3))).toEqual([]);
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
});
