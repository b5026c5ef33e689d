import type { SortedList } from '../collections/sorted-list.ts';
import { byArrival } from './limit-waiters.ts';
import type { QueuedCheckout } from './records.ts';

/** The checkouts that wait for a limit, and could draw from a booking instead. Derived. */
export class LimitDraws {
  readonly #byKey = new Map<string, SortedList<QueuedCheckout>>();
  /** The keys of such checkouts under which there may be a booking. */
  readonly keysToTry = new Set<string>();

  add(entry: QueuedCheckout): void {
    const { booking: key, isBooking } = entry;
    if (key === undefined || isBooking) return;
    const waiters = this.#byKey.get(key) ?? byArrival();
    this.#byKey.set(key, waiters);
    waiters.add(entry);
    this.keysToTry.add(key);
  }

  delete(entry: QueuedCheckout): void {
    const { booking: key, isBooking } = entry;
    if (key === undefined || isBooking) return;
    const waiters = this.#byKey.get(key)!;
    waiters.delete(entry);
    if (waiters.length > 0) return;
    this.#byKey.delete(key);
    this.keysToTry.delete(key);
  }

  /** Must be called when a booking is made under the key. */
  noteBooking(key: string): void {
    if (this.#byKey.has(key)) this.keysToTry.add(key);
  }

  firstUnder(key: string): QueuedCheckout | undefined {
    return this.#byKey.get(key)?.first();
  }
}
