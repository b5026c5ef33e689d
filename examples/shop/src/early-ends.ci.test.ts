import { afterEach, expect, it, vi } from 'vitest';
import type { Invoice, Line } from './invoice-order.ts';
import type { SubscriptionOrder } from './orders.ts';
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
    /** Posts a period as the webhook of 0.6.0 did. */
    postUndated(
      reference: string,
      terms: Pick<SubscriptionOrder, 'products' | 'from' | 'until'> & { machines?: number },
    ) {
      return clerk.post({ type: 'subscription', customer: 'sub_1', reference, licensee: 'Example Ltd', ...terms });
    },
    cancel: () =>
      send(
        'customer.subscription.deleted',
        { id: 'sub_1', customer: 'cus_1', ended_at: now() } satisfies Subscription,
        shop,
      ),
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

it("keeps a cancelled subscriber's paid year if an invoice of 0.6.0 for the year before is refunded", async () => {
  await using shop = await openShop({ mayReduce: true });
  await shop.postUndated('in_1', { products: { studio: 5 }, from: '2031-01-15', until: '2032-01-15' });
  shop.shop.links.set('in_1', 'sub_1');
  vi.setSystemTime(yearEnd);
  await shop.pay('in_2', 'subscription_cycle', line(floating, 5, between(yearEnd, '2033-01-15T10:00Z')));
  vi.setSystemTime('2032-02-01');
  await shop.cancel();
  await shop.creditPart('in_1');
  expect(await shop.seats('2032-06-01')).toEqual([5]);
});

it('refunds an invoice of 0.6.0 whose credit note has overtaken its repeat', async () => {
  await using shop = await openShop({ mayReduce: true });
  await shop.postUndated('in_1', { products: { studio: 5 }, from: '2031-01-15', until: '2032-01-15' });
  shop.shop.links.set('in_1', 'sub_1');
  const charged = line(floating, 5, year);
  await shop.creditPart('in_1', charged.amount);
  await shop.pay('in_1', 'subscription_create', charged);
  expect(await shop.seats('2031-06-01')).toEqual([0]);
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

it('takes the repeat of an invoice for the same order, although 0.6.0 has read only some of its items', async () => {
  await using shop = await openShop();
  const desktop = 'price_studio_desktop';
  await shop.postUndated('in_1', { products: { studio: 1 }, machines: 3, from: '2031-01-15', until: '2032-01-15' });
  const repeat = await shop.pay('in_1', 'subscription_create', line(desktop, 3, year), line(desktop, 2, year, 'si_2'));
  expect([repeat.text, shop.mails.length]).toEqual(['in_1 is recorded.', 1]);
  expect(await shop.on('2031-01-15')).toMatchObject([{ desktops: 3 }]);
});

it.each([
  ['price_compare_floating', 10, { compare: 11, studio: 3 }],
  [floating, 3, { compare: 10, studio: 4 }],
])('adds one seat of %s, after 0.6.0 has taken a second item for a reduction', async (price, seats, expected) => {
  await using shop = await openShop();
  await shop.postUndated('in_1', { products: { compare: 10 }, from: '2031-01-15', until: '2032-01-15' });
  await shop.postUndated('in_2', { products: { studio: 3 }, from: '2031-02-01', until: '2032-01-15' });
  await shop.clerk.dismiss('sub_1', 'in_2');
  vi.setSystemTime('2031-03-01');
  const rest = between('2031-03-01', yearEnd);
  await shop.pay('in_3', 'subscription_update', credit(line(price, seats, rest)), line(price, seats + 1, rest));
  expect([await shop.on('2031-03-01'), await shop.waiting()]).toMatchObject([[expected], []]);
});

it.each([
  ['floating', true, { compare: 2, studio: 0 }],
  ['desktop', true, { compare: 1, studio: 0, desktops: 2 }],
  ['desktop', false, { compare: 1, studio: 0, desktops: 2 }],
])('renews a small %s month that has replaced a large year under 0.6.0 (%s)', async (counts, mayReduce, expected) => {
  await using shop = await openShop({ mayReduce });
  const goods = (product: string, quantity: number) =>
    counts === 'desktop' ? { products: { [product]: 1 }, machines: quantity } : { products: { [product]: quantity } };
  await shop.postUndated('in_1', { ...goods('studio', 20), from: '2031-01-15', until: '2032-01-15' });
  await shop.postUndated('in_2', { ...goods('compare', 2), from: '2031-03-01', until: '2031-04-01' });
  await shop.acceptAll();
  for (const month of [4, 5]) {
    const period = between(`2031-0${month}-01T12:00Z`, `2031-0${month + 1}-01T12:00Z`);
    vi.setSystemTime(period.start * 1000);
    const { text } = await shop.pay(`in_${month}`, 'subscription_cycle', line(`price_compare_${counts}`, 2, period));
    expect(text).toBe(`in_${month} is ${mayReduce ? 'recorded' : 'waiting'}.`);
    await shop.acceptAll();
    expect(await shop.on(`2031-0${month}-15`)).toMatchObject([expected]);
  }
});

it('does not bring the plan before an upgrade back with an end, if the prorations name no item', async () => {
  await using shop = await openShop();
  const proration = (price: string, start: string): Line => ({
    ...line(price, 5, between(start, yearEnd)),
    parent: {
      type: 'invoice_item_details',
      invoice_item_details: { invoice_item: 'ii_1', proration: true, proration_details: null, subscription: 'sub_1' },
      subscription_item_details: null,
    },
  });
  const small = 'price_compare_floating';
  await shop.pay('in_1', 'subscription_create', line(small, 5, year));
  vi.setSystemTime('2031-02-01');
  await shop.pay(
    'in_2',
    'subscription_update',
    credit(proration(small, '2031-02-01')),
    proration(floating, '2031-02-01'),
  );
  vi.setSystemTime('2031-03-01');
  await shop.pay('in_3', 'subscription_update', credit(proration(floating, '2031-03-01')));
  await shop.acceptAll();
  expect(await shop.on('2031-03-01', '2031-03-02')).toMatchObject([{ studio: 5 }, { compare: 0, studio: 0 }]);
  expect(await shop.waiting()).toEqual([]);
});
