import { expect, it } from 'vitest';
import { plural } from './plural.ts';

it('uses the singular only for exactly one', () => {
  expect([0, 1, 1.5, 2].map((count) => plural(count, 'seat'))).toEqual(['0 seats', '1 seat', '1.5 seats', '2 seats']);
  expect([1, 2].map((count) => plural(count, 'entry', 'entries'))).toEqual(['1 entry', '2 entries']);
});
