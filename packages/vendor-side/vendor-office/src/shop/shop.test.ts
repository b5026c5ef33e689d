import { expect, it } from 'vitest';
import { Sales } from '../sales/sales.ts';
import { SampleOffice } from '../testing/sample-office.ts';
import { Shop } from './shop.ts';

const customer = 'acme';
const sale = { type: 'sale', customer, reference: 's', products: { compare: 1 }, for: '1y', machines: 2 } as const;

async function openShop() {
  const sample = await SampleOffice.make();
  return Object.assign(sample, { shop: new Shop(sample.office), sales: new Sales(sample.office) });
}

it('answers a repeated sale with the same key, and sells once', async () => {
  await using office = await openShop();
  const answers = [await office.shop.post(sale), await office.shop.post(sale)];
  const recorded = { state: 'recorded', key: await office.sales.key(customer) };
  expect(answers).toMatchObject([recorded, recorded]);
  expect(await office.sales.sale(customer)).toMatchObject({ products: 'compare=1' });
});

it('lets an add-on wait until its sale has arrived', async () => {
  await using office = await openShop();
  const addOn = { type: 'addOn', customer, reference: 'a', products: { compare: 2 } } as const;
  expect(await office.shop.post(addOn)).toMatchObject({ state: 'waiting' });
  await office.shop.post(sale);
  expect(await office.sales.sale(customer)).toMatchObject({ products: 'compare=3' });
  expect(await office.shop.waiting()).toEqual([]);
});

it('ends a refunded sale only when a clerk accepts the refund', async () => {
  await using office = await openShop();
  await office.shop.post(sale);
  await office.shop.post({ type: 'refund', customer, reference: 'r', of: 's' });
  expect((await office.sales.sale(customer)).hasEnded).toBe(false);
  await office.shop.accept(customer, 'r');
  expect((await office.sales.sale(customer)).hasEnded).toBe(true);
});
