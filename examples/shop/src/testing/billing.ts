import type Stripe from 'stripe';
import type { Invoice, Line } from '../invoice-order.ts';
import type { Charge, CreditNote, Dispute, Subscription } from '../refunds.ts';
import { invoice, line, parentFor } from '../samples.ts';
import { type Account, type Bill, daySeconds, type Subscribed } from './paid-days.ts';

/** One of Stripe's events. */
export interface StripeEvent {
  readonly type: Stripe.Event.Type;
  readonly created: number;
  readonly object: object;
  readonly subscription: string;
}

/** A subscription of the buyer `cus_1`, and the firm that its invoices name. */
export interface Names {
  readonly subscription: string;
  readonly licensee: string;
  readonly email: string;
}

interface Terms {
  readonly names: Names;
  readonly start: number;
  readonly months: 1 | 12;
  readonly items: readonly Subscribed[];
  readonly counts: 'desktop' | 'floating';
  /** Says after how many seconds the subscriber pays an invoice. `Infinity` is never. */
  readonly delayOfPayment: () => number;
}

const centsPerDay = { compare: 100, studio: 300 };

function monthsAfter(seconds: number, months: number): number {
  const date = new Date(seconds * 1000);
  const day = date.getUTCDate();
  date.setUTCMonth(date.getUTCMonth() + months);
  // A month that is too short ends on its last day.
  if (date.getUTCDate() !== day) date.setUTCDate(0);
  return date.getTime() / 1000;
}

/** Bills a subscription as Stripe does with `always_invoice`, and collects the events. */
export class Billing implements Account {
  readonly bills: Bill[] = [];
  /** The events that the caller has not taken yet. */
  readonly events: StripeEvent[] = [];
  refundedFrom: number | undefined;
  now: number;
  items: readonly Subscribed[];
  months: 1 | 12;
  periodEnd: number;
  isEnded = false;
  cancelsAtPeriodEnd = false;
  /** Whether every payment fails from now on. */
  isCardDeclined = false;
  readonly #terms: Terms;
  #anchor: number;
  #periods = 1;
  readonly #unpaid: { readonly at: number; readonly bill: Bill; readonly object: Invoice }[] = [];
  readonly #paidAt = new Map<Bill, number>();

  constructor(terms: Terms) {
    this.#terms = terms;
    this.now = terms.start;
    this.#anchor = terms.start;
    this.items = terms.items;
    this.months = terms.months;
    this.periodEnd = monthsAfter(terms.start, terms.months);
    this.#bill('subscription_create', this.items);
  }

  /** When the next renewal or late payment happens. */
  get nextAt(): number {
    return Math.min(this.isEnded ? Infinity : this.periodEnd, ...this.#unpaid.map(({ at }) => at));
  }

  /** Moves the clock to {@link nextAt}, and lets that happen. */
  next(): void {
    this.now = this.nextAt;
    const due = this.#unpaid.find(({ at }) => at === this.now);
    if (due !== undefined) {
      this.#unpaid.splice(this.#unpaid.indexOf(due), 1);
      this.#pay(due.bill, due.object);
    } else if (this.cancelsAtPeriodEnd) this.cancel();
    else {
      this.#periods++;
      this.periodEnd = monthsAfter(this.#anchor, this.#periods * this.months);
      this.#bill('subscription_cycle', this.items);
    }
  }

  /** Replaces the items. The invoice has only those that differ. */
  change(items: readonly Subscribed[]): void {
    const credited = this.items.filter((item) => !items.includes(item));
    const charged = items.filter((item) => !this.items.includes(item));
    this.items = items;
    this.#bill('subscription_update', charged, { credited, creditedUntil: this.periodEnd });
  }

  /** Changes between months and years, which begins a new period. */
  changeInterval(items: readonly Subscribed[]): void {
    const credit = { credited: this.items, creditedUntil: this.periodEnd };
    this.items = items;
    this.months = this.months === 1 ? 12 : 1;
    this.#anchor = this.now;
    this.#periods = 1;
    this.periodEnd = monthsAfter(this.now, this.months);
    this.#bill('subscription_update', items, credit);
  }

  cancel(): void {
    this.isEnded = true;
    this.#emit('customer.subscription.deleted', {
      id: this.#terms.names.subscription,
      customer: 'cus_1',
      ended_at: this.now,
    } satisfies Subscription);
  }

  refund(bill: Bill, { isWhole }: { readonly isWhole: boolean }): void {
    const charge = { id: `ch_${bill.id}`, payment_intent: `pi_${bill.id}`, refunded: isWhole };
    this.#emit('charge.refunded', { ...charge, created: this.#paidAt.get(bill) ?? this.now } satisfies Charge);
  }

  creditNote({ id }: Bill, total: number): void {
    const creditNote = { id: `cn_${id}_${this.now}`, created: this.now, invoice: id, total };
    this.#emit('credit_note.created', { ...creditNote, type: 'post_payment' } satisfies CreditNote);
  }

  closeDispute({ id }: Bill, status: 'lost' | 'won'): void {
    const dispute = { id: `du_${id}`, created: this.now, charge: `ch_${id}`, payment_intent: `pi_${id}`, status };
    this.#emit('charge.dispute.closed', dispute satisfies Dispute);
  }

  #bill(
    reason: Invoice['billing_reason'],
    charged: readonly Subscribed[],
    { credited, creditedUntil }: { credited: readonly Subscribed[]; creditedUntil: number } = {
      credited: [],
      creditedUntil: this.now,
    },
  ): void {
    const lines = [
      ...credited.map((item) => this.#lineOf(item, creditedUntil, -1)),
      ...charged.map((item) => this.#lineOf(item, this.periodEnd, 1)),
    ];
    const { subscription, licensee, email } = this.#terms.names;
    const object: Invoice = {
      ...invoice(`in_${subscription}_${this.bills.length + 1}`, reason, ...lines),
      created: this.now,
      customer_name: licensee,
      customer_email: email,
      parent: parentFor(subscription),
    };
    const { id, total } = object;
    const period = { start: this.now, end: this.periodEnd, isRenewal: reason === 'subscription_cycle' };
    const bill = { id, total, charged, credited, creditedUntil, ...period, isPaid: false, isReturned: false };
    this.bills.push(bill);
    if (this.isCardDeclined) return;
    // A subscription begins with its first payment.
    const delay = total <= 0 || reason === 'subscription_create' ? 0 : this.#terms.delayOfPayment();
    if (delay === 0) this.#pay(bill, object);
    else if (delay !== Infinity) this.#unpaid.push({ at: this.now + delay, bill, object });
  }

  #lineOf({ id, product, quantity }: Subscribed, end: number, sign: 1 | -1): Line {
    const amount = sign * Math.ceil((centsPerDay[product] * quantity * (end - this.now)) / daySeconds);
    return { ...line(`price_${product}_${this.#terms.counts}`, quantity, { start: this.now, end }, id), amount };
  }

  #pay(bill: Bill, object: Invoice): void {
    bill.isPaid = true;
    this.#paidAt.set(bill, this.now);
    this.#emit('invoice.paid', object);
    const payment = { type: 'payment_intent', payment_intent: `pi_${bill.id}` } satisfies Stripe.InvoicePayment.Payment;
    if (bill.total > 0) this.#emit('invoice_payment.paid', { invoice: bill.id, payment });
  }

  #emit(type: Stripe.Event.Type, object: object): void {
    this.events.push({ type, created: this.now, object, subscription: this.#terms.names.subscription });
  }
}
