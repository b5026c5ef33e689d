import type { Statement, UsageLine, UsageLines } from '@lic/core';
import { hashesOf, incompleteReasons, monthSpan, parseUsageLine } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { openEndMsMax } from '../time/open-end.ts';
import { type Shift, ShiftFinder } from '../time/shifts.ts';
import { Timeline } from '../time/timeline.ts';
import { EarlierLines } from './earlier-lines.ts';
import { MonthTotals } from './month-totals.ts';

type Missing = 'RECORDS_DELETED' | 'RECORDS_DAMAGED';
type Position = Statement['head'];
type Lines = AsyncIterable<UsageLines> | Iterable<UsageLines>;

/** A month, and what the server knows without its files. */
export interface StatementQuery {
  /** Such as `2026-11`, in UTC. */
  readonly month: string;
  /** The newest record according to the ledger. Only records whose hashes lead to it are counted. */
  readonly newest: Position;
  /** The license time up to which there is no other record, in UTC milliseconds. */
  readonly nowMs: number;
}

/** The part of a statement that follows from the usage record. `licenses` is empty if no record names one. */
export interface StatementFigures
  extends Omit<Statement, 'licStatement' | 'instance' | 'signedAt' | 'key' | 'signature'> {
  /**
   * Set if older records are missing. If a pool that is not among `pools` has seats in use now, they were held all
   * month without being counted, and the statement is incomplete for this `reason`.
   */
  readonly missing?: { readonly reason: Missing; readonly pools: readonly string[] };
}

/** A new leader's clock may be a minute behind, so records of a month can still appear just after its end. */
const monthSettlesMs = 120_000;

/** Records without a break in their hash chain. */
interface Run {
  readonly totals: MonthTotals;
  readonly finder: ShiftFinder;
  readonly timeline: Timeline;
  firstMs?: number;
  /** Whether the servers log their running time. */
  hasClock?: boolean;
  /** Why there are no records before it; undefined if it begins with record 1. */
  readonly reason: Missing | undefined;
  after: Position;
  head: Position;
  lastMs: number;
}

/**
 * Computes a month's figures. Files can be edited, but the ledger's hash can't, so only the unbroken run of
 * records that ends with `query.newest` counts. Every line is hashed for that, but few before the month are parsed.
 *
 * @param lines Read once, and a second time if license time was reset. Pass a function if they can't be iterated twice.
 * @throws `STATEMENT_UNAVAILABLE` if that run has nothing about the month.
 */
export async function statementFigures(lines: Lines | (() => Lines), query: StatementQuery): Promise<StatementFigures> {
  const { month, nowMs } = query;
  if (nowMs < monthSpan(month).fromMs)
    throw unavailable(`${month} has not begun: license time is ${new Date(nowMs).toISOString()}.`);
  const read = (shifts: readonly Shift[]) => runOf(typeof lines === 'function' ? lines() : lines, query, shifts);
  const run = await read([]);
  // Only a reset that the hashes confirm may move records.
  const { shifts } = run.finder;
  return figuresOf(shifts.length === 0 ? run : await read(shifts), query);
}

async function runOf(lines: Lines, { month, newest }: StatementQuery, shifts: readonly Shift[]): Promise<Run> {
  const { fromMs, toMs } = monthSpan(month);
  let run: Run | undefined;
  let previous: string | undefined;
  let isFirst = true;
  const earlier = new EarlierLines(fromMs);
  const take = (into: Run, record: UsageLine): void => {
    const placed = into.timeline.place(record);
    const atMs = Date.parse(placed.at);
    into.finder.take(record);
    into.totals.take(placed, atMs);
    into.firstMs ??= atMs;
    into.hasClock ||= record.kind === 'clock';
    into.lastMs = atMs;
    if (atMs < toMs) into.head = { record: record.n, hash: record.hash };
    if (atMs < fromMs) into.after = into.head;
  };
  for await (const { texts } of lines)
    for (const text of texts) {
      const chained = previous === undefined ? undefined : hashesOf(previous, text);
      const isChained = run !== undefined && chained !== undefined && chained.found === chained.expected;
      if (isChained && chained.found !== newest.hash && !run?.timeline.isShifted && earlier.keep(text)) {
        previous = chained.found;
        continue;
      }
      for (const kept of earlier.drain().map(parseUsageLine)) if (run && kept) take(run, kept);
      const record = parseUsageLine(text);
      const after = record?.after ?? previous;
      const hashes = after === previous || after === undefined ? chained : hashesOf(after, text);
      if (record === undefined || after === undefined || hashes?.expected !== record.hash) run = undefined;
      else {
        if (run === undefined || after !== previous) {
          const start = { record: record.n - 1, hash: after };
          const reason = record.n === 1 ? undefined : isFirst ? 'RECORDS_DELETED' : 'RECORDS_DAMAGED';
          const time = { finder: new ShiftFinder(), timeline: new Timeline(shifts), lastMs: 0 };
          run = { totals: new MonthTotals(month), ...time, reason, after: start, head: start };
        }
        take(run, record);
        if (record.hash === newest.hash) return run;
      }
      previous = record?.hash;
      isFirst = false;
    }
  throw unavailable(
    `This server's usage record can't be verified up to record ${newest.record}, because the usage files were changed or are still being fetched. Query another server instead. To check the files, run \`lic report verify\`.`,
  );
}

function figuresOf(run: Run, { month, nowMs }: StatementQuery) {
  const { totals, lastMs, firstMs = lastMs, hasClock, reason, after, head } = run;
  const { fromMs, toMs } = monthSpan(month);
  const from = new Date(Math.max(fromMs, firstMs)).toISOString();
  if (firstMs >= toMs) {
    const more = reason === undefined ? '' : ` ${incompleteReasons[reason]}`;
    throw unavailable(`This server has no usage record of ${month}: its record begins at ${from}.${more}`);
  }
  const endMs = Math.min(toMs, Math.max(lastMs, nowMs));
  if (hasClock && nowMs - lastMs > openEndMsMax) totals.leaveOut({ fromMs: lastMs, toMs: endMs, isOutage: true });
  const incomplete: Statement['incomplete'] = [];
  if (lastMs < toMs && nowMs < toMs + monthSettlesMs) incomplete.push('MONTH_NOT_OVER');
  if (reason !== undefined && (firstMs >= fromMs || totals.lacksEarlierGrants)) incomplete.push(reason);
  const missing = reason === undefined ? {} : { missing: { reason, pools: totals.pools } };
  return { month, from, to: new Date(endMs).toISOString(), incomplete, ...totals.end(endMs), after, head, ...missing };
}

const unavailable = (message: string): LicError => new LicError('STATEMENT_UNAVAILABLE', message);
