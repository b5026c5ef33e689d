import type { Statement } from '@lic/core';
import { stepCount } from '@lic/core/internal';
import { isStart, poolKey, type SeatRecord } from '../records/seat-records.ts';
import type { TimeSpan } from '../records/selection.ts';
import type { Placement } from '../time/timeline.ts';
import type { BorrowedSeats } from './borrowed-seats.ts';
import type { LicensedCounts } from './licensed-counts.ts';
import { PoolUse } from './pool-use.ts';

const hoursOf = (ms: number): number => Math.round(ms / 3_600) / 1_000;

/** A month's use of one pool of seats, and the part of it that was above the licensed count. */
export class SeatTotals {
  readonly #pool: { readonly feature: string; readonly version: string };
  readonly #use: PoolUse;
  readonly #overdraft: PoolUse;
  #inUse = 0;
  #count = 0;
  #sinceMs: number;
  /** The time of the pool's first record. */
  readonly firstMs: number;
  /** Whether seats were held before that record. */
  readonly wasInUse: boolean;

  constructor(first: SeatRecord, span: TimeSpan) {
    const { feature, version, count } = first.takes ?? first;
    this.#pool = { feature, version };
    this.#use = new PoolUse(span);
    this.#overdraft = new PoolUse(span);
    this.firstMs = Date.parse(first.at);
    this.#sinceMs = this.firstMs;
    this.wasInUse = !isStart(first) || first.inUse > count;
  }

  take(record: SeatRecord & Placement, atMs: number, counts: LicensedCounts | undefined): void {
    // The record has the count of its license time, which may have been wrong.
    const real = record.writtenMs === undefined ? undefined : counts?.countAt(poolKey(this.#pool), atMs);
    this.#change(atMs, record.inUse, counts);
    this.setCount(atMs, real ?? record.seats ?? Number.POSITIVE_INFINITY);
  }

  /** Counts only the given levels until `toMs`, since no server ran. */
  leaveOut(levels: ReturnType<BorrowedSeats['levels']>, toMs: number, counts: LicensedCounts | undefined): void {
    const inUse = this.#inUse;
    for (const [atMs, seats] of [...levels, [toMs, inUse] as const]) {
      const fromMs = Math.max(atMs, this.#sinceMs);
      this.#change(fromMs, Math.min(seats, inUse), counts);
      this.setCount(fromMs, undefined);
    }
  }

  /** Counts time that passed while license time stood at `atMs`. */
  stall(atMs: number, ms: number, counts: LicensedCounts | undefined): void {
    this.advanceTo(atMs, counts);
    for (const use of [this.#use, this.#overdraft]) use.stall(atMs, ms);
  }

  #change(atMs: number, inUse: number, counts: LicensedCounts | undefined): void {
    this.advanceTo(atMs, counts);
    this.#use.take(atMs, inUse);
    this.#inUse = inUse;
  }

  /** Follows the licensed count, which also changes between the pool's records. */
  advanceTo(atMs: number, counts: LicensedCounts | undefined): void {
    for (const step of counts?.stepsBetween(poolKey(this.#pool), this.#sinceMs, atMs) ?? [])
      this.setCount(step.fromMs, stepCount(step));
    this.#sinceMs = atMs;
  }

  /** Without a count, the last one stays: grants of a removed or expired feature are being ended, and no overdraft. */
  setCount(atMs: number, count: number | undefined): void {
    if (count !== undefined && count > 0) this.#count = count;
    const inUse = this.#count === 0 ? 0 : Math.max(0, this.#inUse - this.#count);
    this.#overdraft.take(atMs, inUse);
  }

  /** Call it once, after the last record. */
  end(endMs: number, counts: LicensedCounts | undefined): Statement['seats'][number] {
    this.advanceTo(endMs, counts);
    this.#use.advanceTo(endMs);
    this.#overdraft.advanceTo(endMs);
    const [use, overdraft] = [this.#use.total, this.#overdraft.total];
    return {
      ...this.#pool,
      peak: use.peak,
      seatHours: hoursOf(use.seatMs),
      overdraftPeak: overdraft.peak,
      overdraftHours: hoursOf(overdraft.seatMs),
    };
  }
}
