import { entryOf, type SeatRecord } from '../records/seat-records.ts';
import type { Gauge } from './gauge.ts';
import type { Use } from './totals.ts';

/** The first record of a grant or borrow, or the latest of lingering seats. */
export type HeldRecord = Extract<SeatRecord, { kind: 'granted' | 'borrowed' | 'lingering' }> & {
  readonly share?: string;
  readonly project?: string;
  /** The lost time before it. */
  readonly lostAtMs?: number;
  /** Of a borrow: for how long it had expired while no server ran. */
  readonly expiredMs?: number;
};

/** Seats that somebody holds. */
export interface Holding {
  readonly record: HeldRecord;
  readonly gauge: Gauge;
  /** The name that is equal for all spellings of its user. */
  readonly user: string;
  /** Where its time is counted; undefined before the time of the report. */
  use: Use | undefined;
  /** Its share of the pool's seats. */
  seats: number;
  /** What it adds to the seats in use of a feature that a suite or tokens serve. */
  level: number;
  /** Up to when its time is counted, with the pool's `stalledMs` and on its `shareClockMs`. */
  countedMs: number;
  clockMs: number;
  /** How many of the pool's shortages are counted. */
  shortages: number;
}

/** The seats or tokens of the pool that a record is about. */
export const seatsOf = (record: SeatRecord): number => (record.takes ?? record).count;

/** The lingering seats of a grant are held apart from the grant. */
export const lingerId = (grant: string): string => `lingering ${grant}`;
export const idOf = ({ kind, grant }: HeldRecord): string => (kind === 'lingering' ? lingerId(grant) : grant);
const isJob = ({ kind, share }: HeldRecord): boolean => kind === 'granted' && share === undefined;

/**
 * Who holds the seats of all pools. Grants that share seats take as many as the largest of them, and split those in
 * proportion to their counts.
 */
export class Holdings {
  readonly #byId = new Map<string, Holding>();
  readonly #shares = new Map<string, Set<Holding>>();
  readonly #userKey: (user: string) => string;

  constructor(userKey: (user: string) => string) {
    this.#userKey = userKey;
  }

  /** In the order of their records. */
  get all(): readonly Holding[] {
    return [...this.#byId.values()];
  }

  add(record: HeldRecord, gauge: Gauge, use: Use | undefined, atMs: number): void {
    this.remove(idOf(record), atMs);
    gauge.advanceTo(atMs);
    const { shareClockMs: clockMs, shortages, stalledMs } = gauge.pool;
    const countedMs = atMs + stalledMs;
    const user = this.#userKey(record.user);
    const holding = { record, gauge, user, use, seats: 0, level: 0, countedMs, clockMs, shortages: shortages.length };
    this.#byId.set(idOf(record), holding);
    if (isJob(record)) gauge.pool.parallelJobs.count({ user, host: record.host }, 1);
    if (record.share === undefined)
      resize(holding, seatsOf(record), record.kind === 'lingering' ? 0 : record.count, atMs);
    else split(entryOf(this.#shares, record.share, () => new Set()).add(holding), atMs);
  }

  /** The unused seats of a booking have changed. */
  recount({ grant, count, takes }: SeatRecord, atMs: number): void {
    const holding = this.#byId.get(grant);
    if (holding !== undefined)
      this.add({ ...holding.record, count, ...(takes && { takes }) }, holding.gauge, holding.use, atMs);
  }

  /** Returns undefined if the holding is not known. */
  remove(id: string, atMs: number): Holding | undefined {
    const holding = this.#byId.get(id);
    if (holding === undefined) return undefined;
    this.#byId.delete(id);
    if (isJob(holding.record))
      holding.gauge.pool.parallelJobs.count({ user: holding.user, host: holding.record.host }, -1);
    resize(holding, 0, 0, atMs);
    const { share } = holding.record;
    if (share === undefined) return holding;
    const sharers = this.#shares.get(share)!;
    sharers.delete(holding);
    if (sharers.size === 0) this.#shares.delete(share);
    else split(sharers, atMs);
    return holding;
  }

  /** Whether a booking or other grants still have the seats of a grant that was removed. */
  keepsSeatsOf(record: HeldRecord): boolean {
    return 'fromBooking' in record || (record.share !== undefined && this.#shares.has(record.share));
  }

  /** Forgets holdings whose last records are missing. */
  drop(isGone: (holding: Holding) => boolean, atMs: number): void {
    for (const [id, holding] of this.#byId) if (isGone(holding)) this.remove(id, atMs);
  }

  /** The share of a named user's borrow, if its record does not state it: that of the user's seat, or a new one. */
  shareOfBorrow({ user, grant }: SeatRecord, pool: Gauge): string {
    for (const { record, gauge } of this.#byId.values())
      if (gauge.pool === pool && record.user === user && record.share !== undefined) return record.share;
    return `g${grant.slice(1)}`;
  }
}

/** Counts a holding's time up to `atMs`. */
export function settle(holding: Holding, atMs: number): void {
  const { use, gauge, record } = holding;
  gauge.advanceTo(atMs);
  const countedMs = atMs + gauge.pool.stalledMs;
  if (use !== undefined) {
    use.seatMs += holding.seats * (gauge.pool.shareClockMs - holding.clockMs);
    if (record.kind !== 'lingering') use.heldMs += record.count * (countedMs - holding.countedMs);
    if (holding.shortages < gauge.pool.shortages.length) noteIfLong(holding);
  }
  holding.countedMs = countedMs;
  holding.shortages = gauge.pool.shortages.length;
  holding.clockMs = gauge.pool.shareClockMs;
}

function noteIfLong({ record, gauge, shortages, user: holder }: Holding): void {
  if (record.kind === 'lingering' || 'booked' in record) return;
  const { grant, user, kind, at, lostAtMs = 0 } = record;
  const sinceMs = Date.parse(at);
  const isBorrow = kind === 'borrowed';
  const blocked = gauge.pool.shortages.ofOthers(holder, shortages, { sinceMs, isBorrow, lostAtMs });
  if (blocked !== undefined) gauge.totals?.noteLongHold({ grant, user, isBorrow, sinceMs, ...blocked });
}

function resize(holding: Holding, seats: number, level: number, atMs: number): void {
  const { gauge } = holding;
  settle(holding, atMs);
  gauge.pool.heldSeats += seats - holding.seats;
  if (gauge.pool !== gauge) {
    gauge.heldSeats += seats - holding.seats;
    gauge.level += level - holding.level;
  }
  holding.seats = seats;
  holding.level = level;
}

function split(sharers: ReadonlySet<Holding>, atMs: number): void {
  let [taken, asked] = [0, 0];
  const largest = new Map<Gauge, Holding>();
  for (const holding of sharers) {
    const { record, gauge } = holding;
    taken = Math.max(taken, seatsOf(record));
    asked += seatsOf(record);
    if (record.count > (largest.get(gauge)?.record.count ?? 0)) largest.set(gauge, holding);
  }
  for (const holding of sharers) {
    const { record, gauge } = holding;
    resize(holding, (taken * seatsOf(record)) / asked || 0, largest.get(gauge) === holding ? record.count : 0, atMs);
  }
}
