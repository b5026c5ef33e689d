import { dayMs } from '@lic/runtime/internal/durations';
import { HoldTimes } from './hold-times.ts';
import { ParallelJobs } from './parallel-jobs.ts';
import { type Reading, SeriesWriter } from './series.ts';
import { Shortages } from './shortages.ts';
import { type RowId, rowKey, type Terms } from './terms.ts';
import type { RowTotals, Totals } from './totals.ts';
import { UnmetDemand } from './unmet-demand.ts';

/** The licensed count of a row at one time. */
export interface Count {
  /** Null: uncounted. */
  readonly licensed: number | null;
  readonly overdraft?: number | undefined;
  readonly inGrace?: true | undefined;
}

/** A time that is being counted. Only its busy rows and those with records get figures, so idle ones cost nothing. */
export interface Stretch {
  readonly totals: Totals;
  readonly fromMs: number;
  /** The resolution of the series. */
  readonly bucketMs: number;
  /** The gauges that count in it. The state of the others does not change. */
  readonly opened: Gauge[];
}

interface GaugeOptions {
  readonly pool: Gauge | undefined;
  /** Its place in the order in which the gauges were made. */
  readonly rank: number;
  /** Undefined while the time is before that of the report. */
  readonly stretch: () => Stretch | undefined;
}

/** The present state of a row. Call {@link Gauge.advanceTo} before a change, and {@link Gauge.note} after it. */
export class Gauge implements Reading {
  readonly key: string;
  readonly id: RowId;
  readonly rank: number;
  /** The suite or the tokens that serve it, or else the row itself. */
  readonly pool: Gauge;
  readonly members: Gauge[] = [];
  terms: Terms;
  count: Count = { licensed: 0 };
  /** The seats in use. For a metered feature, the units that were used in the license period. */
  level = 0;
  /** The checkouts that wait, and the seats or tokens that they wait for. */
  queued = 0;
  queuedSeats = 0;
  holdTimes = new HoldTimes();
  /** Only those of a pool are used. */
  unmet = new UnmetDemand();
  readonly parallelJobs = new ParallelJobs();
  /** Since all holdings were last settled. */
  shortages = new Shortages();
  /** The users who own a named seat. */
  readonly owners = new Set<string>();
  /** The time of the pool's first record, or of its first after a gap. */
  knownMs: number | undefined;
  /** The lost time before it. */
  knownLostMs = 0;
  /** The time of the pool's latest record. */
  changedMs = 0;
  /** When seats were last taken or returned, or units used; 0 if never. */
  usedMs = 0;
  /** The seats of the pool that the known grants of this row take. For a pool, those of all its rows. */
  heldSeats = 0;
  /**
   * The pool's time, slowed down while known grants take more seats than are in use, because records of their ends are
   * missing. Shares are measured by it, so they never add up to more than the pool's use.
   */
  shareClockMs = 0;
  /** The time that this tracker has counted while license time was stalled. */
  stalledMs = 0;
  series: SeriesWriter | undefined;
  readonly #stretch: GaugeOptions['stretch'];
  #totals: RowTotals | undefined;
  #sinceMs = 0;
  #scale = 1;

  constructor(id: RowId, terms: Terms, { pool, rank, stretch }: GaugeOptions) {
    this.rank = rank;
    this.#stretch = stretch;
    this.key = rowKey(id);
    this.id = id;
    this.terms = terms;
    this.pool = pool ?? this;
    pool?.members.push(this);
  }

  /** Undefined while the time is before that of the report. The first use opens the gauge. */
  get totals(): RowTotals | undefined {
    if (this.#totals === undefined) this.open();
    return this.#totals;
  }

  /** Whether its figures or its state change as time passes. */
  get isBusy(): boolean {
    return this.level > 0 || this.queued > 0 || this.heldSeats > roundingError || !this.unmet.isEmpty;
  }

  get seats(): number {
    if (this.pool !== this) return this.heldSeats * this.pool.#scale;
    return this.terms.kind === 'metered' ? 0 : this.level;
  }

  get isFull(): boolean {
    const { licensed } = this.count;
    return this.pool === this && licensed !== null && licensed > 0 && this.level >= licensed;
  }

  /** Begins to count in the present stretch, unless it does already. By default from the start of that stretch. */
  open(atMs?: number): void {
    const stretch = this.#stretch();
    if (stretch === undefined || this.#totals !== undefined) return;
    if (this.pool !== this) this.pool.open();
    this.#sinceMs = atMs ?? stretch.fromMs;
    this.#totals = stretch.totals.row(this.key, this.id);
    this.#totals.noteCount(this.#sinceMs, this.count.licensed);
    this.series = new SeriesWriter(stretch.bucketMs);
    stretch.opened.push(this);
  }

  /** Counts the time up to `atMs`, during which nothing changed. */
  advanceTo(atMs: number): void {
    if (this.totals === undefined) return;
    if (this.pool !== this) this.pool.advanceTo(atMs);
    else if (atMs > this.#sinceMs) this.#advanceShares(this.totals, atMs - this.#sinceMs);
    this.#count(atMs);
  }

  /** Counts time that passed while license time stood at `atMs`. Call it for a pool, which includes its features. */
  stall(atMs: number, ms: number): void {
    const all = [this, ...this.members.filter(({ isBusy }) => isBusy)];
    for (const gauge of all) gauge.advanceTo(atMs);
    if (this.totals === undefined) return;
    this.#advanceShares(this.totals, ms);
    this.stalledMs += ms;
    for (const gauge of all) if (gauge.#add(atMs, ms)) gauge.series?.addAt(atMs, ms, gauge);
  }

  /** A state counts for peaks even if it lasts no time: somebody may have been denied because of it. */
  note(atMs: number, need = 0): void {
    this.totals?.notePeak(this.level, atMs);
    this.totals?.noteDemand(Math.floor(atMs / dayMs), Math.max(this.level, need));
    if (this.level > 0 || this.queued > 0) this.series?.add(atMs, atMs, this);
  }

  setCount(atMs: number, count: Count): void {
    this.advanceTo(atMs);
    this.count = count;
    this.totals?.noteCount(atMs, count.licensed);
  }

  /** Ends its part in a stretch. Advance all gauges first, since a feature advances its pool. */
  close(): void {
    const bytes = this.series?.end();
    if (bytes?.length) this.#totals?.series.push(bytes);
    this.#totals = undefined;
    this.series = undefined;
  }

  #advanceShares(totals: RowTotals, ms: number): void {
    // Thirds of a seat leave rounding errors.
    const held = Math.round(this.heldSeats);
    const scale = held > this.level ? this.level / held : 1;
    if (scale !== this.#scale) for (const member of this.members) member.#count(this.#sinceMs);
    this.#scale = scale;
    this.shareClockMs += scale * ms;
    if (held < this.seats) totals.unknownMs += (this.seats - held) * ms;
  }

  #count(atMs: number): void {
    const fromMs = this.#sinceMs;
    if (this.#totals === undefined || atMs <= fromMs) return;
    this.#sinceMs = atMs;
    if (this.#add(fromMs, atMs - fromMs)) this.series?.add(fromMs, atMs, this);
  }

  /** Returns false if there is nothing to count. */
  #add(fromMs: number, ms: number): boolean {
    const { totals, level } = this;
    if (totals === undefined || (level === 0 && this.queued === 0 && this.seats < roundingError)) return false;
    totals.notePeak(level, fromMs);
    totals.seatMs += this.seats * ms;
    if (this.isFull) totals.fullMs += ms;
    if (level > 0 && this.terms.kind !== 'metered') totals.addLevel(level, ms);
    return true;
  }
}

const roundingError = 1e-6;
