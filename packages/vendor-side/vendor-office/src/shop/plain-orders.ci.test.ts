import { expect, it } from 'vitest';
import { orderHash } from '../input/order.ts';
import { Sales } from '../sales/sales.ts';
import { httpOffice } from '../testing/http-office.ts';
import { Shop } from './shop.ts';

const view = { name: 'view', version: '1' };
const until = '2026-06-30';
const sale = { type: 'sale', reference: 's', products: { basic: 1 }, for: until, machines: 2 };

async function served() {
  const office = await httpOffice();
  await office.sample.sell({ basic: [view], pro: [view, { ...view, name: 'edit' }] }, { localSeats: 'uncounted' });
  await office.start();
  const [send, shop] = [await office.shop(), new Shop(office.clerk)];
  const post = async (order: object) => (await send({ customer: 'acme', reference: 'r', ...order })).body;
  return Object.assign(office, { post, orders: shop, sold: () => new Sales(office.clerk).sale('acme') });
}

it.each([
  [{ type: 'renewal', until, products: { basic: 0, pro: 1 } }, 'lic issue acme --reduce basic=1 --add pro=1`.'],
  [{ type: 'renewal', until: '2026-03-31', products: { pro: 1 } }, '--add pro=1`.'],
  [{ type: 'renewal', until: '2025-12-31', products: { basic: 2 } }, '--add basic=1`.'],
  [{ type: 'renewal', until, machines: 3 }, '--machines 3`.'],
  [{ type: 'renewal', until: '2027-06-30', products: { pro: 1 } }, '--renew 2027-06-30 --product basic=0 pro=1'],
  [{ type: 'renewal', until: '2027-06-30', products: { basic: 4 } }, '--machines'],
  [{ type: 'renewal', until: '2027-06-30', machines: 1 }, 'from 2 to 1'],
  [{ type: 'addOn', products: { basic: 3 } }, '--machines'],
  [{ type: 'addOn', products: { basic: 3 }, for: '1m' }, '--machines'],
])('keeps %j for a clerk, and says what to do', async (order, advice) => {
  await using office = await served();
  await office.post(sale);
  expect(await office.post(order)).toEqual({ state: 'waiting' });
  expect((await office.orders.waiting())[0]?.reasons.join()).toContain(advice);
});

it.each([{ pro: 1 }, { basic: 2 }])('does not drop %j from a renewal of maintenance', async (products) => {
  await using office = await served();
  await office.post({ ...sale, for: 'permanent', maintenance: '1y' });
  expect(await office.post({ type: 'renewal', until: '2028-06-30', products })).toEqual({ state: 'waiting' });
});

it('ignores a late renewal once the clerk has followed its advice', async () => {
  await using office = await served();
  const upgrade = { type: 'renewal', until, products: { basic: 0, pro: 1 } };
  await office.post(sale);
  await office.post(upgrade);
  await office.sample.issue({ reduce: { basic: 1 }, add: { pro: 1 } }, { confirmed: true });
  expect([await office.post(upgrade), await office.orders.waiting()]).toEqual([{ state: 'ignored' }, []]);
});

it('records more desktops and further products without a clerk, also when they are repeated', async () => {
  await using office = await served();
  await office.post(sale);
  const orders = [
    { type: 'addOn', reference: 'a', products: { basic: 1 }, machines: 3 },
    { type: 'addOn', reference: 'b', products: { pro: 1 } },
    { type: 'renewal', until: '2027-06-30', machines: 4 },
  ];
  for (const order of [...orders, ...orders]) expect(await office.post(order)).toEqual({ state: 'recorded' });
  expect(await office.sold()).toMatchObject({ places: 4, paidUntil: '2027-06-30' });
});

it('warns a clerk of an add-on to uncounted seats on servers', async () => {
  await using office = await httpOffice();
  await office.sample.first({ site: 1, compare: 1 });
  expect(await office.sample.concerns({ add: { site: 1 } })).toContain('has no effect');
  expect(await office.sample.concerns({ add: { compare: 1 } })).toBe('');
  expect(await office.sample.concerns({ add: { site: 1 }, for: '2y' })).toBe('');
});

it.each([
  ['Ann ', 'Ann'],
  ['Example\u00a0Ltd\r\n\tPurchasing', 'Example Ltd Purchasing'],
  [null, undefined],
  [' ', undefined],
])('sells to the buyer %j, also when the sale is repeated', async (licensee, tidy) => {
  await using office = await served();
  const answer = await office.post({ ...sale, licensee });
  expect([answer.state, await office.post({ ...sale, licensee })]).toEqual(['recorded', answer]);
  const [entry] = (await office.clerk.store.journal({ customers: ['acme'] })).customers.get('acme')?.licenses ?? [];
  const { type: _type, ...terms } = sale;
  const order = orderHash({ ...terms, customer: 'acme', licensee: tidy, sale: true });
  expect(entry).toMatchObject({ licensee: tidy ?? 'acme', order });
});

it('logs a refused order with its names, and without an e-mail address', async () => {
  await using office = await served();
  await office.post({ ...sale, for: 'ann@example.com' });
  const refused = { message: 'an order was rejected', customer: 'acme', reference: 's', code: 'REQUEST_INVALID' };
  expect(office.log).toContainEqual(expect.objectContaining({ ...refused, reason: expect.stringContaining('for') }));
  expect(JSON.stringify(office.log)).not.toContain('ann@');
});
