import { type Feature, graceDaysMax, isStock, poolKey, servedBy, type Terms, termsOf } from './catalog.ts';
import { type Line, quantityOn, type Sold } from './sold.ts';

/** One feature of a line. Its `quantity` is in seats or units. */
export interface Seats extends Line {
  readonly terms: Terms;
  readonly graceEnd: number;
}

/** What was paid for one feature and version. */
export interface Pool {
  readonly key: string;
  readonly feature: Feature;
  readonly version: number;
  readonly seats: Seats[];
  /** All units of a stock. */
  readonly units: number;
}

/** The bounds of a count. */
export interface Paid {
  readonly least: number;
  readonly most: number;
}

export function poolsOf(sold: Sold): Pool[] {
  const pools = new Map<string, Pool>();
  for (const line of sold.lines)
    for (const terms of termsOf(line)) {
      const key = poolKey(terms.name, line.version);
      const pool = pools.get(key) ?? {
        key,
        feature: servedBy(terms.name),
        version: line.version,
        seats: [],
        units: sold.units.reduce((sum, { name, count }) => (name === terms.name ? sum + count : sum), 0),
      };
      pool.seats.push({
        ...line,
        terms,
        quantity: line.quantity * terms.count,
        graceEnd: line.last + (terms.graceDays ?? 0),
      });
      pools.set(key, pool);
    }
  return [...pools.values()];
}

/**
 * A pool's seats or units on a day, without its overdraft. The bounds differ only in grace periods, and for a stock
 * between two terms. An add-on that begins in another one's grace period may count as its continuation, and `most`
 * allows the longest grace period, whose length is checked as a term.
 */
export function paidOn({ feature, seats, units }: Pool, day: number): Paid {
  const inForce = quantityOn(seats, day);
  if (isStock(feature))
    return { least: inForce > 0 ? units : 0, most: seats.some(({ last }) => last >= day) ? units : 0 };
  const ended = seats.filter(({ last, graceEnd }) => last < day && day <= last + graceDaysMax && graceEnd > last);
  let [least, most] = [inForce, inForce];
  for (const [at, { product, term, last }] of ended.entries()) {
    const isAlike = (one: Seats): boolean => one.product === product && one.term === term;
    if (ended.findIndex((one) => isAlike(one) && one.last === last) < at) continue;
    const [alike, lasting] = [seats.filter(isAlike), seats.filter(({ graceEnd }) => graceEnd >= day)];
    least = Math.max(least, quantityOn(lasting, last));
    most += Math.max(0, quantityOn(alike, last) - quantityOn(alike, last + 1));
  }
  return { least, most };
}

/** The same with the overdraft, which a pool has once. */
export function usableOn(pool: Pool | undefined, day: number): Paid {
  if (pool === undefined) return { least: 0, most: 0 };
  const { least, most } = paidOn(pool, day);
  const extra = least > 0 ? (pool.seats[0]?.terms.overdraft ?? 0) : 0;
  return { least: least + extra, most: most + extra };
}

/** Whether any seat is paid for that a product of this version can use. */
export function covers(pools: readonly Pool[], use: { feature: string; version: string }, day: number): boolean {
  return pools.some(
    ({ feature, version, seats }) =>
      feature === use.feature &&
      version >= Number(use.version) &&
      seats.some(({ first, graceEnd }) => first <= day && day <= graceEnd),
  );
}

/** The days on which {@link paidOn} can differ from the day before. */
export function changesOf({ seats }: Pool): number[] {
  return seats.flatMap(({ first, last, graceEnd }) => [first, last + 1, graceEnd + 1, last + graceDaysMax + 1]);
}

/** Today and the changes after it. What holds on these days holds on every day. */
export function daysFrom(today: number, changes: readonly number[]): number[] {
  return [today, ...new Set(changes.filter((day) => today < day && day < Infinity))];
}

/** The date of the newest release that seats have paid for. */
export const newestReleaseOf = ({ maintainedUntil, graceEnd }: Seats): number => maintainedUntil ?? graceEnd;
