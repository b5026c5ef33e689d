import { compareVersions } from '@lic/core';
import { type Day, dateOf, dayOf } from '../../input/calendar.ts';
import type { ProductFeature } from '../../input/catalog.ts';
import type { Stock } from '../../journal/entries.ts';

/** A customer's units that are metered `once`. Servers never reset their counters, so purchases add up. */
export class Stocks {
  #all: readonly Stock[];
  readonly #today: Day;

  constructor(all: readonly Stock[], today: Day) {
    // The units of paid periods are computed anew for each order.
    this.#all = all.map(({ ofPeriods = 0, ...stock }) => ({ ...stock, count: stock.count - ofPeriods }));
    this.#today = today;
  }

  /**
   * Returns the stocks, each with its newest version among the features. Servers carry its used units over to that
   * version.
   */
  result(features: readonly ProductFeature[]): readonly Stock[] {
    for (const { name, version, metered } of features) {
      const stock = metered === 'once' ? this.find(name) : undefined;
      if (stock !== undefined && compareVersions(version, stock.version) > 0)
        this.#replace(stock, { ...stock, version });
    }
    return this.#all;
  }

  /** Empties all stocks. They keep their first day, because another one would reset the counter of used units. */
  clear(): void {
    this.#all = this.#all.map((stock) => ({ ...stock, count: 0 }));
  }

  buy(features: readonly ProductFeature[], quantity: number, first: Day): void {
    if (quantity <= 0) return;
    // The first day begins earlier east of UTC. A stock's start is a date, and a day more gives no further units.
    const start = dateOf(first > this.#today ? first - 1 : first);
    for (const { name, version, count, metered } of features) {
      if (metered !== 'once' || count === 'uncounted') continue;
      const stock = this.find(name) ?? { name, version, from: start, count: 0 };
      // A stock that has not begun has no counter yet, so it may begin earlier.
      const from = dayOf(stock.from) > Math.max(first, this.#today) ? start : stock.from;
      this.#replace(stock, { ...stock, from, count: stock.count + quantity * count });
    }
  }

  /** Raises the units that come from paid periods to those of one day. So the largest day counts, and only once. */
  subscribe(units: readonly { readonly feature: ProductFeature; readonly quantity: number }[], first: Day): void {
    const sums = new Map<string, number>();
    for (const { feature, quantity } of units) {
      const { name, count, metered } = feature;
      if (metered !== 'once' || count === 'uncounted') continue;
      const ofPeriods = (sums.get(name) ?? 0) + count * quantity;
      sums.set(name, ofPeriods);
      const missing = ofPeriods - (this.find(name)?.ofPeriods ?? 0);
      this.buy([{ ...feature, count: 1 }], missing, first);
      const stock = this.find(name);
      if (stock !== undefined && missing > 0) this.#replace(stock, { ...stock, ofPeriods });
    }
  }

  /** Finds a feature's newest stock. 0.3.0 began one for each version, and their counters can't be joined. */
  find(name: string): Stock | undefined {
    return this.#all.filter((one) => one.name === name).sort((a, b) => compareVersions(b.version, a.version))[0];
  }

  #replace(old: Stock, stock: Stock): void {
    const at = this.#all.indexOf(old);
    this.#all = at === -1 ? [...this.#all, stock] : this.#all.with(at, stock);
  }
}
