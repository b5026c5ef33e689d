import type Stripe from 'stripe';
import { idOf } from './invoice-order.ts';
import { note, noted } from './notes.ts';
import { dateOf, instantOf, justAfter, post } from './orders.ts';
import { type Context, findOrReport, type Paid } from './paid-invoices.ts';
import { notePayment, type Returned, returnedOf } from './returned-amounts.ts';

// Money that goes back to a buyer. All of an invoice takes its period back. A part of it ends the paid days only if the
// subscription is cancelled too.

/** The fields of Stripe's objects that the webhook reads. */
export type Charge = Pick<Stripe.Charge, 'id' | 'created' | 'payment_intent' | 'refunded'> &
  Partial<Pick<Stripe.Charge, 'amount' | 'amount_refunded'>>;
export type CreditNote = Pick<Stripe.CreditNote, 'id' | 'created' | 'invoice' | 'total' | 'type'> &
  Partial<Pick<Stripe.CreditNote, 'post_payment_amount' | 'refunds'>>;
export type Dispute = Pick<Stripe.Dispute, 'id' | 'created' | 'charge' | 'payment_intent' | 'status'> &
  Partial<Pick<Stripe.Dispute, 'amount'>>;
export type Subscription = Pick<Stripe.Subscription, 'id' | 'customer' | 'ended_at'>;

const daySeconds = 86_400;
/** A partial refund that is older than this at a cancellation was goodwill, and did not pay for the unused time. */
const refundLeadSecondsMax = 3 * daySeconds;

/** Handles `charge.refunded`, which happened at `refundedAt`. */
export async function onRefund(charge: Charge, refundedAt: number, context: Context): Promise<string> {
  const payment = idOf(charge.payment_intent ?? charge);
  const invoice = context.links.get(payment);
  const report = charge.refunded
    ? { suffix: 'refund', news: 'was refunded in full' }
    : { suffix: `refund-${refundedAt}`, news: 'was refunded in part' };
  const paid = await findOrReport(
    { source: charge, invoice, paymentIntent: charge.payment_intent, ...report },
    context,
  );
  if ('outcome' in paid) return paid.outcome;

  const { amount: charged, amount_refunded: refunded = 0 } = charge;
  const kept = charge.refunded ? 0 : charged && charged - refunded;
  notePayment(context.links, paid.invoice, payment, { charged, kept });
  const returned = returnedNow(paid, context) ?? (charge.refunded ? 'all' : 'part');
  if (returned === 'overpayment') return 'A partial refund takes nothing back. The invoice is still paid in full.';
  return await (returned === 'all' ? refundAll(paid, context) : refundPart(paid, refundedAt, context));
}

/** Handles `credit_note.created`. A credit to the buyer's balance has no other event. */
export async function onCreditNote(creditNote: CreditNote, context: Context): Promise<string> {
  if (creditNote.type === 'pre_payment') return 'The credit note only lowers an open invoice.';
  const { links } = context;
  const report = { suffix: creditNote.id, news: `has got the credit note ${creditNote.id}` };
  const paid = await findOrReport({ source: creditNote, invoice: idOf(creditNote.invoice), ...report }, context);
  if ('outcome' in paid) return paid.outcome;

  // The invoice itself says by how much it was lowered while it was open.
  const { total, post_payment_amount: amount = total, refunds } = creditNote;
  const refunded = refunds?.reduce((sum, refund) => sum + refund.amount_refunded, 0);
  if (refunded !== undefined) note(links, 'refunded', creditNote.id, refunded);
  const credits = { ...noted(links, 'credits', paid.invoice), [creditNote.id]: amount };
  note(links, 'credits', paid.invoice, credits);
  return (await refundIfReturned(paid, context)) ?? (await refundPart(paid, creditNote.created, context));
}

/** Takes an invoice's period back if all of its total has gone back. Either may have become known first. */
export async function refundIfReturned(paid: Paid, context: Context): Promise<string | undefined> {
  return returnedNow(paid, context) === 'all' ? await refundAll(paid, context) : undefined;
}

/** A chargeback must not become a refund too, which would stay if you won the dispute after all. */
function returnedNow({ invoice }: Paid, { links }: Context): Returned | undefined {
  return returnedOf(invoice, links, noted(links, 'chargeback', invoice) === undefined ? 'count' : 'ignore');
}

/** Handles `charge.dispute.closed`. A dispute that you have lost is a refund, until the bank changes its mind. */
export async function onDispute(dispute: Dispute, context: Context): Promise<string> {
  const { links, office } = context;
  const outcomes = [...new Set([...(noted(links, 'outcomes', dispute.id) ?? []), dispute.status])];
  note(links, 'outcomes', dispute.id, outcomes);
  if (!outcomes.includes('lost')) return 'The dispute takes nothing back.';
  const { payment_intent: paymentIntent, charge } = dispute;
  const payment = { paymentIntent, invoice: links.get(idOf(paymentIntent ?? charge)) };
  const report = outcomes.includes('won')
    ? { suffix: 'chargeback-won', news: 'was charged back, but you have won the dispute after all' }
    : { suffix: 'chargeback', news: 'was charged back' };
  const paid = await findOrReport({ source: dispute, ...payment, ...report }, context);
  if ('outcome' in paid) return paid.outcome;

  const { invoice, customer } = paid;
  const isWon = outcomes.includes('won');
  notePayment(links, invoice, idOf(paymentIntent ?? charge), { disputed: isWon ? 0 : (dispute.amount ?? null) });
  // A repeated event gets the same answer. An earlier version of this webhook took every lost dispute for a whole one.
  const isWhole =
    noted(links, 'whole', dispute.id) ?? (isWon || (returnedOf(invoice, links, 'count') ?? 'all') === 'all');
  note(links, 'whole', dispute.id, isWhole);
  if (!isWhole) return 'A partial chargeback takes nothing back.';

  note(links, 'chargeback', invoice, true);
  const reference = `${invoice}-chargeback`;
  const { state } = await post({ type: 'refund', customer, reference, of: invoice }, office);
  if (!isWon) return `The chargeback of ${invoice} is ${state}.`;
  const reversal = await post({ type: 'refund', customer, reference: `${reference}-won`, of: reference }, office);
  return `The reversal of the chargeback of ${invoice} is ${reversal.state}.`;
}

/** Handles `customer.subscription.deleted`. */
export async function onCancellation(
  { id, customer, ended_at: endedAt }: Subscription,
  context: Context,
): Promise<string> {
  if (endedAt !== null) {
    note(context.links, 'ended', id, endedAt);
    const deletion = { customer: id, reference: `${id}-deletion`, buyer: idOf(customer), at: instantOf(endedAt) };
    await post({ type: 'deletion', ...deletion }, context.office);
  }
  return (await endIfRefunded(id, context)) ?? 'The subscription keeps its paid days.';
}

async function refundAll({ invoice, customer }: Paid, { office }: Context): Promise<string> {
  const { state } = await post({ type: 'refund', customer, reference: `${invoice}-refund`, of: invoice }, office);
  return `The refund of ${invoice} is ${state}.`;
}

async function refundPart({ invoice, customer }: Paid, refundedAt: number, context: Context): Promise<string> {
  const refunds = noted(context.links, 'refunds', customer) ?? {};
  note(context.links, 'refunds', customer, { ...refunds, [invoice]: Math.max(refunds[invoice] ?? 0, refundedAt) });
  return (await endIfRefunded(customer, context)) ?? 'A partial refund takes nothing back.';
}

/** Ends a cancelled subscription on its last day, if time after that was refunded. Either event may come first. */
async function endIfRefunded(customer: string, { links, office }: Context): Promise<string | undefined> {
  const endedAt = noted(links, 'ended', customer);
  if (endedAt === undefined) return undefined;
  const isRefunded = Object.entries(noted(links, 'refunds', customer) ?? {}).some(([invoice, refundedAt]) => {
    const isGoodwill = refundedAt < endedAt - refundLeadSecondsMax;
    // An earlier version of this webhook has noted no terms. The periods of its invoices end with the next renewal.
    const paidUntil = noted(links, 'terms', invoice)?.end ?? noted(links, 'renewed', customer) ?? Infinity;
    return !isGoodwill && paidUntil > endedAt;
  });
  if (!isRefunded) return undefined;
  const end = { customer, reference: `${customer}-end`, at: justAfter(endedAt), until: dateOf(endedAt) };
  const { state } = await post({ type: 'end', ...end }, office);
  return `The end of ${customer} is ${state}.`;
}
