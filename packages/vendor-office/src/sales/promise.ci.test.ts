import { expect, it } from 'vitest';
import { playHistories } from '../testing/promise/history.ts';

it('the hosts with a valid file never exceed the machines sold plus the early moves', {
  timeout: 300_000,
}, async () => {
  const refusals = ['NO_PLACES', 'MACHINE_RELEASED', 'SALE_ENDED', 'NEEDS_CLERK'];
  expect(await playHistories(1, 12)).toEqual(new Set(['ok', 'crash', 'all moves used', 'recovered', ...refusals]));
});
