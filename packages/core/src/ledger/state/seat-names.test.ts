import { expect, it } from 'vitest';
import { areSameNames, seatName, seatNamesUnder } from './seat-names.ts';

it('compares names exactly under ledger version 15', () => {
  expect([15, 16].map((version) => seatName(seatNamesUnder(version, undefined), 'Ann'))).toEqual(['Ann', 'ann']);
});

it('treats two lists of domains as the same only if they have the same domains, in any order', () => {
  const listing = (...domains: string[]) => ({ ignoresCase: true, domains });
  expect(areSameNames(listing('a', 'b'), listing('b', 'a'))).toBe(true);
  expect(areSameNames(listing('a', 'b'), listing('a', 'c'))).toBe(false);
});
