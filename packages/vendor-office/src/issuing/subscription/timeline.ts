import { compareVersions } from '@lic/core';
import { type Day, dayOf } from '../../input/calendar.ts';
import type { ProductFeature } from '../../input/catalog.ts';
import type { PaidPeriod } from './paid-periods.ts';

/** The quantity of each product, and the number of desktops, which is 0 for servers. */
interface Grant {
  readonly products: ReadonlyMap<string, number>;
  readonly machines: number;
}

/** What a subscription grants from `first` to `last`, both included. */
export interface Span extends Grant {
  readonly first: Day;
  readonly last: Day;
  /** The references of the periods that would grant less on these days, if their reductions were accepted. */
  readonly reductions: readonly string[];
}

/** What a customer's paid periods grant after an order. */
export interface Subscription {
  /** The edition of each product, which all periods share. */
  readonly subscribed: Readonly<Record<string, string>>;
  readonly spans: readonly Span[];
  readonly paid: readonly PaidPeriod[];
  /** The machines that other orders had paid for before the first period, and their last day. */
  readonly earlierSale?: { readonly machines: number; readonly last: Day } | undefined;
}

type FeaturesOf = (product: string) => readonly ProductFeature[];

/**
 * Computes what a set of periods grants, in order of time. Days that no period covers are left out. Pure, and the
 * sequence of the periods does not matter.
 */
export function timelineOf(periods: readonly PaidPeriod[], featuresOf: FeaturesOf): Span[] {
  const dated = periods.map((period) => ({ period, first: dayOf(period.from), last: dayOf(period.until) }));
  const days = [...new Set(dated.flatMap(({ first, last }) => [first, last + 1]))].sort((a, b) => a - b);
  return days.flatMap((first, at) => {
    const covering = dated.filter((one) => one.first <= first && first <= one.last).map(({ period }) => period);
    const last = (days[at + 1] ?? first) - 1;
    return covering.length === 0 ? [] : { first, last, ...decide(covering, featuresOf) };
  });
}

/**
 * Decides between overlapping periods, in the order of their first days. A later one replaces the earlier ones if it
 * takes nothing away, or may reduce. Otherwise, and among those with the same first day, the most of each counts.
 */
function decide(periods: readonly PaidPeriod[], featuresOf: FeaturesOf): Omit<Span, 'first' | 'last'> {
  let grant = mostOf([]);
  let undecided: readonly PaidPeriod[] = [];
  for (const from of [...new Set(periods.map((one) => one.from))].sort()) {
    const tied = periods.filter((one) => one.from === from);
    const reducing = tied.filter(({ mayReduce }) => mayReduce === true);
    const kept = tied.filter((one) => one.mayReduce || reducing.every(({ unseen }) => unseen?.includes(one.reference)));
    const next = mostOf(kept.map(grantOf));
    grant = reducing.length > 0 || covers(next, grant, featuresOf) ? next : mostOf([grant, next]);
    undecided = reducing.length > 0 ? [] : tied;
  }
  const isLess = ({ products, machines }: Grant): boolean =>
    machines < grant.machines || [...grant.products].some(([name, most]) => (products.get(name) ?? 0) < most);
  return { ...grant, reductions: undecided.filter((one) => isLess(grantOf(one))).map(({ reference }) => reference) };
}

function grantOf({ products, machines = 0 }: PaidPeriod): Grant {
  return { products: new Map(Object.entries(products)), machines };
}

function mostOf(grants: readonly Grant[]): Grant {
  const products = new Map<string, number>();
  for (const [name, quantity] of grants.flatMap((one) => [...one.products]))
    products.set(name, Math.max(quantity, products.get(name) ?? 0));
  return { products, machines: Math.max(0, ...grants.map(({ machines }) => machines)) };
}

/** Whether `next` has all the machines of `old`, and all its seats of each feature, in that version or a later one. */
function covers(next: Grant, old: Grant, featuresOf: FeaturesOf): boolean {
  const seatsIn = ({ products }: Grant) =>
    [...products].flatMap(([product, quantity]) =>
      featuresOf(product).flatMap((feature) => {
        const seats = feature.count === 'uncounted' ? Infinity : feature.count * quantity;
        return [feature, ...(feature.suite ?? [])].map(({ name, version }) => ({ name, version, seats }));
      }),
    );
  const [offered, needed] = [seatsIn(next), seatsIn(old)];
  const hasEnough = ({ name, version }: (typeof needed)[number]): boolean => {
    const sumOf = (all: typeof needed): number =>
      all
        .filter((one) => one.name === name && compareVersions(one.version, version) >= 0)
        .reduce((sum, { seats }) => sum + seats, 0);
    return sumOf(offered) >= sumOf(needed);
  };
  return next.machines >= old.machines && needed.every(hasEnough);
}
