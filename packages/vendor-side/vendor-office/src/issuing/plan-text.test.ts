import { expect, it } from 'vitest';
import type { Reader } from '../causes/words.ts';
import type { Order } from '../input/order.ts';
import { memoryOffice } from '../testing/memory-office.ts';
import { machines } from '../testing/sample-office.ts';
import { describePlan } from './plan-text.ts';

it('lists the products that an order sells, with their periods', async () => {
  await using sample = await memoryOffice();
  async function productsOf(order: Partial<Order>, reader: Reader = 'command') {
    const blocks = describePlan(await sample.office.plan({ customer: 'acme', ...order }), reader)?.blocks;
    const { before, after } = blocks?.find(({ subjects }) => subjects[0] === 'Products') ?? expect.unreachable();
    return [before, after];
  }
  const two = { products: { compare: 2, site: 1 } };
  expect(await productsOf({ ...two, requests: machines, for: 'permanent' })).toEqual([
    undefined,
    'compare=2 permanently; site=1 permanently',
  ]);
  expect(await productsOf({ trial: 7, products: { compare: 1, graceful: 1 } }, 'page')).toEqual([
    undefined,
    'compare × 1\ngraceful × 1',
  ]);

  await sample.first({ compare: 2 }, { start: '2026-01-12', for: '2026-01-31' });
  const renewal = { renew: '2026-02-28' };
  expect((await productsOf(renewal))[0]).toBe('compare=2 from 2026-01-12 until 2026-01-31');
  sample.today = '2026-01-31';
  expect(await productsOf(renewal)).toEqual(['compare=2 until 2026-01-31', 'compare=2 until 2026-02-28']);
  expect(describePlan(await sample.office.plan({ customer: 'acme', cancel: true }), 'command')?.blocks).toMatchObject([
    { subjects: ['Products'], after: 'nothing' },
    { before: '2 seats until 2026-01-31', after: 'nothing' },
  ]);
});
