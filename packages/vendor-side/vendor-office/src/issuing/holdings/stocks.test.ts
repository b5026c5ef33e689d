import { expect, it } from 'vitest';
import { dayOf } from '../../input/calendar.ts';
import { Stocks } from './stocks.ts';

it('adds up the prepaid units of two subscribed products, and counts only the largest day', () => {
  const today = dayOf('2026-01-11');
  const stocks = new Stocks([], today);
  const units = (count: number, quantity: number) =>
    ({ feature: { name: 'render', version: '1.0', count, metered: 'once' }, quantity }) as const;
  stocks.subscribe([units(100, 2), units(30, 1)], today);
  stocks.subscribe([units(100, 2)], today + 1);
  expect(stocks.find('render')).toMatchObject({ count: 230, ofPeriods: 230 });
});
