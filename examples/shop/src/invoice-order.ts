import type Stripe from 'stripe';

/** What each of your prices sells. A price's quantity counts either desktops, or floating seats on servers. */
const prices: Readonly<Record<string, { readonly product: string; readonly counts: 'desktops' | 'seats' }>> = {
  price_compare_desktop: { product: 'compare', counts: 'desktops' },
  price_studio_desktop: { product: 'studio', counts: 'desktops' },
  price_studio_floating: { product: 'studio', counts: 'seats' },
};

/** The fields of an invoice's line that the webhook reads. */
export type Line = Pick<Stripe.InvoiceLineItem, 'amount' | 'parent' | 'period' | 'pricing' | 'quantity'>;

/** The fields of an invoice that the webhook reads. */
export interface Invoice
  extends Pick<Stripe.Invoice, 'id' | 'status' | 'parent' | 'billing_reason' | 'customer_name' | 'customer_email'> {
  readonly lines: Pick<Stripe.ApiList<Line>, 'data' | 'has_more'>;
}

/** The office's order that says that a period is paid for. */
export interface SubscriptionOrder {
  readonly type: 'subscription';
  readonly customer: string;
  readonly reference: string;
  readonly products: Readonly<Record<string, number>>;
  readonly machines: number | undefined;
  readonly from: string;
  readonly until: string;
  readonly licensee: string | null;
  readonly email: string | undefined;
}

const daySeconds = 86_400;
const dateOf = (seconds: number): string => new Date(seconds * 1000).toISOString().slice(0, 10);
export const idOf = (object: string | { readonly id: string }): string =>
  typeof object === 'string' ? object : object.id;

/** The order for an invoice, or undefined unless it pays for a subscription. The same invoice gives the same order. */
export function orderOf(invoice: Invoice): SubscriptionOrder | undefined {
  const subscription = invoice.parent?.subscription_details?.subscription;
  if (invoice.status !== 'paid' || subscription === undefined) return undefined;
  if (invoice.lines.has_more) throw new Error(`The event lacks some lines of ${invoice.id}.`);
  const charged = invoice.lines.data.filter(paysForTime);
  // A renewal may also bill the upgrades of the period that has just ended.
  const start = Math.max(...charged.map(({ period }) => period.start));
  const lines = charged.filter(({ period }) => period.start === start);
  const end = lines[0]?.period.end;
  if (end === undefined) return undefined;
  if (lines.some(({ period }) => period.end !== end)) throw new Error(`${invoice.id} mixes billing intervals.`);
  return {
    type: 'subscription',
    customer: idOf(subscription),
    reference: invoice.id,
    ...quantitiesOf(lines),
    // Stripe renews in the middle of a day. That day belongs to the old period, so that no paid hour is unlicensed.
    from: dateOf(isRenewalDay(invoice, start, end) ? Math.min(start + daySeconds, end) - 1 : start),
    until: dateOf(end - 1),
    licensee: invoice.customer_name,
    email: invoice.customer_email ?? undefined,
  };
}

/** An upgrade on the day of a renewal begins with it. Otherwise the smaller renewal would begin last, and decide. */
function isRenewalDay({ billing_reason: reason }: Invoice, start: number, end: number): boolean {
  if (reason !== 'subscription_update') return reason === 'subscription_cycle';
  const dayOfMonth = (seconds: number): number => new Date(seconds * 1000).getUTCDate();
  const isMonthEnd = (seconds: number): boolean => dayOfMonth(seconds + daySeconds) === 1;
  const isSameDay = dayOfMonth(start) === dayOfMonth(end) || (isMonthEnd(start) && isMonthEnd(end));
  // An upgrade that restarts the cycle has the same time of day at both ends, and follows no renewal.
  return isSameDay && end - start > daySeconds && start % daySeconds > end % daySeconds && end % daySeconds > 0;
}

/** Excludes one-time fees, and the credit for an old plan's unused time. */
function paysForTime({ parent, amount, quantity }: Line): boolean {
  const details = parent?.subscription_item_details ?? parent?.invoice_item_details;
  const isRecurring = parent?.type === 'subscription_item_details' || details?.proration === true;
  return isRecurring && amount >= 0 && quantity !== 0 && !details?.proration_details?.credited_items;
}

function quantitiesOf(lines: readonly Line[]): Pick<SubscriptionOrder, 'products' | 'machines'> {
  const products: Record<string, number> = {};
  let machines: number | undefined;
  for (const { pricing, quantity } of lines) {
    const id = idOf(pricing?.price_details?.price ?? '');
    const price = prices[id];
    if (price === undefined) throw new Error(`The table of prices lacks "${id}".`);
    // Each desktop gets all products.
    if (price.counts === 'desktops') machines = Math.max(machines ?? 0, quantity ?? 1);
    products[price.product] = price.counts === 'desktops' ? 1 : (products[price.product] ?? 0) + (quantity ?? 1);
  }
  return { products, machines };
}
