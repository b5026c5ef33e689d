import { type Day, dayOf } from '../input/calendar.ts';
import type { Holding } from '../journal/entries.ts';

/** An amount for the days from `first` to `last`, both included. `Infinity` is uncounted, or permanent. */
export interface Period {
  readonly first: Day;
  readonly last: Day;
  readonly amount: number;
}

/** The days and the quantity of a holding. */
export function periodOf({ from, until, quantity }: Holding): Period {
  return { first: dayOf(from), last: dayOf(until), amount: quantity };
}

/** The sums of overlapping periods, as periods that don't overlap, in order of time. Days without any are left out. */
export function sumPeriods(periods: readonly Period[]): Period[] {
  return combined(periods, (a, b) => a + b);
}

function combined(periods: readonly Period[], combine: (a: number, b: number) => number): Period[] {
  if (periods.length === 1) return periods.filter(({ amount }) => amount > 0);
  const days = [...new Set([...periods.map(({ first }) => first), ...periods.map(({ last }) => last + 1)])];
  days.sort((a, b) => a - b);
  const sums: Period[] = [];
  for (const [at, first] of days.slice(0, -1).entries()) {
    const last = (days[at + 1] ?? Infinity) - 1;
    const amount = periods.reduce(
      (sum, one) => (one.first <= first && first <= one.last ? combine(sum, one.amount) : sum),
      0,
    );
    const before = sums.at(-1);
    if (before?.amount === amount && before.last + 1 === first) sums[sums.length - 1] = { ...before, last };
    else if (amount > 0) sums.push({ first, last, amount });
  }
  return sums;
}

/** By how much `periods` exceed `others` on each day, as {@link sumPeriods} returns it. Amounts must be finite. */
export function subtractPeriods(periods: readonly Period[], others: readonly Period[]): Period[] {
  return sumPeriods([...periods, ...others.map((one) => ({ ...one, amount: -one.amount }))]);
}

/** A period in a stack of periods whose amounts add up. The base is the lowest one. */
export interface Layer extends Period {
  readonly isBase: boolean;
}

/**
 * Turns the result of {@link sumPeriods} into layers that each last as long as possible: "30, then 20" becomes 20 for
 * both periods and 10 for the first. So seats that continue have no expiry in between, and no grace period that would
 * add to their successors.
 */
export function layersOf(sums: readonly Period[]): Layer[] {
  const layers: Layer[] = [];
  const open: { readonly first: Day; readonly floor: number; top: number }[] = [];
  for (const [at, { first, last, amount }] of sums.entries()) {
    const floor = open.at(-1)?.top ?? 0;
    if (amount > floor) open.push({ first, floor, top: amount });
    const next = sums[at + 1];
    const level = next?.first === last + 1 ? next.amount : 0;
    for (let layer = open.at(-1); layer !== undefined && layer.top > level; layer = open.at(-1)) {
      const bottom = Math.max(layer.floor, level);
      layers.push({ first: layer.first, last, amount: layer.top - bottom, isBase: bottom === 0 });
      if (bottom === layer.floor) open.pop();
      else layer.top = bottom;
    }
  }
  return layers;
}

/** Delays each drop in the result of {@link sumPeriods} by the grace period, for periods that must not overlap. */
export function withGrace(sums: readonly Period[], graceDays: number): Period[] {
  return combined(
    sums.map((one) => ({ ...one, last: one.last + graceDays })),
    Math.max,
  );
}
