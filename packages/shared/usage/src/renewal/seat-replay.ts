import { isEnd, isStart, type SeatRecord } from '../records/seat-records.ts';
import type { TimeSpan } from '../records/selection.ts';
import { HoldTimes } from '../tracking/hold-times.ts';
import { nameLimits } from '../tracking/names.ts';

/** A request for seats of the pool that was not granted immediately. `count` is in seats or tokens of the pool. */
export interface Wish {
  readonly user: string;
  readonly host: string;
  readonly feature: string;
  readonly count: number;
}

interface Waiting extends Wish {
  readonly sinceMs: number;
  lostMs: number;
}

/** A request that gets some of the added seats. It has them until its real grant begins, at most until `untilMs`. */
interface Guest {
  readonly count: number;
  untilMs: number;
  readonly sinceMs: number;
}

export interface ReplayOptions {
  readonly span: TimeSpan;
  /** The count in the replay, given the real count of that time. */
  readonly seatsFor: (licensed: number) => number;
  /** What grants may take above a lower count. */
  readonly overdraft?: number | undefined;
}

const keyOf = ({ user, host, feature }: Omit<Wish, 'count'>): string => `${feature} ${user} ${host}`;

/**
 * Replays the records of one pool with another count. All recorded work ends when it really did.
 *
 * With fewer seats, a grant that finds no free seat waits, in order of arrival, until a seat is free or until the real
 * grant ended. With more seats, waiting and denied checkouts take the added seats. With the real count, the outcome
 * is what the record shows. Memory grows with the grants and queue entries of one moment, and with the users.
 */
export class SeatReplay {
  readonly #options: ReplayOptions;
  /** Real grants that still wait in the replay, by grant. */
  readonly #delayed = new Map<string, Waiting>();
  /** Real queue entries that wait in the replay too, by entry. */
  readonly #queue = new Map<string, Waiting>();
  /** By queue entry; for denials by feature, user and host, since a client that asks again wants the same seat. */
  readonly #guests = new Map<string, Guest>();
  readonly #holdTimes = new HoldTimes();
  readonly #people = new Set<string>();
  readonly #totals = { waits: 0, waitedMs: 0, longestMs: 0 };
  /** The real count, the count in the replay, and the seats that were really in use. */
  #licensed = Number.POSITIVE_INFINITY;
  #seats = Number.POSITIVE_INFINITY;
  #inUse = 0;
  #delayedSeats = 0;

  constructor(options: ReplayOptions) {
    this.#options = options;
  }

  /** Sets the real state of the pool. */
  setPool(atMs: number, { seats, inUse = this.#inUse }: { readonly seats: number | null; readonly inUse?: number }) {
    this.#advanceTo(atMs);
    this.#licensed = seats ?? Number.POSITIVE_INFINITY;
    this.#seats = Math.max(0, this.#options.seatsFor(this.#licensed));
    this.#inUse = inUse;
    this.#serve(atMs);
  }

  take(record: SeatRecord, atMs: number): void {
    // The replay of a replaced version goes on with the records of its successor.
    if (record.kind === 'movedOut' && record.seats === 0) return;
    this.#advanceTo(atMs);
    const isShared = ('share' in record || 'fromBooking' in record) && record.inUse <= this.#inUse;
    if ('since' in record) this.#holdTimes.add(Date.parse(record.since) || atMs, atMs);
    if (isEnd(record)) this.#undelay(record.grant, atMs);
    else if (isStart(record)) {
      const place = ('place' in record && record.place) || '';
      const { sinceMs = atMs, lostMs = 0 } = this.#queue.get(place) ?? {};
      const { user, host, feature } = record;
      const wish = { user, host, feature, count: (record.takes ?? record).count, sinceMs, lostMs };
      this.#queue.delete(place);
      this.#guests.delete(place);
      this.#guests.delete(keyOf(record));
      const licensed = record.seats ?? Number.POSITIVE_INFINITY;
      if (isShared || this.#options.seatsFor(licensed) >= licensed) this.#countWait(wish, atMs);
      else {
        this.#delayed.set(record.grant, wish);
        this.#delayedSeats += wish.count;
      }
    }
    this.setPool(atMs, record);
  }

  queued(place: string, wish: Wish, atMs: number): void {
    this.#advanceTo(atMs);
    this.#queue.set(place, { ...wish, sinceMs: atMs, lostMs: 0 });
    this.#serve(atMs);
  }

  /** A queue entry has ended without a grant. */
  unqueued(place: string, atMs: number): void {
    this.#advanceTo(atMs);
    const [entry, guest] = [this.#queue.get(place), this.#guests.get(place)];
    this.#queue.delete(place);
    if (guest !== undefined) guest.untilMs = Math.max(atMs, guest.sinceMs + this.#holdTimes.sampleMs(guest.sinceMs));
    if (entry !== undefined) this.#countWait(entry, atMs);
    this.#serve(atMs);
  }

  /** A denial for lack of seats. */
  denied(wish: Wish, atMs: number): void {
    this.#advanceTo(atMs);
    if (this.#guests.has(keyOf(wish)) || this.#queue.size > 0 || !this.#fits(wish)) return;
    this.#guests.set(keyOf(wish), { count: wish.count, sinceMs: atMs, untilMs: atMs + this.#holdTimes.sampleMs(atMs) });
  }

  /** Leaves the lost time before a record out of the waits that last through it. */
  lose(lostMs: number, atMs: number): void {
    const { fromMs, toMs } = this.#options.span;
    const endMs = Math.min(atMs, toMs);
    const startMs = Math.min(atMs - Math.max(0, lostMs), endMs);
    this.#advanceTo(startMs);
    if (endMs < fromMs || (lostMs < 0 && atMs >= toMs)) return;
    const inSpanMs = lostMs < 0 ? lostMs : endMs - Math.max(startMs, fromMs);
    for (const wait of [...this.#delayed.values(), ...this.#queue.values()]) wait.lostMs += inSpanMs;
    for (const guest of this.#guests.values()) guest.untilMs += Math.max(0, lostMs);
  }

  /** Ends the waits that still last. */
  end(atMs: number, userKey = (user: string) => user) {
    this.#advanceTo(atMs);
    for (const wait of [...this.#delayed.values(), ...this.#queue.values()]) this.#countWait(wait, atMs);
    return { people: new Set([...this.#people].map(userKey)).size, ...this.#totals };
  }

  #advanceTo(atMs: number): void {
    while (this.#guests.size > 0) {
      const [key, guest] = [...this.#guests].reduce((a, b) => (b[1].untilMs < a[1].untilMs ? b : a));
      if (guest.untilMs > atMs) return;
      this.#guests.delete(key);
      this.#serve(guest.untilMs);
    }
  }

  #serve(atMs: number): void {
    for (const [grant, { count }] of this.#delayed) {
      if (this.#inUse - this.#delayedSeats + count > this.#seats + (this.#options.overdraft ?? 0)) break;
      this.#undelay(grant, atMs);
    }
    for (const [place, entry] of this.#queue) {
      if (!this.#fits(entry)) break;
      this.#queue.delete(place);
      this.#countWait(entry, atMs);
      this.#guests.set(place, { count: entry.count, sinceMs: atMs, untilMs: Number.POSITIVE_INFINITY });
    }
  }

  #fits({ count }: Wish): boolean {
    const added = this.#seats - this.#licensed;
    if (!(added > 0)) return false;
    const free = Math.max(0, this.#licensed - this.#inUse);
    let taken = 0;
    for (const guest of this.#guests.values()) taken += guest.count;
    // If the free seats had been enough, they were reserved or due to others.
    return taken + count <= added + (free < count ? free : 0);
  }

  #undelay(grant: string, atMs: number): void {
    const wait = this.#delayed.get(grant);
    if (wait === undefined) return;
    this.#delayed.delete(grant);
    this.#delayedSeats -= wait.count;
    this.#countWait(wait, atMs);
  }

  #countWait({ user, sinceMs, lostMs }: Waiting, atMs: number): void {
    const waitedMs = atMs - Math.max(sinceMs, this.#options.span.fromMs) - lostMs;
    if (waitedMs <= 0) return;
    if (this.#people.size < nameLimits.usersMax) this.#people.add(user);
    this.#totals.waits++;
    this.#totals.waitedMs += waitedMs;
    this.#totals.longestMs = Math.max(this.#totals.longestMs, waitedMs);
  }
}
