import { holderDetailsOf } from '@lic/core/internal/ledger';
import type { SeatRecord } from '../records/seat-records.ts';
import { isAbout } from '../records/selection.ts';
import type { Gap } from '../time/timeline.ts';
import type { Books } from './books.ts';
import type { Gauge } from './gauge.ts';
import { type HeldRecord, type Holding, Holdings, idOf, lingerId, seatsOf, settle } from './holdings.ts';
import { lostMsOf, stamped } from './lost-time.ts';
import type { TrackerState } from './tracker-state.ts';
import { UnmetDemand } from './unmet-demand.ts';

type EndRecord = Extract<SeatRecord, { kind: 'ended' | 'borrowEnded' }>;

/** Follows the records of grants, borrows and lingering seats. */
export class SeatTracker {
  readonly #books: Books;
  readonly #holdings: Holdings;
  /** The record of lingering seats follows that of their grant's end, and names only the pool. */
  #lastEnded: HeldRecord | undefined;
  /** The hold of that grant, if it was added to the hold times of its row. */
  #lastHold: { readonly gauge: Gauge; readonly sinceMs: number; readonly endMs: number } | undefined;
  gapMs: number | undefined;

  constructor(books: Books, { held, last, gapMs }: TrackerState) {
    this.#books = books;
    this.#holdings = new Holdings(books.userKey);
    this.gapMs = gapMs;
    const atMs = last?.atMs ?? 0;
    for (const gauge of books.gauges.all) if (gauge.pool !== gauge) gauge.level = 0;
    for (const record of held)
      if (isAbout(record, books.scope) && this.#isFollowed(record))
        this.#hold(record, books.gauges.of(record, atMs), atMs);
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
    if (pool.knownMs === undefined) pool.knownLostMs = this.#books.lost.seatsMs;
    pool.knownMs ??= atMs;
    pool.changedMs = atMs;
    pool.usedMs = atMs;
    gauge.usedMs = atMs;
    pool.level = record.inUse;
    this.#books.gauges.countAs(pool, record.seats ?? null, atMs);
    if (this.#isFollowed(record)) this.#change(record, gauge, atMs);
    pool.note(atMs);
    if (gauge !== pool) gauge.note(atMs);
  }

  /** Counts all time up to `atMs`, and goes on with the groups and the totals that are now active. */
  settle(atMs: number): void {
    for (const holding of this.#holdings.all) {
      settle(holding, atMs);
      holding.use = this.#useOf(holding.gauge, holding.record);
    }
  }

  /** Counts all time up to `atMs`, so that the pools can forget their shortages. */
  tidy(atMs: number): void {
    for (const holding of this.#holdings.all) {
      settle(holding, atMs);
      holding.shortages = 0;
    }
    this.#books.gauges.tidy(atMs);
  }

  /**
   * Leaves out a time in which no server ran. Through an outage, borrowed seats count until they expire.
   *
   * @param advanceTo Moves the tracker's time.
   */
  leaveOut(gap: Gap, advanceTo: (atMs: number) => void): void {
    const { fromMs, toMs, isOutage } = gap;
    const pools = this.#books.gauges.busy.filter((gauge) => gauge.pool === gauge && gauge.terms.kind !== 'metered');
    const levels = new Map(pools.map((pool) => [pool, pool.level]));
    const all = this.#holdings.all;
    const endMsOf = (record: HeldRecord): number =>
      isOutage && record.kind === 'borrowed' ? Math.min(Math.max(Date.parse(record.until) || 0, fromMs), toMs) : fromMs;
    const recount = (pool: Gauge, atMs: number): void => {
      pool.advanceTo(atMs);
      pool.level = Math.min(Math.round(pool.heldSeats), levels.get(pool) ?? 0);
    };
    for (const pool of pools) recount(pool, fromMs);
    for (const { record, gauge } of all.toSorted((a, b) => endMsOf(a.record) - endMsOf(b.record))) {
      advanceTo(endMsOf(record));
      this.#holdings.remove(idOf(record), endMsOf(record));
      recount(gauge.pool, endMsOf(record));
    }
    advanceTo(toMs);
    for (const [pool, level] of levels) {
      recount(pool, toMs);
      pool.level = level;
    }
    for (const { record, gauge } of all) {
      const expiredMs = isOutage && record.kind === 'borrowed' ? toMs - endMsOf(record) : 0;
      this.#hold(expiredMs === 0 ? record : { ...record, expiredMs: (record.expiredMs ?? 0) + expiredMs }, gauge, toMs);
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

  #isFollowed({ user }: SeatRecord): boolean {
    return this.#books.isUser?.(user) ?? true;
  }

  #change(record: SeatRecord, gauge: Gauge, atMs: number): void {
    switch (record.kind) {
      case 'granted':
        this.#hold(stamped(record, this.#books.lost.seatsMs), gauge, atMs);
        return;
      case 'borrowed': {
        const isUnstated = record.share === undefined && gauge.pool.terms.isNamed;
        const share = isUnstated ? this.#holdings.shareOfBorrow(record, gauge.pool) : undefined;
        const held = stamped(record, this.#books.lost.borrowsMs);
        this.#hold(share === undefined ? held : { ...held, share }, gauge, atMs);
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
    if (use !== undefined) this.#books.totals?.addHost(use, record.host);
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
      gauge.holdTimes.extend(sinceMs, endMs, endMs + (Date.parse(record.until) - atMs || 0));
      this.#lastHold = undefined;
    }
    const { feature, version, project, takes } = before;
    const served = takes && { feature, version, takes: { ...takes, count: record.count } };
    const held = { ...record, ...served, ...(project && { project }) };
    this.#hold(held, this.#books.gauges.of(held, atMs), atMs);
  }

  #move(
    { grant, feature, version, count, takes, seats, share }: Extract<SeatRecord, { kind: 'movedIn' }>,
    atMs: number,
  ): void {
    const before = (this.#holdings.remove(grant, atMs) ?? this.#holdings.remove(lingerId(grant), atMs))?.record;
    if (before === undefined) return;
    const pool = takes ?? { feature, version, count };
    const held = {
      ...before,
      seats,
      ...(before.feature === feature && { version }),
      ...(before.takes && { takes: pool }),
      ...(share && { share }),
    };
    this.#hold(held, this.#books.gauges.of(held, atMs), atMs);
  }

  #endGrant(record: EndRecord, gauge: Gauge, atMs: number): void {
    const holding = this.#holdings.remove(record.grant, atMs);
    const kind = record.kind === 'ended' ? 'granted' : 'borrowed';
    const lostAtMs = kind === 'granted' ? gauge.pool.knownLostMs : this.#books.lost.borrowsMs;
    this.#lastEnded = holding?.record ?? { ...record, kind, at: record.since, until: record.at, lostAtMs };
    this.#count(this.#lastEnded, holding?.gauge ?? gauge, { atMs, end: record, isUnknown: holding === undefined });
    gauge.pool.unmet.endGrant(record.grant);
    const sinceMs = Date.parse(this.#lastEnded.at) || atMs;
    const endMs = atMs - this.#lostSince(this.#lastEnded);
    this.#lastHold = this.#holdings.keepsSeatsOf(this.#lastEnded) ? undefined : { gauge, sinceMs, endMs };
    if (this.#lastHold !== undefined) gauge.holdTimes.add(sinceMs, endMs);
  }

  #lostSince({ kind, lostAtMs = 0, expiredMs = 0 }: HeldRecord): number {
    return lostMsOf(this.#books.lost, kind === 'borrowed') - lostAtMs + expiredMs;
  }

  #count(record: HeldRecord, gauge: Gauge, how: { atMs: number; end?: EndRecord; isUnknown?: boolean }): void {
    const { atMs: endMs, end, isUnknown } = how;
    const { totals, onEvent } = this.#books;
    const { at, feature, version, count, user, host, project } = record;
    const row = gauge.totals;
    const person = this.#books.personOf(gauge, user, project);
    if (totals === undefined || row === undefined || person === undefined) return;
    const use = row.useOf(person);
    use.grants++;
    totals.addHost(use, host);
    const sinceMs = Math.min(Date.parse(at) || endMs, endMs);
    const isBorrow = record.kind === 'borrowed';
    const heldMs = Math.max(0, endMs - sinceMs - this.#lostSince(record));
    // Nothing shows that the seats of an unknown borrow were borrowed while no server ran.
    const lostMs = lostMsOf(totals.lost, isBorrow && !isUnknown) + (record.expiredMs ?? 0);
    const ended = { row, person, sinceMs, endMs, isBorrow: isBorrow && !isUnknown, heldMs, lostMs };
    if (isUnknown) {
      const { knownMs = endMs, knownLostMs } = gauge.pool;
      const fromMs = Math.max(sinceMs, this.gapMs ?? sinceMs);
      const uncounted = { fromMs, knownMs, count, seats: seatsOf(record) };
      totals.noteEnd({ ...ended, uncounted: { ...uncounted, lostMs: this.#books.lost.seatsMs - knownLostMs } });
    } else totals.noteEnd(ended);
    const kind = isBorrow ? 'borrow' : 'grant';
    onEvent?.(user, {
      kind,
      at,
      until: end?.at,
      feature,
      version,
      count,
      host,
      ...holderDetailsOf(record),
      outcome: end?.reason,
    });
  }
}
