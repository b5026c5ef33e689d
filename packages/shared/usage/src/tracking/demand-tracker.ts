import { type HolderDetails, holderDetailsOf } from '@lic/core/internal/ledger';
import type { UnchainedRecord } from '../records/mask.ts';
import type { Placement } from '../time/timeline.ts';
import type { Books } from './books.ts';
import { causeOf, reasonOf } from './denials.ts';
import type { Gauge } from './gauge.ts';
import { seatsOf } from './holdings.ts';
import { type LostTime, stamped } from './lost-time.ts';
import { addTo, type Shortfall } from './needs.ts';
import { pricedSinceMs } from './price-history.ts';
import { type Payer, Refunds } from './refunds.ts';
import { addDenials, addUnits } from './totals.ts';
import type { QueuedRecord, TrackerState } from './tracker-state.ts';
import type { Unmet } from './unmet-demand.ts';

type Kind<Name> = Extract<UnchainedRecord, { readonly kind: Name }>;
type Denial = Pick<Kind<'denied'>, 'at' | 'code' | 'feature' | 'count' | 'user' | 'host'> &
  HolderDetails & {
    readonly version?: string | undefined;
    readonly times?: number;
  };

interface Moment {
  readonly atMs: number;
  readonly lost: LostTime;
}

interface Waiting {
  readonly record: QueuedRecord;
  readonly gauge: Gauge;
  /** The seats or tokens of the pool. */
  readonly seats: number;
  readonly shortfall: Shortfall;
  /** When its assumed hold ends. */
  readonly endMs: number;
}

/** Follows the records of waits, denials and units. */
export class DemandTracker {
  readonly #books: Books;
  readonly #queue = new Map<string, Waiting>();
  readonly #refunds: Refunds;

  constructor(books: Books, state: TrackerState) {
    const { queue, last } = state;
    this.#books = books;
    this.#refunds = new Refunds(state);
    const atMs = last?.atMs ?? 0;
    for (const { record, row, ...asked } of queue)
      this.#join({ record, endMs: atMs, ...asked, gauge: books.gauges.find(row) ?? this.#wanted(record, atMs) }, atMs);
  }

  store(atMs: number): Pick<TrackerState, 'queue' | 'consumed' | 'charged'> {
    return {
      queue: [...this.#queue.values()].map(({ record, gauge, seats, shortfall, endMs }) => ({
        record,
        row: gauge.key,
        seats,
        shortfall,
        endMs,
      })),
      ...this.#refunds.store(atMs),
    };
  }

  tidy(atMs: number): void {
    this.#refunds.tidy(atMs);
  }

  enqueue(record: QueuedRecord, atMs: number): void {
    const gauge = this.#wanted(record, atMs);
    this.#leave(record.place, atMs);
    const { pool } = gauge;
    const { lost } = this.#books;
    const { need, endMs } =
      pool.unmet.take(clientOf(this.#folded(record), pool), atMs) ??
      addShortRequest(this.#folded(record), gauge, { atMs, lost });
    // The count may have risen since the first attempt.
    const lacking = Math.max(1, need - capacityOf(pool));
    const shortfall = { need: capacityOf(pool) + lacking, lacking };
    this.#join(
      { record: stamped(record, lost.seatsMs), gauge, seats: seatsAsked(record, gauge), shortfall, endMs },
      atMs,
    );
    gauge.note(atMs);
    pool.note(atMs, need);
  }

  /** Call it before the pool's level changes. */
  granted(record: Kind<'granted' | 'borrowed'>, atMs: number): void {
    const gauge = this.#books.gauges.of(record, atMs);
    const { pool } = gauge;
    const takesNoSeat = ('share' in record || 'fromBooking' in record) && record.inUse <= pool.level;
    if (record.kind === 'granted' && record.place !== undefined) {
      const hasWaitedHere = this.#queue.get(record.place)?.gauge.pool === pool;
      if (hasWaitedHere && !takesNoSeat) pool.unmet.grantLate(record.grant, seatsOf(record), atMs);
      this.endWait(record.place, 'granted', atMs, record.at);
      return;
    }
    if (takesNoSeat) return;
    const earlier = pool.unmet.take(clientOf(this.#folded(record), pool), atMs);
    if (earlier !== undefined) pool.unmet.grantLate(record.grant, seatsOf(record), atMs);
    if (pool.totals === undefined) return;
    if (earlier === undefined) pool.totals.needs.addRequest(record.inUse, seatsOf(record), atMs);
    addTo(pool.totals.needs.waits, record.inUse, 1);
    const use = this.#books.useOf(gauge, record);
    if (use !== undefined) use.need = Math.max(use.need, record.inUse);
  }

  /** Counts a wait. Without `until`, it outlasts the report. */
  endWait(place: string, outcome: string, atMs: number, until?: string): void {
    const entry = this.#leave(place, atMs);
    const use = entry && this.#books.useOf(entry.gauge, entry.record);
    if (entry === undefined || use === undefined) return;
    const { at, feature, version, count, user, host, lostAtMs = 0 } = entry.record;
    const waitedMs = atMs - Date.parse(at) - (this.#books.lost.seatsMs - lostAtMs);
    use.waits++;
    use.waitedMs += waitedMs;
    use.need = Math.max(use.need, entry.shortfall.need);
    entry.gauge.pool.totals?.needs.addWait(entry.shortfall, waitedMs);
    entry.gauge.totals?.noteWait({ feature, count, user, host, since: at, waitedMs, outcome });
    this.#books.onEvent?.(user, {
      kind: 'wait',
      at,
      until,
      feature,
      version,
      count,
      host,
      ...holderDetailsOf(entry.record),
      outcome,
    });
  }

  unqueue({ at, place, why, code, feature, count }: Kind<'unqueued'>, atMs: number): void {
    const entry = this.#queue.get(place);
    const { user = '', host = '', version } = entry?.record ?? {};
    this.endWait(place, why, atMs, at);
    if (entry !== undefined) {
      const { record, gauge, shortfall, endMs } = entry;
      gauge.pool.unmet.deny(clientOf(this.#folded(record), gauge.pool), { need: shortfall.need, endMs }, atMs);
    }
    if (code === undefined) return;
    this.deny({ at, code, feature, version, count, user, host, ...holderDetailsOf(entry?.record ?? {}) }, atMs, entry);
  }

  /** @param waited The queue entry that ends with this denial. */
  deny(denial: Denial, atMs: number, waited?: Waiting): void {
    const { at, code, feature, version, count, user, host, times = 1 } = denial;
    const gauge = waited?.gauge ?? this.#wanted(denial, atMs);
    const need = causeOf(code) === 'capacity' ? this.#addUnmet(denial, gauge, atMs, waited) : 0;
    const use = this.#books.useOf(gauge, denial);
    if (use === undefined) return;
    addDenials(use, code, times);
    use.need = Math.max(use.need, need);
    const { onEvent, policy } = this.#books;
    const event = { kind: 'denial', at, feature, version, count, host, code, times } as const;
    onEvent?.(user, { ...event, ...holderDetailsOf(denial), ...reasonOf(denial, gauge.pool, policy) });
  }

  consume(record: Kind<'consumed'> & Placement, atMs: number): void {
    const { at, feature, version, count, user, host, left, writtenMs } = record;
    const gauge = this.#books.gauges.meter({ feature, version }, atMs);
    this.#addUnits(gauge, { count, consumedMs: atMs }, record, atMs);
    gauge.usedMs = atMs;
    const { licensed } = gauge.count;
    // `left` also covers records that are missing, but it stays 0 in an overdraft.
    // It says nothing about the real period if license time was wrong.
    if (licensed && writtenMs === undefined)
      gauge.level = left > 0 ? Math.max(0, licensed - left) : Math.max(gauge.level, licensed);
    gauge.note(atMs);
    this.#refunds.note(record, this.#books.policy?.groupsOf(user) ?? [], atMs);
    const use = this.#books.useOf(gauge, record);
    if (use !== undefined) this.#books.totals?.addHost(use, host);
    this.#books.onEvent?.(user, { kind: 'units', at, feature, version, count, host, ...holderDetailsOf(record) });
  }

  giveBack(record: Kind<'unconsumed'>, atMs: number): void {
    const { feature, version, count } = record;
    const gauge = this.#books.gauges.meter({ feature, version }, atMs);
    const consumedMs = Math.min(Date.parse(record.since ?? '') || atMs, atMs);
    this.#addUnits(gauge, { count: -count, consumedMs }, this.#refunds.payerOf(record, atMs), atMs);
  }

  end(atMs: number): void {
    for (const place of this.#queue.keys()) this.endWait(place, 'waiting', atMs);
  }

  /** Nobody waits while no server runs. Returns the function that ends that time. */
  suspend(atMs: number): (endMs: number) => void {
    for (const entry of this.#queue.values()) changeQueue(entry, -1, atMs);
    return (endMs) => {
      for (const entry of this.#queue.values()) changeQueue(entry, 1, endMs);
    };
  }

  /** Forgets who waits at a gap in the record. */
  forget(atMs: number): void {
    for (const place of this.#queue.keys()) this.#leave(place, atMs);
  }

  /** Counts a denial for lack of seats, and returns its need. */
  #addUnmet(denial: Denial, gauge: Gauge, atMs: number, waited: Waiting | undefined): number {
    const { times = 1 } = denial;
    const { pool } = gauge;
    for (const one of new Set([gauge, pool])) {
      one.advanceTo(atMs);
      if (one.series !== undefined) one.series.at(atMs).denied += times;
    }
    const { need } = waited?.shortfall ?? deniedRequest(this.#folded(denial), gauge, { atMs, lost: this.#books.lost });
    if (pool.totals !== undefined) addTo(pool.totals.needs.denials, need, times);
    pool.note(atMs, need);
    return need;
  }

  /** The request under the name that is equal for all spellings of its user. */
  #folded<Request extends { readonly user: string }>(request: Request): Request {
    const user = this.#books.userKey(request.user);
    return user === request.user ? request : { ...request, user };
  }

  #wanted({ feature, version }: Pick<Denial, 'feature' | 'version'>, atMs: number): Gauge {
    return this.#books.gauges.wanted(feature, version, atMs);
  }

  #join(entry: Waiting, atMs: number): void {
    this.#queue.set(entry.record.place, entry);
    changeQueue(entry, 1, atMs);
  }

  #leave(place: string, atMs: number) {
    const entry = this.#queue.get(place);
    this.#queue.delete(place);
    if (entry !== undefined) changeQueue(entry, -1, atMs);
    return entry;
  }

  #addUnits(
    gauge: Gauge,
    { count, consumedMs }: Record<'count' | 'consumedMs', number>,
    payer: Payer,
    atMs: number,
  ): void {
    gauge.advanceTo(atMs);
    if (gauge.terms.per !== undefined) gauge.level = Math.max(0, gauge.level + count);
    if (gauge.series !== undefined) gauge.series.at(atMs).units += count;
    const { user, project = '', groups } = payer;
    const person = groups
      ? this.#books.totals?.person({ user, project, groups })
      : this.#books.personOf(gauge, user, project);
    const use = person && gauge.totals?.useOf(person);
    if (use !== undefined) addUnits(use, pricedSinceMs(this.#books.history.prices, consumedMs), count);
  }
}

const seatsAsked = ({ count = 1 }: { readonly count?: number }, { terms }: Gauge): number => count * terms.price;

const capacityOf = ({ count, level }: Gauge): number => (count.licensed ?? level) + (count.overdraft ?? 0);

/** The record names no process, so a user on a host stands for a client. A named seat serves all hosts of its user. */
const clientOf = ({ user, host }: Pick<Denial, 'user' | 'host'>, { terms }: Gauge): string =>
  terms.isNamed === true ? user : `${user}\n${host}`;

/** The request behind a denial: the one that its client repeats, or else a new one. */
function deniedRequest(denial: Denial, gauge: Gauge, now: Moment): Unmet {
  const { atMs } = now;
  const { user, times = 1 } = denial;
  const { unmet, totals, parallelJobs } = gauge.pool;
  const client = clientOf(denial, gauge.pool);
  const earlier = unmet.take(client, atMs);
  const request = earlier ?? addShortRequest(denial, gauge, now);
  unmet.deny(client, request, atMs);
  if (totals !== undefined && parallelJobs.has(user)) totals.needs.unclearRetries += earlier ? times : times - 1;
  return request;
}

/** Counts a new request that gets no seat immediately, and assumes a hold for it. */
function addShortRequest(request: Pick<Denial, 'user' | 'count'>, gauge: Gauge, { atMs, lost }: Moment): Unmet {
  const { totals, terms, shortages, unmet } = gauge.pool;
  const seats = seatsAsked(request, gauge);
  const [need, endMs] = [needOf(gauge.pool, Math.max(1, seats), atMs), atMs + gauge.holdTimes.sampleMs(atMs)];
  unmet.assume(seats, endMs);
  // No checkin frees a named seat or a unit.
  if (totals !== undefined && terms.isNamed !== true && terms.kind !== 'metered') {
    totals.needs.addRequest(need, seats, atMs);
    shortages.add(request.user, atMs, lost);
  }
  return { need, endMs };
}

/**
 * The seats that would be in use with a request, had all been served immediately. The real count was too low in any
 * case.
 */
function needOf(pool: Gauge, seats: number, atMs: number): number {
  const capacity = capacityOf(pool);
  // If the free seats had been enough, they were reserved for others.
  const taken = pool.level + pool.queuedSeats + seats > capacity ? pool.level : capacity;
  return Math.max(capacity + 1, taken + seats + Math.max(0, pool.unmet.extraSeats(atMs)));
}

function changeQueue({ gauge, seats }: Waiting, change: number, atMs: number): void {
  for (const one of new Set([gauge, gauge.pool])) {
    one.advanceTo(atMs);
    one.queued += change;
  }
  gauge.pool.queuedSeats += change * seats;
}
