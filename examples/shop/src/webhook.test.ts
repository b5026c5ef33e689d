import Stripe from 'stripe';
import { expect, it } from 'vitest';
import { type Line, orderOf } from './invoice-order.ts';
import { invoice, line, send } from './samples.ts';
import { serveShop } from './testing/served-shop.ts';
import { answer } from './webhook.ts';

const now = Math.floor(Date.now() / 1000);
const days = (first: number, last: number) => ({ start: now + first * 86_400, end: now + last * 86_400 });
const between = (start: string, end: string) => ({ start: Date.parse(start) / 1000, end: Date.parse(end) / 1000 });
const credit = (paid: Line): Line => ({ ...paid, amount: -paid.amount });
const purchase = invoice('in_1', 'subscription_create', line('price_compare_desktop', 1, days(-10, 20)));

it.each([
  ['15:30', '2040-02-15', '2040-02-16'],
  ['00:00', '2040-02-14', '2040-02-15'],
])('gives periods that renew at %s neither a common day nor a gap', (time, until, from) => {
  const at = (month: number) => `2040-0${month}-15T${time}Z`;
  const month = (first: number) => line('price_studio_floating', 5, between(at(first), at(first + 1)));
  expect(orderOf(invoice('in_1', 'subscription_create', month(1)))).toMatchObject({ from: '2040-01-15', until });
  expect(orderOf(invoice('in_2', 'subscription_cycle', month(2)))).toMatchObject({ from, products: { studio: 5 } });
});

it.each([
  ['2040-03-01T16:00Z', '2040-03-01T15:00:00.000Z'],
  ['2040-02-20T09:00Z', '2040-02-20T09:00:00.000Z'],
])('bills the period of an invoice that was created at %s from %s', (created, at) => {
  const upgrade = line('price_studio_floating', 8, between('2040-03-01T15:00Z', '2040-04-01T10:00Z'));
  const order = orderOf({ ...invoice('in_3', 'subscription_update', upgrade), created: Date.parse(created) / 1000 });
  expect(order).toMatchObject({ from: '2040-03-01', at });
});

it('orders hosted seats for their price, and refuses them beside other seats', () => {
  const hosted = line('price_studio_hosted', 5, days(0, 30));
  const own = line('price_compare_floating', 2, days(0, 30), 'si_2');
  expect(orderOf(invoice('in_1', 'subscription_create', hosted))).toMatchObject({
    products: { studio: 5 },
    hosted: true,
  });
  expect(() => orderOf(invoice('in_1', 'subscription_create', hosted, own))).toThrow('hosted and other seats');
});

it('takes the last change of each item from an invoice that collects several', () => {
  const studio = (seats: number, first: number) => line('price_studio_floating', seats, days(first, 20));
  const second = line('price_compare_floating', 2, days(-5, 20), 'si_2');
  const lines = [credit(studio(5, -5)), studio(8, -5), second, credit(studio(8, -1)), studio(9, -1)];
  expect(orderOf(invoice('in_2', 'subscription_update', ...lines))?.products).toEqual({ studio: 9, compare: 2 });
});

it("leaves out of a renewal the last period's prorations, and one-time fees", () => {
  const [old, upgraded] = [5, 8].map((seats) => line('price_studio_floating', seats, days(-9, 0))) as [Line, Line];
  const fee = { ...line('price_training', 1, days(1, 1)), parent: null };
  const lines = [credit(old), upgraded, line('price_studio_floating', 8, days(0, 30)), fee];
  expect(orderOf(invoice('in_2', 'subscription_cycle', ...lines))?.products).toEqual({ studio: 8 });
});

it('sells, upgrades in mid-period, and delivers one key', { tags: 'slow' }, async () => {
  await using served = await serveShop();
  const { office, shop, mails, sales } = served;
  expect(await send('invoice.paid', { ...purchase, customer_name: 'Example\nLtd ' }, shop)).toMatchObject({
    text: 'in_1 is recorded.',
  });
  const lines = [credit(line('price_compare_desktop', 1, days(0, 20))), line('price_studio_desktop', 3, days(0, 20))];
  const upgrade = { ...invoice('in_2', 'subscription_update', ...lines), customer_name: null };
  for (const _ of [1, 2]) expect((await send('invoice.paid', upgrade, shop)).text).toBe('in_2 is recorded.');
  expect(await sales.sale('sub_1')).toMatchObject({ products: 'studio=1', places: 3 });
  expect((await office.customer('sub_1')).licensee).toBe('Example Ltd');
  expect(mails).toEqual([`buyer@example.com ${await sales.key('sub_1')}`]);
});

it('posts nothing that is unsigned or unpaid', { tags: 'slow' }, async () => {
  await using served = await serveShop();
  const { office, shop } = served;
  const payload = JSON.stringify({ type: 'invoice.paid', data: { object: purchase } });
  const signed = (options: object) =>
    Stripe.webhooks.generateTestHeaderString({ payload, secret: shop.secret, ...options });
  for (const signature of ['', signed({ secret: 'whsec_other' }), signed({ timestamp: now - 3600 })])
    expect((await answer(payload, signature, shop)).status).toBe(400);
  for (const [type, object] of [
    ['invoice.finalized', purchase],
    ['invoice.paid', { ...purchase, status: 'open' }],
    ['invoice.paid', { ...purchase, parent: null }],
  ] as const)
    expect((await send(type, object, shop)).status).toBe(200);
  expect(await office.customers()).toEqual([]);
});

it('lets Stripe repeat an event until the buyer has the key', { tags: 'slow' }, async () => {
  await using served = await serveShop();
  const { service, shop, mails } = served;
  const unknown = invoice('in_0', 'subscription_create', line('price_new', 1, days(0, 30)));
  const failures = [
    await send('invoice.paid', unknown, shop),
    await send('invoice.paid', { ...purchase, lines: { ...purchase.lines, has_more: true } }, shop),
    await send('invoice.paid', purchase, { ...shop, office: { ...shop.office, token: 'old' } }),
    await send('invoice.paid', purchase, { ...shop, deliverKey: () => Promise.reject(new Error('No mail.')) }),
  ];
  expect(failures.map(({ status }) => status)).toEqual([503, 503, 503, 503]);
  expect([(await send('invoice.paid', purchase, shop)).status, mails.length]).toEqual([200, 1]);
  await service.close();
  expect((await send('invoice.paid', purchase, shop)).status).toBe(503);
});

it("sends the buyer of hosted seats the administrator's secret too", { tags: 'slow' }, async () => {
  await using served = await serveShop();
  const { office, sales, shop, mails } = served;
  await send('invoice.paid', invoice('in_1', 'subscription_create', line('price_studio_hosted', 5, days(0, 30))), shop);
  const [buyer] = await office.customers();
  const { adminSecret, consoleUrl } = await sales.adminSecret(`${buyer?.customer}`);
  expect(mails).toEqual([expect.stringContaining(` ${adminSecret} ${consoleUrl}`)]);
});

it('passes a full refund on, once its invoice is known', { tags: 'slow' }, async () => {
  await using served = await serveShop();
  const { clerk, shop } = served;
  const charge = { id: 'ch_1', payment_intent: 'pi_1', refunded: true, created: now } satisfies Partial<Stripe.Charge>;
  const payment = { invoice: 'in_1', payment: { type: 'payment_intent', payment_intent: 'pi_1' } } as const;
  expect((await send('charge.refunded', charge, shop)).status).toBe(503);
  expect((await send('charge.refunded', { ...charge, created: days(-4, 0).start }, shop)).status).toBe(200);
  await send('invoice_payment.paid', payment satisfies Partial<Stripe.InvoicePayment>, shop);
  await send('invoice.paid', purchase, shop);
  await send('charge.refunded', { ...charge, refunded: false }, shop);
  expect(await clerk.waiting()).toEqual([]);
  expect((await send('charge.refunded', charge, shop)).text).toBe('The refund of in_1 is waiting.');
  expect(await clerk.waiting()).toMatchObject([{ order: { customer: 'sub_1', of: 'in_1' } }]);
});
