import type { Usage } from '@lic/protocol/api';
import { figuresOf } from '../figures/usage-figures.ts';
import { spanOf } from '../figures/zone.ts';
import type { UnchainedRecord } from '../records/mask.ts';
import type { TimeSpan } from '../records/selection.ts';
import { type PricedPast, pricedPast } from '../renewal/priced-past.ts';
import { HeldBack } from '../time/held-back.ts';
import type { Shift } from '../time/shifts.ts';
import { Names } from '../tracking/names.ts';
import { termsIn } from '../tracking/policy-history.ts';
import { Totals } from '../tracking/totals.ts';
import { Tracker } from '../tracking/tracker.ts';
import { FewerSeatsByPool } from './fewer-seats.ts';
import { PagedSummary } from './summary-pages.ts';
import type { SummaryQuery } from './usage-reader.ts';

/** Answers `usageSummary` in one pass over records. `directoryReader` gives the same figures from its summaries. */
export class CapacityReport {
  readonly span: TimeSpan;
  /** The record's prices, for `advise`. Set by {@link CapacityReport.end}. */
  pricedPast: PricedPast | undefined;
  readonly #query: SummaryQuery;
  readonly #tracker: Tracker;
  readonly #fewer: FewerSeatsByPool | undefined;
  readonly #records: HeldBack;

  /**
   * Throws `BAD_MESSAGE` for an unknown time zone, or if the range ends before it begins.
   *
   * @param shifts The corrections of license time, from the error of an earlier pass.
   */
  constructor(query: SummaryQuery, shifts?: readonly Shift[]) {
    this.#records = new HeldBack((record) => {
      this.#tracker.take(record);
      this.#fewer?.take(record);
    }, shifts);
    this.#query = query;
    this.span = spanOf(query);
    this.#tracker = new Tracker({
      span: this.span,
      totals: new Totals(this.span.fromMs, new Names(query)),
    });
    if (query.fewer !== undefined) this.#fewer = new FewerSeatsByPool(this.span, query.fewer);
  }

  /** Adds the next record. Pass all records in order, including those before the time range. */
  take(record: UnchainedRecord): void {
    this.#records.take(record, undefined);
  }

  /**
   * Finishes the report. Call it once, after the last record.
   *
   * @throws `USAGE_RECORD_UNREADABLE` if a reset of license time has undone over 100 000 records.
   */
  end(): Usage {
    this.#records.end();
    const tally = this.#tracker.end(this.#query.nowMs);
    const terms = termsIn(tally.state);
    const figures = figuresOf(tally, this.span, this.#query, terms);
    this.pricedPast = pricedPast(tally.totals, terms, this.#query);
    this.#fewer?.addTo(figures, terms.userKey);
    return this.#query.isWhole === true ? figures : new PagedSummary(figures, this.#query.lists).page(0);
  }
}
