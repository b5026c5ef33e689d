import { afterEach, expect, it, vi } from 'vitest';
import type { Invoice, Line } from './invoice-order.ts';
import type { Charge, CreditNote, Dispute, Subscription } from './refunds.ts';
import { invoice, line, send } from './samples.ts';
import { grantedBy } from './testing/granted.ts';
import { dayOf } from './testing/paid-days.ts';
import { serveShop } from './testing/served-shop.ts';

const secondsOf = (time: string): number => Date.parse(time) / 1000;
const between = (start: string, end: string) => ({ start: secondsOf(start), end: secondsOf(end) });
const credit = (paid: Line): Line => ({ ...paid, amount: -paid.amount });
const bought = '2031-01-15T10:00Z';
const yearEnd = '2032-01-15T10:00Z';
const year = between(bought, yearEnd);
const floating = 'price_studio_floating';

afterEach(() => void vi.useRealTimers());

async function openShop(options: { mayReduce?: boolean } = {}) {
  vi.setSystemTime(bought);
  const served = await serveShop(options);
  const { shop, clerk, office } = served;
  const now = (): number => Date.now() / 1000;
  return Object.assign(served, {
    async pay(id: string, reason: Invoice['billing_reason'], ...lines: Line[]) {
      await send('invoice_payment.paid', { invoice: id, payment: { payment_intent: `pi_${id}` } }, shop);
      return send('invoice.paid', invoice(id, reason, ...lines), shop);
    },
    refundPart(id: string) {
      const charge = { id: `ch_${id}`, payment_intent: `pi_${id}`, refunded: false, created: year.start };
      return send('charge.refunded', charge satisfies Charge, shop);
    },
    creditPart(id: string, total = 100) {
      const creditNote = { id: `cn_${total}`, created: now(), invoice: id, total, type: 'post_payment' } as const;
      return send('credit_note.created', creditNote satisfies CreditNote, shop);
    },
    closeDispute(id: string, status: Dispute['status']) {
      const dispute = { id: `du_${id}`, created: now(), charge: `ch_${id}`, payment_intent: `pi_${id}`, status };
      return send('charge.dispute.closed', dispute satisfies Dispute, shop);
    },
    cancel: () => send('customer.subscription.deleted', { id: 'sub_1', ended_at: now() } satisfies Subscription, shop),
    waiting: async () => (await clerk.waiting()).map(({ order }) => order.reference).sort(),
    async acceptAll(): Promise<void> {
      for (const { order } of await clerk.waiting()) await clerk.accept(order.customer, order.reference);
    },
    async on(...dates: string[]) {
      const grantedOn = await grantedBy(office);
      return dates.map((date) => grantedOn(dayOf(secondsOf(date))));
    },
    async seats(...dates: string[]): Promise<number[]> {
      return (await this.on(...dates)).map(({ studio }) => studio);
    },
  });
}

it('takes a chargeback for the refund of its invoice alone, until the dispute is won after all', async () => {
  await using shop = await openShop();
  await shop.pay('in_1', 'subscription_create', line(floating, 5, year));
  vi.setSystemTime('2031-03-01T12:00Z');
  const rest = between('2031-03-01T12:00Z', yearEnd);
  await shop.pay('in_2', 'subscription_update', credit(line(floating, 5, rest)), line(floating, 8, rest));
  await shop.closeDispute('in_1', 'won');
  await shop.closeDispute('in_2', 'lost');
  expect(await shop.clerk.waiting()).toMatchObject([{ order: { type: 'refund', of: 'in_2' } }]);
  await shop.acceptAll();
  expect(await shop.seats('2031-06-01')).toEqual([5]);
  await shop.closeDispute('in_2', 'won');
  expect([await shop.seats('2031-06-01'), await shop.waiting()]).toEqual([[8], []]);
});

it.each([
  ['refundPart', 'cancel'],
  ['cancel', 'refundPart'],
  ['creditPart', 'cancel'],
  ['cancel', 'creditPart'],
] as const)('ends the seats on the day of a cancellation, after %s and %s', async (first, second) => {
  await using shop = await openShop();
  await shop.pay('in_1', 'subscription_create', line(floating, 5, year));
  vi.setSystemTime('2031-04-20T12:00Z');
  await shop[first]('in_1');
  expect(await shop.waiting()).toEqual([]);
  expect((await shop[second]('in_1')).text).toBe('The end of sub_1 is waiting.');
  expect(await shop.seats('2031-04-21')).toEqual([5]);
  await shop.acceptAll();
  expect(await shop.seats('2031-04-20', '2031-04-21')).toEqual([5, 0]);
});

it('keeps the paid days of a cancellation after goodwill, or with the refund of a past period', async () => {
  await using shop = await openShop({ mayReduce: true });
  await shop.pay('in_0', 'subscription_create', line(floating, 5, between('2030-01-15T10:00Z', bought)));
  await shop.pay('in_1', 'subscription_cycle', line(floating, 5, year));
  await shop.refundPart('in_1');
  vi.setSystemTime('2031-01-19T10:00Z');
  await shop.cancel();
  await shop.refundPart('in_0');
  expect(await shop.seats('2032-01-15')).toEqual([5]);
});

it('takes credit notes that add up to an invoice for its refund', async () => {
  await using shop = await openShop();
  await shop.pay('in_1', 'subscription_create', line(floating, 5, year));
  for (const total of [3000, 3000]) await shop.creditPart('in_1', total);
  expect(await shop.waiting()).toEqual([]);
  await shop.creditPart('in_1', 2000);
  expect(await shop.waiting()).toEqual(['in_1-refund']);
});

it("does not bring a credited year's seats back after the last month", async () => {
  await using shop = await openShop();
  await shop.pay('in_1', 'subscription_create', line(floating, 20, year));
  const changed = '2031-03-01T12:00Z';
  vi.setSystemTime(changed);
  const lines = [
    credit(line(floating, 20, between(changed, yearEnd))),
    line(floating, 2, between(changed, '2031-04-01T12:00Z')),
  ];
  await shop.pay('in_2', 'subscription_update', ...lines);
  expect(await shop.waiting()).toEqual(['in_2', 'in_2-credit']);
  await shop.acceptAll();
  expect(await shop.seats('2031-03-01', '2031-04-01', '2031-04-02')).toEqual([2, 2, 0]);
});

it('gives a second desktop at once, half an hour after the first', async () => {
  await using shop = await openShop();
  const desktop = 'price_studio_desktop';
  await shop.pay('in_1', 'subscription_create', line(desktop, 1, year));
  vi.setSystemTime('2031-01-15T10:30Z');
  const rest = between('2031-01-15T10:30Z', yearEnd);
  await shop.pay('in_2', 'subscription_update', credit(line(desktop, 1, rest)), line(desktop, 2, rest));
  expect([(await shop.sales.sale('sub_1')).places, await shop.waiting()]).toEqual([2, []]);
});

it.each([
  ['from then on', '2031-01-15T10:05Z'],
  ['from the start', bought],
])('corrects 60 seats to 6 five minutes later, with a credit %s', async (_, start) => {
  await using shop = await openShop({ mayReduce: true });
  await shop.pay('in_1', 'subscription_create', line(floating, 60, year));
  vi.setSystemTime('2031-01-15T10:05Z');
  const rest = between(start, yearEnd);
  await shop.pay('in_2', 'subscription_update', credit(line(floating, 60, rest)), line(floating, 6, rest));
  expect(await shop.seats('2031-01-15', '2032-01-15')).toEqual([6, 6]);
});

it('adds a second item, and lets a clerk reduce it without touching the first', async () => {
  await using shop = await openShop();
  await shop.pay('in_1', 'subscription_create', line('price_compare_floating', 10, year));
  const second = (quantity: number, start: string) => line(floating, quantity, between(start, yearEnd), 'si_2');
  vi.setSystemTime('2031-02-01');
  await shop.pay('in_2', 'subscription_update', second(3, '2031-02-01'));
  expect([await shop.on('2031-02-01'), await shop.waiting()]).toMatchObject([[{ compare: 10, studio: 3 }], []]);
  vi.setSystemTime('2031-03-01');
  await shop.pay('in_3', 'subscription_update', credit(second(3, '2031-03-01')), second(1, '2031-03-01'));
  await shop.acceptAll();
  expect(await shop.on('2031-03-01')).toMatchObject([{ compare: 10, studio: 1 }]);
});

it.each([
  ['price_studio_desktop', 'has compare on 10 and studio on 1 desktops'],
  [floating, 'has desktops and floating seats'],
])('refuses ten small desktops beside one %s, together or later, and says why', async (price, why) => {
  await using shop = await openShop({ mayReduce: true });
  const small = line('price_compare_desktop', 10, year);
  const together = await shop.pay('in_0', 'subscription_create', small, line(price, 1, year, 'si_2'));
  expect(together).toEqual({ status: 503, text: expect.stringContaining(why) });
  expect(await shop.office.customers()).toEqual([]);

  await shop.pay('in_1', 'subscription_create', small);
  vi.setSystemTime('2031-02-01');
  const later = await shop.pay('in_2', 'subscription_update', line(price, 1, between('2031-02-01', yearEnd), 'si_2'));
  expect(later).toEqual({ status: 503, text: expect.stringContaining('does not fit the other items') });
  await expect(shop.acceptAll()).rejects.toMatchObject({ code: 'ORDER_INVALID' });
  expect(await shop.on('2031-02-01')).toEqual([{ compare: 1, studio: 0, desktops: 10 }]);
});

it('takes the repeats of invoices that 0.6.0 has recorded or left waiting for the same orders', async () => {
  await using shop = await openShop();
  const old = { type: 'subscription', customer: 'sub_1', until: '2032-01-15', licensee: 'Example Ltd' } as const;
  await shop.clerk.post({ ...old, reference: 'in_1', products: { studio: 60 }, from: '2031-01-15' });
  // 0.6.0 began a change on the day of a purchase with the next day.
  await shop.clerk.post({ ...old, reference: 'in_2', products: { studio: 6 }, from: '2031-01-16' });
  const stateNow = async () => [await shop.office.customer('sub_1'), await shop.clerk.waiting()];
  const before = await stateNow();
  vi.setSystemTime('2031-01-15T10:05Z');
  const rest = between('2031-01-15T10:05Z', yearEnd);
  const answers = [
    await shop.pay('in_1', 'subscription_create', line(floating, 60, year)),
    await shop.pay('in_2', 'subscription_update', credit(line(floating, 60, rest)), line(floating, 6, rest)),
  ];
  expect(answers.map(({ text }) => text)).toEqual(['in_1 is recorded.', 'in_2 is waiting.']);
  expect(await stateNow()).toEqual(before);
});
