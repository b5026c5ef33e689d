import { expect, it } from 'vitest';
import { compareCounts } from '../testing/independent-count/compare-counts.ts';

/** With seed 8, a reload moves seats to another version. With seed 9, a borrow shares the seat of a grant. */
const seeds = process.env['LIC_LONG'] === '1' ? Array.from({ length: 16 }, (_, index) => index + 1) : [8, 9];

it.each(seeds)("all figures equal the clients' own count, with seed %i", { timeout: 120_000 }, async (seed) => {
  const { differences, compared } = await compareCounts(seed, 2);
  expect(differences).toEqual([]);
  expect(compared).toBeGreaterThan(100);
});

it('a seed gives the same record and the same questions again', async () => {
  const outcome = await compareCounts(1, 1, 1);
  expect(await compareCounts(1, 1, 1)).toEqual(outcome);
  expect(await compareCounts(2, 1, 1)).not.toEqual(outcome);
});
