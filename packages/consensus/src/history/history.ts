import { lastIndex, termAt } from '../core/log.ts';
import type { RaftLog } from '../core/state.ts';

/** Where a term begins in a log, and which process led it. */
export interface TermStart {
  readonly index: number;
  readonly term: number;
  /**
   * The random id of the leader's run, from the term's no-op entry, in hex. It is empty if that entry has none. Null
   * means that the term's first entry is unknown, and may lie before `index`.
   */
  readonly leaderRun: string | null;
}

/**
 * The terms of a log in rising order, those of compacted entries included, like a timeline history of PostgreSQL.
 * Servers that are restored from older copies use terms a second time, but never with the same `leaderRun`. Nothing is
 * known of the entries before the first start, and the last term has no end.
 */
export type History = readonly TermStart[];

/** A history keeps this many terms, the newest ones. */
export const historyTermsMax = 1_024;
/** The size of the random id that identifies a leader's process (its *run*). */
export const leaderRunBytes = 8;

/** The term of the entry at `index`; undefined if the history does not reach back to it. */
export function termIn(history: History, index: number): number | undefined {
  return history.findLast((start) => start.index <= index)?.term;
}

/** Whether the history names the leader's run that wrote the entry at `index`. */
export function hasLeaderRunAt(history: History, index: number): boolean {
  return (history.findLast((start) => start.index <= index)?.leaderRun ?? '') !== '';
}

/** The history of the entries up to `index`. */
export function historyThrough(history: History, index: number): History {
  return history.filter((start) => start.index <= index);
}

/** The history of a log's compacted entries: `known` if it leads to the log's base, otherwise only the base's term. */
export function compactedHistory(known: History, { baseIndex, baseTerm }: RaftLog): History {
  if (baseIndex === 0) return [];
  if (termIn(known, baseIndex) === baseTerm) return historyThrough(known, baseIndex);
  return [{ index: baseIndex, term: baseTerm, leaderRun: null }];
}

/**
 * The history of `log`, given its history before the latest appends and truncations. Returns `before` itself, in
 * constant time, if no term has begun or gone.
 */
export function historyOf(log: RaftLog, before: History): History {
  const isKept = ({ index, term }: TermStart): boolean => index <= log.baseIndex || termAt(log, index) === term;
  const newest = before.at(-1);
  const last = lastIndex(log);
  if (newest === undefined ? last === 0 : isKept(newest) && termAt(log, last) === newest.term) return before;
  const kept = before.slice(0, before.findLastIndex(isKept) + 1);
  const history = kept.length > 0 ? kept : [...compactedHistory([], log)];
  for (let index = nextTermAt(log, history.at(-1)?.term ?? 0); index <= last; ) {
    const { term, kind, data } = log.entries[index - log.baseIndex - 1]!;
    const leaderRun = kind === 'noop' ? Buffer.from(data.subarray(0, leaderRunBytes)).toString('hex') : '';
    history.push({ index, term, leaderRun });
    index = nextTermAt(log, term);
  }
  return history.slice(-historyTermsMax);
}

/** The first index in memory whose term is above `term`, by binary search; one past the end if there is none. */
function nextTermAt(log: RaftLog, term: number): number {
  let [low, high] = [log.baseIndex + 1, lastIndex(log) + 1];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (termAt(log, middle) > term) high = middle;
    else low = middle + 1;
  }
  return low;
}

/**
 * The first index at which two logs are known to differ, if both have an entry there. Infinity means that, as far as
 * both histories reach back, one log is a prefix of the other.
 */
export function forkIndex(one: History, other: History): number {
  const [oneFirst, otherFirst] = [one[0], other[0]];
  if (oneFirst === undefined || otherFirst === undefined) return Number.POSITIVE_INFINITY;
  let [inOne, inOther] = [0, 0];
  for (let index = Math.max(oneFirst.index, otherFirst.index); Number.isFinite(index); ) {
    while (startAfter(one, inOne) <= index) inOne += 1;
    while (startAfter(other, inOther) <= index) inOther += 1;
    if (!isSameTerm(one[inOne]!, other[inOther]!)) return index;
    index = Math.min(startAfter(one, inOne), startAfter(other, inOther));
  }
  return Number.POSITIVE_INFINITY;
}

function startAfter(history: History, position: number): number {
  return history[position + 1]?.index ?? Number.POSITIVE_INFINITY;
}

function isSameTerm(one: TermStart, other: TermStart): boolean {
  if (one.term !== other.term) return false;
  if (one.leaderRun === null || other.leaderRun === null) return true;
  return one.leaderRun === other.leaderRun && one.index === other.index;
}
