import type { Statement, UsageLine } from '@lic/core';
import { periodStartMs } from '@lic/core/internal';
import { poolKey } from '../records/seat-records.ts';
import type { TimeSpan } from '../records/selection.ts';
import type { LicensedCounts } from './licensed-counts.ts';

type UnitRecord = Extract<UsageLine, { kind: 'consumed' | 'unconsumed' }>;

/** A month's use of one metered feature, and the part of it that was above the licensed count. */
export class UnitTotals {
  readonly row: Statement['units'][number];
  readonly #span: TimeSpan;
  /** The units left in the current period; negative in overdraft, where records say 0. */
  #left = 0;
  #count = 0;
  #periodMs: number | undefined;

  /** @param replaced The version whose used units count against this one. */
  constructor({ feature, version }: UnitRecord, span: TimeSpan, replaced?: UnitTotals) {
    this.row = { feature, version, used: 0, overdraft: 0 };
    this.#span = span;
    if (replaced !== undefined)
      [this.#left, this.#count, this.#periodMs] = [replaced.#left, replaced.#count, replaced.#periodMs];
  }

  take(record: UnitRecord, atMs: number, counts: LicensedCounts | undefined): void {
    this.#followLicense(atMs, counts);
    let [used, overdraft] = [record.count, 0];
    if (record.kind === 'unconsumed') {
      [used, overdraft] = [-used, -Math.min(used, Math.max(0, -this.#left))];
      this.#left -= used;
    } else if (record.overdraft === true) {
      const left = Math.min(this.#left, used - 1);
      overdraft = used - Math.max(0, left);
      this.#left = left - used;
    } else this.#left = record.left;
    if (atMs < this.#span.fromMs) return;
    this.row.used += used;
    this.row.overdraft += overdraft;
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
