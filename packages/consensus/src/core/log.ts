import type { LogEntry, SnapshotMeta } from '@lic/interfaces';
import { invariant, violated } from './invariant.ts';
import type { LogEnd, RaftLog } from './state.ts';

export function lastIndex(log: RaftLog): number {
  return log.baseIndex + log.entries.length;
}

export function lastTerm(log: RaftLog): number {
  return log.entries.length === 0 ? log.baseTerm : log.entries[log.entries.length - 1]!.term;
}

/** The term of the entry at `index`; -1 if it is compacted or does not exist. */
export function termAt(log: RaftLog, index: number): number {
  if (index === log.baseIndex) return log.baseTerm;
  return log.entries[index - log.baseIndex - 1]?.term ?? -1;
}

export function entriesBetween(log: RaftLog, from: number, to: number): LogEntry[] {
  if (from <= log.baseIndex) violated(`entry ${from} was requested, but the log begins after ${log.baseIndex}`);
  const entries = log.entries.slice(from - log.baseIndex - 1, to - log.baseIndex);
  if (entries.length > 0 && entries[0]!.index !== from) violated(`entry ${from} is not where it belongs`);
  return entries;
}

/**
 * The last index and the size of an append that starts at `from`. It stays within `bytesMax` and `entriesMax`, but
 * always has at least one entry.
 */
export function batchEnd(
  log: RaftLog,
  from: number,
  { bytesMax, entriesMax }: { readonly bytesMax: number; readonly entriesMax: number },
): { last: number; bytes: number } {
  const last = Math.min(lastIndex(log), from + entriesMax - 1);
  let bytes = log.entries[from - log.baseIndex - 1]!.data.length;
  let index = from;
  while (index < last) {
    const more = log.entries[index - log.baseIndex]!.data.length;
    if (bytes + more > bytesMax) break;
    bytes += more;
    index += 1;
  }
  return { last: index, bytes };
}

/**
 * The highest index up to `index` whose term is at most `term`: two logs can't have more in common. Below `baseIndex`
 * if no entry in memory qualifies.
 */
export function lastWithTermAtMost(log: RaftLog, index: number, term: number): number {
  let at = Math.min(index, lastIndex(log));
  while (at >= log.baseIndex && termAt(log, at) > term) at -= 1;
  return at;
}

/** Whether a log with this last index and term is at least as up to date as `log` (Raft paper, 5.4.1). */
export function isUpToDate(log: RaftLog, end: LogEnd): boolean {
  return !isBelow(end, endOf(log));
}

/** Whether the log that ends at `one` is less up to date than the log that ends at `other`. */
export function isBelow(one: LogEnd, other: LogEnd): boolean {
  return one.lastTerm < other.lastTerm || (one.lastTerm === other.lastTerm && one.lastIndex < other.lastIndex);
}

export function endOf(log: RaftLog): LogEnd {
  return { lastIndex: lastIndex(log), lastTerm: lastTerm(log) };
}

export function appendEntry(log: RaftLog, entry: LogEntry): void {
  const last = lastIndex(log);
  const term = lastTerm(log);
  if (entry.index !== last + 1) violated(`entry ${entry.index} can't follow ${last}: the log would have a gap`);
  if (entry.term < term) violated(`entry ${entry.index} has term ${entry.term}, below ${term} before it`);
  log.entries.push(entry);
}

/** Removes the entries from `index` on. The next write replaces them in the store. */
export function truncateFrom(log: RaftLog, index: number): void {
  log.entries.length = index - log.baseIndex - 1;
  log.savedTo = Math.min(log.savedTo, index - 1);
  log.durableTo = Math.min(log.durableTo, index - 1);
}

/** Drops the entries up to and including `index` from memory. */
export function compactLog(log: RaftLog, index: number): void {
  if (index <= log.baseIndex) return;
  const term = termAt(log, index);
  invariant(term >= 0, `the log can't be compacted through ${index}: it ends at ${lastIndex(log)}`);
  log.entries = log.entries.slice(index - log.baseIndex);
  log.baseIndex = index;
  log.baseTerm = term;
}

/** Whether the store still has to reset its log to a snapshot. Until then no other snapshot may be saved. */
export function isResetting(log: RaftLog): boolean {
  return log.durableTo < log.baseIndex;
}

/** Replaces the log by a snapshot. */
export function resetLog(log: RaftLog, meta: SnapshotMeta): void {
  log.baseIndex = meta.index;
  log.baseTerm = meta.term;
  log.entries = [];
  log.savedTo = meta.index;
  log.durableTo = 0;
  log.resetTo = meta;
  log.resets += 1;
}
