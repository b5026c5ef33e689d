import { entryOf } from '../records/seat-records.ts';

/** A hold is long once it has outlasted a working day. */
export const longHoldMs = 10 * 3_600_000;

/** Requests that got no seat at once, with the times of the first and the last. */
export interface Blocked {
  readonly requests: number;
  readonly firstMs: number;
  readonly lastMs: number;
}

/** A grant or borrow, and the requests of others that got no seat while it was long. */
export interface LongHold extends Blocked {
  readonly grant: string;
  readonly user: string;
  readonly isBorrow: boolean;
  readonly sinceMs: number;
}

/** The requests to a pool that got no seat at once. Holders look them up, so that a denial need not visit all holders. */
export class Shortages {
  readonly #all: { readonly user: string; readonly atMs: number }[] = [];
  /** The positions of each user's requests. */
  readonly #byUser = new Map<string, number[]>();

  get length(): number {
    return this.#all.length;
  }

  add(user: string, atMs: number): void {
    entryOf(this.#byUser, user, () => []).push(this.#all.length);
    this.#all.push({ user, atMs });
  }

  /** The requests of all but one user, from a position and a time on. Undefined if there are none. */
  ofOthers(user: string, position: number, fromMs: number): Blocked | undefined {
    const [all, own] = [this.#all, this.#byUser.get(user) ?? []];
    let first = Math.max(
      position,
      firstWhere(all, ({ atMs }) => atMs >= fromMs),
    );
    const requests = all.length - first - (own.length - firstWhere(own, (at) => at >= first));
    if (requests === 0) return undefined;
    while (all[first]!.user === user) first++;
    return { requests, firstMs: all[first]!.atMs, lastMs: all.findLast((one) => one.user !== user)!.atMs };
  }
}

/** A binary search. Returns the length if no item matches. */
export function firstWhere<Item>(items: readonly Item[], matches: (item: Item) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (matches(items[middle]!)) high = middle;
    else low = middle + 1;
  }
  return low;
}
