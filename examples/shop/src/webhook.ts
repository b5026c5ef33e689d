import Stripe from 'stripe';
import { idOf, orderOf, type SubscriptionOrder } from './invoice-order.ts';

/** What the webhook needs. */
export interface Shop {
  /** The endpoint's signing secret, from Stripe. */
  readonly secret: string;
  /** The URL of `lic office serve`, and the token of `lic office shop-token`. */
  readonly office: { readonly url: string; readonly token: string };
  /** A durable map from payments to invoices, and from invoices to subscriptions. A refund names only its payment. */
  readonly links: { get(id: string): string | undefined; set(id: string, target: string): unknown };
  /** Sends the buyer the license key. It runs again if Stripe repeats the event. */
  readonly deliverKey: (key: string, order: SubscriptionOrder) => void | Promise<void>;
}

/** For how long Stripe repeats an event. */
const retrySeconds = 3 * 86_400;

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
  if (event.type === 'invoice.paid') {
    const order = orderOf(event.data.object);
    shop.links.set(event.data.object.id, order?.customer ?? '');
    if (order === undefined) return 'The invoice pays for no subscription.';
    const { state, key } = await post(order, shop);
    if (key !== undefined) await shop.deliverKey(key, order);
    return `${order.reference} is ${state}.`;
  }
  if (event.type === 'invoice_payment.paid') {
    const { payment, invoice } = event.data.object;
    shop.links.set(idOf(payment.payment_intent ?? payment.charge ?? event.data.object), idOf(invoice));
    return 'The payment is noted.';
  }
  return event.type === 'charge.refunded' ? await refund(event.data.object, shop) : 'The event is not needed.';
}

async function refund(charge: Stripe.Charge, shop: Shop): Promise<string> {
  if (!charge.refunded) return 'A partial refund takes nothing back.';
  const of = shop.links.get(idOf(charge.payment_intent ?? charge));
  const customer = of === undefined ? undefined : shop.links.get(of);
  if (customer === undefined && Date.now() / 1000 < charge.created + retrySeconds)
    throw new Error(`The invoice of ${charge.id} has not arrived yet.`);
  if (!customer) return `${charge.id} has paid for no known subscription.`;
  const { state } = await post({ type: 'refund', customer, reference: `${of}-refund`, of }, shop);
  return `The refund of ${of} is ${state}.`;
}

async function post(order: object, { office }: Shop): Promise<{ state: string; key?: string }> {
  const response = await fetch(`${office.url}/v1/orders`, {
    method: 'POST',
    headers: { authorization: `Bearer ${office.token}`, 'content-type': 'application/json' },
    body: JSON.stringify(order),
    signal: AbortSignal.timeout(15_000),
  });
  // A refusal is repeated too: it may succeed once the token or the catalog is corrected.
  if (!response.ok) throw new Error(`The office answers ${response.status}: ${await response.text()}`);
  return (await response.json()) as { state: string; key?: string };
}
