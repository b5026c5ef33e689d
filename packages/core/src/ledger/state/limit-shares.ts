import type { SortedList } from '../collections/sorted-list.ts';
import { byArrival } from './limit-waiters.ts';
import type { QueuedCheckout } from './records.ts';

/** The checkouts that wait for a limit, and could share a seat instead, by their `sharerOf`. Derived. */
export class LimitShares {
  readonly #bySharer = new Map<string, SortedList<QueuedCheckout>>();
  readonly #sharersOf = new Map<QueuedCheckout, ReadonlySet<string>>();
  /** The sharers that have got a seat from the queue. Empty between commands. */
  readonly served = new Set<string>();

  add(entry: QueuedCheckout, sharers: ReadonlySet<string>): void {
    if (sharers.size > 0) this.#sharersOf.set(entry, sharers);
    for (const sharer of sharers) {
      const waiters = this.#bySharer.get(sharer) ?? byArrival();
      this.#bySharer.set(sharer, waiters);
      waiters.add(entry);
    }
  }

  delete(entry: QueuedCheckout): void {
    for (const sharer of this.#sharersOf.get(entry) ?? []) {
      const waiters = this.#bySharer.get(sharer)!;
      waiters.delete(entry);
      if (waiters.length === 0) this.#bySharer.delete(sharer);
    }
    this.#sharersOf.delete(entry);
  }

  clear(): void {
    this.#bySharer.clear();
    this.#sharersOf.clear();
  }

  firstOf(sharer: string): QueuedCheckout | undefined {
    return this.#bySharer.get(sharer)?.first();
  }
}
