import { compareVersions } from '../../../license/feature-versions.ts';
import type { PolicyRule } from '../../../policy/document.ts';
import { usableSeatsVersion } from '../../contract/ledger-versions.ts';
import { ModelLimitWaits } from './model-limit-waits.ts';
import type { Ask } from './model-policy.ts';
import type { Waiting } from './model-records.ts';
import {
  activeParts,
  isMetered,
  isNamed,
  type ModelPool,
  type ModelSource,
  poolsOf,
  startMsOf,
  sum,
} from './model-terms.ts';

/** The denial code and the rule for a request that the license alone would allow. */
interface Cause {
  readonly code: 'MAX_REACHED' | 'COUNT_TOO_HIGH' | 'RESERVED';
  readonly rule: string;
}

/** A request that fails although every seat is free, with the most seats that it could get. */
interface Shortfall {
  readonly ask: Ask;
  readonly seats: number;
  readonly cause: Cause | undefined;
}

/** What a request could get if every seat were free, and which pools a queue entry therefore blocks. */
export abstract class ModelReach extends ModelLimitWaits {
  protected abstract isSharing(pool: ModelPool, ask: Ask): boolean;

  /** Whether the requester owns one of the pool's named seats. */
  protected ownsSeat(_pool: ModelPool, _ask: Ask): boolean {
    return false;
  }

  /** Queue entries that no new request may pass in this pool. */
  protected rivals(pool: ModelPool): readonly Waiting[] {
    const isPoolOpen = this.waitLeftMs(pool.name) === 0;
    return this.waiting
      .filter((entry) => !isPoolOpen || this.waitLeftMs(entry.feature) === 0)
      .filter((entry) => !entry.joint && this.awaited(entry).some(({ key }) => key === pool.key));
  }

  /** The pools in which a queue entry keeps seats from later requests. */
  protected awaited(entry: Waiting): readonly ModelSource[] {
    if (this.ledgerVersion < usableSeatsVersion) return this.admitted(entry);
    const parts = this.waiting.filter(({ joint }) => joint !== undefined && joint === entry.joint);
    if (this.#shortfall(parts, this.timeMs) !== undefined) return [];
    return this.admitted(entry).filter(
      (pool) => !isNamed(pool) && this.#reach(pool, entry, this.timeMs, 0).seats >= fewestOf(entry),
    );
  }

  /** Why a checkout of these features fails in every remaining period of the license. */
  protected hopeless(asks: readonly Ask[]): Shortfall | undefined {
    const mayDraw = asks.some(({ booking, book }) => booking !== undefined && book !== true);
    if (this.ledgerVersion < usableSeatsVersion || mayDraw) return undefined;
    const starts = asks.flatMap(({ feature }) => this.sources(feature).flatMap(({ parts }) => parts.map(startMsOf)));
    const times = [this.timeMs, ...starts.filter((atMs) => atMs > this.timeMs).sort((a, b) => a - b)];
    const shortfalls = times.map((timeMs) => this.#shortfall(asks, timeMs));
    return shortfalls.includes(undefined) ? undefined : shortfalls.find((one) => one?.cause !== undefined);
  }

  protected floatingSeats(pool: ModelPool, timeMs: number): number {
    return isNamed(pool) || isMetered(pool) ? 0 : this.capacity(pool, activeParts(pool, timeMs));
  }

  /** Deals the seats of a feature out to its reservations, highest version first. Returns the shares in one pool. */
  protected dealReserved(
    pool: ModelPool,
    ask: Ask,
    reservations: readonly { rule: PolicyRule; unused: number }[],
    seatsIn: (pool: ModelPool) => number,
  ): readonly { line: number; seats: number; isOwn: boolean }[] {
    const own = this.rulesFor('reserve', pool.name, this.attributesOf(ask));
    const higher = poolsOf(this.features).filter(
      ({ name, version }) => name === pool.name && compareVersions(version, pool.version) > 0,
    );
    let inHigher = sum(higher.map(seatsIn));
    let inPool = seatsIn(pool);
    return reservations.flatMap(({ rule, unused }) => {
      const elsewhere = Math.min(unused, inHigher);
      const seats = Math.min(unused - elsewhere, inPool);
      inHigher -= elsewhere;
      inPool -= seats;
      return seats === 0 ? [] : [{ line: rule.line, seats, isOwn: own.includes(rule) }];
    });
  }

  #shortfall(asks: readonly Ask[], timeMs: number): Shortfall | undefined {
    const taken: Record<string, number> = {};
    for (const ask of asks) {
      const reaches = this.admitted(ask).map((pool) => this.#reach(pool, ask, timeMs, taken[pool.key] ?? 0));
      const chosen =
        reaches.find(({ seats }) => seats >= ask.count) ?? reaches.find(({ seats }) => seats >= fewestOf(ask));
      if (chosen === undefined) {
        const [cause] = reaches.flatMap((reach) => reach.cause ?? []);
        return { ask, seats: Math.max(0, ...reaches.map(({ seats }) => seats)), cause };
      }
      const { pool, seats } = chosen;
      if (!this.isSharing(pool, ask))
        taken[pool.key] = (taken[pool.key] ?? 0) + Math.min(ask.count, seats) * pool.price;
    }
    return undefined;
  }

  #reach(pool: ModelSource, ask: Ask, timeMs: number, taken: number) {
    const hasNamedSeat =
      isNamed(pool) && ask.book !== true && activeParts(pool, timeMs).length > 0 && this.ownsSeat(pool, ask);
    const licensed = hasNamedSeat ? 1 : this.floatingSeats(pool, timeMs);
    const unused = this.unusedReservations(pool.name).map(({ rule }) => ({ rule, unused: rule.count! }));
    const kept = this.dealReserved(pool, ask, unused, (one) => this.floatingSeats(one, timeMs)).filter(
      ({ isOwn }) => !isOwn,
    );
    const limit = (seats: number, cause?: Cause) => ({ seats: Math.floor(seats), cause });
    const maxLimits = (feature: string, price: number) =>
      [...this.rulesFor('max', feature, this.attributesOf(ask))]
        .sort((a, b) => a.line - b.line)
        .map(({ line, count }) => limit(count! / price, { code: 'MAX_REACHED', rule: `policy line ${line}` }));
    const unreserved = licensed - taken - sum(kept.map(({ seats }) => seats));
    const limits = [
      limit(licensed / pool.price),
      ...maxLimits(ask.feature, 1),
      ...(pool.as === null ? [] : maxLimits(pool.name, pool.price)),
      limit((licensed - taken) / pool.price, { code: 'COUNT_TOO_HIGH', rule: `license features[${pool.name}].count` }),
      limit(unreserved / pool.price, { code: 'RESERVED', rule: `policy line ${kept[0]?.line}` }),
    ];
    const cause = limits.find(({ seats }) => seats < fewestOf(ask))?.cause;
    return { pool, seats: Math.min(...limits.map(({ seats }) => seats)), cause };
  }
}

function fewestOf({ count, countMin = count }: Ask): number {
  return countMin;
}
