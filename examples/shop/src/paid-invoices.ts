import type Stripe from 'stripe';
import { idOf } from './invoice-order.ts';
import type { Links } from './notes.ts';
import { callOffice, dateOf, instantOf, type OfficeAccess } from './orders.ts';

// Finds the invoice for which money goes back. The webhook has seen no event of a payment from before an import, so it
// asks Stripe about that one, and tells a clerk.

export interface Context {
  readonly office: OfficeAccess;
  readonly links: Links;
  readonly stripe?: Stripe | undefined;
}

/** A paid invoice, and its subscription. */
export interface Paid {
  readonly invoice: string;
  readonly customer: string;
}

/** A refund, a credit note or a chargeback. */
interface Repayment {
  readonly source: { readonly id: string; readonly created: number };
  /** The invoice, if the event or an earlier one has named it. */
  readonly invoice: string | undefined;
  readonly paymentIntent?: Stripe.Charge['payment_intent'];
  /** Follows the invoice's id in a report's reference. A repeated event has the same one. */
  readonly suffix: string;
  /** What has happened to the invoice, such as "was charged back". */
  readonly news: string;
}

/** The answer to an event for which the office gets no order. */
interface Settled {
  readonly outcome: string;
}

/** For how long Stripe repeats an event. */
const retrySeconds = 3 * 86_400;

/**
 * Finds the invoice that the webhook has posted, or else reports the repayment. Throws while the invoice's own events
 * may still arrive, or if Stripe or the office fails.
 */
export async function findOrReport(repayment: Repayment, context: Context): Promise<Paid | Settled> {
  const { source } = repayment;
  const { links, stripe } = context;
  const unknown = `${source.id} concerns no known subscription.`;
  const invoice = repayment.invoice ?? (await fetchInvoiceId(repayment, context));
  const customer = invoice === undefined ? undefined : links.get(invoice);
  if (invoice !== undefined && customer !== undefined)
    return customer === '' ? { outcome: unknown } : { invoice, customer };
  if (invoice !== undefined && stripe !== undefined) {
    const isReported = await reportIfImported(await stripe.invoices.retrieve(invoice), repayment, context);
    return { outcome: isReported ? `${invoice} was paid before the import, so a clerk decides.` : unknown };
  }

  const advice = stripe === undefined ? ' If you have imported subscribers, set STRIPE_API_KEY.' : '';
  if (mayStillArrive(source.created)) throw new Error(`The invoice of ${source.id} has not arrived yet.${advice}`);
  return { outcome: unknown + advice };
}

async function fetchInvoiceId({ paymentIntent }: Repayment, { stripe }: Context): Promise<string | undefined> {
  if (stripe === undefined || !paymentIntent) return undefined;
  const payment = { type: 'payment_intent', payment_intent: idOf(paymentIntent) } as const;
  const [first] = (await stripe.invoicePayments.list({ payment })).data;
  return first && idOf(first.invoice);
}

/** Returns whether the report waits for a clerk. Only the office knows which subscriptions it has imported, and when. */
async function reportIfImported(invoice: Stripe.Invoice, repayment: Repayment, { office }: Context): Promise<boolean> {
  const subscription = invoice.parent?.subscription_details?.subscription;
  if (subscription === undefined) return false;
  const paidAt = invoice.status_transitions.paid_at ?? invoice.created;
  const report = {
    customer: idOf(subscription),
    reference: `${invoice.id}-${repayment.suffix}`,
    licensee: invoice.customer_name,
    reason: `The invoice ${invoice.id}, paid on ${dateOf(paidAt)}, ${repayment.news}.`,
    refund: { paidAt: instantOf(paidAt) },
  };
  const { state } = await callOffice('/v1/invoices/report', report, office);
  if (state === 'waiting') return true;
  if (mayStillArrive(paidAt)) throw new Error(`The invoice of ${repayment.source.id} has not arrived yet.`);
  return false;
}

/** Whether Stripe still repeats the events of this time. */
function mayStillArrive(seconds: number): boolean {
  return Date.now() / 1000 < seconds + retrySeconds;
}
