import { expect, it } from 'vitest';
import { type ProductPeriod, periodLines } from './product-periods.ts';

const studio = (quantity: number, from: string | null, until: string | null): ProductPeriod => ({
  product: 'studio',
  quantity,
  from,
  until,
});
const running = studio(30, null, '2027-01-10');

it.each<[ProductPeriod[], string]>([
  [[studio(5, null, null)], 'studio=5 permanently'],
  [[studio(5, '2027-02-01', '2027-02-28')], 'studio=5 from 2027-02-01 until 2027-02-28'],
  [[running, studio(20, '2027-01-11', null)], 'studio=30 until 2027-01-10, then 20 permanently'],
  [[running, studio(20, '2027-01-12', null)], 'studio=30 until 2027-01-10, then 20 from 2027-01-12 permanently'],
])('names each end, and each start that is not the next day: case %#', (periods, line) => {
  expect(periodLines(periods, 'command')).toEqual([line]);
});
