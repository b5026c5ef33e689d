import type { Period } from '@lic/core';
import type { FeatureUse } from '@lic/protocol/api';
import { entryOf } from '../records/seat-records.ts';
import type { TimeSpan } from '../records/selection.ts';
import { type Bucket, visitBuckets, visitRuns } from '../tracking/series.ts';
import type { RowTotals } from '../tracking/totals.ts';
import { quarterMs } from '../tracking/tracker.ts';
import type { Zone } from './zone.ts';

const [hourMs, dayMs] = [3_600_000, 86_400_000];
const quartersPerDay = dayMs / quarterMs;
const hoursPerWeek = 7 * 24;
/** 1 January 1970 was a Thursday. */
const firstHourOfWeek = 3 * 24;

/** The length of the prefix of `YYYY-MM-DD` that names each kind of period. */
const periodChars = { day: 10, month: 7, year: 4 } as const;

export const instant = (ms: number): string => new Date(ms).toISOString();

/** The highest licensed count between two times. Null: uncounted. */
export function highestCount(counts: RowTotals['counts'], fromMs: number, toMs: number): number | null {
  let highest = 0;
  for (const [at, [sinceMs, count]] of counts.entries()) {
    if (sinceMs >= toMs) break;
    if ((counts[at + 1]?.[0] ?? toMs) <= fromMs) continue;
    if (count === null) return null;
    highest = Math.max(highest, count);
  }
  return highest;
}

type PeriodSum = Pick<Bucket, 'peak' | 'peakAtMs' | 'fullMs' | 'seatMs' | 'denied' | 'units'>;

const emptySum = (): PeriodSum => ({ peak: 0, peakAtMs: 0, fullMs: 0, seatMs: 0, denied: 0, units: 0 });

/** Sums quarter hours into the days, months or years of a time zone, and into its hours of the week. */
export class Calendar {
  readonly #firstMs: number;
  readonly #periods: { readonly period: string; readonly fromMs: number; toMs: number }[] = [];
  /** For each quarter hour, the index of its period and its hour of the week. */
  readonly #periodOf: Int32Array;
  readonly #hourOf: Uint8Array;
  /** How much of the report's time is in each hour of the week. */
  readonly #hourMs = new Float64Array(hoursPerWeek);

  /** @param isOpen Records at the very end count, so the period that begins there is listed too. */
  constructor({ fromMs, toMs }: TimeSpan, options: { zone: Zone; per: Period; isOpen: boolean }) {
    const { zone, per, isOpen } = options;
    const endMs = isOpen ? toMs + 1 : toMs;
    this.#firstMs = Math.floor(fromMs / quarterMs) * quarterMs;
    const length = Math.ceil((endMs - this.#firstMs) / quarterMs);
    [this.#periodOf, this.#hourOf] = [new Int32Array(length), new Uint8Array(length)];
    let [offsetMs, nextOffsetMs, day] = [0, zone.offsetMs(this.#firstMs), Number.NEGATIVE_INFINITY];
    for (let quarter = 0; quarter < length; quarter++) {
      const atMs = this.#firstMs + quarter * quarterMs;
      // Asking the zone is slow, so it is asked once a day, and for each quarter only on days when clocks change.
      if (quarter % quartersPerDay === 0) [offsetMs, nextOffsetMs] = [nextOffsetMs, zone.offsetMs(atMs + dayMs)];
      const localMs = atMs + (offsetMs === nextOffsetMs ? offsetMs : zone.offsetMs(atMs));
      if (Math.floor(localMs / dayMs) > day) {
        day = Math.floor(localMs / dayMs);
        const period = instant(localMs).slice(0, periodChars[per]);
        if (this.#periods.at(-1)?.period !== period) this.#periods.push({ period, fromMs: atMs, toMs: atMs });
      }
      this.#periods.at(-1)!.toMs = atMs + quarterMs;
      this.#periodOf[quarter] = this.#periods.length - 1;
      const hour = (((Math.floor(localMs / hourMs) + firstHourOfWeek) % hoursPerWeek) + hoursPerWeek) % hoursPerWeek;
      this.#hourOf[quarter] = hour;
      this.#hourMs[hour]! += Math.min(atMs + quarterMs, toMs) - Math.max(atMs, fromMs);
    }
  }

  /** The number of its days, months or years. */
  get periods(): number {
    return this.#periods.length;
  }

  periodsOf({ series, counts }: RowTotals, which: 'all' | 'used'): NonNullable<FeatureUse['periods']> {
    const sums = this.#sumsOf(series);
    const listed = which === 'all' ? [...this.#periods.keys()] : [...sums.keys()].sort((a, b) => a - b);
    return listed.map((at) => {
      const { period, fromMs, toMs } = this.#periods[at]!;
      const { peak, peakAtMs, fullMs, seatMs, denied, units } = sums.get(at) ?? emptySum();
      const peakAt = peak > 0 ? instant(peakAtMs) : null;
      return { period, peak, peakAt, fullMs, seatMs, denied, units, licensed: highestCount(counts, fromMs, toMs) };
    });
  }

  /** By the index of each period that has a bucket. */
  #sumsOf(series: RowTotals['series']): ReadonlyMap<number, PeriodSum> {
    const sums = new Map<number, PeriodSum>();
    visitRuns(series, quarterMs, (bucket, repeats) => {
      const endMs = bucket.startMs + repeats * quarterMs;
      for (let atMs = Math.max(bucket.startMs, this.#firstMs); atMs < endMs; ) {
        const at = this.#periodOf[(atMs - this.#firstMs) / quarterMs];
        if (at === undefined) return;
        const times = (Math.min(endMs, this.#periods[at]!.toMs) - atMs) / quarterMs;
        const sum = entryOf(sums, at, emptySum);
        if (bucket.peak > sum.peak) [sum.peak, sum.peakAtMs] = [bucket.peak, atMs + bucket.peakAtMs - bucket.startMs];
        sum.fullMs += times * bucket.fullMs;
        sum.seatMs += times * bucket.seatMs;
        sum.denied += times * bucket.denied;
        sum.units += times * bucket.units;
        atMs += times * quarterMs;
      }
    });
    return sums;
  }

  heatOf({ series }: RowTotals): NonNullable<FeatureUse['heat']> {
    const [peaks, levelMs] = [new Float64Array(hoursPerWeek), new Float64Array(hoursPerWeek)];
    visitBuckets(series, quarterMs, (bucket) => {
      const hour = this.#hourOf[(bucket.startMs - this.#firstMs) / quarterMs];
      if (hour === undefined) return;
      peaks[hour] = Math.max(peaks[hour]!, bucket.peak);
      levelMs[hour]! += bucket.levelMs;
    });
    const week = (figureOf: (hour: number) => number) =>
      Array.from({ length: 7 }, (_, day) => Array.from({ length: 24 }, (_value, hour) => figureOf(24 * day + hour)));
    return {
      mean: week((hour) => meanOf(levelMs[hour]!, this.#hourMs[hour]!, peaks[hour]!)),
      peak: week((hour) => peaks[hour]!),
    };
  }
}

/**
 * To two decimals. Use while license time was stalled counts at one moment, and must not lift a mean above the peak.
 */
export const meanOf = (levelMs: number, ms: number, peak: number): number =>
  ms > 0 ? Math.min(peak, Math.round((100 * levelMs) / ms) / 100) : 0;
