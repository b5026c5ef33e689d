import { expect, it } from 'vitest';
import { RequestOrder } from './request-order.ts';

it('lets a request wait only while an earlier one of its session does', () => {
  const order = new RequestOrder();
  const first = order.enter('waiting', Promise.resolve())!;
  const second = order.enter('waiting', undefined)!;
  expect(order.enter('other', undefined)).toBeUndefined();
  order.leave('waiting', first);
  const third = order.enter('waiting', undefined)!;
  expect([second, third]).toEqual([expect.any(Promise), expect.any(Promise)]);
  for (const wait of [second, third]) order.leave('waiting', wait);
  expect(order.enter('waiting', undefined)).toBeUndefined();
});
