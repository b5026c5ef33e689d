import { type Product, productNames } from './model/catalog.ts';
import { addOn, firstSale } from './model/purchases.ts';
import { maintenanceRenewal, renewal, renewalWithUpdate, update } from './model/renewals.ts';
import { type Occasion, type Sale, seatsOf } from './model/sale.ts';
import { held, maintenanceEnds, subscriptionEnd, yearsFrom } from './model/sold.ts';

/** How a customer buys. */
export interface Habits {
  /** The term of the license. `Infinity` is permanent, with yearly maintenance. */
  readonly years: number;
  /** The chance of an add-on in each month. */
  readonly addOnChance: number;
  /** The chance of a correction, a rehost or another rare order in each month. */
  readonly eventChance: number;
  /** Whether the customer ever gives everything back. */
  readonly refunds: boolean;
  readonly products: readonly Product[];
  /** The terms of add-ons: until the license ends, a year, any days of the next three years, or permanent. */
  readonly terms: readonly ('common' | 'year' | 'any' | 'permanent')[];
}

export function anyFirstSale(at: Occasion, { years }: Habits): Sale {
  const bought = productNames.filter((product) => product === 'studio' || at.random.chance(0.35));
  return firstSale(at, new Map(bought.map((product) => [product, at.random.between(2, 6)])), years);
}

export function anyAddOn(at: Occasion, { years, products, terms }: Habits): Sale {
  const { random, today } = at;
  const term = random.pick(terms);
  const first = today + (term === 'any' && random.chance(0.3) ? random.between(1, 60) : 0);
  const end = subscriptionEnd(at.sold) ?? (years === Infinity ? Infinity : yearsFrom(today, years));
  const lasts = {
    common: years === Infinity || end < today ? Infinity : end,
    year: yearsFrom(first, 1),
    any: first + random.between(0, random.pick([120, 1100])),
    permanent: Infinity,
  };
  return addOn(at, { product: random.pick(products), quantity: random.between(1, 3), first, last: lasts[term] });
}

/** Renews the subscription, or without one the maintenance. Undefined if the customer has neither. */
export function anyRenewal(at: Occasion, habits: Habits): Sale | undefined {
  const { random, sold } = at;
  if (subscriptionEnd(sold) === undefined)
    return maintenanceEnds(sold.lines).length > 0 ? maintenanceRenewal(at) : undefined;
  const years = habits.years === Infinity ? 1 : habits.years;
  const seats = random.pick([undefined, undefined, 'all', 'subscription', 'rented']);
  if (random.chance(0.5)) return renewalWithUpdate(at, years, seats);
  return renewal(at, { years, seats, change: random.pick([undefined, 'quantity', 'product', 'product'] as const) });
}

export function anyUpdate(at: Occasion): Sale {
  const line = at.random.pick(held(at.sold, at.today));
  return update(
    at,
    at.random.pick([undefined, undefined, 'all', seatsOf(line), line.term === 'permanent' ? 'permanent' : 'rented']),
  );
}
