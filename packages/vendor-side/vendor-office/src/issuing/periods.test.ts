import fc from 'fast-check';
import { expect, it } from 'vitest';
import { layersOf, type Period, sumPeriods } from './periods.ts';

const orInfinity = (max: number) =>
  fc.oneof({ arbitrary: fc.nat(max), weight: 8 }, { arbitrary: fc.constant(Infinity), weight: 1 });
const period = fc
  .tuple(fc.nat(20), orInfinity(10), orInfinity(5))
  .map(([first, days, amount]) => ({ first, last: first + days, amount: amount + 1 }));

it('sums and layers have the same amount on each day, and exactly one base where there is any', () => {
  const property = fc.property(fc.array(period, { maxLength: 6 }), (periods) => {
    const sums = sumPeriods(periods);
    const layers = layersOf(sums);
    const days = Array.from({ length: 35 }, (_, day) => day);
    const daily = (list: readonly Period[]) =>
      days.map((day) => list.reduce((sum, one) => (one.first <= day && day <= one.last ? sum + one.amount : sum), 0));
    const expected = daily(periods);
    expect(daily(sums)).toEqual(expected);
    expect(daily(layers)).toEqual(expected);
    const bases = layers.filter(({ isBase }) => isBase).map((layer) => ({ ...layer, amount: 1 }));
    expect(daily(bases)).toEqual(expected.map(Math.sign));
  });
  fc.assert(property, { seed: 1, numRuns: 300 });
});
