import { join } from 'node:path';
import { inRepository } from '@lic/support/repository';
import type { PostedOrder } from './shop-sample.ts';

const daySeconds = 86_400;

/** A paid invoice with one line. Its period is given in days from now. */
export interface PaidInvoice {
  readonly id: string;
  readonly subscription: string;
  readonly reason: 'subscription_create' | 'subscription_cycle' | 'subscription_update';
  readonly price: 'price_studio_desktop' | 'price_studio_floating';
  readonly quantity: number;
  readonly days: readonly [start: number, end: number];
}

/** The exports of the example's `samples.ts` and `invoice-order.ts` that are used here. */
interface ExampleModules {
  line(price: string, quantity: number, period: { readonly start: number; readonly end: number }): object;
  invoice(id: string, reason: string, line: object): object;
  send(type: string, object: object, shop: object): Promise<{ readonly status: number; readonly text: string }>;
  orderOf(invoice: object): PostedOrder;
}

/** The URL of a vendor's service, and its shop's token. */
interface OfficeAccess {
  readonly url: string;
  readonly token: string;
}

/** Plays Stripe's events to the webhook in `examples/shop`, which posts its orders to a service. */
export class StripeExample {
  /** The orders that the webhook has made from invoices, by their references. */
  readonly periods: Record<string, PostedOrder> = {};
  readonly #modules: ExampleModules;
  readonly #shop: object;
  readonly #nowSeconds = Math.floor(Date.now() / 1000);

  private constructor(modules: ExampleModules, office: OfficeAccess) {
    this.#modules = modules;
    this.#shop = { office, secret: 'whsec_sample', links: new Map<string, string>(), deliverKey() {} };
  }

  /** The example in the working tree. */
  static async ofToday(office: OfficeAccess): Promise<StripeExample> {
    const directory = inRepository('examples/shop/src');
    const samples = await import(join(directory, 'samples.ts'));
    const { orderOf } = await import(join(directory, 'invoice-order.ts'));
    return new StripeExample({ ...samples, orderOf }, office);
  }

  /** Sends the events of an invoice's payment. */
  async pay({ id, subscription, reason, price, quantity, days: [start, end] }: PaidInvoice): Promise<void> {
    const period = { start: this.#nowSeconds + start * daySeconds, end: this.#nowSeconds + end * daySeconds };
    const invoice = {
      ...this.#modules.invoice(id, reason, this.#modules.line(price, quantity, period)),
      // A buyer's second subscription would wait for a clerk.
      customer: `cus_of_${subscription}`,
      parent: { type: 'subscription_details', subscription_details: { subscription } },
    };
    await this.#send('invoice.paid', invoice);
    await this.#send('invoice_payment.paid', { invoice: id, payment: { payment_intent: `pi_${id}` } });
    this.periods[id] = this.#modules.orderOf(invoice);
  }

  /** Sends the event of an invoice's full refund. The order gets the reference `INVOICE-refund`. */
  async refund(invoice: string): Promise<void> {
    const charge = { id: `ch_${invoice}`, payment_intent: `pi_${invoice}`, refunded: true, created: this.#nowSeconds };
    await this.#send('charge.refunded', charge);
  }

  async #send(type: string, object: object): Promise<void> {
    const { status, text } = await this.#modules.send(type, object, this.#shop);
    if (status !== 200) throw new Error(`${type}: ${text}`);
  }
}
