import { entryOf } from '../records/seat-records.ts';
import { type LostTime, lostMsOf } from './lost-time.ts';

/** A hold is long once it has outlasted a working day. */
const longHoldMs = 10 * 3_600_000;

/** Requests that got no seat immediately, with the times of the first and the last. */
export interface Blocked {
  readonly requests: number;
  readonly firstMs: number;
  readonly lastMs: number;
  /** For how long the seats had been held at the last. */
  readonly heldMs: number;
}

/** The start of a hold. */
interface HoldStart {
  readonly sinceMs: number;
  readonly isBorrow: boolean;
  readonly lostAtMs: number;
}

interface Shortage {
  readonly user: string;
  readonly atMs: number;
  readonly lost: LostTime;
}

/** A grant or borrow, and the requests of others that got no seat while it was long. */
export interface LongHold extends Blocked {
  readonly grant: string;
  readonly user: string;
  readonly isBorrow: boolean;
  readonly sinceMs: number;
}

/**
 * The requests to a pool that got no seat immediately. Holders look them up, so that a denial need not visit all
 * holders.
 */
export class Shortages {
  readonly #all: Shortage[] = [];
  /** The positions of each user's requests. */
  readonly #byUser = new Map<string, number[]>();

  get length(): number {
    return this.#all.length;
  }

  add(user: string, atMs: number, lost: LostTime): void {
    entryOf(this.#byUser, user, () => []).push(this.#all.length);
    this.#all.push({ user, atMs, lost });
  }

  /** The requests of all but one user, from a position on, while a hold was long. Undefined if there are none. */
  ofOthers(user: string, position: number, { sinceMs, isBorrow, lostAtMs }: HoldStart): Blocked | undefined {
    const heldMsAt = ({ atMs, lost }: Shortage): number => atMs - sinceMs - (lostMsOf(lost, isBorrow) - lostAtMs);
    const [all, own] = [this.#all, this.#byUser.get(user) ?? []];
    let first = Math.max(
      position,
      firstWhere(all, (one) => heldMsAt(one) >= longHoldMs),
    );
    const requests = all.length - first - (own.length - firstWhere(own, (at) => at >= first));
    if (requests === 0) return undefined;
    while (all[first]!.user === user) first++;
    const last = all.findLast((one) => one.user !== user)!;
    return { requests, firstMs: all[first]!.atMs, lastMs: last.atMs, heldMs: heldMsAt(last) };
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
