import { compareVersions, type Statement, type UsageLine } from '@lic/core';
import { monthSpan } from '@lic/core/internal';
import { entryOf, isStart, poolKey, type SeatRecord } from '../records/seat-records.ts';
import type { TimeSpan } from '../records/selection.ts';
import { IncidentCount } from '../tracking/incidents.ts';
import { LicensedCounts } from './licensed-counts.ts';
import { SeatTotals } from './seat-totals.ts';
import { UnitTotals } from './unit-totals.ts';

/** A statement's totals for one month. */
export type Totals = Pick<Statement, 'seats' | 'units' | 'recoveries' | 'recoveryLog' | 'incidents' | 'licenses'>;

const byPool = (a: { feature: string; version: string }, b: typeof a): number => (poolKey(a) < poolKey(b) ? -1 : 1);

/** Sums up a month from consecutive records, which may begin before it and end after it. It keeps no names. */
export class MonthTotals {
  readonly #span: TimeSpan;
  readonly #seats = new Map<string, SeatTotals>();
  /** Pools that began with the seats of another version, so that none of their records can be missing. */
  readonly #newVersions = new Set<string>();
  readonly #units = new Map<string, UnitTotals>();
  readonly #incidents = new IncidentCount();
  readonly #recoveries: Totals['recoveryLog'] = [];
  readonly #licenses = new Map<string, string[]>();
  #counts: LicensedCounts | undefined;
  #lastUseAt: string | null = null;
  /** Seats were held in the month that no record from before the month accounts for. */
  lacksEarlierGrants = false;

  constructor(month: string) {
    this.#span = monthSpan(month);
  }

  /** The pools of seats that have a record. */
  get pools(): string[] {
    return [...this.#seats.keys()];
  }

  take(record: UsageLine, atMs: number): void {
    const { fromMs, toMs } = this.#span;
    if ('inUse' in record) this.#takeSeats(record, atMs);
    else if (record.kind === 'license') this.#takeLicense(record, atMs);
    else if (record.kind === 'recovered') this.#recoveries.push({ at: record.at, lastUseAt: this.#lastUseAt });
    else if (record.kind === 'incident' && atMs >= fromMs && atMs < toMs) this.#incidents.take(record);
    else if (record.kind === 'consumed' || record.kind === 'unconsumed') {
      this.#lastUseAt = record.at;
      if (atMs >= toMs) return;
      entryOf(this.#units, poolKey(record), () => new UnitTotals(record, this.#span, this.#replacedBy(record))).take(
        record,
        atMs,
        this.#counts,
      );
    }
  }

  /** Call it once. Seats that are still held count until `endMs`. */
  end(endMs: number): Totals {
    const { fromMs, toMs } = this.#span;
    const seats = [...this.#seats.values()].map((pool) => pool.end(endMs, this.#counts));
    const units = [...this.#units.values()].map(({ row }) => row);
    return {
      seats: seats.filter(({ peak }) => peak > 0).sort(byPool),
      units: units.filter(({ used }) => used !== 0).sort(byPool),
      recoveries: this.#recoveries.filter(({ at }) => Date.parse(at) >= fromMs && Date.parse(at) < toMs).length,
      recoveryLog: this.#recoveries,
      incidents: this.#incidents.all.map(({ code, times }) => ({ code, times })),
      licenses: [...this.#licenses].map(([hash, ids]) => ({ hash, ids })),
    };
  }

  /** The latest lower version of a metered feature that is no longer licensed. */
  #replacedBy({ feature, version }: Pick<SeatRecord, 'feature' | 'version'>): UnitTotals | undefined {
    return [...this.#units.values()]
      .filter(({ row }) => row.feature === feature && this.#counts?.timeline(poolKey(row)) === undefined)
      .findLast(({ row }) => compareVersions(row.version, version) < 0);
  }

  #takeSeats(record: SeatRecord, atMs: number): void {
    const key = poolKey(record.takes ?? record);
    // Moves come before the record of their license.
    if (record.kind === 'movedIn' && this.#counts?.timeline(key) === undefined) this.#newVersions.add(key);
    const pool = entryOf(this.#seats, key, () => new SeatTotals(record, this.#span));
    if (isStart(record)) this.#lastUseAt = record.at;
    if (pool.firstMs >= this.#span.fromMs && !this.#newVersions.has(key))
      this.lacksEarlierGrants ||= pool.wasInUse || ('since' in record && Date.parse(record.since) < pool.firstMs);
    if (atMs < this.#span.toMs) pool.take(record, atMs, this.#counts);
  }

  #takeLicense({ files, licenseHash }: Extract<UsageLine, { kind: 'license' }>, atMs: number): void {
    const { fromMs, toMs } = this.#span;
    // A later license is named only if the record of the month's own license was deleted.
    if (atMs >= toMs && this.#licenses.size > 0) return;
    const counts = new LicensedCounts(files, atMs);
    if (atMs <= fromMs) this.#licenses.clear();
    this.#licenses.set(
      licenseHash,
      counts.licenses.map(({ id }) => id),
    );
    if (atMs >= toMs) return;
    for (const [key, pool] of this.#seats) {
      pool.advanceTo(atMs, this.#counts);
      pool.setCount(atMs, counts.countAt(key, atMs));
    }
    this.#counts = counts;
  }
}
