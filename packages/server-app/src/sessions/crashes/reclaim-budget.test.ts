import { expect, it } from 'vitest';
import { ReclaimBudget } from './reclaim-budget.ts';

const holdMs = 1_000;

/** Frees as many sessions of five seats as the budget allows, and returns their number. */
function drain(budget: ReclaimBudget, nowMs: number, { poolSeats = 5, isNeeded = true } = {}): number {
  const expense = { freed: [{ seats: 5, holdMs }], poolSeats };
  let sessions = 0;
  for (; sessions < 100 && budget.allows(expense, { isNeeded }, nowMs); sessions++) budget.spend(expense, nowMs);
  return sessions;
}

it.each([
  [0.999, 0],
  [1, 1],
  [1.999, 1],
  [2, 2],
  [3, 3],
  [4, 4],
  [50, 4],
])('%f holds after a burst, the budget frees %i sessions', (holds, sessions) => {
  const budget = new ReclaimBudget();
  expect(drain(budget, 0)).toBe(4);
  expect(budget.fullAtMs).toBe(4 * holdMs);
  expect(drain(budget, holds * holdMs)).toBe(sessions);
});

it('a cheat gains one session for each hold and three more, whatever its rhythm', () => {
  for (let everyMs = 50; everyMs <= 6 * holdMs; everyMs += 50) {
    const budget = new ReclaimBudget();
    let sessions = 0;
    for (let nowMs = 0; nowMs < 100 * holdMs; nowMs += everyMs) sessions += drain(budget, nowMs);
    expect(sessions).toBeLessThanOrEqual(100 + 3);
  }
});

it.each([
  [99, 1],
  [100, 2],
  [500, 10],
])('frees a tenth of a pool of %i seats, and the three spares', (poolSeats, regular) => {
  expect(drain(new ReclaimBudget(), 0, { poolSeats })).toBe(regular + 3);
});

it('keeps the last spare for a reclaim that a request needs', () => {
  const budget = new ReclaimBudget();
  expect(drain(budget, 0, { isNeeded: false })).toBe(3);
  expect(drain(budget, 0)).toBe(1);
});
