import type Stripe from 'stripe';
import { expect, it } from 'vitest';
import { invoice, line, send } from './samples.ts';
import { serveShop } from './testing/served-shop.ts';

type Event = readonly [Stripe.Event.Type, object];

const now = Math.floor(Date.now() / 1000);
const year = line('price_studio_floating', 1, { start: now, end: now + 365 * 86_400 });

/** An invoice of 1 000. The buyer's balance has settled what is neither due nor credited. */
const paid = (due: number, credited = 0): Event => [
  'invoice.paid',
  { ...invoice('in_1', 'subscription_create', year), amount_due: due, pre_payment_credit_notes_amount: credited },
];
const payment = (id: number, amount: number): Event => [
  'invoice_payment.paid',
  { invoice: 'in_1', amount_paid: amount, payment: { payment_intent: `pi_${id}` } },
];
const refund = (id: number, amount: number, refunded = amount): Event => [
  'charge.refunded',
  {
    id: `ch_${id}`,
    created: now,
    payment_intent: `pi_${id}`,
    amount,
    amount_refunded: refunded,
    refunded: refunded === amount,
  },
];
const creditNote = (total: number, fields: object = {}): Event => [
  'credit_note.created',
  { id: `cn_${total}`, created: now, invoice: 'in_1', type: 'post_payment', total, refunds: [], ...fields },
];
const dispute = (id: number, amount: number, status = 'lost'): Event => [
  'charge.dispute.closed',
  { id: `du_${id}`, created: now, charge: `ch_${id}`, payment_intent: `pi_${id}`, amount, status },
];
const cancellation: Event = ['customer.subscription.deleted', { id: 'sub_1', customer: 'cus_1', ended_at: now }];

const once = [paid(1000), payment(1, 1000)];
const twice = [...once, payment(2, 1000)];
const fromBalance = [paid(100), payment(1, 100)];
const inHalves = [paid(1000), payment(1, 500), payment(2, 500)];
const lowered = [creditNote(200, { type: 'pre_payment' }), paid(800, 200), payment(1, 800)];
const mixed = creditNote(900, { type: 'mixed', post_payment_amount: 300 });

it.each<[string, Event[], string[]]>([
  ['the charge beside a credit balance is refunded', [...fromBalance, refund(1, 100)], []],
  ['the balance is credited too', [...fromBalance, refund(1, 100), creditNote(900)], ['in_1-refund']],
  ['a second payment is refunded', [...twice, refund(2, 1000)], []],
  ['a second payment is refunded before a cancellation', [...twice, refund(2, 1000), cancellation], []],
  ['both payments are refunded', [...twice, refund(2, 1000), refund(1, 1000)], ['in_1-refund']],
  ['one of two halves is refunded', [...inHalves, refund(1, 500)], []],
  [
    'both halves are refunded, out of order',
    [...inHalves, refund(1, 500), refund(1, 500, 100), refund(2, 500)],
    ['in_1-refund'],
  ],
  ['half of a payment for two invoices is refunded', [...once, refund(1, 2000, 1000)], []],
  [
    'a credit note has its own refund',
    [...once, refund(1, 1000, 500), creditNote(500, { refunds: [{ amount_refunded: 500 }] })],
    [],
  ],
  ['one part is refunded and the rest credited', [...once, creditNote(600), refund(1, 1000, 400)], ['in_1-refund']],
  ['an open invoice is lowered', [...lowered, creditNote(799)], []],
  ['the rest of a lowered invoice is credited', [...lowered, creditNote(800)], ['in_1-refund']],
  ['the rest of a lowered invoice is refunded', [...lowered, refund(1, 800)], ['in_1-refund']],
  ['all of an open invoice is credited', [paid(0, 1000)], ['in_1-refund']],
  ['a credit note settles an invoice, and returns a part', [paid(400, 600), payment(1, 400), mixed], []],
  ['a second payment is charged back', [...twice, dispute(2, 1000)], []],
  ['both payments are charged back', [...twice, dispute(2, 1000), dispute(1, 1000)], ['in_1-chargeback']],
  ['one payment is charged back and one refunded', [...twice, dispute(2, 1000), refund(1, 1000)], ['in_1-refund']],
  [
    'a chargeback is reversed before a refund',
    [...twice, dispute(2, 1000), dispute(2, 1000, 'won'), refund(1, 1000)],
    [],
  ],
  ['a credit note follows a chargeback', [...once, dispute(1, 1000), creditNote(100)], ['in_1-chargeback']],
])('compares the amounts with the invoice if %s', async (_, events, references) => {
  await using served = await serveShop();
  // Stripe may repeat any event.
  for (const [type, object] of [...events, ...events]) expect((await send(type, object, served.shop)).status).toBe(200);
  expect((await served.clerk.waiting()).map(({ order }) => order.reference)).toEqual(references);
});
