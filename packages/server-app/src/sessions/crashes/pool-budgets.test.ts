import { expect, it, vi } from 'vitest';
import { PoolBudgets } from './pool-budgets.ts';

it('lets the server sleep again if its term ends while a budget is spent', () => {
  const allowSleep = vi.fn();
  const budgets = new PoolBudgets({
    runtime: { setTimer: () => ({ cancel: () => {} }) },
    activeClock: { now: () => 0 },
    stayAwake: () => allowSleep,
  });
  budgets.spend(new Map([[1, { freed: [{ seats: 1, holdMs: 1_000 }], poolSeats: 5 }]]));
  expect(allowSleep).not.toHaveBeenCalled();
  budgets.stop();
  expect(allowSleep).toHaveBeenCalledOnce();
});
