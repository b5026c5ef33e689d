import Stripe from 'stripe';
import { creditedEndOf, type Invoice, idOf, orderOf } from './invoice-order.ts';
import { type Links, note } from './notes.ts';
import { type AdminAccess, type OfficeAccess, post, type SubscriptionOrder } from './orders.ts';
import { onCancellation, onCreditNote, onDispute, onRefund } from './refunds.ts';

/** What the webhook needs. */
export interface Shop {
  /** The endpoint's signing secret, from Stripe. */
  readonly secret: string;
  readonly office: OfficeAccess;
  /** Links payments to invoices and invoices to subscriptions, since a refund names only its payment. It also has notes. */
  readonly links: Links;
  /** Sends the buyer the license key, and for hosted seats `admin`. It runs again if Stripe repeats the event. */
  readonly deliverKey: (key: string, order: SubscriptionOrder, admin: AdminAccess) => void | Promise<void>;
}

/** Answers one request of Stripe, which repeats the event unless the status is 200. `body` must be unparsed. */
export async function answer(
  body: string | Uint8Array,
  signature: string | string[],
  shop: Shop,
): Promise<{ status: number; text: string }> {
  let event: Stripe.Event | undefined;
  try {
    event = Stripe.webhooks.constructEvent(body, signature, shop.secret);
    return { status: 200, text: await handle(event, shop) };
  } catch (error) {
    return event ? { status: 503, text: String(error) } : { status: 400, text: 'The signature is not valid.' };
  }
}

async function handle(event: Stripe.Event, shop: Shop): Promise<string> {
  if (event.type === 'invoice.paid') return await onInvoice(event.data.object, shop);
  if (event.type === 'charge.refunded') return await onRefund(event.data.object, event.created, shop);
  if (event.type === 'credit_note.created') return await onCreditNote(event.data.object, shop);
  if (event.type === 'charge.dispute.closed') return await onDispute(event.data.object, shop);
  if (event.type === 'customer.subscription.deleted') return await onCancellation(event.data.object, shop);
  if (event.type !== 'invoice_payment.paid') return 'The event is not needed.';
  const { payment, invoice } = event.data.object;
  shop.links.set(idOf(payment.payment_intent ?? payment.charge ?? event.data.object), idOf(invoice));
  return 'The payment is noted.';
}

async function onInvoice(invoice: Invoice, shop: Shop): Promise<string> {
  const order = orderOf(invoice);
  const end = creditedEndOf(invoice);
  const periodEnd = Math.max(
    0,
    ...invoice.lines.data.filter(({ amount }) => amount >= 0).map(({ period }) => period.end),
  );
  note(shop.links, 'terms', invoice.id, { total: invoice.total, end: periodEnd });
  shop.links.set(invoice.id, order?.customer ?? '');

  const outcomes: string[] = [];
  if (order !== undefined) outcomes.push(await payPeriod(order, shop));
  if (end !== undefined) outcomes.push(`The end of the credited time is ${(await post(end, shop.office)).state}.`);
  return outcomes.length === 0 ? 'The invoice pays for no subscription.' : outcomes.join(' ');
}

async function payPeriod(order: SubscriptionOrder, shop: Shop): Promise<string> {
  const { state, key, problem, ...admin } = await post(order, shop.office);
  // Only the office knows the items that the invoice omits. It keeps the order for a clerk.
  if (problem === 'itemsDiffer')
    throw new Error(
      `${order.reference} does not fit the other items of ${order.customer}: a key is either for floating seats, or for desktops that all get the same products. Use a subscription for each, and dismiss the waiting order.`,
    );
  if (key !== undefined) await shop.deliverKey(key, order, admin);
  return `${order.reference} is ${state}.`;
}
