import type { Outcome } from '@lic/protocol/api';
import { addTo, type Histogram } from '../tracking/needs.ts';
import type { Row } from './rows.ts';

/**
 * What the requests of a period would have met with any count. The advice and the estimate both ask this model. It
 * assumes that all work ends when it did, and that the overdraft stays.
 */
export class DemandModel {
  /** The requests of all weeks, by their need. */
  readonly needs: Histogram = new Map();
  readonly requests: number;
  readonly #pool: Row;
  /** The highest need of each user. */
  readonly #users = new Map<string, number>();

  constructor(pool: Row) {
    this.#pool = pool;
    for (const week of pool.totals.needs.weeks.values())
      for (const [need, times] of week) addTo(this.needs, need, times);
    this.requests = amountAbove(this.needs, -1);
    for (const { totals } of [pool, ...pool.members])
      for (const [{ user }, { need }] of totals.uses)
        if (need > (this.#users.get(user) ?? 0)) this.#users.set(user, need);
  }

  outcomeWith(seats: number): Outcome {
    const { count, totals } = this.#pool;
    const { needs, levels } = totals;
    const capacity = seats === 0 ? 0 : seats + (count.overdraft ?? 0);
    const short = amountAbove(this.needs, capacity);
    const seatsPerRequest = needs.seats / this.requests || 1;
    return {
      seats,
      short,
      servedPercent: short === 0 ? 100 : Math.floor((10_000 * (this.requests - short)) / this.requests) / 100,
      people: [...this.#users.values()].filter((need) => need > capacity).length,
      waits: amountAbove(needs.waits, capacity),
      waitedMs: Math.round(excessOver(levels, capacity) / seatsPerRequest) + excessOver(needs.waitSlopes, capacity),
      denied: amountAbove(needs.denials, capacity),
    };
  }
}

/** Whether a row is a pool of floating seats or tokens that has a count at the end of the period. */
export const hasDemandModel = ({ kind, terms, count }: Row): boolean =>
  ['floating', 'suite', 'tokens'].includes(kind) && terms.isNamed !== true && (count.licensed ?? 0) > 0;

function amountAbove(histogram: Histogram, capacity: number): number {
  let sum = 0;
  for (const [seats, amount] of histogram) if (seats > capacity) sum += amount;
  return sum;
}

function excessOver(histogram: Histogram, capacity: number): number {
  let sum = 0;
  for (const [seats, amount] of histogram) if (seats > capacity) sum += (seats - capacity) * amount;
  return sum;
}
