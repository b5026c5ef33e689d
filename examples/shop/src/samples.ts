import Stripe from 'stripe';
import type { Invoice, Line } from './invoice-order.ts';
import { answer, type Shop } from './webhook.ts';

const nowSeconds = (): number => Math.floor(Date.now() / 1000);

/** A line for an item of the subscription `sub_1`. */
export function line(price: string, quantity: number, period: Line['period'], item = 'si_1'): Line {
  const details = { invoice_item: null, proration: false, proration_details: null, subscription: 'sub_1' };
  return {
    amount: 1000 * quantity,
    quantity,
    period,
    pricing: { type: 'price_details', price_details: { price, product: 'prod_1' }, unit_amount_decimal: null },
    parent: {
      type: 'subscription_item_details',
      subscription_item_details: { ...details, subscription_item: item },
      invoice_item_details: null,
    },
  };
}

/** What ties an invoice to a subscription. */
export function parentFor(subscription: string, metadata: Stripe.Metadata | null = null): Invoice['parent'] {
  return { type: 'subscription_details', subscription_details: { subscription, metadata }, quote_details: null };
}

/** A paid invoice of the subscription `sub_1`, which is created now. */
export function invoice(id: string, reason: Invoice['billing_reason'], ...data: Line[]): Invoice {
  return {
    id,
    status: 'paid',
    created: nowSeconds(),
    total: data.reduce((sum, { amount }) => sum + amount, 0),
    billing_reason: reason,
    customer: 'cus_1',
    customer_name: 'Example Ltd',
    customer_email: 'buyer@example.com',
    parent: parentFor('sub_1'),
    lines: { data, has_more: false },
  };
}

/** Signs an event as Stripe does, and passes it to the webhook. */
export function send(
  type: Stripe.Event.Type,
  object: object,
  shop: Shop,
  created = nowSeconds(),
): ReturnType<typeof answer> {
  const payload = JSON.stringify({ id: 'evt_1', object: 'event', type, created, data: { object } });
  return answer(payload, Stripe.webhooks.generateTestHeaderString({ payload, secret: shop.secret }), shop);
}
