import { identityOf } from './holder-identity.ts';
import type { QueuedCheckout } from './records.ts';

/** Counts the entries that wait or have waited for a limit, for each feature and for each of its users. Derived. */
export class LimitPlaces {
  readonly #counts = new Map<string, number>();

  ofFeature(feature: string): number {
    return this.#counts.get(feature) ?? 0;
  }

  ofUser(feature: string, user: string): number {
    return this.#counts.get(`${feature} ${user}`) ?? 0;
  }

  count(entry: QueuedCheckout, change: 1 | -1): void {
    const { name } = entry.feature;
    for (const key of [name, `${name} ${identityOf(entry).user}`]) {
      const count = (this.#counts.get(key) ?? 0) + change;
      if (count === 0) this.#counts.delete(key);
      else this.#counts.set(key, count);
    }
  }
}
