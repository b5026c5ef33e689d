// oxlint-disable typescript/no-deprecated -- A released export keeps its test.
import { expect, it } from 'vitest';
import { thirdOf } from './third-of.ts';

const cases = ['a', 'b', 'c', 'd'];

it('has each case in exactly one third, and all cases without a choice', () => {
  expect(['0', '1', '2'].map((LIC_THIRD) => thirdOf({ LIC_THIRD }, cases))).toEqual([['a', 'd'], ['b'], ['c']]);
  expect(thirdOf({}, cases)).toEqual(cases);
});

it.each(['', '3', '1/3'])('refuses the choice %j, which would run nothing', (LIC_THIRD) => {
  expect(() => thirdOf({ LIC_THIRD }, cases)).toThrow(RangeError);
});
