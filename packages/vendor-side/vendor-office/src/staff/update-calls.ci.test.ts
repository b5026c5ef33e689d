import { expect, it } from 'vitest';
import { Shop } from '../shop/shop.ts';
import { compare, licensesIn, machines, products } from '../testing/sample-office.ts';
import { staffOffice } from '../testing/staff-office.ts';

it('updates one product as it was shown, goes on after a failure, and can be repeated', async () => {
  await using office = await staffOffice();
  const { sample, local } = office;
  const sale = { products: { compare: 1, graceful: 1 }, for: '1y', machines: 1 };
  await sample.first({ compare: 5 });
  for (const customer of ['changed', 'desk']) await local('sell', { ...sale, customer });
  await local('sell', { ...sale, customer: 'ended', for: '1m' });
  await local('sell', { ...sale, customer: 'other', products: { graceful: 1 } });
  sample.today = '2026-06-01';
  const graceful = [{ ...products.graceful[0], version: '2' }];
  await sample.sell({ compare: [{ ...compare, version: '13.0' }], graceful });
  const product = 'compare';
  const { customers } = await local('outdated', { product });
  expect(customers).toEqual(['acme', 'changed', 'desk']);
  const { done } = await local('planUpdates', { product, customers });
  expect(new Set(done.map(({ change }) => change))).toEqual(new Set(['compare 13.0 instead of compare 12.0']));
  await local('issue', { customer: 'changed', machines: 2 });
  const plans = done.map(({ customer, digest }) => ({ customer, digest }));
  expect(await local('update', { product, plans })).toEqual({
    done: ['desk'],
    failed: [
      { customer: 'acme', reason: expect.stringContaining("the vendor's key") },
      { customer: 'changed', reason: expect.stringContaining('have changed') },
    ],
  });
  expect((await local('update', { product, plans: plans.slice(2) })).done).toEqual([]);
  expect((await local('outdated', { product })).customers).toEqual(['acme', 'changed']);
  expect((await local('outdated', { product: 'graceful' })).customers).toContain('desk');
});

it("names the products without grace when the shop's token is made", async () => {
  await using office = await staffOffice();
  await office.sample.sell({ compare: products.compare, graceful: products.graceful });
  expect((await office.local('shopToken', {})).warnings).toEqual([
    expect.stringMatching(/: compare\. .*download the renewal/),
  ]);
  await office.sample.sell({ graceful: products.graceful });
  expect((await office.local('shopToken', {})).warnings).toEqual([]);
});

it("tells servers when a monthly period has begun, but not a yearly one's last weeks", async () => {
  await using office = await staffOffice();
  const { sample } = office;
  const startsOf = async (order: object) =>
    licensesIn(await sample.issue(order)).flatMap(({ features }) => features.map(({ startsAt }) => startsAt));
  await sample.first({ graceful: 5 }, { for: '1m' });
  sample.today = '2026-02-11';
  expect(await startsOf({ renew: '1m' })).toEqual(['2026-02-10']);
  sample.today = '2026-03-11';
  expect(await startsOf({ renew: '1y' })).toEqual([undefined]);
  sample.today = '2027-02-15';
  expect(await startsOf({ add: { graceful: 1 } })).toContain(undefined);
});

it("keeps a shop's monthly subscriber on the updated edition, with a start in each month's file", async () => {
  await using office = await staffOffice();
  const { sample, local } = office;
  const shop = new Shop(sample.office, (order, options) => sample.issue(order, options));
  const pay = async (month: number) => {
    sample.today = `2026-0${month}-11`;
    const period = { reference: `${month}`, from: sample.today, until: `2026-0${month + 1}-10` };
    const order = { type: 'subscription', customer: 'acme', products: { graceful: 5, compare: 1 }, ...period } as const;
    expect((await shop.post(order)).state).toBe('recorded');
  };
  await pay(1);
  await sample.issue({ requests: machines });
  await sample.sell({
    graceful: [{ ...products.graceful[0], version: '2' }],
    compare: [{ ...compare, version: '13' }],
  });
  expect((await local('outdated', { product: 'graceful' })).customers).toEqual(['acme']);
  await sample.issue({ update: true, only: 'graceful' });
  for (const month of [2, 3, 4]) await pay(month);
  const features = licensesIn(await sample.office.lastFile('acme')).flatMap((license) => license.features);
  const texts = features.map(({ version, startsAt, expiresAt }) => `${version} ${startsAt} ${expiresAt}`);
  expect(texts.sort()).toEqual(['12.0 2026-04-10 2026-05-10', '2 2026-04-10 2026-05-10']);
});
