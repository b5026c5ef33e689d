import { orderedReservationsVersion, usableSeatsVersion } from '../../contract/ledger-versions.ts';
import { ledgerLimits } from '../../contract/limits.ts';
import type { Ask } from './model-policy.ts';
import { ModelReach } from './model-reach.ts';
import type { Share, Waiting } from './model-records.ts';
import { personOf } from './model-subjects.ts';
import {
  activeParts,
  countOf,
  isMetered,
  isNamed,
  type ModelFeature,
  type ModelPool,
  type ModelSource,
  poolsOf,
  sharedByOf,
  sharersMaxOf,
  sharingOf,
  sum,
} from './model-terms.ts';

/** A group of checkouts that share seats or reuse lingering ones. */
export interface SeatHolder {
  /** The attributes that they have in common. */
  readonly terms: string;
  readonly isShared: boolean;
}

/** Which seats are taken, and which of the free ones a checkout can have. Everything is computed by scanning. */
export class ModelSeats extends ModelReach {
  /** The domains that seats drop from the names of users. */
  protected seatDomains: readonly string[] = [];
  protected nextOrder = 0;

  protected seatUser(user: string): string {
    return personOf({ domains: this.seatDomains }, user);
  }

  protected isSameUser(one: string, other: string): boolean {
    return this.seatUser(one) === this.seatUser(other);
  }

  /** How long a borrowed seat stays taken after the borrow has expired. */
  protected get borrowMarginMs(): number {
    return this.settings.borrowMarginMs ?? ledgerLimits.borrowMarginMs;
  }

  /** Seats taken of a pool. */
  inUse(pool: string): number {
    const held = [...this.held, ...this.borrowed].filter((grant) => grant.pool === pool);
    const lingering = this.lingering.filter((one) => one.pool === pool);
    const shares = new Set(held.flatMap(({ share }) => share ?? []));
    return sum([
      ...held.filter(({ share }) => share === null).map(({ count }) => count),
      ...[...shares].map((share) => this.shareSeats(share)),
      ...lingering.map(({ count }) => count),
    ]);
  }

  /** Borrowed seats of a pool. */
  protected lentOf(pool: string): number {
    return sum(this.borrowed.filter((one) => one.pool === pool).map(({ count }) => count));
  }

  protected override isSharing(pool: ModelPool, ask: Ask): boolean {
    return this.holder(pool, ask)?.isShared === true;
  }

  /** The holder under which the request shares or reuses seats of the pool. Null if it does neither. */
  protected holder(pool: ModelPool, ask: Ask): SeatHolder | null {
    if (ask.book === true) return null;
    const sharedBy = sharedByOf(pool);
    const { minimumSeconds = 0 } = pool.parts[0]!;
    const { user: spelling, host } = this.whoIs(ask);
    const user = this.seatUser(spelling);
    const named = { user, host, display: ask.display, key: ask.shareKey };
    const values = sharedBy.map((field) => named[field]);
    if (sharedBy.length > 0 && !values.includes(undefined))
      return { terms: sharingOf(sharedBy, values, sharersMaxOf(pool)), isShared: true };
    return this.lingerMs(pool) + minimumSeconds > 0 ? { terms: `${user} on ${host}`, isShared: false } : null;
  }

  /** The oldest share that has room for the checkout. */
  protected openShare(pool: ModelPool, ask: Ask): Share | null {
    return this.openShareOf(pool, this.holder(pool, ask));
  }

  protected openShareOf(pool: ModelPool, holder: SeatHolder | null): Share | null {
    const sharersMax = sharersMaxOf(pool) ?? Number.POSITIVE_INFINITY;
    const taken = [...this.held, ...this.borrowed];
    const shares = taken.flatMap((one) => (one.pool === pool.key ? (one.share ?? []) : []));
    const open = shares.filter((share) => {
      const sharers = shares.filter((other) => other === share).length;
      return holder?.isShared === true && share.terms === holder.terms && sharers < sharersMax;
    });
    return open.sort((a, b) => a.serial - b.serial)[0] ?? null;
  }

  /** Seats that a checkout needs besides those that it shares. */
  protected unshared(pool: ModelSource, ask: Ask): number {
    const share = this.openShare(pool, ask);
    return Math.max(0, ask.count * pool.price - (share === null ? 0 : this.shareSeats(share)));
  }

  /** Seats that a checkout would take in addition to the seats that its holder already has. */
  protected needed(pool: ModelSource, ask: Ask): number {
    const terms = this.holder(pool, ask)?.terms;
    const lingering = this.lingering.filter((one) => one.pool === pool.key && one.holder === terms);
    return Math.max(0, this.unshared(pool, ask) - sum(lingering.map(({ count }) => count)));
  }

  protected shareSeats(share: Share): number {
    return Math.max(0, ...[...this.held, ...this.borrowed].flatMap((one) => (one.share === share ? [one.count] : [])));
  }

  /** Whether the seats are there, but reserved for others. */
  protected isOnlyReserved(pools: readonly ModelSource[], ask: Ask): boolean {
    return pools.filter(isFloating).some((pool) => {
      const free = this.capacity(pool, activeParts(pool, this.timeMs)) - this.inUse(pool.key);
      return this.needed(pool, { ...ask, count: ask.countMin ?? ask.count }) <= free;
    });
  }

  /** The first of the pools that has the seats, in its overdraft only if none has them within its count. */
  protected firstWithSeats(pools: readonly ModelSource[], ask: Ask): ModelSource | undefined {
    const has = (seats: (pool: ModelPool, parts: readonly ModelFeature[]) => number) =>
      pools.filter(isFloating).find((pool) => {
        const free = seats(pool, activeParts(pool, this.timeMs)) - this.inUse(pool.key);
        return this.needed(pool, ask) <= Math.min(free, this.unreserved(pool, ask));
      });
    return has((_, parts) => countOf(parts)) ?? has((pool, parts) => this.capacity(pool, parts));
  }

  /** For a request that accepts fewer seats: the first pool that has the minimum, with as many seats as it has. */
  protected firstWithPart(
    pools: readonly ModelSource[],
    ask: Ask,
  ): { readonly pool: ModelSource; readonly count: number } | undefined {
    for (const isOverdraft of [false, true])
      for (const pool of pools.filter(isFloating))
        for (let count = ask.count - 1; count >= (ask.countMin ?? ask.count); count--) {
          const needed = this.needed(pool, { ...ask, count });
          const parts = activeParts(pool, this.timeMs);
          const free = (isOverdraft ? this.capacity(pool, parts) : countOf(parts)) - this.inUse(pool.key);
          if (needed === 0 || needed <= Math.min(free, this.unreserved(pool, ask))) return { pool, count };
        }
    return undefined;
  }

  /** The first of the pools in which the checkout takes no seat. */
  protected firstWithOffer(pools: readonly ModelSource[], ask: Ask): ModelSource | undefined {
    return pools.filter(isFloating).find((pool) => this.needed(pool, ask) === 0);
  }

  /** The largest count that the checkout can get without taking a seat. */
  protected firstOffered(
    pools: readonly ModelSource[],
    ask: Ask,
  ): { readonly pool: ModelSource; readonly count: number } | undefined {
    const all = this.firstWithOffer(pools, ask);
    if (all !== undefined) return { pool: all, count: ask.count };
    for (const pool of pools.filter(isFloating))
      for (let count = ask.count - 1; count >= (ask.countMin ?? ask.count); count--)
        if (this.needed(pool, { ...ask, count }) === 0) return { pool, count };
    return undefined;
  }

  /** Whether `count` more seats would exceed the licensed count. */
  protected overdraws(pool: ModelPool, count: number): boolean {
    return count > 0 && this.inUse(pool.key) + count > countOf(activeParts(pool, this.timeMs));
  }

  /** The license's linger time, or the policy's if that is longer. */
  protected lingerMs(pool: ModelPool): number {
    const { name, parts } = pool;
    if (isNamed(pool)) return 0;
    return Math.max((parts[0]!.lingerSeconds ?? 0) * 1000, this.setting('linger', name)?.ms ?? 0);
  }

  /** Free seats that neither reservations nor earlier bookings of several features keep from the request. */
  protected unreserved(pool: ModelPool, ask: Ask): number {
    const queue = this.queue();
    const at = queue.findIndex((entry) => 'key' in ask && entry.key === ask.key);
    const kept = sum(
      (at < 0 ? queue : queue.slice(0, at))
        .filter(({ joint }) => joint !== undefined && joint !== ask.joint && joint.keepsFromMs <= this.timeMs)
        .map((entry) => entry.count * (this.awaited(entry).find(({ key }) => key === pool.key)?.price ?? 0)),
    );
    const free = this.capacity(pool, activeParts(pool, this.timeMs)) - this.inUse(pool.key);
    const unkept = kept === 0 ? Number.POSITIVE_INFINITY : Math.max(free - kept, this.ownReserved(pool, ask));
    if (this.ledgerVersion < usableSeatsVersion) return Math.min(unkept, this.#unreservedOf(pool.name, ask));
    const reserved = sum(this.keptFrom(pool, ask).map(({ seats }) => seats));
    return Math.min(unkept, reserved === 0 ? Number.POSITIVE_INFINITY : free - reserved);
  }

  /** Whether only entries that have waited for a limit wait for the pool, and the seats suffice for them as well. */
  protected leavesEnough(pool: ModelPool, ask: Ask, seats: number): boolean {
    const priceOf = (entry: Waiting) => this.awaited(entry).find(({ key }) => key === pool.key)?.price ?? 0;
    const waiting = this.waiting.filter((entry) => !entry.joint && priceOf(entry) > 0);
    const free = this.capacity(pool, activeParts(pool, this.timeMs)) - this.inUse(pool.key);
    const needed = seats + sum(waiting.map((entry) => entry.count * priceOf(entry)));
    return waiting.every(({ isAdmitted }) => isAdmitted) && needed <= Math.min(free, this.unreserved(pool, ask));
  }

  /** The free seats of the pool that are reserved for the request. */
  protected ownReserved(pool: ModelPool, ask: Ask): number {
    if (this.ledgerVersion < usableSeatsVersion) return this.reserved(pool.name, ask);
    return sum(this.#sharesIn(pool, ask).flatMap(({ seats, isOwn }) => (isOwn ? seats : [])));
  }

  /** The reservations that keep free seats of the pool from the request. */
  protected keptFrom(pool: ModelPool, ask: Ask): readonly { line: number; seats: number }[] {
    if (this.ledgerVersion < usableSeatsVersion) return this.sharesOfOthers(pool.name, ask);
    return this.#sharesIn(pool, ask).filter(({ isOwn }) => !isOwn);
  }

  #sharesIn(pool: ModelPool, ask: Ask) {
    const freeIn = (one: ModelPool) => Math.max(0, this.floatingSeats(one, this.timeMs) - this.inUse(one.key));
    return this.dealReserved(pool, ask, this.unusedReservations(pool.name), freeIn);
  }

  /** Free seats of the feature that nobody else has reserved. */
  #unreservedOf(feature: string, ask: Ask): number {
    const kept = sum(this.sharesOfOthers(feature, ask).map(({ seats }) => seats));
    return kept === 0 ? Number.POSITIVE_INFINITY : this.#freeOf(feature) - kept;
  }

  /** The reservations that keep seats from the request, or from a stranger, in the order of their rules. */
  sharesOfOthers(feature: string, ask?: Ask): readonly { line: number; seats: number }[] {
    const own = ask === undefined ? [] : this.unusedReservations(feature, ask).map(({ rule }) => rule);
    let left = this.ledgerVersion < orderedReservationsVersion ? Number.POSITIVE_INFINITY : this.#freeOf(feature);
    return this.unusedReservations(feature).flatMap(({ rule, unused }) => {
      const seats = Math.min(left, unused);
      left -= seats;
      return seats === 0 || own.includes(rule) ? [] : [{ line: rule.line, seats }];
    });
  }

  #freeOf(feature: string): number {
    const pools = poolsOf(this.features).filter(
      (pool) => pool.name === feature && isFloating(pool) && !isMetered(pool),
    );
    const free = pools.map((pool) => {
      const parts = activeParts(pool, this.timeMs);
      return parts.length === 0 ? 0 : Math.max(0, this.capacity(pool, parts) - this.inUse(pool.key));
    });
    return sum(free);
  }

  /** The `max` rule that seats of the pool would exceed. */
  protected exceeded(pool: ModelSource, ask: Ask): number | undefined {
    const share = this.openShare(pool, ask);
    return this.beyond(ask, share) ?? (pool.as === null ? undefined : this.beyond(asTaken(pool, ask), share));
  }

  /**
   * The rule that the checkout would exceed while queued. It is in no share yet, and may get seats from any of the
   * pools.
   */
  protected exceededWaiting(pools: readonly ModelSource[], ask: Ask): number | undefined {
    const asks = [ask, ...pools.filter(({ as }) => as !== null).map((pool) => asTaken(pool, ask))];
    return asks.map((one) => this.beyond(one, null)).find((line) => line !== undefined);
  }
}

/** Whether the pool's seats float. */
function isFloating(pool: ModelPool): boolean {
  return !isNamed(pool);
}

/** Converts the request to seats of the suite or the tokens that serve it. */
function asTaken({ name, price }: ModelSource, ask: Ask): Ask {
  return { ...ask, feature: name, count: ask.count * price };
}
