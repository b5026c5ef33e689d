import type { UnchainedRecord } from '../records/mask.ts';
import type { Books } from './books.ts';
import { causeOf, reasonOf } from './denials.ts';
import type { Gauge } from './gauge.ts';
import { seatsOf } from './holdings.ts';
import { addTo, type Shortfall } from './needs.ts';
import { addDenials, addHost } from './totals.ts';
import type { Consumption, QueuedRecord, TrackerState } from './tracker-state.ts';
import { type Unmet, UnmetDemand } from './unmet-demand.ts';

type Kind<Name> = Extract<UnchainedRecord, { readonly kind: Name }>;
type Denial = Pick<Kind<'denied'>, 'at' | 'code' | 'feature' | 'count' | 'user' | 'host'> & {
  readonly version?: string | undefined;
  readonly times?: number;
};

interface Waiting {
  readonly record: QueuedRecord;
  readonly gauge: Gauge;
  /** The seats or tokens of the pool. */
  readonly seats: number;
  readonly shortfall: Shortfall;
}

/** How many uses of units are remembered, and for how long, in case they are given back. */
const remembered = { countMax: 256, ms: 86_400_000 } as const;

/** Follows the records of waits, denials and units. */
export class DemandTracker {
  readonly #books: Books;
  readonly #queue = new Map<string, Waiting>();
  readonly #unmet: UnmetDemand;
  readonly #consumed: Consumption[];

  constructor(books: Books, { queue, unmet, consumed, last }: TrackerState) {
    this.#books = books;
    this.#consumed = [...consumed];
    this.#unmet = new UnmetDemand(unmet);
    const atMs = last?.atMs ?? 0;
    for (const { record, row, ...asked } of queue)
      this.#join({ record, ...asked, gauge: books.gauges.find(row) ?? this.#wanted(record, atMs) }, atMs);
  }

  store(atMs: number): Pick<TrackerState, 'queue' | 'unmet' | 'consumed'> {
    return {
      queue: [...this.#queue.values()].map(({ record, gauge, seats, shortfall }) => ({
        record,
        row: gauge.key,
        seats,
        shortfall,
      })),
      unmet: this.#unmet.store(atMs),
      consumed: this.#consumed.filter((one) => atMs - one.atMs <= remembered.ms),
    };
  }

  enqueue(record: QueuedRecord, atMs: number): void {
    const gauge = this.#wanted(record, atMs);
    this.#leave(record.place, atMs);
    const seats = seatsAsked(record, gauge);
    const earlier = this.#unmet.take(gauge.pool, record.user, atMs);
    const shortfall = this.#shortfall(gauge.pool, seats, atMs);
    if (earlier === undefined) addShortRequest(gauge.pool, { user: record.user, need: shortfall.need, seats, atMs });
    this.#join({ record, gauge, seats, shortfall }, atMs);
    gauge.note(atMs);
    gauge.pool.note(atMs, this.#unmet.seatsOf(gauge.pool, atMs));
  }

  /** Call it before the pool's level changes. */
  granted(record: Kind<'granted' | 'borrowed'>, atMs: number): void {
    const gauge = this.#books.gauges.of(record, atMs);
    const { pool } = gauge;
    const earlier = this.#unmet.take(pool, record.user, atMs);
    if (record.kind === 'granted' && record.place !== undefined) {
      this.endWait(record.place, 'granted', atMs, record.at);
      return;
    }
    const takesNoSeat = ('share' in record || 'fromBooking' in record) && record.inUse <= pool.level;
    if (takesNoSeat || pool.totals === undefined) return;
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
    const { at, feature, version, count, user, host } = entry.record;
    const waitedMs = atMs - Date.parse(at);
    use.waits++;
    use.waitedMs += waitedMs;
    use.need = Math.max(use.need, entry.shortfall.need);
    entry.gauge.pool.totals?.needs.addWait(entry.shortfall, waitedMs);
    entry.gauge.totals?.noteWait({ feature, count, user, host, since: at, waitedMs, outcome });
    this.#books.onEvent?.(user, { kind: 'wait', at, until, feature, version, count, host, outcome });
  }

  unqueue({ at, place, why, code, feature, count }: Kind<'unqueued'>, atMs: number): void {
    const entry = this.#queue.get(place);
    const { user = '', host = '', version } = entry?.record ?? {};
    this.endWait(place, why, atMs, at);
    if (code !== undefined) this.deny({ at, code, feature, version, count, user, host }, atMs, entry);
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
    onEvent?.(user, { ...event, ...reasonOf(denial, gauge.pool, policy) });
  }

  consume({ at, feature, version, count, user, host, left }: Kind<'consumed'>, atMs: number): void {
    const gauge = this.#addUnits({ feature, version, count, user, atMs });
    gauge.usedMs = atMs;
    const { licensed } = gauge.count;
    // `left` also covers records that are missing, but it stays 0 in an overdraft.
    if (licensed) gauge.level = left > 0 ? Math.max(0, licensed - left) : Math.max(gauge.level, licensed);
    gauge.note(atMs);
    if (this.#consumed.push({ feature, version, count, user, atMs }) > remembered.countMax) this.#consumed.shift();
    const use = this.#books.useOf(gauge, { user });
    if (use !== undefined) addHost(use, host);
    this.#books.onEvent?.(user, { kind: 'units', at, feature, version, count, host });
  }

  /** The record does not say whose units they were, so they are taken from the last use of as many. */
  giveBack({ feature, version, count }: Kind<'unconsumed'>, atMs: number): void {
    const at = this.#consumed.findLastIndex(
      (one) => one.feature === feature && one.count === count && atMs - one.atMs <= remembered.ms,
    );
    const user = at < 0 ? '' : this.#consumed.splice(at, 1)[0]!.user;
    this.#addUnits({ feature, version, count: -count, user, atMs });
  }

  end(atMs: number): void {
    for (const place of this.#queue.keys()) this.endWait(place, 'waiting', atMs);
  }

  /** Forgets who waits at a gap in the record. */
  forget(atMs: number): void {
    for (const place of this.#queue.keys()) this.#leave(place, atMs);
  }

  /** Counts a denial for lack of seats, and returns its need. */
  #addUnmet(denial: Denial, gauge: Gauge, atMs: number, waited: Waiting | undefined): number {
    const { user, times = 1 } = denial;
    const { pool } = gauge;
    for (const one of new Set([gauge, pool])) {
      one.advanceTo(atMs);
      if (one.series !== undefined) one.series.at(atMs).denied += times;
    }
    const seats = seatsAsked(denial, gauge);
    const earlier = this.#unmet.take(pool, user, atMs);
    const first = waited?.shortfall ?? earlier;
    const { need } = first ?? this.#shortfall(pool, seats, atMs);
    if (first === undefined) addShortRequest(pool, { user, need, seats, atMs });
    if (pool.totals !== undefined) addTo(pool.totals.needs.denials, need, times);
    this.#unmet.add({ pool: pool.key, user, seats, atMs, need });
    pool.note(atMs, this.#unmet.seatsOf(pool, atMs));
    return need;
  }

  /** A request that gets no seat comes after those who hold seats, who wait, and who were just denied. */
  #shortfall(pool: Gauge, seats: number, atMs: number): Shortfall {
    const capacity = (pool.count.licensed ?? pool.level) + (pool.count.overdraft ?? 0);
    const asked = pool.queuedSeats + Math.max(1, seats);
    // If the free seats had been enough, they were reserved for others.
    const taken = pool.level + asked > capacity ? pool.level : capacity;
    const need = taken + asked + this.#unmet.seatsOf(pool, atMs);
    return { need, lacking: need - capacity };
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

  #addUnits(units: Consumption): Gauge {
    const { count, atMs } = units;
    const gauge = this.#books.gauges.meter(units, atMs);
    gauge.advanceTo(atMs);
    if (gauge.terms.per !== undefined) gauge.level = Math.max(0, gauge.level + count);
    if (gauge.series !== undefined) gauge.series.at(atMs).units += count;
    const use = this.#books.useOf(gauge, units);
    if (use !== undefined) use.units += count;
    return gauge;
  }
}

const seatsAsked = ({ count = 1 }: { readonly count?: number }, { terms }: Gauge): number => count * terms.price;

function addShortRequest({ totals, terms, shortages }: Gauge, { user, need, seats, atMs }: Omit<Unmet, 'pool'>): void {
  // No checkin frees a named seat or a unit.
  if (totals === undefined || terms.isNamed === true || terms.kind === 'metered') return;
  totals.needs.addRequest(need, seats, atMs);
  shortages.add(user, atMs);
}

function changeQueue({ gauge, seats }: Waiting, change: number, atMs: number): void {
  for (const one of new Set([gauge, gauge.pool])) {
    one.advanceTo(atMs);
    one.queued += change;
  }
  gauge.pool.queuedSeats += change * seats;
}
