import { createVirtualWorld } from '@lic/testkit';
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

it('keeps the server awake until the budgets of all pools are full, each time', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('server');
  let reasons = 0;
  const budgets = new PoolBudgets({
    runtime,
    activeClock: { now: () => runtime.monotonic() },
    stayAwake() {
      reasons++;
      return () => void reasons--;
    },
  });
  for (let time = 0; time < 2; time++) {
    for (const [pool, holdMs] of [1_000, 3_000].entries())
      budgets.spend(new Map([[pool, { freed: [{ seats: 1, holdMs }], poolSeats: 5 }]]));
    await world.run({ forMs: 2_999 });
    expect(reasons).toBe(1);
    await world.run({ forMs: 1 });
    expect(reasons).toBe(0);
  }
});
