import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type CallContext, runCall } from '@lic/vendor/internal';
import Stripe from 'stripe';
import { expect, it } from 'vitest';
import type { Line } from './invoice-order.ts';
import { callOffice, dateOf, instantOf } from './orders.ts';
import { invoice, line, send } from './samples.ts';
import { type ServedShop, serveShop } from './testing/served-shop.ts';
import { answer } from './webhook.ts';

const now = Math.floor(Date.now() / 1000);
const month = { start: now, end: now + 30 * 86_400 };
const seats = line('price_studio_floating', 5, month);
const support = line('price_support', 1, { start: now, end: now + 365 * 86_400 }, 'si_2');
const purchase = (...lines: Line[]) => invoice('in_1', 'subscription_create', ...lines);
const names = { customer: 'sub_1', reference: 'in_1' };

function deskOf({ office }: ServedShop): CallContext {
  return { office, clerk: { name: 'ann', role: 'sales' }, order: (...args) => office.issue(...args) };
}

async function reasons(served: ServedShop): Promise<string[]> {
  return (await runCall('waiting', {}, deskOf(served))).invoices.map(({ reason }) => reason);
}

/** Serves the lines of `in_1` in pages, as Stripe's API does for the key `rk_right`. */
async function serveLines(lines: readonly Line[]) {
  const all = lines.map((one, at) => ({ ...one, id: `il_${at}` }));
  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://127.0.0.1');
    if (request.headers.authorization !== 'Bearer rk_right' || pathname !== '/v1/invoices/in_1/lines') {
      response.writeHead(401).end(JSON.stringify({ error: { message: 'Invalid API Key provided' } }));
      return;
    }
    const first = all.findIndex(({ id }) => id === searchParams.get('starting_after')) + 1;
    const end = first + Number(searchParams.get('limit') ?? 10);
    response.end(JSON.stringify({ object: 'list', data: all.slice(first, end), has_more: end < all.length }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return {
    client: (key: string) => new Stripe(key, { host: '127.0.0.1', port, protocol: 'http', telemetry: false }),
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}

it.each([5, 60])('fetches the lines of a renewal after %i changes, once it has the right key', async (changes) => {
  const prorations = Array.from({ length: changes }, (_, at) => {
    const charge = line('price_studio_floating', at + 10, { start: now - (changes - at) * 3600, end: now });
    return [{ ...charge, amount: -charge.amount }, charge];
  }).flat();
  await using api = await serveLines([...prorations, seats]);
  await using served = await serveShop();
  const cut = { ...invoice('in_1', 'subscription_cycle'), lines: { data: prorations.slice(0, 10), has_more: true } };
  const sendWith = async (stripe?: Stripe) => (await send('invoice.paid', cut, { ...served.shop, stripe })).status;

  expect([await sendWith(), await reasons(served)]).toEqual([503, [expect.stringContaining('Set STRIPE_API_KEY')]]);
  expect(await sendWith(api.client('rk_wrong'))).toBe(503);
  expect(await reasons(served)).toEqual([expect.stringContaining('Invalid API Key')]);
  expect([await sendWith(api.client('rk_right')), await reasons(served)]).toEqual([200, []]);
  expect((await served.office.customer('sub_1')).products).toMatchObject([
    { quantity: 5, until: dateOf(month.end - 1) },
  ]);
});

it('names an API version that is too old', async () => {
  await using served = await serveShop();
  const sendAs = (version: string, object: object) => {
    const payload = JSON.stringify({ type: 'invoice.paid', api_version: version, data: { object } });
    const { shop } = served;
    return answer(payload, Stripe.webhooks.generateTestHeaderString({ payload, secret: shop.secret }), shop);
  };
  const old = { ...purchase(seats), parent: undefined, subscription: 'sub_1' };
  const text = expect.stringContaining('API version 2025-02-24.acacia');
  expect(await sendAs('2025-02-24.acacia', old)).toEqual({ status: 503, text });
  expect(await reasons(served)).toEqual([text]);
  expect((await sendAs('2025-03-31.basil', purchase(seats))).text).toBe('in_1 is recorded.');
  expect(await reasons(served)).toEqual([]);
});

it.each([
  ['in_1 is recorded.', [seats, support]],
  ['The invoice pays for no subscription.', [support]],
])('leaves a price out once the vendor says so, and stops waiting: %s', async (text, lines) => {
  await using served = await serveShop();
  expect((await send('invoice.paid', purchase(...lines), served.shop)).status).toBe(503);
  expect(await reasons(served)).toEqual([expect.stringContaining('"price_support"')]);
  const corrected = { ...served.shop, otherPrices: ['price_support'] };
  expect(await send('invoice.paid', purchase(...lines), corrected)).toEqual({ status: 200, text });
  expect(await reasons(served)).toEqual([]);
});

it("reports the office's refusal, and ends Stripe's repeats after a dismissal", async () => {
  await using served = await serveShop();
  const products = { compare: { features: [{ name: 'compare', version: '1' }] } };
  await served.office.store.write('catalog.yaml', JSON.stringify({ vendor: 'acme', products }));
  expect((await send('invoice.paid', purchase(seats), served.shop)).status).toBe(503);
  expect(await reasons(served)).toEqual([expect.stringContaining(': The catalog has no product studio.')]);
  await runCall('dismissInvoice', names, deskOf(served));
  expect((await send('invoice.paid', purchase(seats), served.shop)).status).toBe(200);
  expect(await reasons(served)).toEqual([]);
});

it('keeps the refund of an invoice that is not usable yet', async () => {
  await using served = await serveShop({ mayReduce: true });
  const { shop, office } = served;
  await send('invoice.paid', purchase(seats, support), shop);
  await send('invoice_payment.paid', { invoice: 'in_1', payment: { payment_intent: 'pi_1' } }, shop);
  await send('charge.refunded', { id: 'ch_1', payment_intent: 'pi_1', refunded: true, created: 0 }, shop);
  await send('invoice.paid', purchase(seats, support), { ...shop, otherPrices: ['price_support'] });
  expect((await office.customer('sub_1')).products).toEqual([]);
});

it.each(['Z', '+00:00'])(
  "takes an event for a repeat of the order that 0.7.0's webhook posts, with %s",
  async (zone) => {
    await using served = await serveShop();
    const released = {
      type: 'subscription',
      ...names,
      products: { studio: 5 },
      from: dateOf(now),
      until: dateOf(month.end - 1),
      at: instantOf(now).replace('Z', zone),
      items: [{ id: 'si_1', product: 'studio', quantity: 5 }],
      licensee: 'Example Ltd',
    };
    await callOffice('/v1/orders', released, served.shop.office);
    expect((await send('invoice.paid', purchase(seats), served.shop)).text).toBe('in_1 is recorded.');
    expect((await served.office.customer('sub_1')).history).toHaveLength(1);
  },
);
