import type Stripe from 'stripe';
import { type Invoice, type Line, priceIdOf } from './invoice-order.ts';

/** What decides which lines of an invoice the webhook reads. */
export interface LineSettings {
  /** A client whose key may read invoices. Without it, an invoice is unusable if its event lacks some lines. */
  readonly stripe?: Stripe | undefined;
  /** The ids of recurring prices that need no license, such as support. Their lines are left out. */
  readonly otherPrices?: readonly string[];
}

/** The largest page that Stripe serves. */
const linesPerPage = 100;

/** An invoice with all its lines, except those of other prices. Throws if some lines can't be fetched. */
export async function withLicensedLines<Paid extends Invoice>(invoice: Paid, settings: LineSettings): Promise<Paid> {
  if (invoice.status !== 'paid' || !invoice.parent?.subscription_details) return invoice;
  const { stripe, otherPrices = [] } = settings;
  const lines = invoice.lines.has_more ? await fetchLines(invoice, stripe) : invoice.lines.data;
  const data = lines.filter((line) => !otherPrices.includes(priceIdOf(line)));
  return { ...invoice, lines: { data, has_more: false } };
}

async function fetchLines({ id }: Invoice, stripe: Stripe | undefined): Promise<Line[]> {
  if (stripe === undefined)
    throw new Error(`The event lacks some lines of ${id}. Set STRIPE_API_KEY, so that the webhook can fetch them.`);
  const lines: Line[] = [];
  try {
    for await (const line of stripe.invoices.listLineItems(id, { limit: linesPerPage })) lines.push(line);
  } catch (cause) {
    throw new Error(`The lines of ${id} can't be fetched from Stripe. ${String(cause)}`, { cause });
  }
  return lines;
}
