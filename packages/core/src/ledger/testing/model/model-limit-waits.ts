import type { PolicyRule } from '../../../policy/document.ts';
import type { Ask } from './model-policy.ts';
import type { Waiting } from './model-records.ts';
import { ModelSources } from './model-sources.ts';
import { sum } from './model-terms.ts';

/** A `max` rule for one subject, and what a waiter would add to it. */
export interface ModelLimit {
  readonly key: string;
  readonly rule: PolicyRule;
  readonly left: number;
  /** The seats that it counts for one requested seat of each part. */
  readonly prices: ReadonlyMap<Ask, number>;
  readonly seats: number;
}

/** The checkouts that wait for a limit. Where each one stands is worked out anew for every question. */
export class ModelLimitWaits extends ModelSources {
  /** The entries that are served or end together with this one. */
  protected partsOf(entry: Waiting): readonly Waiting[] {
    return this.entries().filter((one) => one === entry || (entry.joint !== undefined && one.joint === entry.joint));
  }

  /** How many checkouts that the pool could serve wait for a limit. */
  atLimit(pool: string): number {
    return this.outside.filter((entry) => this.admitted(entry).some(({ key }) => key === pool)).length;
  }

  /** The limits that would count these requests in the queue, the lowest first. */
  protected limitsOf(parts: readonly Ask[]): readonly ModelLimit[] {
    const uses = parts.flatMap((part) =>
      [...new Set([part.feature, ...this.admitted(part).map(({ name }) => name)])].flatMap((feature) => {
        const prices = this.admitted(part).flatMap(({ name, price }) => (name === feature ? price : []));
        return this.lets({ ...part, feature }).map((limit) => ({ ...limit, part, price: Math.max(1, ...prices) }));
      }),
    );
    return [...new Set(uses.map(({ key }) => key))]
      .map((key) => {
        const own = uses.filter((use) => use.key === key);
        const seats = sum(own.map(({ part, price }) => (part.countMin ?? part.count) * price));
        return { ...own[0]!, seats, prices: new Map(own.map(({ part, price }) => [part, price])) };
      })
      .sort((a, b) => a.rule.count! - b.rule.count!);
  }

  /** Of the waiters with the same limits, the earliest stands at one of them. */
  #standing() {
    const all = this.outside
      .filter((entry) => this.partsOf(entry)[0] === entry)
      .map((entry) => {
        const limits = this.limitsOf(this.partsOf(entry));
        const lane = JSON.stringify(limits.map(({ key }) => key).sort());
        return { entry, limits, lane, at: limits[entry.limitAt ?? 0] ?? limits[0] };
      });
    return all.filter((one) => all.find(({ lane }) => lane === one.lane) === one);
  }

  protected override isLimitAwaited(key: string): boolean {
    return this.#standing().some(({ at }) => at?.key === key);
  }

  /** Lets waiters move on, the earliest first, until none can. Returns whether any did. */
  protected admitWaiters(): boolean {
    const standing = this.#standing();
    for (const [index, { entry, limits, at }] of standing.entries()) {
      const stops = ({ key, left, seats }: ModelLimit) =>
        seats > left || standing.slice(0, index).some((earlier) => earlier.at?.key === key);
      if (at !== undefined && stops(at)) continue;
      entry.limitAt = limits.findIndex(stops);
      if (entry.limitAt < 0) this.#admit(this.partsOf(entry), limits);
      this.admitWaiters();
      return true;
    }
    return false;
  }

  #admit(parts: readonly Waiting[], limits: readonly ModelLimit[]): void {
    const spare = limits.map(({ left, seats }) => left - seats);
    const admitted = parts.map((part) => {
      const { count, countMin = count } = part;
      const prices = limits.map((limit) => limit.prices.get(part) ?? 0);
      const allowed = prices.flatMap((price, at) => (price === 0 ? [] : Math.floor(spare[at]! / price)));
      const more = Math.min(count - countMin, ...allowed);
      for (const [at, price] of prices.entries()) spare[at]! -= more * price;
      return { ...part, count: countMin + more, isAdmitted: true };
    });
    this.outside = this.outside.filter((one) => !parts.includes(one));
    this.waiting = [...this.waiting, ...admitted];
  }
}
