import { type Invoice, idOf } from './invoice-order.ts';
import { type Links, note, noted } from './notes.ts';
import { callOffice, type OfficeAccess } from './orders.ts';

interface Context {
  readonly office: OfficeAccess;
  readonly links: Links;
}

/** An invoice of any API version. Before 2025-03-31, it had `subscription` instead of `parent`. */
type AnyInvoice = Invoice & { readonly subscription?: string | { readonly id: string } | null };

/** Keeps a report within the office's limit for a body. */
const reasonCharsMax = 1_000;

/**
 * Runs `use`, and lets the invoice wait for a clerk for as long as that fails. The error is thrown again, so that
 * Stripe repeats the event, unless a clerk has dismissed the invoice.
 */
export async function useOrReport(invoice: AnyInvoice, context: Context, use: () => Promise<string>): Promise<string> {
  const { office, links } = context;
  const subscription = invoice.parent?.subscription_details?.subscription ?? invoice.subscription;
  if (invoice.status !== 'paid' || !subscription) return await use();
  const names = { customer: idOf(subscription), reference: invoice.id };

  let outcome: string;
  try {
    outcome = await use();
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    const report = { ...names, licensee: invoice.customer_name, reason: reason.slice(0, reasonCharsMax) };
    const { state } = await callOffice('/v1/invoices/report', report, office).catch((cause: unknown) => {
      throw new Error(`${reason}\nThe invoice could not be reported to a clerk. ${String(cause)}`, { cause });
    });
    if (state === 'ignored') return `A clerk has dismissed ${invoice.id}.`;
    note(links, 'reported', invoice.id, true);
    // A refund may come before the invoice is usable, and must reach the office too.
    if (links.get(invoice.id) === undefined) links.set(invoice.id, names.customer);
    throw error;
  }
  // An order ends the report by itself, but the invoice may have turned out to need none.
  if (noted(links, 'reported', invoice.id)) await callOffice('/v1/invoices/withdraw', names, office);
  return outcome;
}
