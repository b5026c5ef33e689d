import { compareVersions, type Statement } from '@lic/core';
import { monthSpan } from '@lic/core/internal';
import { entryOf, isStart, poolKey, type SeatRecord } from '../records/seat-records.ts';
import type { TimeSpan } from '../records/selection.ts';
import { type Gap, isOutage, type PlacedRecord } from '../time/timeline.ts';
import { BorrowedSeats } from './borrowed-seats.ts';
import { LicensedCounts } from './licensed-counts.ts';
import { MonthIncidents } from './month-incidents.ts';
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
  readonly #borrowed = new BorrowedSeats();
  readonly #incidents: MonthIncidents;
  readonly #recoveries: Totals['recoveryLog'] = [];
  readonly #licenses = new Map<string, string[]>();
  #counts: LicensedCounts | undefined;
  #lastUseAt: string | null = null;
  /** Seats were held in the month that no record from before the month accounts for. */
  lacksEarlierGrants = false;

  constructor(month: string) {
    this.#span = monthSpan(month);
    this.#incidents = new MonthIncidents(this.#span);
  }

  /** The pools of seats that have a record. */
  get pools(): string[] {
    return [...this.#seats.keys()];
  }

  take(record: PlacedRecord, atMs: number): void {
    const { toMs } = this.#span;
    const { lostMs = 0 } = record;
    if (lostMs > 0) this.leaveOut({ fromMs: atMs - lostMs, toMs: atMs, isOutage: isOutage(record) });
    if (lostMs < 0 && atMs < toMs) for (const pool of this.#seats.values()) pool.stall(atMs, -lostMs, this.#counts);
    this.#incidents.take(record, atMs);
    if ('inUse' in record) this.#takeSeats(record, atMs);
    else if (record.kind === 'license') this.#takeLicense(record, atMs);
    else if (record.kind === 'recovered') this.#recoveries.push({ at: record.at, lastUseAt: this.#lastUseAt });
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

  /** Leaves out a time in which no server ran. Through an outage, borrowed seats count until they expire. */
  leaveOut(gap: Gap): void {
    const { fromMs } = gap;
    const toMs = Math.min(gap.toMs, this.#span.toMs);
    if (toMs <= fromMs) return;
    for (const [key, pool] of this.#seats)
      pool.leaveOut(gap.isOutage ? this.#borrowed.levels(key, fromMs, toMs) : [[fromMs, 0]], toMs, this.#counts);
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
      incidents: this.#incidents.all,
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
    if (atMs >= this.#span.toMs) return;
    pool.take(record, atMs, this.#counts);
    this.#borrowed.take(record);
  }

  #takeLicense({ files, licenseHash }: Extract<PlacedRecord, { kind: 'license' }>, atMs: number): void {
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
