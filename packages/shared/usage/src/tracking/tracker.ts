import { isComplete } from '../records/complete-records.ts';
import type { UnchainedRecord } from '../records/mask.ts';
import type { TimeSpan } from '../records/selection.ts';
import { Books, type EventListener } from './books.ts';
import { DemandTracker } from './demand-tracker.ts';
import { joinReplacedVersions } from './replaced-versions.ts';
import { SeatTracker } from './seat-tracker.ts';
import type { Totals } from './totals.ts';
import { initialState, type TrackerState } from './tracker-state.ts';

/** Every time zone's offset is a multiple of 15 minutes, so a quarter hour never spans two local hours. */
export const quarterMs = 15 * 60_000;

export interface TrackerOptions {
  /** The time that is counted. Earlier records change only the state, and later ones are ignored. */
  readonly span: TimeSpan;
  readonly totals: Totals;
  /** The state before the first record that is passed. */
  readonly state?: TrackerState;
  /** The resolution of the series; by default a quarter hour. */
  readonly bucketMs?: number | undefined;
  /** Counts only the figures of pools, which is faster. */
  readonly isWithoutPeople?: boolean;
  readonly onEvent?: EventListener | undefined;
}

/** A finished count, from which all figures are derived. */
export interface Tally {
  readonly totals: Totals;
  /** At the end of `recorded`. */
  readonly state: TrackerState;
  /** The part of the report's time that has records; undefined if there is none. */
  readonly recorded: TimeSpan | undefined;
}

/** Turns records into {@link Totals}. It can stop after any record, and another tracker can go on from its state. */
export class Tracker {
  readonly #options: TrackerOptions;
  readonly #books: Books;
  readonly #seats: SeatTracker;
  readonly #demand: DemandTracker;
  #licenses: TrackerState['licenses'];
  #policy: TrackerState['policy'];
  #isPartial: boolean;
  /** The number and the time of the last record that was applied. */
  #n: number;
  #atMs: number | undefined;
  #firstMs: number | undefined;
  #isOpen = false;
  #isPast = false;

  constructor(options: TrackerOptions) {
    const { state = initialState } = options;
    this.#options = options;
    this.#books = new Books(state);
    this.#seats = new SeatTracker(this.#books, state);
    this.#demand = new DemandTracker(this.#books, state);
    [this.#licenses, this.#policy, this.#isPartial] = [state.licenses, state.policy, state.isPartial === true];
    this.#n = state.last?.n ?? 0;
    if (state.last !== undefined) this.#begin(state.last.atMs);
  }

  /** Where the time that this tracker knows about begins. */
  get firstMs(): number | undefined {
    return this.#firstMs;
  }

  /** A record after the report's time was passed, so no further ones are needed. */
  get isPast(): boolean {
    return this.#isPast;
  }

  take(record: UnchainedRecord): void {
    const writtenMs = Date.parse(record.at);
    if (Number.isNaN(writtenMs) || this.#isPast) return;
    if (this.#atMs === undefined) this.#begin(writtenMs);
    else if (record.after !== undefined && record.n > this.#n + 1) this.#skipGap(record.n, this.#atMs, writtenMs);
    const atMs = Math.max(writtenMs, this.#atMs ?? writtenMs);
    this.#isPast = atMs >= this.#options.span.toMs;
    if (this.#isPast) return;
    this.#isPartial ||= record.n > this.#n + 1;
    this.#n = record.n;
    this.#advanceTo(atMs, atMs);
    if (isComplete(record)) this.#apply(record, atMs);
    else this.skip();
  }

  /** Notes a line that is not a record. */
  skip(): void {
    if (this.#isOpen || this.#atMs === undefined) this.#options.totals.skipped++;
  }

  /** Completes the totals up to the last record, and returns the state after it. Call this or `end` once. */
  pause(): TrackerState {
    const atMs = this.#atMs ?? 0;
    const { gauges } = this.#books;
    this.#seats.settle(atMs);
    for (const gauge of gauges.all) gauge.close(atMs);
    return {
      last: this.#atMs === undefined ? undefined : { n: this.#n, atMs },
      isPartial: this.#isPartial,
      gapMs: this.#seats.gapMs,
      licenses: this.#licenses,
      policy: this.#policy,
      members: this.#books.members.store(),
      gauges: gauges.store(atMs),
      held: this.#seats.held,
      ...this.#demand.store(atMs),
    };
  }

  /**
   * Completes the totals up to the end of the report, including grants and waits that outlast it.
   *
   * @param nowMs The time up to which the record is known to be complete.
   * @param firstMs Where the record begins, if that was before this tracker's state.
   */
  end(nowMs: number, firstMs = this.#firstMs): Tally {
    const { span, totals } = this.#options;
    const toMs = this.#isPast ? span.toMs : Math.min(Math.max(this.#atMs ?? nowMs, nowMs), span.toMs);
    const fromMs = Math.max(firstMs ?? Number.POSITIVE_INFINITY, span.fromMs);
    if (fromMs > toMs || fromMs >= span.toMs) return { totals, state: this.pause(), recorded: undefined };
    // What the license changes at the very end belongs to the next period.
    this.#advanceTo(toMs, toMs === span.toMs ? toMs - 1 : toMs);
    this.#seats.end(toMs);
    this.#demand.end(toMs);
    return { totals, state: joinReplacedVersions(totals, this.pause()), recorded: { fromMs, toMs } };
  }

  #begin(atMs: number): void {
    this.#firstMs = atMs;
    this.#atMs = atMs;
    if (this.#licenses !== undefined) this.#books.gauges.license(this.#licenses, atMs);
  }

  #advanceTo(atMs: number, followedMs: number): void {
    if (!this.#isOpen && atMs >= this.#options.span.fromMs) this.#open();
    this.#books.gauges.followTo(followedMs);
    this.#atMs = atMs;
  }

  /** Begins to count. */
  #open(): void {
    const { span, totals, bucketMs = quarterMs, isWithoutPeople, onEvent } = this.#options;
    this.#isOpen = true;
    const atMs = Math.max(span.fromMs, this.#atMs ?? span.fromMs);
    this.#books.gauges.followTo(atMs);
    this.#books.gauges.open(atMs, totals, bucketMs);
    if (!isWithoutPeople) Object.assign(this.#books, { totals, onEvent });
    this.#seats.settle(atMs);
  }

  /** A file is missing, and with it the ends of grants and waits. */
  #skipGap(n: number, fromMs: number, toMs: number): void {
    this.#advanceTo(fromMs, fromMs);
    if (toMs > this.#options.span.fromMs) this.#options.totals.missing += n - this.#n - 1;
    this.#isPartial = true;
    this.#seats.forget(fromMs);
    this.#demand.forget(fromMs);
  }

  #apply(record: UnchainedRecord, atMs: number): void {
    if (record.kind === 'granted' || record.kind === 'borrowed') this.#demand.granted(record, atMs);
    if ('inUse' in record) {
      this.#seats.take(record, atMs);
      return;
    }
    switch (record.kind) {
      case 'denied':
        this.#demand.deny(record, atMs);
        return;
      case 'queued':
        this.#demand.enqueue(record, atMs);
        return;
      case 'unqueued':
        this.#demand.unqueue(record, atMs);
        return;
      case 'consumed':
        this.#demand.consume(record, atMs);
        return;
      case 'unconsumed':
        this.#demand.giveBack(record, atMs);
        return;
      case 'seatNamed':
      case 'seatFreed': {
        const { owners } = this.#books.gauges.pool(record, atMs);
        owners.delete(record.kind === 'seatNamed' ? (record.from ?? '') : record.user);
        if (record.kind === 'seatNamed') owners.add(record.user);
        return;
      }
      case 'license':
        this.#licenses = record.files;
        this.#books.gauges.reload(record.files, atMs);
        return;
      case 'policy':
        this.#policy = record.text;
        this.#books.setPolicy(record.text);
        this.#seats.settle(atMs);
        return;
      case 'members':
      case 'membersDropped':
        this.#books.changeMembers(record);
        this.#seats.settle(atMs);
        return;
      default:
        this.#options.totals.incidents.take(record);
    }
  }
}
