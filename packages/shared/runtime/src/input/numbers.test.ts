import fc from 'fast-check';
import { expect, it } from 'vitest';
import { doubtAboutNumber, readNumber } from './numbers.ts';

it.each(['5', ' 05 ', '+5', '5.0', '5.00', '0.500', '1.125', '1.5000', '1234.500', '1e3'])('reads %j', (text) => {
  expect(readNumber(text)).toBe(Number(text));
});

it.each(['', ' ', '5.000', '12.500', '5,000', '1,5', '5 000', "5'000", '1.000.000', '5k'])('refuses %j', (text) => {
  expect(readNumber(text)).toBeNaN();
});

it('reads what programs print, and never takes thousands for another whole number', () => {
  const property = fc.property(
    fc.integer({ min: 1, max: 999 }),
    fc.constantFrom('000', '500', '125'),
    (whole, rest) => {
      const text = `${whole}.${rest}`;
      expect(readNumber(String(Number(text)))).toBe(Number(text));
      expect(Number.isInteger(readNumber(text))).toBe(false);
      const advised = /mean (\S+) or (\S+):/.exec(doubtAboutNumber(text) ?? '')?.slice(1) ?? [];
      expect(advised.map(readNumber)).toEqual([Number(`${whole}${rest}`), Number(text)]);
      expect(advised.map(doubtAboutNumber)).toEqual([undefined, undefined]);
    },
  );
  fc.assert(property, { seed: 1 });
});
