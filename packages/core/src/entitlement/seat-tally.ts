import { SmallMap } from '@lic/runtime/internal/collections';

/** The seats or units that one grant or consumption takes. */
export interface PoolUse {
  /** Identifies the pool, and for units also the period. */
  readonly pool: string;
  /** The amount taken, in the pool's own seats, tokens or units. */
  readonly count: number;
  /**
   * Uses of a pool with the same key share their seats, up to `sharersMax` at a time. `user` is spelled as in the
   * request. Undefined if not shared.
   */
  readonly share: { readonly key: string; readonly sharersMax: number; readonly user?: string } | undefined;
}

/** The state of a pool with one more use. */
export interface TalliedSeats {
  /** The seats that all uses of the pool take. */
  readonly seats: number;
  /** How many of these seats the new use adds. */
  readonly added: number;
  /** The number of uses with the same share key and the same spelling of the user, including the new use. */
  readonly sharers: number;
}

/** For each count, how many uses of a share key have it. */
type Sharers = ReadonlyMap<number, number>;

/** The uses of one pool under one share key. */
interface SharedUses {
  readonly pool: string;
  readonly share: NonNullable<PoolUse['share']>;
  readonly sharers: Sharers;
}

interface Merge {
  readonly pools: readonly string[];
  readonly tally: SeatTally;
}

const noSharers: Sharers = new Map();

/**
 * The seats and units that one client has. Shared seats count as the best packing of their uses would. The servers'
 * packing takes at least as many, so the tally never exceeds theirs.
 */
export class SeatTally {
  readonly #seats = new SmallMap<string, number>();
  readonly #shared = new SmallMap<string, SharedUses>();
  /** The number of shared uses, by {@link sharerKey}. */
  readonly #sharers = new SmallMap<string, number>();
  /** For each pool that has replaced others, their common tally. It is kept up to date, since building it is O(users). */
  readonly #merges = new SmallMap<string, Merge>();

  /**
   * What the pool's tally would be with one more use. `isReplaced` selects other pools whose uses count for this one.
   */
  with(use: PoolUse, isReplaced?: (pool: string) => boolean): TalliedSeats {
    const replaced = [...this.#seats.keys()].filter((pool) => pool !== use.pool && isReplaced?.(pool) === true);
    const pools = [use.pool, ...replaced];
    const tally = replaced.length > 0 ? this.#merged(pools, use.pool) : this;
    const { added } = tally.#change(use, 1);
    const { share } = use;
    let sharers = 1;
    if (share !== undefined) for (const pool of pools) sharers += this.#sharers.get(sharerKey(pool, share)) ?? 0;
    return { seats: (tally.#seats.get(use.pool) ?? 0) + added, added, sharers };
  }

  add(use: PoolUse): void {
    this.#count(use, 1);
  }

  /** Removes a use that was added. */
  remove(use: PoolUse): void {
    this.#count(use, -1);
  }

  #count(use: PoolUse, uses: number): void {
    this.#apply(use, uses);
    if (use.share !== undefined) addTo(this.#sharers, sharerKey(use.pool, use.share), uses);
    for (const [into, { pools, tally }] of this.#merges.entries())
      if (pools.includes(use.pool)) tally.#apply({ ...use, pool: into }, uses);
  }

  /** A tally that has the seats of these pools in a single pool. */
  #merged(pools: readonly string[], into: string): SeatTally {
    const known = this.#merges.get(into);
    if (known?.pools.join() === pools.join()) return known.tally;
    const merged = new SeatTally();
    let unshared = pools.reduce((seats, pool) => seats + (this.#seats.get(pool) ?? 0), 0);
    for (const { pool, share, sharers } of this.#shared.values()) {
      if (!pools.includes(pool)) continue;
      unshared -= packedSeats(sharers, share.sharersMax);
      for (const [count, uses] of sharers) merged.#apply({ pool: into, count, share }, uses);
    }
    merged.add({ pool: into, count: unshared, share: undefined });
    this.#merges.set(into, { pools, tally: merged });
    return merged;
  }

  #apply(use: PoolUse, uses: number): void {
    const { added, sharers } = this.#change(use, uses);
    const { pool, share } = use;
    addTo(this.#seats, pool, added);
    if (share === undefined) return;
    if (sharers.size > 0) this.#shared.set(`${pool} ${share.key}`, { pool, share, sharers });
    else this.#shared.delete(`${pool} ${share.key}`);
  }

  #change({ pool, count, share }: PoolUse, uses: number): { added: number; sharers: Sharers } {
    if (share === undefined) return { added: uses * count, sharers: noSharers };
    const before = this.#shared.get(`${pool} ${share.key}`)?.sharers ?? noSharers;
    const sharers = new Map(before).set(count, (before.get(count) ?? 0) + uses);
    if (sharers.get(count) === 0) sharers.delete(count);
    return { added: packedSeats(sharers, share.sharersMax) - packedSeats(before, share.sharersMax), sharers };
  }
}

/** A policy may treat two spellings as two users, each of whom may reach a named user's limit. */
function sharerKey(pool: string, { key, user = '' }: SharedUses['share']): string {
  return `${pool} ${key} ${user}`;
}

function addTo(counts: SmallMap<string, number>, key: string, change: number): void {
  const count = (counts.get(key) ?? 0) + change;
  if (count > 0) counts.set(key, count);
  else counts.delete(key);
}

/**
 * Sorts the uses by count, the largest first, and cuts them into groups of `sharersMax`. Each group takes the seats of
 * its first use.
 */
function packedSeats(sharers: Sharers, sharersMax: number): number {
  const groupsOf = (uses: number): number => (uses === 0 ? 0 : Math.max(1, Math.ceil(uses / sharersMax)));
  let seats = 0;
  let packed = 0;
  for (const [count, uses] of [...sharers].sort(([a], [b]) => b - a)) {
    seats += count * (groupsOf(packed + uses) - groupsOf(packed));
    packed += uses;
  }
  return seats;
}
