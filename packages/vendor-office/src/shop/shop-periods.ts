import { LicError } from '@lic/interfaces';
import { dayOf } from '../input/calendar.ts';
import type { Catalog } from '../input/catalog.ts';
import { type Order, orderHash } from '../input/order.ts';
import type { Editions } from '../issuing/editions.ts';
import { describeHoldings } from '../issuing/holdings/holding.ts';
import { eventsIn, isRefunded, paidPeriods, soldBefore } from '../issuing/subscription/paid-periods.ts';
import { timelineOf } from '../issuing/subscription/timeline.ts';
import type { LicenseEntry, PeriodEvent } from '../journal/entries.ts';
import { standingOrders } from '../journal/forks.ts';
import { shopPrefix } from '../sales/sale.ts';
import { entryOf, officeOrder, type ShopOrder } from './shop-order.ts';

type Payment = Extract<ShopOrder, { type: 'subscription' }>;
type Refund = Extract<ShopOrder, { type: 'refund' }>;

/** What decides about an event of a customer's subscription. */
export interface PeriodContext {
  readonly files: readonly LicenseEntry[];
  /** The customer's waiting orders. */
  readonly waiting: readonly ShopOrder[];
  readonly catalog: Catalog;
  readonly editions: Editions;
  readonly today: string;
  /** Whether the vendor has let the shop's token reduce. */
  readonly mayReduce: boolean;
  readonly isDismissed: boolean;
}

/** What an event needs. Without `order` and `isIgnored`, the journal has all of it already. */
export interface PeriodPlan {
  readonly isIgnored?: boolean;
  /** What a clerk must accept before `order` is recorded. */
  readonly reasons: readonly string[];
  readonly order?: Order;
  /** The same order with today's editions, which is preferred unless it needs a confirmation. */
  readonly updating?: Order;
  /** Whether the event has made the sale that is in force, so that its answer has the key. */
  readonly hasKey?: boolean;
}

const ignored: PeriodPlan = { isIgnored: true, reasons: [] };

/** Plans a paid period, or a refund that leads to one. Undefined for any other order. Pure. Throws `REFERENCE_USED`. */
export function planPeriod(order: ShopOrder, context: PeriodContext): PeriodPlan | undefined {
  if (order.type === 'refund') return planRefund(order, context);
  if (order.type !== 'subscription') return undefined;
  const own = entryOf(order.reference, context.files);
  if (own !== undefined) return planRepeat(order, own, context);
  const { files, catalog, editions, mayReduce, isDismissed } = context;
  if (isDismissed) return ignored;
  const last = files.at(-1);
  const isSale = last === undefined || last.trialDays !== undefined;
  const plan = { reasons: firstPeriodWarnings(order, files), order: paymentOf(order, { isSale, mayReduce }) };
  const updates = Object.entries(last?.subscribed ?? {})
    .filter(([name, sold]) => catalog.products[name]?.subscribersFollow === true && editions.current(name) !== sold)
    .map(([name]) => name);
  return updates.length === 0 ? plan : { ...plan, updating: paymentOf(order, { isSale, mayReduce, updates }) };
}

function paymentOf(
  order: Payment,
  { isSale, mayReduce, updates }: { isSale: boolean; mayReduce?: boolean | undefined; updates?: string[] | undefined },
): Order {
  const { products, machines, from, until } = order;
  const period: PeriodEvent = {
    ...{ type: 'paid', products, from, until },
    ...(machines !== undefined && { machines }),
    ...(mayReduce === true && { mayReduce }),
    ...(updates !== undefined && { updates }),
  };
  const { licensee, ...named } = officeOrder(order, []);
  // A later period leaves the name alone, which would otherwise depend on the sequence of arrival.
  return { ...named, period, ...(isSale && { sale: true, machines, licensee }) };
}

/** A recorded period needs nothing more, unless its reduction is undecided. */
function planRepeat(order: Payment, own: LicenseEntry, context: PeriodContext): PeriodPlan {
  const { files, isDismissed } = context;
  const recorded = own.period?.type === 'paid' ? own.period : {};
  const repeat = paymentOf(order, { ...recorded, isSale: own.reasons.includes('sale') });
  // The default name may be spelled out.
  const isSame = repeat.licensee === own.licensee && orderHash({ ...repeat, licensee: undefined }) === own.order;
  if (!isSame) assertRepeats(repeat, own);
  if (!standingOrders(files).includes(own)) return ignored;
  const hasKey = files.findLast(({ reasons }) => reasons.includes('sale')) === own;
  const isUndecided = !isDismissed && undecidedReductions(context).some((one) => one.reference === order.reference);
  if (!isUndecided) return { reasons: [], hasKey };
  const of = shopPrefix + order.reference;
  return {
    hasKey,
    reasons: [
      'The period is recorded, but has less than another one for the same days. The customer has the most of each, unless you accept this reduction.',
    ],
    // No reference of a shop has a space.
    order: { customer: order.customer, reference: `${of} reduces`, period: { type: 'reduction', of } },
  };
}

function assertRepeats(order: Order, own: LicenseEntry): void {
  if (orderHash(order) === own.order) return;
  throw new LicError('REFERENCE_USED', `The reference "${own.reference}" belongs to a different order.`);
}

/** The risks of beginning a subscription for a customer who has had other orders. */
function firstPeriodWarnings({ customer, from }: Payment, files: readonly LicenseEntry[]): string[] {
  const last = files.at(-1);
  const standing = standingOrders(files);
  if (last === undefined) return [];
  const events = eventsIn(standing);
  const overlapped = (first: string) =>
    soldBefore(standing)?.holdings.filter(({ until }) => dayOf(until) >= dayOf(first)) ?? [];
  // A clerk accepts the first period that overlaps what was sold, whichever has arrived before it.
  const isAccepted = events.some(({ period }) => period?.type === 'paid' && overlapped(period.from).length > 0);
  const kept = isAccepted ? [] : overlapped(from);
  const isCancelled = last.holdings.length === 0 && standing.some(({ reasons }) => reasons.includes('cancel'));
  return [
    events.length === 0 &&
      files[0]?.reference?.startsWith(shopPrefix) !== true &&
      `A clerk has recorded the customer ${customer}, whose license the shop would decide.`,
    events.length === 0 && isCancelled && 'The sale is cancelled, and this order may be older than the cancellation.',
    kept.length > 0 && `The period adds to the ${describeHoldings(kept)} that the customer has from other orders.`,
  ].filter((reason) => reason !== false);
}

/** A refund waits for a clerk. The refund of a refund gives the period back, and needs nobody. */
function planRefund(order: Refund, { files, waiting, mayReduce, isDismissed }: PeriodContext): PeriodPlan | undefined {
  const parents = new Map([
    ...waiting.flatMap((one) =>
      one.type === 'refund' ? [[shopPrefix + one.reference, shopPrefix + one.of] as const] : [],
    ),
    ...files.flatMap(({ reference = '', period }) =>
      period?.type === 'refund' ? [[reference, period.of] as const] : [],
    ),
  ]);
  const [reference, of] = [shopPrefix + order.reference, shopPrefix + order.of];
  // A set visits what is added to it, and ends a cycle.
  const chain = new Set([of]);
  for (const one of chain) chain.add(parents.get(one) ?? one);
  const root = files.findLast((one) => one.reference === [...chain].at(-1));
  if (root?.period?.type !== 'paid') return undefined;
  const refund: Order = { customer: order.customer, reference, period: { type: 'refund', of } };
  const own = entryOf(order.reference, files);
  const events = eventsIn(standingOrders(files));
  if (own !== undefined) assertRepeats(refund, own);
  if (isDismissed || !events.includes(own ?? root)) return ignored;
  if (own !== undefined) return { reasons: [] };
  const takesAway = chain.size % 2 === 1 && !isRefunded(reference, events);
  const reason = `This takes back the period from ${root.period.from} until ${root.period.until}. A file that was already sent works until it ends.`;
  return { reasons: takesAway && !mayReduce ? [reason] : [], order: refund };
}

/** The recorded periods whose reductions would take something away from today on, as the shop's orders. */
export function undecidedReductions({
  files,
  editions,
  today,
}: Pick<PeriodContext, 'files' | 'editions' | 'today'>): Payment[] {
  const { customer = '', subscribed } = files.at(-1) ?? {};
  if (subscribed === undefined) return [];
  const periods = paidPeriods(eventsIn(standingOrders(files)));
  // In a fork, the last entry may lack a product of the other side.
  const featuresOf = (name: string) => (subscribed[name] ? editions.definition(subscribed[name]).features : []);
  const ahead = timelineOf(periods, featuresOf).filter(({ last }) => last >= dayOf(today));
  const undecided = new Set(ahead.flatMap(({ reductions }) => reductions));
  return periods
    .filter(({ reference }) => undecided.has(reference) && reference.startsWith(shopPrefix))
    .map(({ reference, products, machines, from, until }) => ({
      ...{ type: 'subscription', customer, reference: reference.slice(shopPrefix.length) },
      ...{ products, ...(machines !== undefined && { machines }), from, until },
      licensee: files.findLast((one) => one.reference === reference)?.licensee,
    }));
}
