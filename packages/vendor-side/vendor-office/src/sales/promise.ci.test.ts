import { expect, it } from 'vitest';
import { playHistories } from '../testing/promise/history.ts';

it('the hosts with a valid file never exceed the machines sold plus the early moves', {
  timeout: 300_000,
}, async () => {
  const refusals = ['NO_PLACES', 'MACHINE_RELEASED', 'SALE_ENDED', 'NEEDS_CLERK'];
  // These two reach every outcome. The next test plays the seeds 1 and 2.
  const seeds = process.env.LIC_LONG === '1' ? Array.from({ length: 12 }, (_, at) => at + 1) : [3, 4];
  const { seen } = await playHistories(seeds);
  expect(seen).toEqual(new Set(['ok', 'crash', 'all moves used', 'recovered', ...refusals]));
});

it('a seed gives the same answers and the same journal again', async () => {
  const [first, again, other] = (await playHistories([1, 1, 2])).traces;
  expect(again).toEqual(first);
  expect(other).not.toEqual(first);
});

it('a restore releases the machine that has left, even if a reduction has freed a lower place', async () => {
  expect((await playHistories([567139239])).seen).toContain('recovered');
});
