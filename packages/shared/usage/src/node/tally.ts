import type { TimeSpan } from '../records/selection.ts';
import { Timeline } from '../time/timeline.ts';
import type { EventListener } from '../tracking/books.ts';
import { isInScope, widened } from '../tracking/feature-scope.ts';
import { Names, type WantedNames } from '../tracking/names.ts';
import { licensedRows, rowKey } from '../tracking/terms.ts';
import { Totals } from '../tracking/totals.ts';
import { quarterMs, type Tally, Tracker, type TrackerOptions } from '../tracking/tracker.ts';
import type { InForce, TrackerState } from '../tracking/tracker-state.ts';
import { type Parts, type Summary, track } from './summary.ts';
import { monthOf, type SummaryCache } from './summary-cache.ts';

export interface TallyOptions extends Parts, WantedNames {
  readonly span: TimeSpan;
  readonly nowMs: number;
  /** Summaries have quarter hours. For any other resolution the records are read. */
  readonly bucketMs?: number;
  readonly onEvent?: EventListener;
  readonly isUser?: TrackerOptions['isUser'];
  /** Takes the summaries of the files that are wholly in the time, instead of the totals. */
  readonly onSummary?: (summary: Summary) => Promise<void>;
}

/** Counts a time of the record for some features, and for all that share a suite or tokens with them. */
export async function tallyOfFeatures(
  cache: SummaryCache,
  { features, inForce }: { readonly features: ReadonlySet<string>; readonly inForce?: InForce | undefined },
  options: TallyOptions,
): Promise<Tally> {
  for (let scope = widened(features, licensedRows(inForce?.licenses) ?? []); ; ) {
    const counted = await tally(cache, { ...options, scope });
    // Earlier licenses may have had other suites.
    const wider = widened(scope, counted.state.gauges);
    if (wider === scope) return counted;
    scope = wider;
  }
}

/**
 * Counts a time of the record. Files that are wholly in it come from their summaries. Records are read only from the
 * file in which it begins, and from the one in which it ends.
 */
export async function tally(cache: SummaryCache, options: TallyOptions): Promise<Tally> {
  const { span, nowMs, bucketMs = quarterMs, onEvent, isUser, onSummary, scope } = options;
  const totals = new Totals(span.fromMs, new Names(options));
  const isWithoutPeople = !options.people && onEvent === undefined;
  let firstMs: number | undefined;
  let run = { month: '', summaries: [] as Summary[] };
  const addRun = async (month: string): Promise<void> => {
    const { summaries } = run;
    const isWhole =
      summaries.length > 1 && summaries.length === cache.files.filter(({ name }) => monthOf(name) === run.month).length;
    const sum = isWhole ? await cache.month(run.month, summaries) : undefined;
    for (const summary of sum === undefined || (options.people && sum.facts.lacksPeople) ? summaries : [sum])
      await summary.addTo(totals, options);
    run = { month, summaries: [] };
  };
  for await (const { name, path, summary, opening, shifts } of cache.walk()) {
    const covered = summary?.facts.span;
    firstMs ??= covered?.fromMs;
    if (summary !== undefined && (covered?.toMs ?? span.fromMs) < span.fromMs) {
      totals.incidents.add(summary.facts.incidents);
      continue;
    }
    const isInside = !covered || (covered.fromMs >= span.fromMs && covered.toMs < span.toMs);
    if (summary !== undefined && isInside && bucketMs === quarterMs) {
      if (name === cache.files[0]?.name) noteCounts(totals, await opening(), scope);
      if (monthOf(name) !== run.month) await addRun(monthOf(name));
      if (onSummary === undefined) run.summaries.push(summary);
      else await onSummary(summary);
      continue;
    }
    await addRun('');
    const state = await opening();
    const tracker = new Tracker({ span, totals, state, bucketMs, isWithoutPeople, isUser, onEvent, scope });
    await track(path, tracker, new Timeline(shifts, state.last));
    if (summary === undefined || tracker.isPast) return tracker.end(nowMs, firstMs);
    tracker.pause();
  }
  return new Tracker({ span, totals }).end(nowMs);
}

/** Summaries have no rows for idle features, so the counts at the start come from the state. */
function noteCounts(totals: Totals, { last, gauges }: TrackerState, scope: Parts['scope']): void {
  if (last !== undefined)
    for (const { id, count } of gauges)
      if (isInScope(id, scope)) totals.row(rowKey(id), id).noteCount(last.atMs, count.licensed);
}
