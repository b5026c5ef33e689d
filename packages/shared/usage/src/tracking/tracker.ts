import { isComplete } from '../records/complete-records.ts';
import { isAbout, type TimeSpan } from '../records/selection.ts';
import { openEndMsMax } from '../time/open-end.ts';
import { type Gap, isOutage, type PlacedRecord } from '../time/timeline.ts';
import { Books, type EventListener } from './books.ts';
import { DemandTracker } from './demand-tracker.ts';
import type { FeatureScope } from './feature-scope.ts';
import type { Gauge } from './gauge.ts';
import { addLost, type LostTime } from './lost-time.ts';
import { joinReplacedVersions } from './replaced-versions.ts';
import { SeatTracker } from './seat-tracker.ts';
import type { Totals } from './totals.ts';
import { initialState, type TrackerState } from './tracker-state.ts';

/** Every time zone's offset is a multiple of 15 minutes, so a quarter hour never spans two local hours. */
export const quarterMs = 15 * 60_000;

/** After this many records, a tracker forgets the names that it no longer needs. */
const tidyRecords = 20_000;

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
  /** Follows only these people's grants, which is faster. Their events are complete, but the totals are not. */
  readonly isUser?: ((user: string) => boolean) | undefined;
  readonly scope?: FeatureScope;
  /** The totals will be added to those of the time before `state`, so they need no rows for idle features. */
  readonly isContinuation?: boolean;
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
  #options: TrackerOptions;
  readonly #books: Books;
  readonly #seats: SeatTracker;
  readonly #demand: DemandTracker;
  #licenses: TrackerState['licenses'];
  #policy: TrackerState['policy'];
  #isPartial: boolean;
  /** The number and the time of the last record that was applied. */
  #n: number;
  #atMs: number | undefined;
  #writtenMs: number | undefined;
  #firstMs: number | undefined;
  /** Whether the servers log their running time. */
  #hasClock: boolean;
  /** Whether earlier totals have the licensed counts that are active. */
  #areCountsNoted: boolean;
  #untidyRecords = 0;
  #isOpen = false;
  #isPast = false;

  constructor(options: TrackerOptions) {
    const { state = initialState } = options;
    this.#options = options;
    this.#books = new Books(state, options);
    this.#seats = new SeatTracker(this.#books, state);
    this.#demand = new DemandTracker(this.#books, state);
    [this.#licenses, this.#policy, this.#isPartial] = [state.licenses, state.policy, state.isPartial === true];
    this.#n = state.last?.n ?? 0;
    this.#writtenMs = state.last?.writtenMs;
    this.#hasClock = state.lost !== undefined;
    this.#areCountsNoted = options.isContinuation === true && state.last !== undefined;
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

  take(record: PlacedRecord): void {
    const placedMs = Date.parse(record.at);
    if (this.#atMs === undefined && record.n > 1) this.#books.history.noteLostStart();
    if (record.kind === 'policy' && !Number.isNaN(placedMs)) this.#books.history.take(record.text, placedMs);
    if (Number.isNaN(placedMs) || this.#isPast) return;
    if (this.#atMs === undefined) this.#begin(placedMs);
    else if (record.after !== undefined && record.n > this.#n + 1) this.#skipGap(record.n, this.#atMs, placedMs);
    const atMs = Math.max(placedMs, this.#atMs ?? placedMs);
    const { lostMs = 0 } = record;
    this.#hasClock ||= record.kind === 'clock' || lostMs !== 0;
    if (lostMs > 0) this.#leaveOut({ fromMs: atMs - lostMs, toMs: atMs, isOutage: isOutage(record) });
    this.#isPast = atMs >= this.#options.span.toMs;
    if (this.#isPast) return;
    this.#isPartial ||= record.n > this.#n + 1;
    this.#n = record.n;
    this.#writtenMs = record.writtenMs;
    this.#advanceTo(atMs, atMs);
    if (lostMs < 0) this.#stall(atMs, -lostMs);
    if (isComplete(record)) this.#apply(record, atMs);
    else this.skip();
    if (++this.#untidyRecords === tidyRecords) this.#tidy(atMs);
  }

  /** Notes a line that is not a record. */
  skip(): void {
    if (this.#isOpen || this.#atMs === undefined) this.#options.totals.skipped++;
  }

  /** Completes the totals up to the last record, and returns the state after it. Call this or `end` once. */
  pause(): TrackerState {
    this.#close();
    return this.state;
  }

  /** Like `pause`, but the state has only the gauges that may have changed. {@link Tracker.resume} may follow. */
  pauseWithChanges(): TrackerState {
    return this.#stateWith(this.#close());
  }

  /** Goes on after a pause, with the totals of the next stretch. */
  resume(next: Pick<TrackerOptions, 'totals' | 'onEvent'>): void {
    this.#options = { ...this.#options, ...next };
    this.#firstMs = this.#atMs;
  }

  /** The state during a pause. */
  get state(): TrackerState {
    return this.#stateWith(this.#books.gauges.all);
  }

  #close(): readonly Gauge[] {
    const atMs = this.#atMs ?? 0;
    this.#tidy(atMs);
    this.#isOpen = false;
    return this.#books.gauges.close(atMs);
  }

  #tidy(atMs: number): void {
    this.#untidyRecords = 0;
    this.#seats.tidy(atMs);
    this.#demand.tidy(atMs);
    this.#books.tidy();
  }

  #stateWith(gauges: readonly Gauge[]): TrackerState {
    const atMs = this.#atMs ?? 0;
    return {
      last: this.#atMs === undefined ? undefined : { n: this.#n, atMs, writtenMs: this.#writtenMs },
      lost: this.#hasClock ? this.#books.lost : undefined,
      isPartial: this.#isPartial,
      gapMs: this.#seats.gapMs,
      licenses: this.#licenses,
      policy: this.#policy,
      ...this.#books.history.store(this.#policy),
      members: this.#books.members.store(),
      gauges: this.#books.gauges.store(atMs, gauges),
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
    const lastMs = this.#atMs ?? nowMs;
    if (this.#hasClock && !this.#isPast && nowMs - lastMs > openEndMsMax)
      this.#leaveOut({ fromMs: lastMs, toMs, isOutage: true });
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
    const { gauges } = this.#books;
    gauges.followTo(atMs);
    gauges.open({ totals, fromMs: atMs, bucketMs }, this.#areCountsNoted ? gauges.busy : gauges.all);
    this.#areCountsNoted = true;
    if (!isWithoutPeople) Object.assign(this.#books, { totals, onEvent });
    this.#seats.settle(atMs);
  }

  #leaveOut(gap: Gap): void {
    const { span } = this.#options;
    const fromMs = Math.max(gap.fromMs, this.#atMs ?? gap.fromMs);
    const toMs = Math.min(gap.toMs, span.toMs);
    if (toMs <= fromMs) return;
    const advanceTo = (atMs: number): void => this.#advanceTo(atMs, Math.min(atMs, span.toMs - 1));
    const lostIn = (ms: number): LostTime => ({ seatsMs: ms, borrowsMs: gap.isOutage ? 0 : ms });
    advanceTo(fromMs);
    const resume = this.#demand.suspend(fromMs);
    this.#seats.leaveOut({ ...gap, fromMs, toMs }, advanceTo);
    resume(toMs);
    this.#lose(lostIn(toMs - fromMs), lostIn(Math.max(0, toMs - Math.max(fromMs, span.fromMs))));
  }

  /** Counts time that passed while license time was stalled. */
  #stall(atMs: number, ms: number): void {
    for (const gauge of this.#books.gauges.busy) if (gauge.pool === gauge) gauge.stall(atMs, ms);
    const lost = { seatsMs: -ms, borrowsMs: -ms };
    this.#lose(lost, lost);
  }

  /** @param inSpan The part of it that is in the report's time. */
  #lose(lost: LostTime, inSpan: LostTime): void {
    const { totals } = this.#options;
    this.#books.lost = addLost(this.#books.lost, lost);
    if (this.#isOpen) totals.lost = addLost(totals.lost, inSpan);
  }

  /** A file is missing, and with it the ends of grants and waits. */
  #skipGap(n: number, fromMs: number, toMs: number): void {
    this.#advanceTo(fromMs, fromMs);
    if (toMs > this.#options.span.fromMs) this.#options.totals.missing += n - this.#n - 1;
    this.#isPartial = true;
    this.#seats.forget(fromMs);
    this.#demand.forget(fromMs);
  }

  #apply(record: PlacedRecord, atMs: number): void {
    // A wait may end with a record of another feature.
    if ('feature' in record && !('place' in record) && !isAbout(record, this.#books.scope)) return;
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
        const pool = this.#books.gauges.pool(record, atMs);
        const { owners } = pool;
        pool.advanceTo(atMs);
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
