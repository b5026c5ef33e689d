import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type CallContext, type CustomerRow, carryOutImport, planImport, runCall } from '@lic/vendor/internal';
import Stripe from 'stripe';
import { describe, expect, it } from 'vitest';
import { dateOf } from './orders.ts';
import { invoice, line, parentFor, send } from './samples.ts';
import { grantedBy } from './testing/granted.ts';
import { daySeconds } from './testing/paid-days.ts';
import { type ServedShop, serveShop } from './testing/served-shop.ts';

const now = Math.floor(Date.now() / 1000);
const day = (days: number): number => now + days * daySeconds;

/** Imports `sub_1` with three desktops or seats, which are paid for two more days. */
async function importInto({ office }: ServedShop, kind: CustomerRow['kind'] = 'desktops'): Promise<void> {
  const names = { line: 2, customer: 'Old Ltd', licensee: 'Old Ltd', subscription: 'sub_1' };
  const row = { ...names, product: 'studio', seats: 3, until: dateOf(day(2) - 1), kind };
  await carryOutImport(office, await planImport(office, [row]));
}

function deskOf({ office }: ServedShop): CallContext {
  return { office, clerk: { name: 'ann', role: 'sales' }, order: (...args) => office.issue(...args) };
}

const reports = async (served: ServedShop) => (await runCall('waiting', {}, deskOf(served))).invoices;

async function dismissAll(served: ServedShop): Promise<void> {
  for (const { customer, reference } of await reports(served))
    await runCall('dismissInvoice', { customer, reference }, deskOf(served));
}

/** Answers as Stripe's API does if `pi_0` has paid `in_0`, for the key `rk_right`. */
async function serveStripe({ paidAt = day(-28), parent = parentFor('sub_1') } = {}) {
  const paid = { ...invoice('in_0', 'subscription_cycle'), parent, status_transitions: { paid_at: paidAt } };
  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://127.0.0.1');
    const data = searchParams.get('payment[payment_intent]') === 'pi_0' ? [{ invoice: 'in_0' }] : [];
    const answers: Record<string, object> = { '/v1/invoices/in_0': paid, '/v1/invoice_payments': { data } };
    if (request.headers.authorization === 'Bearer rk_right') response.end(JSON.stringify(answers[pathname]));
    else response.writeHead(401).end(JSON.stringify({ error: { message: 'Invalid API Key provided' } }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return {
    client: (key = 'rk_right') => new Stripe(key, { host: '127.0.0.1', port, protocol: 'http', telemetry: false }),
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}

describe('money that goes back', () => {
  const charge = { id: 'ch_0', payment_intent: 'pi_0', refunded: true, created: day(-28) };
  const creditNote = { id: 'cn_0', invoice: 'in_0', total: 500, type: 'post_payment', created: now };
  const dispute = { id: 'du_0', charge: 'ch_0', payment_intent: 'pi_0', status: 'lost', created: now };

  it.each([
    ['refunded in full', 'charge.refunded', charge],
    ['refunded in part', 'charge.refunded', { ...charge, refunded: false }],
    ['the credit note cn_0', 'credit_note.created', creditNote],
    ['charged back', 'charge.dispute.closed', dispute],
  ] as const)('is reported once for a payment from before the import: %s', async (words, type, object) => {
    await using api = await serveStripe();
    await using served = await serveShop({ mayReduce: true });
    await importInto(served);
    const deliver = async () => (await send(type, object, { ...served.shop, stripe: api.client() }, now)).status;
    expect([await deliver(), await deliver()]).toEqual([200, 200]);
    expect(await reports(served)).toMatchObject([
      { customer: 'sub_1', kind: 'importRefunded', reason: expect.stringContaining(words) },
    ]);

    expect((await served.office.customer('sub_1')).products).toHaveLength(1);
    await served.office.issue({ customer: 'sub_1', cancel: true }, { confirmed: true });
    expect((await served.office.customer('sub_1')).products).toEqual([]);
    await dismissAll(served);
    expect([await deliver(), await reports(served)]).toEqual([200, []]);
  });

  it('is reported again if the dispute is won after all', async () => {
    await using api = await serveStripe();
    await using served = await serveShop();
    await importInto(served);
    const shop = { ...served.shop, stripe: api.client() };
    await send('charge.dispute.closed', dispute, shop);
    await dismissAll(served);
    await send('charge.dispute.closed', { ...dispute, status: 'won' }, shop);
    expect(await reports(served)).toMatchObject([{ reason: expect.stringContaining('won') }]);
  });

  it.each([
    ['another subscription', { parent: parentFor('sub_2') }, charge, 200],
    ['an invoice without a subscription', { parent: null }, charge, 200],
    ['a payment without an invoice', {}, { ...charge, payment_intent: 'pi_9' }, 200],
    ['a payment after the import, whose events are late', { paidAt: day(1) }, { ...charge, created: day(1) }, 503],
  ])('is not reported for %s', async (_, paid, refunded, status) => {
    await using api = await serveStripe(paid);
    await using served = await serveShop();
    await importInto(served);
    expect(await send('charge.refunded', refunded, { ...served.shop, stripe: api.client() })).toMatchObject({ status });
    expect(await reports(served)).toEqual([]);
  });

  it('names a missing or wrong API key', async () => {
    await using api = await serveStripe();
    await using served = await serveShop();
    expect((await send('charge.refunded', charge, served.shop)).text).toContain('STRIPE_API_KEY');
    expect(await send('charge.refunded', charge, { ...served.shop, stripe: api.client('rk_wrong') })).toEqual({
      status: 503,
      text: expect.stringContaining('Invalid API Key'),
    });
  });
});

describe('a renewal', () => {
  const renewal = (id: string, quantity: number, first: number, price = 'price_studio_desktop') =>
    invoice(id, 'subscription_cycle', line(price, quantity, { start: day(first), end: day(first + 30) }));

  it.each([
    ['desktops', 'price_studio_desktop', /studio on 3 desktops.*in_1.*studio on 1 desktop\b/],
    ['servers', 'price_studio_floating', /studio=3.*in_1.*studio=1/],
  ] as const)('for less than was imported is recorded, and reported once: %s', async (kind, price, reason) => {
    await using served = await serveShop();
    await importInto(served, kind);
    const first = renewal('in_1', 1, 2, price);
    for (const _ of [1, 2]) expect((await send('invoice.paid', first, served.shop)).text).toBe('in_1 is recorded.');
    expect(await reports(served)).toMatchObject([
      { customer: 'sub_1', licensee: 'Old Ltd', kind: 'importReduced', reason: expect.stringMatching(reason) },
    ]);
    await dismissAll(served);
    for (const paid of [first, renewal('in_2', 1, 32, price)]) await send('invoice.paid', paid, served.shop);
    expect(await reports(served)).toEqual([]);
  });

  it('gets its desktops back when the shop bills them', async () => {
    await using served = await serveShop();
    await importInto(served);
    await send('invoice.paid', renewal('in_1', 1, 2), served.shop);
    await send('invoice.paid', { ...renewal('in_2', 3, 2), billing_reason: 'subscription_update' }, served.shop);
    expect((await grantedBy(served.office))(Math.floor(day(9) / daySeconds)).desktops).toBe(3);
  });

  it('is not reported if it keeps all, and neither is a later reduction', async () => {
    await using served = await serveShop();
    await importInto(served);
    for (const paid of [renewal('in_1', 3, 2), renewal('in_2', 1, 32)]) await send('invoice.paid', paid, served.shop);
    expect(await reports(served)).toEqual([]);
  });
});
