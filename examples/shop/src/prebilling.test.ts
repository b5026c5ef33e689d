import { expect, it } from 'vitest';
import { creditedEndOf, type Line, orderOf } from './invoice-order.ts';
import { dateOf } from './orders.ts';
import { invoice, line } from './samples.ts';

const now = Math.floor(Date.now() / 1000);
const day = (days: number): number => now + days * 86_400;
const seats = (quantity: number, first: number, last: number, item?: string): Line =>
  line('price_studio_floating', quantity, { start: day(first), end: day(last) }, item);
const quarter = (quantity: number, item?: string): Line[] =>
  [0, 30, 60].map((first) => seats(quantity, first, first + 30, item));
const credit = (paid: Line): Line => ({ ...paid, amount: -paid.amount });
const billed = (lines: Line[]) => invoice('in_1', 'subscription_update', ...lines);

it.each([
  ['three lines', quarter(5)],
  ['three lines in reverse', quarter(5).reverse()],
  ['one line', [seats(5, 0, 90)]],
  ['two items', [...quarter(2), ...quarter(3, 'si_2')]],
  ['an upgrade', [...quarter(2).map(credit), ...quarter(5)]],
  ['a change of the past month', [credit(seats(2, -9, 0)), seats(5, -9, 0), ...quarter(5)]],
])('licenses all prepaid months of an invoice with %s', (_, lines) => {
  const order = { products: { studio: 5 }, from: dateOf(now), until: dateOf(day(90) - 1) };
  expect(orderOf(billed(lines))).toMatchObject(order);
  expect(creditedEndOf(billed(lines))).toBeUndefined();
});

it('ends an item with the first of its credited months', () => {
  expect(creditedEndOf(billed(quarter(5).map(credit)))).toMatchObject({ until: dateOf(now) });
});

it.each([
  ['different quantities', [seats(5, 0, 30), seats(8, 30, 60)], 'prepays periods that differ'],
  ['a gap', [seats(5, 0, 30), seats(5, 60, 90)], 'prepays periods that differ'],
  ['an item that starts later', [...quarter(5), seats(1, 60, 90, 'si_2')], 'prepays periods that differ'],
  ['an item that is not prepaid', [...quarter(5), seats(1, 0, 30, 'si_2')], 'mixes billing intervals'],
])('refuses prepaid months with %s', (_, lines, message) => {
  expect(() => orderOf(billed(lines))).toThrow(message);
});
