import { mkdir, readFile, writeFile } from 'node:fs/promises';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { Sales } from '../sales/sales.ts';
import { refusal, SampleOffice } from '../testing/sample-office.ts';
import { Shop } from './shop.ts';
import { waitingOrdersMax } from './shop-files.ts';
import type { ShopOrder } from './shop-order.ts';

const customer = 'acme';
const sale = { type: 'sale', customer, reference: 's', products: { compare: 1 }, for: '1y', machines: 2 } as const;
const addOn = { type: 'addOn', customer, reference: 'a', products: { compare: 2 } } as const;
const renewal = (year: number) =>
  ({ type: 'renewal', customer, reference: `r${year}`, until: `${year}-01-10` }) as const;
const refund = (of: string, reference = `refund-${of}`) => ({ type: 'refund', customer, reference, of }) as const;

async function openShop() {
  const sample = await SampleOffice.make();
  const [shop, sales] = [new Shop(sample.office), new Sales(sample.office)];
  /** Each order goes to a new `Shop`, as after a restart. */
  const post = async (...orders: readonly ShopOrder[]): Promise<string> => {
    const states: string[] = [];
    for (const order of orders) states.push((await new Shop(sample.office).post(order)).state);
    return states.join(' ');
  };
  return Object.assign(sample, { shop, sales, post, sold: () => sales.sale(customer) });
}

it('ends with the same seats and one key, however the events are repeated and reordered', async () => {
  await using office = await openShop();
  const events = [sale, addOn, renewal(2028), renewal(2029)];
  const sequences = fc.shuffledSubarray([...events, ...events], { minLength: 8 });
  const numRuns = process.env.LIC_LONG === '1' ? 16 : 5;
  for (const [number, sequence] of fc.sample(sequences, { numRuns, seed: 1 }).entries()) {
    const name = `customer-${number}`;
    const answers = await Promise.all(sequence.map((event) => office.shop.post({ ...event, customer: name })));
    const key = await office.sales.key(name);
    expect(answers.flatMap((answer) => answer.key ?? [])).toEqual([key, key]);
    expect(await office.sales.sale(name)).toMatchObject({ products: 'compare=3', paidUntil: '2029-01-10' });
  }
  expect(await office.shop.waiting()).toEqual([]);
});

it('records early orders with their sale, although the shop sends each only once', async () => {
  await using office = await openShop();
  expect(await office.post(renewal(2029), addOn, renewal(2028), sale)).toBe('waiting waiting waiting recorded');
  expect(await office.sold()).toMatchObject({ products: 'compare=3', paidUntil: '2029-01-10' });
  expect(await office.shop.waiting()).toEqual([]);
});

it('records an add-on once the renewal of its period has arrived', async () => {
  await using office = await openShop();
  await office.post(sale);
  office.today = '2027-01-12';
  expect(await office.post(addOn, renewal(2028))).toBe('waiting recorded');
  expect(await office.sold()).toMatchObject({ products: 'compare=3', paidUntil: '2028-01-10' });
});

it.each([{}, { for: 'permanent', maintenance: '1y' }])('changes nothing for a late renewal of %j', async (terms) => {
  await using office = await openShop();
  expect(await office.post({ ...sale, ...terms }, renewal(2029))).toBe('recorded recorded');
  const journal = await readFile(office.journalPath(), 'utf8');
  const late = [{ ...renewal(2028), products: { compare: 1 } }, { ...renewal(2029), reference: 'x' }, renewal(2020)];
  expect(await office.post(...late)).toBe('ignored ignored ignored');
  expect(await readFile(office.journalPath(), 'utf8')).toBe(journal);
});

it('keeps a refund for a clerk, also before its sale, and lets no later event revive the sale', async () => {
  await using office = await openShop();
  expect(await office.post(refund('s'))).toBe('waiting');
  await expect(office.shop.accept(customer, 'refund-s')).rejects.toMatchObject(
    refusal('ORDER_INVALID', 'not yet sent the original sale'),
  );
  expect(await office.post(sale, renewal(2029))).toBe('recorded recorded');
  expect((await office.sold()).hasEnded).toBe(false);
  expect(await office.shop.accept(customer, 'refund-s')).toEqual({ state: 'recorded' });
  expect(await office.post(sale, renewal(2029), refund('s'))).toBe('recorded recorded recorded');
  expect(await office.post(renewal(2028), refund('s', 'again'), refund('r2029'))).toBe('ignored ignored ignored');
  const unseen = [renewal(2030), { ...renewal(2031), products: { compare: 1 } }, { ...addOn, for: '1y' }];
  expect(await office.post(...unseen)).toBe('waiting waiting waiting');
  expect((await office.sold()).hasEnded).toBe(true);
});

it('lets only a clerk record a second sale that has waited during a refund', async () => {
  await using office = await openShop();
  expect(await office.post(sale, { ...sale, reference: 's2' }, refund('s'))).toBe('recorded waiting waiting');
  await office.shop.accept(customer, 'refund-s');
  expect((await office.sold()).hasEnded).toBe(true);
  await office.shop.accept(customer, 's2');
  expect(await office.post(refund('s'), refund('s', 'again'))).toBe('recorded ignored');
  expect((await office.sold()).hasEnded).toBe(false);
});

it('takes a refunded add-on back permanently', async () => {
  await using office = await openShop();
  expect(await office.post(sale, refund('a'), addOn)).toBe('recorded waiting recorded');
  await office.shop.accept(customer, 'refund-a');
  expect(await office.post(addOn, refund('a'), refund('a', 'again'))).toBe('ignored recorded ignored');
  expect(await office.sold()).toMatchObject({ products: 'compare=1', hasEnded: false });
});

it('accepts only the warnings that the clerk could see', async () => {
  await using office = await openShop();
  await office.post(sale, refund('s'));
  await office.issue({ add: { graceful: 5 } });
  await expect(office.shop.accept(customer, 'refund-s')).rejects.toMatchObject(
    refusal('ORDER_INVALID', 'have changed'),
  );
  expect(await office.shop.accept(customer, 'refund-s')).toEqual({ state: 'recorded' });
});

it('ignores a dismissed order when the shop repeats it', async () => {
  await using office = await openShop();
  await office.post(addOn);
  await office.shop.dismiss(customer, 'a');
  expect(await office.post(sale, addOn)).toBe('recorded ignored');
  expect((await office.sold()).products).toBe('compare=1');
  await expect(office.shop.dismiss(customer, 'a')).rejects.toMatchObject(
    refusal('ORDER_INVALID', 'no waiting order with the reference "a"'),
  );
});

it("gives the shop no key of a clerk's customer", async () => {
  await using office = await openShop();
  const { type: _type, ...order } = sale;
  await office.sales.sell(order);
  expect(await office.shop.post(sale)).toEqual({ state: 'waiting' });
  expect(await office.shop.post(renewal(2028))).toEqual({ state: 'recorded' });
  await expect(office.post({ ...sale, reference: 'r2028' })).rejects.toMatchObject({ code: 'REFERENCE_USED' });

  await office.issue({ customer: 'trial', products: { compare: 1 }, trial: 30 });
  expect(await office.shop.post({ ...sale, customer: 'trial' })).toEqual({ state: 'waiting' });
  const accepted = await office.shop.accept('trial', 's');
  expect(accepted.key).toBe(await office.sales.key('trial'));
  expect(await office.shop.post({ ...sale, customer: 'trial' })).toEqual(accepted);
});

it('refuses what no clerk could record, and stores none of it', async () => {
  await using office = await openShop();
  await office.post(sale, refund('s'));
  const refused = [
    [{ ...sale, machines: 3 }, refusal('REFERENCE_USED', 'different order')],
    [refund('a', 'refund-s'), refusal('REFERENCE_USED', 'is waiting')],
    [{ ...renewal(2028), until: '1y' }, refusal('REQUEST_INVALID', 'expected a date')],
    [{ ...addOn, products: { nothing: 1 } }, refusal('REQUEST_INVALID', 'no product nothing')],
    [{ ...addOn, rekey: true }, refusal('REQUEST_INVALID', 'rekey')],
    [{ ...sale, customer: '../x' }, refusal('REQUEST_INVALID', 'customer')],
    [{ ...sale, customer: 'new', for: '2020-01-01' }, refusal('REQUEST_INVALID', '2020-01-01')],
  ] as const;
  for (const [order, error] of refused) await expect(office.post(order)).rejects.toMatchObject(error);
  expect(await office.shop.countWaiting()).toBe(1);
});

it('keeps selling while too many orders wait, and names a damaged one', async () => {
  await using office = await openShop();
  await mkdir(office.directory.at('shop/waiting'), { recursive: true });
  for (let n = 1; n < waitingOrdersMax; n++) await writeFile(office.directory.at(`shop/waiting/other+${n}.json`), '');
  expect(await office.post(addOn, addOn)).toBe('waiting waiting');
  await expect(office.post(renewal(2028))).rejects.toMatchObject({ code: 'BUSY' });
  expect(await office.post(sale, renewal(2028))).toBe('recorded recorded');
  await expect(office.shop.waiting()).rejects.toMatchObject(refusal('JOURNAL_INVALID', 'other+1.json is damaged'));
});
