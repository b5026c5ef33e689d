import type { SeatRecord } from '../records/seat-records.ts';
import type { Books } from './books.ts';
import type { Gauge } from './gauge.ts';
import { type HeldRecord, type Holding, Holdings, lingerId, seatsOf, settle } from './holdings.ts';
import { addHost } from './totals.ts';
import type { TrackerState } from './tracker-state.ts';
import { UnmetDemand } from './unmet-demand.ts';

type EndRecord = Extract<SeatRecord, { kind: 'ended' | 'borrowEnded' }>;

/** Follows the records of grants, borrows and lingering seats. */
export class SeatTracker {
  readonly #books: Books;
  readonly #holdings = new Holdings();
  /** The record of lingering seats follows that of their grant's end, and names only the pool. */
  #lastEnded: HeldRecord | undefined;
  /** The hold of that grant, if it was added to the hold times of its row. */
  #lastHold: { readonly gauge: Gauge; readonly sinceMs: number; readonly endMs: number } | undefined;
  gapMs: number | undefined;

  constructor(books: Books, { held, last, gapMs }: TrackerState) {
    this.#books = books;
    this.gapMs = gapMs;
    const atMs = last?.atMs ?? 0;
    for (const gauge of books.gauges.all) if (gauge.pool !== gauge) gauge.level = 0;
    for (const record of held) this.#hold(record, books.gauges.of(record, atMs), atMs);
  }

  get held(): readonly HeldRecord[] {
    return this.#holdings.all.map(({ record }) => record);
  }

  take(record: SeatRecord, atMs: number): void {
    const gauge = this.#books.gauges.of(record, atMs);
    const { pool } = gauge;
    // The records of one command all have the seats in use after it, so a pool is known to be empty only later.
    if (pool.level === 0 && pool.heldSeats > 0.5 && atMs > pool.changedMs)
      this.#holdings.drop((holding) => holding.gauge.pool === pool, atMs);
    gauge.advanceTo(atMs);
    pool.knownMs ??= atMs;
    pool.changedMs = atMs;
    pool.usedMs = atMs;
    gauge.usedMs = atMs;
    pool.level = record.inUse;
    this.#books.gauges.countAs(pool, record.seats ?? null, atMs);
    this.#change(record, gauge, atMs);
    pool.note(atMs);
    if (gauge !== pool) gauge.note(atMs);
  }

  /** Counts all time up to `atMs`, and goes on with the groups and the totals that are now in force. */
  settle(atMs: number): void {
    for (const holding of this.#holdings.all) {
      settle(holding, atMs);
      holding.use = this.#useOf(holding.gauge, holding.record);
    }
  }

  /** Counts the grants that outlast the report. */
  end(atMs: number): void {
    for (const { record, gauge } of this.#holdings.all)
      if (record.kind !== 'lingering') this.#count(record, gauge, { atMs });
  }

  /** Forgets what is held at a gap in the record. */
  forget(atMs: number): void {
    this.#holdings.drop(() => true, atMs);
    this.gapMs = atMs;
    for (const gauge of this.#books.gauges.all) {
      gauge.advanceTo(atMs);
      gauge.unmet = new UnmetDemand();
      if (gauge.terms.kind !== 'metered') Object.assign(gauge, { level: 0, knownMs: undefined });
    }
  }

  #change(record: SeatRecord, gauge: Gauge, atMs: number): void {
    switch (record.kind) {
      case 'granted':
        this.#hold(record, gauge, atMs);
        return;
      case 'borrowed': {
        const isUnstated = record.share === undefined && gauge.pool.terms.isNamed;
        const share = isUnstated ? this.#holdings.shareOfBorrow(record, gauge.pool) : undefined;
        this.#hold(share === undefined ? record : { ...record, share }, gauge, atMs);
        return;
      }
      case 'ended':
      case 'borrowEnded':
        this.#endGrant(record, gauge, atMs);
        return;
      case 'booked':
        this.#holdings.recount(record, atMs);
        return;
      case 'lingering':
        this.#linger(record, gauge, atMs);
        return;
      case 'lingered':
        this.#holdings.remove(lingerId(record.grant), atMs);
        return;
      case 'movedIn':
        this.#move(record, atMs);
        return;
      case 'movedOut':
        gauge.pool.unmet.endGrant(record.grant);
        return;
      case 'ending':
    }
  }

  #hold(record: HeldRecord, gauge: Gauge, atMs: number): void {
    this.#holdings.add(record, gauge, this.#useOf(gauge, record), atMs);
  }

  #useOf(gauge: Gauge, record: HeldRecord): Holding['use'] {
    const use = this.#books.useOf(gauge, record);
    if (use !== undefined) addHost(use, record.host);
    return use;
  }

  #linger(record: Extract<SeatRecord, { kind: 'lingering' }>, pool: Gauge, atMs: number): void {
    const before = this.#holdings.remove(lingerId(record.grant), atMs)?.record ?? this.#lastEnded;
    // Seats that linger after the borrow `b12` have the id `g12`.
    if (before?.grant.slice(1) !== record.grant.slice(1)) {
      this.#hold(record, pool, atMs);
      return;
    }
    if (before === this.#lastEnded && this.#lastHold !== undefined) {
      const { gauge, sinceMs, endMs } = this.#lastHold;
      gauge.holdTimes.extend(sinceMs, endMs, Date.parse(record.until) || endMs);
      this.#lastHold = undefined;
    }
    const { feature, version, project, takes } = before;
    const served = takes && { feature, version, takes: { ...takes, count: record.count } };
    const held = { ...record, ...served, ...(project && { project }) };
    this.#hold(held, this.#books.gauges.of(held, atMs), atMs);
  }

  #move({ grant, feature, version, count, takes, seats }: SeatRecord, atMs: number): void {
    const before = (this.#holdings.remove(grant, atMs) ?? this.#holdings.remove(lingerId(grant), atMs))?.record;
    if (before === undefined) return;
    const pool = takes ?? { feature, version, count };
    const held = {
      ...before,
      seats,
      ...(before.feature === feature && { version }),
      ...(before.takes && { takes: pool }),
    };
    this.#hold(held, this.#books.gauges.of(held, atMs), atMs);
  }

  #endGrant(record: EndRecord, gauge: Gauge, atMs: number): void {
    const holding = this.#holdings.remove(record.grant, atMs);
    const kind = record.kind === 'ended' ? 'granted' : 'borrowed';
    this.#lastEnded = holding?.record ?? { ...record, kind, at: record.since, until: record.at };
    this.#count(this.#lastEnded, holding?.gauge ?? gauge, { atMs, end: record, isUnknown: holding === undefined });
    gauge.pool.unmet.endGrant(record.grant);
    const sinceMs = Date.parse(this.#lastEnded.at) || atMs;
    this.#lastHold = this.#holdings.keepsSeatsOf(this.#lastEnded) ? undefined : { gauge, sinceMs, endMs: atMs };
    if (this.#lastHold !== undefined) gauge.holdTimes.add(sinceMs, atMs);
  }

  #count(record: HeldRecord, gauge: Gauge, how: { atMs: number; end?: EndRecord; isUnknown?: boolean }): void {
    const { atMs: endMs, end, isUnknown } = how;
    const { totals, onEvent } = this.#books;
    const { at, feature, version, count, user, host, project } = record;
    const [row, person] = [gauge.totals, this.#books.personOf(user, project)];
    if (totals === undefined || row === undefined || person === undefined) return;
    const use = row.useOf(person);
    use.grants++;
    addHost(use, host);
    const sinceMs = Math.min(Date.parse(at) || endMs, endMs);
    if (isUnknown) {
      const fromMs = Math.max(sinceMs, this.gapMs ?? sinceMs);
      const uncounted = { fromMs, knownMs: gauge.pool.knownMs ?? endMs, count, seats: seatsOf(record) };
      totals.noteEnd({ row, person, sinceMs, endMs, uncounted });
    } else totals.noteEnd({ row, person, sinceMs, endMs });
    const kind = record.kind === 'borrowed' ? 'borrow' : 'grant';
    onEvent?.(user, { kind, at, until: end?.at, feature, version, count, host, project, outcome: end?.reason });
  }
}
