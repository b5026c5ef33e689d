import type { SortedList } from '../collections/sorted-list.ts';
import { byArrival } from './limit-waiters.ts';
import type { QueuedCheckout } from './records.ts';

/** The checkouts that wait for a limit, and could draw from a booking instead. Derived. */
export class LimitDraws {
  /** By booking key, and then by feature. */
  readonly #byKey = new Map<string, Map<string, SortedList<QueuedCheckout>>>();
  /** The keys of such checkouts under which there may be a booking. */
  readonly keysToTry = new Set<string>();

  add(entry: QueuedCheckout): void {
    const { booking: key, isBooking } = entry;
    if (key === undefined || isBooking) return;
    const byFeature = this.#byKey.get(key) ?? new Map<string, SortedList<QueuedCheckout>>();
    this.#byKey.set(key, byFeature);
    const waiters = byFeature.get(entry.feature.name) ?? byArrival();
    byFeature.set(entry.feature.name, waiters);
    waiters.add(entry);
    this.keysToTry.add(key);
  }

  delete(entry: QueuedCheckout): void {
    const { booking: key, isBooking } = entry;
    if (key === undefined || isBooking) return;
    const byFeature = this.#byKey.get(key)!;
    const waiters = byFeature.get(entry.feature.name)!;
    waiters.delete(entry);
    if (waiters.length === 0) byFeature.delete(entry.feature.name);
    if (byFeature.size > 0) return;
    this.#byKey.delete(key);
    this.keysToTry.delete(key);
  }

  /** Must be called when a booking is made under the key. */
  noteBooking(key: string): void {
    if (this.#byKey.has(key)) this.keysToTry.add(key);
  }

  /** The first waiter for each feature. */
  firstUnder(key: string): readonly QueuedCheckout[] {
    return [...(this.#byKey.get(key)?.values() ?? [])].map((waiters) => waiters.first()!);
  }
}
