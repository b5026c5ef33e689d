import type { Statement } from '@lic/core';
import { stepCount } from '@lic/core/internal';
import { isStart, poolKey, type SeatRecord } from '../records/seat-records.ts';
import type { TimeSpan } from '../records/selection.ts';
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

  take(record: SeatRecord, atMs: number, counts: LicensedCounts | undefined): void {
    this.advanceTo(atMs, counts);
    this.#use.take(atMs, record.inUse);
    this.#inUse = record.inUse;
    this.setCount(atMs, record.seats ?? Number.POSITIVE_INFINITY);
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
