import { refusal } from '../../causes/cause.ts';
import { type Day, dateOf, dayOf } from '../../input/calendar.ts';
import type { Order } from '../../input/order.ts';
import type { Holding, LicenseEntry } from '../../journal/entries.ts';
import { keyOf, standingOrders } from '../../journal/forks.ts';
import { type Concern, concernsOf } from '../concern.ts';
import { type Account, holdingOf, type OrderContext } from '../holdings/account.ts';
import { isPermanent, selected, withoutEnded } from '../holdings/holding.ts';
import { lostTerms } from '../holdings/update.ts';
import { layersOf, sumPeriods } from '../periods.ts';
import type { StartingPoint } from '../starting-point.ts';
import { findStep, hasStep, startsAnew } from '../steps.ts';
import { eventsIn, paidPeriods, type Recorded, soldBefore } from './paid-periods.ts';
import { type Subscription, timelineOf } from './timeline.ts';

// Each event of a subscription is in the journal once. Every order computes the subscription's holdings, machines and
// units anew from the events that stand, so an undo or a merge needs no rules of its own.

/** The subscription after an order. Undefined if the customer has none. Throws `ORDER_INVALID`. */
export function nextSubscription(
  { state: last, takenBack }: StartingPoint,
  context: OrderContext & { readonly earlier: readonly LicenseEntry[] },
): Subscription | undefined {
  const { order, steps, earlier, editions } = context;
  const before = startsAnew(steps) || hasStep(steps, 'cancel') ? undefined : last;
  const hasEvents = before !== undefined && earlier.some(({ period }) => period !== undefined);
  const standing = hasEvents ? standingOrders([...earlier, { ...before, takesBack: takenBack.map(keyOf) }]) : [];
  const events: Recorded[] = [...eventsIn(standing.slice(0, -1)), ...(order.period === undefined ? [] : [order])];
  if (events.length === 0) return undefined;
  const holdings = before?.holdings ?? [];
  checkSubscriber(holdings, context);
  const isUpdated = hasStep(steps, 'update') && selected(holdings, order.seats, editions).some((one) => one.isPeriod);
  const updates = order.period?.type === 'paid' ? (order.period.updates ?? []) : [];
  const sold = new Map([
    ...holdings.filter((one) => !isPermanent(one)).map(({ product, edition }) => [product, edition] as const),
    ...Object.entries(before?.subscribed ?? {}),
  ]);
  const editionOf = (product: string): string =>
    ((isUpdated && product === (order.only ?? product)) || updates.includes(product)
      ? editions.current(product)
      : undefined) ??
    sold.get(product) ??
    editions.forSale(product);
  const products = new Set(
    events.flatMap(({ period }) => (period?.type === 'paid' ? Object.keys(period.products) : [])),
  );
  const subscribed = Object.fromEntries([...products].sort().map((product) => [product, editionOf(product)]));
  const paid = paidPeriods(events);
  const spans = timelineOf(paid, (product) => editions.definition(subscribed[product] ?? '').features);
  const earlierSale = soldBefore(hasEvents ? standing.slice(0, -1) : before ? [before] : []);
  const lastDay = Math.max(...(earlierSale?.holdings ?? []).map(({ until }) => dayOf(until)));
  const machines = earlierSale?.sale?.machines;
  return { subscribed, spans, paid, earlierSale: machines === undefined ? undefined : { machines, last: lastDay } };
}

/** Refuses a clerk's change of what only the periods decide. */
function checkSubscriber(holdings: readonly Holding[], { order, steps }: OrderContext): void {
  const own = holdings.filter(({ isPeriod }) => isPeriod !== true);
  const reduced = Object.keys(findStep(steps, 'reduce')?.products ?? {});
  const { customer } = order;
  const product = reduced.find((name) => !own.some((one) => one.product === name));
  if (product !== undefined) throw refusal({ code: 'periodsDecideProduct', customer, product });
  if (hasStep(steps, 'renew') && !own.some((one) => one.renews || isPermanent(one)))
    throw refusal({ code: 'periodsDecideTerm', customer });
  if (order.machines !== undefined && !hasStep(steps, 'sale'))
    throw refusal({ code: 'periodsDecideMachines', customer });
}

/** Replaces the holdings and units that come from periods. Those holdings come first, since an add-on is the last. */
export function subscribe(account: Account, { subscribed, spans }: Subscription): void {
  const { editions, stocks } = account;
  const end = spans.at(-1)?.last;
  const holdings = Object.entries(subscribed).flatMap(([product, edition]) => {
    const periods = spans.map(({ first, last, products }, at) => {
      // A grace period would add to the seats of the next period, so a gap that it covers is closed.
      const gapEnd = (spans[at + 1]?.first ?? Infinity) - 1;
      const isBridged = gapEnd <= last + editions.graceDays(edition);
      return { first, last: isBridged ? gapEnd : last, amount: products.get(product) ?? 0 };
    });
    return layersOf(sumPeriods(periods)).map((layer) =>
      holdingOf({ product, edition, renews: layer.last === end, isPeriod: true }, layer),
    );
  });
  account.concerns.push(...followConcerns(account, subscribed));
  account.holdings = [...withoutEnded(holdings, account), ...account.holdings.filter((one) => one.isPeriod !== true)];
  for (const { first, products } of spans) {
    const units = [...products].flatMap(([product, quantity]) =>
      editions.definition(subscribed[product] ?? '').features.map((feature) => ({ feature, quantity })),
    );
    stocks.subscribe(units, first);
  }
}

/** Warns if the editions that come with a period have worse terms. A clerk's update has warned of that itself. */
function followConcerns({ steps, holdings, editions }: Account, subscribed: Subscription['subscribed']): Concern[] {
  const held = hasStep(steps, 'period') ? holdings.filter(({ isPeriod }) => isPeriod) : [];
  const updated = (one: Holding): Holding => ({ ...one, edition: subscribed[one.product] ?? one.edition });
  return concernsOf(
    'loss',
    held.flatMap((one) => lostTerms(one, updated(one), editions)),
  );
}

/**
 * Whether the plan's effects on seats need no confirmation, because they follow from what is paid for. New editions
 * don't follow from that.
 */
export function isPaidFor({ period }: Order): boolean {
  return period !== undefined && (period.type !== 'paid' || period.updates === undefined);
}

/**
 * Gives a sale for desktops the machines of its periods. A number lasts through a gap and after the end, so that a late
 * payment releases no machine. The machines of an earlier sale stay until its end. Throws `ORDER_INVALID` if a period is for the other kind of sale.
 */
export function withDatedMachines(
  sale: LicenseEntry['sale'],
  { order: { customer, period }, today, subscription }: OrderContext,
): LicenseEntry['sale'] {
  if (period?.type === 'paid' && (period.machines === undefined) !== (sale?.machines === undefined))
    throw refusal({ code: period.machines === undefined ? 'periodNeedsMachines' : 'periodTakesNoMachines', customer });
  const spans = subscription?.spans.filter(({ machines }) => machines > 0) ?? [];
  const [firstSpan] = spans;
  if (sale?.machines === undefined || firstSpan === undefined) return sale;
  const { machines: sold = 0, last = -Infinity } = subscription?.earlierSale ?? {};
  const on = (day: Day): number => {
    const paid = spans.findLast(({ first }) => first <= day)?.machines;
    return day <= last ? Math.max(paid ?? 0, sold) : (paid ?? firstSpan.machines);
  };
  const later = [...new Set([...spans.map(({ first }) => first), last + 1])]
    .filter((day) => day > today && day !== Infinity && on(day) !== on(day - 1))
    .sort((a, b) => a - b)
    .map((day) => ({ from: dateOf(day), machines: on(day) }));
  return { ...sale, machines: on(today), ...(later.length > 0 && { later }) };
}
