import { refusal } from '../../causes/cause.ts';
import { type Day, dateOf, dayOf, lastDayOf } from '../../input/calendar.ts';
import type { Order } from '../../input/order.ts';
import type { Holding } from '../../journal/entries.ts';
import { type Concern, concern } from '../concern.ts';
import type { Period } from '../periods.ts';
import { hasStep, type Step } from '../steps.ts';
import type { Subscription } from '../subscription/timeline.ts';
import { type HoldingContext, isHeld, isPermanent, lastGraceDay } from './holding.ts';
import type { Stocks } from './stocks.ts';

/** An order with its steps, on the day of its plan. */
export interface OrderContext extends HoldingContext {
  readonly order: Order;
  readonly steps: readonly Step[];
  readonly subscription?: Subscription | undefined;
}

/** What a customer has while the steps of an order are applied, one after the other. */
export interface Account extends OrderContext {
  /** The holdings, in the order of their purchase. All those with `renews` end on the same day. */
  holdings: readonly Holding[];
  readonly stocks: Stocks;
  readonly concerns: Concern[];
}

/** The day from which the order applies. */
export function startOf({ order, today }: Account): Day {
  return order.start === undefined ? today : dayOf(order.start);
}

/** The last day of a term that is sold. Throws `ORDER_INVALID`. */
export function endOf(first: Day, term: string, today: Day): Day {
  const last = lastDayOf(first, term);
  if (last < first) throw refusal({ code: 'termEndsBeforeStart', from: dateOf(first), until: dateOf(last) });
  if (last < today) throw refusal({ code: 'termInPast', until: dateOf(last) });
  if (last !== Infinity && last > dayOf('9000-01-01')) throw refusal({ code: 'termTooLong' });
  return last;
}

export function holdingOf(
  what: Omit<Holding, 'quantity' | 'from' | 'until'>,
  { first, last, amount }: Period,
): Holding {
  return { ...what, quantity: amount, from: dateOf(first), ...(last !== Infinity && { until: dateOf(last) }) };
}

/** The edition of new seats that end on `last`. By default, customers keep a product as it was sold. */
export function editionFor(
  { order, steps, holdings, editions, today, concerns }: Account,
  product: string,
  last: Day,
): string {
  const current = editions.current(product);
  const own = holdings.filter((one) => one.product === product);
  const peers = own.filter((one) => isPermanent(one) === (last === Infinity) && lastGraceDay(one, editions) >= today);
  // `withoutEnded` may have kept an earlier period of the subscription, which the customer no longer holds.
  const oldestHeld = own.find((one) => isHeld(one, { editions, today }));
  const sold = (peers[0] ?? oldestHeld ?? own[0])?.edition;
  if (sold === undefined || order.edition === 'catalog') return editions.forSale(product);
  if (order.edition === 'sold' || current === undefined) return sold;
  if (hasStep(steps, 'update')) return current;
  if (peers.length > 0 ? peers.some(({ edition }) => edition !== sold) : own.some(({ edition }) => edition !== current))
    concerns.push(concern('ambiguous', { code: 'unclearEdition', product }));
  return sold;
}
