import type { Statement, UsageLine, UsageLines } from '@lic/core';
import { hashesOf, incompleteReasons, monthSpan, parseUsageLine } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { EarlierLines } from './earlier-lines.ts';
import { MonthTotals } from './month-totals.ts';

type Missing = 'RECORDS_DELETED' | 'RECORDS_DAMAGED';
type Position = Statement['head'];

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
  readonly firstMs: number;
  /** Why there are no records before it; undefined if it begins with record 1. */
  readonly reason: Missing | undefined;
  after: Position;
  head: Position;
  lastMs: number;
}

/**
 * Computes a month's figures in one pass. Files can be edited, but the ledger's hash can't, so only the unbroken run of
 * records that ends with `query.newest` counts. Every line is hashed for that, but few before the month are parsed.
 *
 * @throws `STATEMENT_UNAVAILABLE` if that run has nothing about the month.
 */
export async function statementFigures(
  lines: AsyncIterable<UsageLines> | Iterable<UsageLines>,
  query: StatementQuery,
): Promise<StatementFigures> {
  const { month, newest, nowMs } = query;
  const { fromMs, toMs } = monthSpan(month);
  if (nowMs < fromMs) throw unavailable(`${month} has not begun: license time is ${new Date(nowMs).toISOString()}.`);
  let run: Run | undefined;
  let previous: string | undefined;
  let isFirst = true;
  const earlier = new EarlierLines(fromMs);
  const take = (into: Run, record: UsageLine): void => {
    const atMs = Date.parse(record.at);
    into.totals.take(record, atMs);
    into.lastMs = atMs;
    if (atMs < toMs) into.head = { record: record.n, hash: record.hash };
    if (atMs < fromMs) into.after = into.head;
  };
  for await (const { texts } of lines)
    for (const text of texts) {
      const chained = previous === undefined ? undefined : hashesOf(previous, text);
      const isChained = run !== undefined && chained !== undefined && chained.found === chained.expected;
      if (isChained && chained.found !== newest.hash && earlier.keep(text)) {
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
          const atMs = Date.parse(record.at);
          const start = { record: record.n - 1, hash: after };
          const reason = record.n === 1 ? undefined : isFirst ? 'RECORDS_DELETED' : 'RECORDS_DAMAGED';
          run = { totals: new MonthTotals(month), firstMs: atMs, reason, after: start, head: start, lastMs: atMs };
        }
        take(run, record);
        if (record.hash === newest.hash) return figuresOf(run, query);
      }
      previous = record?.hash;
      isFirst = false;
    }
  throw unavailable(
    `This server's usage record can't be verified up to record ${newest.record}, because the usage files were changed or are still being fetched. Query another server instead. To check the files, run \`lic report verify\`.`,
  );
}

function figuresOf({ totals, firstMs, lastMs, reason, after, head }: Run, { month, nowMs }: StatementQuery) {
  const { fromMs, toMs } = monthSpan(month);
  const from = new Date(Math.max(fromMs, firstMs)).toISOString();
  if (firstMs >= toMs) {
    const more = reason === undefined ? '' : ` ${incompleteReasons[reason]}`;
    throw unavailable(`This server has no usage record of ${month}: its record begins at ${from}.${more}`);
  }
  const endMs = Math.min(toMs, Math.max(lastMs, nowMs));
  const incomplete: Statement['incomplete'] = [];
  if (lastMs < toMs && nowMs < toMs + monthSettlesMs) incomplete.push('MONTH_NOT_OVER');
  if (reason !== undefined && (firstMs >= fromMs || totals.lacksEarlierGrants)) incomplete.push(reason);
  const missing = reason === undefined ? {} : { missing: { reason, pools: totals.pools } };
  return { month, from, to: new Date(endMs).toISOString(), incomplete, ...totals.end(endMs), after, head, ...missing };
}

const unavailable = (message: string): LicError => new LicError('STATEMENT_UNAVAILABLE', message);
