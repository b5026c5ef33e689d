import type { LogEnd } from '../core/state.ts';
import { wireVersion } from '../wire/codec.ts';
import { Reader } from '../wire/reader.ts';
import { Writer } from '../wire/writer.ts';
import { type History, historyTermsMax, leaderRunBytes, type TermStart } from './history.ts';

/** What a server tells a peer about its log: first on each link, and again before any message of a new history. */
export interface HistoryReport {
  readonly history: History;
  /** The last entry that the sender knows to be committed. */
  readonly commitIndex: number;
  /** The CRC-32 of that entry's data; null if the entry is compacted. */
  readonly commitChecksum: number | null;
  /** The end of the sender's log if it could be elected, otherwise null. */
  readonly electable: LogEnd | null;
  /** Where the sender has found that both servers have committed different entries; 0 if it has not. */
  readonly conflictIndex: number;
  /** The interval of the sender's heartbeats as a leader, in whole milliseconds. Earlier releases don't send it. */
  readonly heartbeatMs?: number;
}

/** The second byte of a report's frame. It follows the numbers of Raft's messages, whose channel it shares. */
const reportType = 16;
/** Upper bounds on the encoded size of a report without its history, and of one term of the history. */
const reportBytes = 72;
const termBytes = 20 + 2 * leaderRunBytes;

/** Whether a frame is a report, and not a message of Raft. */
export function isReportFrame(frame: Uint8Array): boolean {
  return frame[0] === wireVersion && frame[1] === reportType;
}

/** Encodes a report as a frame. */
export function encodeReport(report: HistoryReport): Uint8Array {
  const { history, commitIndex, commitChecksum, electable, conflictIndex, heartbeatMs } = report;
  const writer = new Writer(reportBytes + termBytes * history.length);
  writer.byte(wireVersion);
  writer.byte(reportType);
  writeHistory(writer, history);
  writer.count(commitIndex);
  writer.byte(commitChecksum === null ? 0 : 1);
  if (commitChecksum !== null) writer.word(commitChecksum);
  writer.byte(electable === null ? 0 : 1);
  if (electable !== null) for (const count of [electable.lastIndex, electable.lastTerm]) writer.count(count);
  writer.count(conflictIndex);
  if (heartbeatMs !== undefined) writer.count(heartbeatMs);
  return writer.finish();
}

/** Decodes a report. Bytes after it are left to later versions. Throws `BAD_PEER_MESSAGE`. */
export function decodeReport(frame: Uint8Array): HistoryReport {
  const reader = new Reader(frame);
  reader.expectByte(wireVersion, 'message version');
  reader.expectByte(reportType, 'message type');
  return {
    history: readHistory(reader),
    commitIndex: reader.count(),
    commitChecksum: reader.flag() ? reader.word() : null,
    electable: reader.flag() ? { lastIndex: reader.count(), lastTerm: reader.count() } : null,
    conflictIndex: reader.count(),
    ...(reader.rest > 0 && { heartbeatMs: reader.count() }),
  };
}

/** Encodes a history for the store. */
export function encodeHistory(history: History): Uint8Array {
  const writer = new Writer(reportBytes + termBytes * history.length);
  writeHistory(writer, history);
  return writer.finish();
}

/** Decodes a stored history. A missing or invalid one is empty: nothing is known of the compacted entries then. */
export function decodeHistory(bytes: Uint8Array | undefined): History {
  try {
    return bytes === undefined ? [] : readHistory(new Reader(bytes));
  } catch {
    return [];
  }
}

function writeHistory(writer: Writer, history: History): void {
  writer.count(history.length);
  for (const { index, term, leaderRun } of history) {
    writer.count(index);
    writer.count(term);
    writer.byte(leaderRun === null ? 0 : 1);
    if (leaderRun !== null) writer.text(leaderRun);
  }
}

function readHistory(reader: Reader): History {
  const count = reader.count();
  if (count > historyTermsMax) reader.fail(`a history of ${count} terms, expected at most ${historyTermsMax}`);
  const history: TermStart[] = [];
  for (let before: TermStart | undefined; history.length < count; before = history.at(-1)) {
    const start = { index: reader.count(), term: reader.count(), leaderRun: reader.flag() ? reader.text() : null };
    if (start.index <= (before?.index ?? 0) || start.term <= (before?.term ?? -1))
      reader.fail('a history whose indexes or terms do not increase');
    if (!isLeaderRun(start.leaderRun ?? '')) reader.fail('an invalid run id');
    history.push(start);
  }
  return history;
}

function isLeaderRun(text: string): boolean {
  return text.length <= 2 * leaderRunBytes && /^[0-9a-f]*$/.test(text);
}
