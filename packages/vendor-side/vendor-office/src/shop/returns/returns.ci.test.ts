import { parseLicense } from '@lic/core';
import { expect, it, vi } from 'vitest';
import { carryOutImport, planImport } from '../../internal.ts';
import { signerOf } from '../../issuing/sign-file.ts';
import { search } from '../../lookup/search.ts';
import { Sales } from '../../sales/sales.ts';
import { PageBrowser } from '../../testing/page-browser.ts';
import { machines, vendorKey } from '../../testing/sample-office.ts';
import { staffOffice } from '../../testing/staff-office.ts';
import { Shop } from '../shop.ts';
import type { ShopDeletion, ShopOrder } from '../shop-order.ts';

const firm = { type: 'subscription', buyer: 'cus_1', licensee: 'Example Ltd', email: 'ann@example.com' } as const;
const days = (from: string, until: string) => ({ from, until, at: `${from}T00:00:00Z` });
const old = {
  ...firm,
  customer: 'acme',
  reference: 'in_1',
  products: { studio: 5 },
  ...days('2026-01-01', '2026-01-31'),
};
const back = {
  ...firm,
  customer: 'sub_2',
  reference: 'in_2',
  products: { compare: 3 },
  ...days('2026-01-11', '2026-02-10'),
};
const deletion = {
  type: 'deletion',
  customer: 'acme',
  reference: 'gone',
  buyer: 'cus_1',
  at: '2026-01-05T00:00:00Z',
} as const;
const twin = { ...old, customer: 'twin', buyer: undefined };
const renamed = { ...back, licensee: 'Example AG' };

/** An office on 11 January that has got these orders. */
async function officeAfter(...orders: readonly (ShopOrder | ShopDeletion)[]) {
  const staffed = await staffOffice();
  const { office } = staffed.sample;
  const shop = new Shop(office, { signers: [await signerOf(vendorKey.privateKeyPem)] });
  await shop.newToken({ mayReduce: true });
  for (const order of orders) await shop.post(order);
  return Object.assign(staffed, {
    shop,
    names: async () => (await office.customers()).map(({ customer }) => customer),
    async held() {
      const { holdings = [] } = (await office.store.journal()).customers.get('acme')?.licenses.at(-1) ?? {};
      return holdings.map(({ product, quantity, until }) => `${product}=${quantity} until ${until}`);
    },
  });
}

it('continues a customer with its key and servers, and renews none of its old products', async () => {
  await using served = await officeAfter(old, deletion);
  const { sample, shop } = served;
  const { entry } = await sample.issue({ requests: machines });
  const key = await new Sales(sample.office).key('acme');
  sample.today = '2026-06-01';
  const june = { ...back, email: 'Ann@Example.com', ...days('2026-06-01', '2026-06-30') };
  for (const _ of [1, 2]) expect(await shop.post(june)).toEqual({ state: 'recorded', continues: 'acme' });
  expect(await served.held()).toEqual(['compare=3 until 2026-06-30']);
  expect((await sample.office.lastFile('acme')).entry).toMatchObject({
    reference: 'shop:in_2',
    servers: entry.servers,
  });
  expect([await served.names(), await new Sales(sample.office).key('acme')]).toEqual([['acme'], key]);
});

it('needs no clerk if the deletion comes last, and takes all waiting orders along', async () => {
  const end = {
    type: 'end',
    customer: 'sub_2',
    reference: 'end',
    at: '2026-01-11T00:00:01Z',
    until: '2026-01-20',
  } as const;
  await using served = await officeAfter(old, end, back, deletion);
  expect(await served.shop.waiting()).toEqual([]);
  expect(await served.held()).toEqual(['compare=3 until 2026-01-20', 'studio=5 until 2026-01-31']);
});

it('continues a customer if the deletion and the return arrive simultaneously', async () => {
  await using served = await officeAfter(old);
  await Promise.all([served.shop.post(back), served.shop.post(deletion)]);
  expect([await served.names(), await served.shop.waiting()]).toEqual([['acme'], []]);
});

it('lets only one of two simultaneous subscriptions continue a customer', async () => {
  await using served = await officeAfter(old, deletion);
  const orders = [back, { ...back, customer: 'sub_3', reference: 'in_3' }];
  const answers = await Promise.all(orders.map((order) => served.shop.post(order)));
  expect(answers.map(({ state }) => state).sort()).toEqual(['recorded', 'waiting']);
});

it.each([
  { type: 'refund', customer: 'acme', reference: 'late', of: 'in_1' },
  { type: 'end', customer: 'acme', reference: 'late', at: '2026-01-11T00:05:00Z', until: '2026-01-05' },
] as const)("leaves the new subscription alone after the old one's late $type", async (late) => {
  await using served = await officeAfter(old, deletion, back, late);
  expect(await served.held()).toContain('compare=3 until 2026-02-10');
  expect(await served.held()).not.toContain('studio=5 until 2026-01-31');
});

it.each([
  ['another buyer', [old, deletion], { ...back, buyer: 'cus_2' }],
  ['another kind', [old, deletion], { ...back, machines: 2 }],
  ["a reseller's next firm", [old], renamed],
])('makes a new customer for %s', async (_, earlier, order) => {
  await using served = await officeAfter(...earlier);
  expect(await served.shop.post(order)).toEqual({ state: 'recorded', key: expect.any(String) });
});

it.each([
  ['another licensee', [old, deletion], renamed],
  ['another address', [old, deletion], { ...back, email: 'bob@example.com' }],
  ['no address', [{ ...old, email: undefined }, deletion], { ...back, email: undefined }],
  ['two that were deleted', [old, twin, deletion, { ...deletion, customer: 'twin' }], back],
  ['one that is not deleted', [old], back],
  ['one that was deleted later', [old, { ...deletion, at: '2026-01-11T00:00:01Z' }], back],
])('leaves %s to a clerk, who has to choose', async (_, earlier, order) => {
  await using served = await officeAfter(...earlier);
  const { shop } = served;
  expect(await shop.post(order)).toEqual({ state: 'waiting' });
  await expect(shop.accept('sub_2', 'in_2')).rejects.toThrow('has also paid for acme');
  await expect(shop.accept('sub_2', 'in_2', { as: 'other' })).rejects.toThrow('Choose acme or ');
  expect(await shop.accept('sub_2', 'in_2', { as: 'acme' })).toEqual({ state: 'recorded', continues: 'acme' });
  expect(await shop.waiting()).toEqual([]);
});

it("does not reverse a clerk's cancellation or dismissal", async () => {
  await using served = await officeAfter(old, back);
  await served.shop.dismiss('sub_2', 'in_2');
  await served.shop.post(deletion);
  expect(await served.shop.post(back)).toEqual({ state: 'ignored' });
  await served.sample.office.issue({ customer: 'acme', cancel: true }, { confirmed: true });
  expect(await served.shop.post({ ...back, reference: 'in_3' })).toEqual({ state: 'waiting' });
});

it('learns the buyer of an existing subscriber from its deletion', async () => {
  await using served = await officeAfter({ ...old, buyer: undefined }, deletion);
  expect(await served.shop.post(back)).toMatchObject({ continues: 'acme' });
});

it('continues an imported subscriber, whom the search then finds by the new subscription', async () => {
  await using served = await officeAfter();
  const { office } = served.sample;
  const goods = { product: 'compare', seats: 5, until: '2025-12-31', kind: 'servers' } as const;
  const row = { line: 2, customer: '1007', licensee: firm.licensee, email: firm.email, subscription: 'acme', ...goods };
  await carryOutImport(office, await planImport(office, [row]), {});
  await served.shop.post(deletion);
  expect(await served.shop.post(back)).toEqual({ state: 'recorded', continues: 'acme' });
  expect((await search(office, 'sub_2')).matches).toMatchObject([{ customer: 'acme' }]);
});

it("sells a returning customer the product's present edition", async () => {
  await using served = await officeAfter();
  const { sample, shop } = served;
  const offer = (version: string) => sample.sell({ compare: [{ name: 'compare', version }] });
  await offer('1');
  await shop.post({ ...old, products: back.products });
  await sample.issue({ requests: machines });
  await shop.post(deletion);
  await offer('2');
  sample.today = '2026-06-01';
  await shop.post({ ...back, ...days('2026-06-01', '2026-06-30') });
  const { text } = await sample.office.lastFile('acme');
  expect(parseLicense(text).features).toMatchObject([{ version: '2' }]);
});

it('asks before the desktops of two subscriptions get the products of both', async () => {
  await using served = await officeAfter({ ...old, machines: 50 }, deletion, { ...back, machines: 1 });
  expect(await served.shop.waiting('acme')).toMatchObject([{ causes: [{ code: 'subscriptionsShareDesktops' }] }]);
  expect(await served.shop.accept('acme', 'in_2')).toEqual({ state: 'recorded' });
});

it("passes no order on if the clerk's choice can't be stored", async () => {
  await using served = await officeAfter(old, deletion, renamed);
  const before = await served.held();
  vi.spyOn(served.sample.office.store, 'write').mockRejectedValueOnce(new Error('The disk is full.'));
  await expect(served.shop.accept('sub_2', 'in_2', { as: 'acme' })).rejects.toThrow('The disk is full.');
  expect(await served.held()).toEqual(before);
});

it('completes a choice that was interrupted, and allows no other one', async () => {
  await using served = await officeAfter(old, deletion, renamed);
  const failing = new Shop(served.sample.office, vi.fn().mockRejectedValue(new Error('The signer is down.')));
  await expect(failing.accept('sub_2', 'in_2', { as: 'acme' })).rejects.toThrow('The signer is down.');
  await expect(served.shop.accept('sub_2', 'in_2', { as: 'sub_2' })).rejects.toThrow('Choose acme.');
  expect(await served.shop.accept('sub_2', 'in_2', { as: 'acme' })).toMatchObject({ state: 'recorded' });
});

it.each([
  ['acme', 'whose existing license key is valid again', ['acme']],
  ['sub_2', 'Send the key', ['acme', 'sub_2']],
])("lets a clerk choose %s on the staff's page", async (as, outcome, names) => {
  await using served = await officeAfter(old, deletion, renamed);
  await served.start();
  await served.add('ann', 'sales');
  const browser = new PageBrowser((exchange) => served.service?.handleStaff(exchange));
  await browser.open('/sign-in', { token: served.tokens.get('ann') ?? '' });
  const { text, hidden } = await browser.open('/waiting');
  expect(text).toContain('This order: Example AG, ann@example.com');
  expect(text).toContain('acme: Example Ltd, ann@example.com (subscription deleted on 2026-01-05)');
  expect(text).toContain('Continue acme New customer Dismiss');
  const asked = await browser.open('/choose-customer', { ...hidden, as });
  expect((await browser.open('/choose-customer', { ...asked.hidden, confirmed: 'yes' })).text).toContain(outcome);
  expect(await served.names()).toEqual(names);
});
