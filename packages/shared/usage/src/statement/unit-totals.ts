import type { Statement } from '@lic/core';
import { periodStartMs } from '@lic/core/internal';
import { poolKey } from '../records/seat-records.ts';
import type { TimeSpan } from '../records/selection.ts';
import type { PlacedRecord } from '../time/timeline.ts';
import type { LicensedCounts } from './licensed-counts.ts';

type UnitRecord = Extract<PlacedRecord, { kind: 'consumed' | 'unconsumed' }>;

/** A month's use of one metered feature, and the part of it that was above the licensed count. */
export class UnitTotals {
  readonly row: Statement['units'][number];
  readonly #span: TimeSpan;
  /** The units left in the current period; negative in overdraft, where records say 0. */
  #left = 0;
  #count = 0;
  #periodMs: number | undefined;
  /** Whether a reset has moved units. The servers may count those in a later period than the one in which they were used. */
  #hasMovedUnits = false;
  /** The version that has replaced this one, and counts its units. */
  #successor: UnitTotals | undefined;

  /** @param replaced The version whose used units count against this one. */
  constructor({ feature, version }: UnitRecord, span: TimeSpan, replaced?: UnitTotals) {
    this.row = { feature, version, used: 0, overdraft: 0 };
    this.#span = span;
    if (replaced === undefined) return;
    replaced.#successor = this;
    this.#hasMovedUnits = replaced.#hasMovedUnits;
    [this.#left, this.#count, this.#periodMs] = [replaced.#left, replaced.#count, replaced.#periodMs];
  }

  take(record: UnitRecord, atMs: number, counts: LicensedCounts | undefined): void {
    const { count } = record;
    if (atMs >= this.#span.fromMs) this.row.used += record.kind === 'consumed' ? count : -count;
    if (record.kind === 'unconsumed') this.#giveBack(count, atMs, counts);
    else this.#consume(record, atMs, counts);
  }

  #consume(record: UnitRecord & { kind: 'consumed' }, atMs: number, counts: LicensedCounts | undefined): void {
    this.#successor = undefined;
    this.#followLicense(atMs, counts);
    const isMoved = record.writtenMs !== undefined;
    this.#hasMovedUnits ||= isMoved;
    // The record may be about the period of a wrong license time, or include units of an earlier period.
    const isRecounted =
      this.#periodMs !== undefined && (isMoved || (this.#hasMovedUnits && this.#periodMs >= this.#span.fromMs));
    if (!isRecounted && record.overdraft !== true) {
      this.#left = record.left;
      return;
    }
    const left = isRecounted ? this.#left : Math.min(this.#left, record.count - 1);
    if (atMs >= this.#span.fromMs) this.row.overdraft += Math.max(0, record.count - Math.max(0, left));
    this.#left = left - record.count;
  }

  #giveBack(count: number, atMs: number, counts: LicensedCounts | undefined): void {
    if (this.#successor !== undefined) {
      this.#successor.#giveBack(count, atMs, counts);
      return;
    }
    this.#followLicense(atMs, counts);
    if (atMs >= this.#span.fromMs) this.row.overdraft -= Math.min(count, Math.max(0, -this.#left));
    this.#left += count;
  }

  #followLicense(atMs: number, counts: LicensedCounts | undefined): void {
    const pool = poolKey(this.row);
    const [metered, count] = [counts?.timeline(pool)?.metered, counts?.countAt(pool, atMs)];
    if (metered === undefined || count === undefined || !Number.isFinite(count)) return;
    const periodMs = metered === 'once' ? 0 : periodStartMs(metered, atMs);
    this.#left = periodMs === this.#periodMs ? this.#left + count - this.#count : count;
    this.#periodMs = periodMs;
    this.#count = count;
  }
}
