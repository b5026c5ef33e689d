import { type Links, note, noted, type Payment } from './notes.ts';

// Adds up the money that has gone back for an invoice. One charge need not be all of an invoice: a credit balance or
// other payments may have settled a part, and an invoice can be paid twice.

/** Notes what an event says about a payment of an invoice. Events come in any sequence, but refunds only grow. */
export function notePayment(links: Links, invoice: string, id: string, news: Payment): void {
  const payments = noted(links, 'payments', invoice) ?? {};
  const known = payments[id] ?? {};
  const kept = Math.min(known.kept ?? Infinity, news.kept ?? Infinity);
  const payment = { ...known, ...news, kept: Number.isFinite(kept) ? kept : undefined };
  note(links, 'payments', invoice, { ...payments, [id]: payment });
}

/** How much of an invoice has gone back. `overpayment` means that the invoice is still paid in full. */
export type Returned = 'all' | 'part' | 'overpayment';

/**
 * Compares an invoice's credit notes, refunds and lost disputes with its total. Undefined if an early version of this
 * webhook has not noted the total.
 */
export function returnedOf(invoice: string, links: Links, disputes: 'count' | 'ignore'): Returned | undefined {
  const terms = noted(links, 'terms', invoice);
  if (terms === undefined) return undefined;
  const { total, due = total, creditedWhileOpen = 0 } = terms;
  const payments = Object.values(noted(links, 'payments', invoice) ?? {}).map((payment) => {
    const { charged, paid = charged ?? due, kept = Math.max(charged ?? 0, paid), disputed = 0 } = payment;
    // A charge may have paid several invoices. What is left of it counts for this one first.
    const left = kept - (disputes === 'count' ? (disputed ?? kept) : 0);
    return { paid, returned: paid - Math.min(paid, Math.max(0, left)) };
  });
  const overpaid = Math.max(0, sum(payments.map(({ paid }) => paid)) - due);
  const credits = Object.entries(noted(links, 'credits', invoice) ?? {});
  const credited = sum(credits.map(([, amount]) => amount));
  // The refund of a credit note also has an event of its own, and must not count twice.
  const refundedByCredits = sum(credits.map(([id, amount]) => noted(links, 'refunded', id) ?? amount));
  const refunded = Math.max(0, sum(payments.map(({ returned }) => returned)) - overpaid - refundedByCredits);

  const returned = creditedWhileOpen + credited + refunded;
  if (returned > 0 && returned >= total) return 'all';
  return overpaid > 0 && credited + refunded === 0 ? 'overpayment' : 'part';
}

function sum(amounts: readonly number[]): number {
  return amounts.reduce((total, amount) => total + amount, 0);
}
