import type { Part } from '../pools/claims.ts';
import { holderKey, isSharedKey } from '../pools/holders.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool, Queue, QueuedCheckout, Source } from '../state/records.ts';
import { PendingSeats, type SeatUse, usesOf } from './pending-seats.ts';

/** The entries that one `assign` serves, and the seats that each will get. */
export interface Assignment {
  /** One entry, or the parts of a booking. */
  readonly entries: readonly QueuedCheckout[];
  readonly parts: readonly Part[];
  /**
   * Set if the command could take other seats than these, or fail for lack of seats. No other assignment of its queues
   * may be pending together with it.
   */
  readonly isExclusive: boolean;
}

interface Pending extends Assignment {
  readonly queues: ReadonlySet<Queue>;
  readonly uses: readonly SeatUse[];
  /** The key under which others can share its seats. */
  readonly shareKey: string | undefined;
  /** The entries that the ledger will serve together with it, because they share its seats. */
  readonly sharers: QueuedCheckout[];
}

class QueueCounts {
  readonly #counts = new Map<Queue, number>();

  has(queue: Queue): boolean {
    return this.#counts.has(queue);
  }

  add(queues: Iterable<Queue>, change: 1 | -1): void {
    for (const queue of queues) {
      const count = (this.#counts.get(queue) ?? 0) + change;
      if (count === 0) this.#counts.delete(queue);
      else this.#counts.set(queue, count);
    }
  }
}

/** The assignments that a leader has chosen, and that are neither applied nor given up yet. */
export class PendingAssignments {
  readonly #state: LedgerState;
  readonly #seats = new PendingSeats();
  /** By the serial of the first entry. */
  readonly #all = new Map<number, Pending>();
  readonly #inQueue = new QueueCounts();
  readonly #exclusiveInQueue = new QueueCounts();
  readonly #byShareKey = new Map<string, Pending>();
  readonly #entries = new Set<QueuedCheckout>();

  constructor(state: LedgerState) {
    this.#state = state;
  }

  /** The serial of each assignment's first entry. */
  serials(): readonly number[] {
    return [...this.#all.keys()];
  }

  has(entry: QueuedCheckout): boolean {
    return this.#entries.has(entry);
  }

  hasAnyIn(queue: Queue): boolean {
    return this.#inQueue.has(queue);
  }

  hasExclusiveIn(queue: Queue): boolean {
    return this.#exclusiveInQueue.has(queue);
  }

  /** Runs `search` as if all assignments were applied, and then restores the state. */
  whileApplied<Result>(search: () => Result): Result {
    this.#state.supposedServed = this.#entries;
    try {
      return this.#seats.whileTaken(search);
    } finally {
      this.#state.supposedServed = undefined;
    }
  }

  /** An assignment with seats may be added only within {@link PendingAssignments.whileApplied}. */
  add({ entries, parts, isExclusive }: Assignment): void {
    const first = entries[0]!;
    const queues = new Set(entries.map(({ feature }) => feature.queue));
    const uses = parts.flatMap((part, at) => usesOf(this.#state, entries[at]!, part));
    const shareKey = parts[0] && shareKeyOf(parts[0].source.pool, first);
    const pending: Pending = { entries, parts, isExclusive, queues, uses, shareKey, sharers: [] };
    this.#all.set(first.serial, pending);
    for (const entry of entries) this.#entries.add(entry);
    for (const use of uses) this.#seats.add(use);
    if (shareKey !== undefined) this.#byShareKey.set(shareKey, pending);
    this.#inQueue.add(queues, 1);
    if (isExclusive) this.#exclusiveInQueue.add(queues, 1);
  }

  /** Lets the entry wait for an assignment whose seats it will share. Returns whether there is one. */
  addSharer(entry: QueuedCheckout, sources: readonly Source[]): boolean {
    if (this.#byShareKey.size === 0) return false;
    for (const source of sources) {
      const key = shareKeyOf(source.pool, entry);
      const pending = key === undefined ? undefined : this.#byShareKey.get(key);
      if (pending === undefined || !hasRoomFor(pending, entry, source)) continue;
      pending.sharers.push(entry);
      return true;
    }
    return false;
  }

  /** Ends the assignment of the entry with this serial, if there is one. Returns its entries and sharers. */
  delete(serial: number): readonly QueuedCheckout[] {
    const pending = this.#all.get(serial);
    if (pending === undefined) return [];
    const { entries, uses, shareKey, queues, sharers, isExclusive } = pending;
    this.#all.delete(serial);
    for (const entry of entries) this.#entries.delete(entry);
    for (const use of uses) this.#seats.remove(use);
    if (shareKey !== undefined && this.#byShareKey.get(shareKey) === pending) this.#byShareKey.delete(shareKey);
    this.#inQueue.add(queues, -1);
    if (isExclusive) this.#exclusiveInQueue.add(queues, -1);
    return [...entries, ...sharers];
  }
}

function shareKeyOf(pool: Pool, entry: QueuedCheckout): string | undefined {
  const key = holderKey(pool, entry);
  return key !== undefined && isSharedKey(key) ? `${pool.serial} ${key}` : undefined;
}

function hasRoomFor({ uses, sharers }: Pending, entry: QueuedCheckout, { pool, covered }: Source): boolean {
  const isFull = pool.sharersMax > 0 && 1 + sharers.length >= pool.sharersMax;
  return !isFull && entry.count * (covered?.price ?? 1) <= uses[0]!.seats;
}
