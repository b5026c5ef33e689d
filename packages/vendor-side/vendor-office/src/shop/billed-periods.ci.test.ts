import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { inWords } from '../causes/cause.ts';
import { Sales } from '../sales/sales.ts';
import { refusal, SampleOffice } from '../testing/sample-office.ts';
import { atLeadMinutesMax } from './arrival.ts';
import { reviewWaiting } from './review-waiting.ts';
import { Shop } from './shop.ts';
import { itemsMax, type ShopOrder, type ShopOrderOf } from './shop-order.ts';

type Period = ShopOrderOf<'subscription'>;

// The office's time is 2026-01-11T09:00Z.
const customer = 'acme';
const instant = (time: string): string => `2026-01-11T${time}:00Z`;
const undated = (reference: string, seats: number, terms: Partial<Period> = {}): Period => ({
  ...{ type: 'subscription', customer, reference, from: '2026-01-11', until: '2026-12-31' },
  ...{ products: { compare: seats }, ...terms },
});
const billed = (reference: string, time: string, seats: number, terms: Partial<Period> = {}): Period =>
  undated(reference, seats, { at: instant(time), ...terms });
const item = (reference: string, time: string, id: string, quantity: number): Period =>
  billed(reference, time, quantity, { items: [{ id, product: 'compare', quantity }] });
const end = (time: string, until = '2026-03-31') =>
  ({ type: 'end', customer, reference: 'end', at: instant(time), until }) as const;
const refund = (of: string) => ({ type: 'refund', customer, reference: `${of}-`, of }) as const;

async function openShop({ mayReduce = false } = {}) {
  const sample = await SampleOffice.make();
  const shop = new Shop(sample.office);
  await shop.newToken({ mayReduce });
  return Object.assign(sample, {
    shop,
    async post(...orders: readonly ShopOrder[]): Promise<string> {
      const states: string[] = [];
      for (const order of orders) states.push((await shop.post(order)).state);
      return states.join(' ');
    },
    /** The quantity of `compare` on some days of 2026. */
    async seats(days: string): Promise<number[]> {
      const { customers } = await sample.office.store.journal({ customers: [customer] });
      const held = customers.get(customer)?.licenses.at(-1)?.holdings ?? [];
      const on = (day: string) => held.filter(({ from, until = day }) => from <= day && day <= until);
      return days.split(' ').map((day) => on(`2026-${day}`).reduce((sum, { quantity }) => sum + quantity, 0));
    },
    async losses(): Promise<(string[] | undefined)[]> {
      const reviewed = await reviewWaiting(sample.office, await shop.waiting());
      return reviewed.map(({ losses }) => losses?.map((loss) => inWords(loss, 'command')));
    },
  });
}

it.each(['in turn', 'reversed'])('lets the period that was billed last decide, if they arrive %s', async (arrival) => {
  await using office = await openShop({ mayReduce: true });
  const periods = [billed('a', '08:00', 60, { from: '2026-02-01' }), billed('b', '08:05', 6, { until: '2026-06-30' })];
  await office.post(...(arrival === 'in turn' ? periods : periods.toReversed()));
  expect(await office.seats('01-11 02-01 07-01')).toEqual([6, 6, 60]);
});

it('lets an upgrade with `at` outrank a renewal without it, which begins on the next day', async () => {
  await using office = await openShop({ mayReduce: true });
  const renewal = undated('b', 5, { from: '2026-01-12' });
  await office.post(undated('a', 5, { from: '2025-01-11', until: '2026-01-11' }), renewal, billed('c', '08:30', 8));
  expect(await office.seats('01-11 01-12')).toEqual([8, 8]);
});

it('keeps an end for a clerk, cuts only what was billed before it, and reverses it', async () => {
  await using office = await openShop();
  const later = billed('c', '08:30', 9, { from: '2026-06-01', until: '2026-06-30' });
  const undatedLater = undated('d', 7, { from: '2026-08-01', until: '2026-08-31' });
  expect(await office.post(end('08:30'), undated('a', 5), later, undatedLater)).toBe(
    'waiting recorded recorded recorded',
  );
  const days = '03-31 04-01 06-01 08-01';
  expect(await office.seats(days)).toEqual([5, 5, 9, 7]);
  await office.shop.accept(customer, 'end');
  expect(await office.post(billed('b', '08:00', 6, { until: '2026-04-30' }), end('08:30'))).toBe('recorded recorded');
  expect(await office.seats(days)).toEqual([6, 0, 9, 7]);
  await expect(office.post(end('08:30', '2026-01-31'))).rejects.toMatchObject({ code: 'REFERENCE_USED' });

  expect(await office.post(refund('end'), refund('end-'))).toBe('recorded waiting');
  expect(await office.seats(days)).toEqual([6, 6, 9, 7]);
  await office.shop.accept(customer, 'end--');
  expect(await office.seats(days)).toEqual([6, 0, 9, 7]);
  await office.issue({ undo: 'shop:end' }, { confirmed: true });
  expect([await office.post(end('08:30')), await office.seats(days)]).toEqual(['ignored', [6, 6, 9, 7]]);
});

it('needs no clerk for an end that is reversed, in any sequence', async () => {
  await using office = await openShop();
  const period = billed('a', '08:00', 5);
  const sequences = [period, end('08:30'), refund('end')].flatMap((first, _, all) => {
    const rest = all.filter((one) => one !== first);
    return [
      [first, ...rest],
      [first, ...rest.toReversed()],
    ];
  });
  for (const [number, sequence] of sequences.entries()) {
    await office.post(...sequence.map((order) => ({ ...order, customer: `c${number}` })));
    expect(await office.office.customer(`c${number}`)).toMatchObject({ until: '2026-12-31' });
  }
  expect(await office.shop.waiting()).toEqual([]);
});

it("ends nothing of a clerk's sale, even with a token that may reduce", async () => {
  await using office = await openShop({ mayReduce: true });
  await new Sales(office.office).sell({ customer, products: { compare: 5 }, for: '1y' });
  expect(await office.post(end('08:30'))).toBe('waiting');
  await expect(office.shop.accept(customer, 'end')).rejects.toMatchObject(refusal('ORDER_INVALID', 'no paid period'));
});

it('refuses an `at` that lies more than minutes ahead', async () => {
  await using office = await openShop();
  expect(await office.post(billed('a', `09:${atLeadMinutesMax}`, 5))).toBe('recorded');
  const tooLate = `09:${atLeadMinutesMax + 1}`;
  for (const order of [billed('b', tooLate, 5), end(tooLate)])
    await expect(office.post(order)).rejects.toMatchObject(refusal('REQUEST_INVALID', "after the office's time"));
  expect(await office.shop.countWaiting()).toBe(0);
});

it('refuses items without `at`, that do not add up, or that are too many', async () => {
  await using office = await openShop();
  const many = Array.from({ length: itemsMax + 1 }, () => ({ product: 'compare', quantity: 1 }));
  for (const [order, text] of [
    [{ ...item('a', '08:00', 'x', 5), at: undefined }, 'at: expected a timestamp'],
    [{ ...item('a', '08:00', 'x', 5), products: { compare: 4 } }, 'add up'],
    [billed('a', '08:00', many.length, { items: many }), `${itemsMax} items`],
  ] as const)
    await expect(office.post(order)).rejects.toMatchObject(refusal('REQUEST_INVALID', text));
});

it("decides each item by itself, so that one item's dismissed reduction stays out of another's", async () => {
  await using office = await openShop();
  await office.post(item('a', '08:00', 'x', 10), item('b', '08:10', 'y', 4), item('c', '08:20', 'x', 1));
  await office.shop.dismiss(customer, 'c');
  expect(await office.post(item('d', '08:30', 'y', 5), item('e', '08:40', 'y', 2))).toBe('recorded waiting');
  expect(await office.seats('01-11')).toEqual([15]);
  await office.shop.accept(customer, 'e');
  expect(await office.seats('01-11')).toEqual([12]);
});

it('lets no period that is dated back take seats away without a clerk', async () => {
  await using office = await openShop();
  await office.post(item('a', '08:00', 'x', 10), item('b', '08:20', 'y', 9));
  expect(await office.post(billed('c', '08:10', 10))).toBe('waiting');
  expect(await office.seats('01-11')).toEqual([19]);
});

it('lets no period take seats away without a clerk by turning an undated one into a renewal', async () => {
  await using office = await openShop();
  await office.post(billed('a', '08:00', 5), billed('b', '08:10', 2));
  await office.shop.accept(customer, 'b');
  await office.post(undated('c', 9, { from: '2026-01-12' }));
  expect(await office.post(undated('d', 1, { until: '2026-01-11' }))).toBe('waiting');
  expect(await office.seats('01-12')).toEqual([9]);
});

it('lets no period take seats away without a clerk by replacing them with an item that has ended', async () => {
  await using office = await openShop();
  await office.post(undated('a', 5, { from: '2026-01-01' }), { ...end('08:30'), items: [{ product: 'studio' }] });
  await office.shop.accept(customer, 'end');
  expect(await office.post(undated('b', 0, { products: { studio: 9 } }))).toBe('waiting');
  expect(await office.seats('04-01')).toEqual([5]);
});

it('takes the repeat with `at` of an order that waits without it for the same order', async () => {
  await using office = await openShop();
  await new Sales(office.office).sell({ customer, products: { compare: 5 }, for: '1y' });
  expect(await office.post(undated('a', 5), item('a', '08:00', 'x', 5))).toBe('waiting waiting');
  await expect(office.post(item('a', '08:00', 'x', 6))).rejects.toMatchObject({ code: 'REFERENCE_USED' });
});

it('says what accepting would take away today', async () => {
  await using office = await openShop();
  await office.post(
    billed('a', '08:00', 5, { machines: 3 }),
    billed('b', '08:10', 5, { machines: 2, until: '2026-02-28' }),
  );
  office.today = '2026-02-01';
  await office.post(end('08:30', '2026-06-30'));
  office.today = '2026-02-02';
  await office.post({ ...refund('unknown'), customer: 'other' });
  expect(await office.losses()).toEqual([
    ['desktops: 2 instead of 3, from 2026-02-02 until 2026-02-28'],
    [
      'compare: none instead of 5, from 2026-07-01 until 2026-12-31',
      'desktops: none instead of 3, from 2026-07-01 until 2026-12-31',
    ],
    undefined,
  ]);
});

it('says that the refund of a renewal takes maintenance away', async () => {
  await using office = await openShop();
  const sale = { type: 'sale', customer, reference: 's', products: { compare: 1 }, for: 'permanent' } as const;
  await office.post({ ...sale, maintenance: '1y' }, { type: 'renewal', customer, reference: 'r', until: '2028-01-10' });
  await office.post(refund('r'));
  expect(await office.losses()).toEqual([['maintenance of "compare": until 2027-01-10 instead of 2028-01-10']]);
});

it('accepts warnings by their values, also an hour later and after their words have changed', async () => {
  await using office = await openShop();
  await office.post({ type: 'sale', customer, reference: 's', products: { compare: 1 }, for: '1y' }, refund('s'));
  const { store } = office.office;
  const document = `shop/waiting/${(await store.list('shop/waiting')).join()}`;
  const stored: object = JSON.parse(await readFile(store.locate(document), 'utf8'));
  const reworded = JSON.stringify({ ...stored, reasons: ['The words of another release.'] });
  await store.exclusively(() => store.write(document, reworded), customer);
  office.time = '10:00:00';
  expect(await office.shop.accept(customer, 's-')).toEqual({ state: 'recorded' });
});
