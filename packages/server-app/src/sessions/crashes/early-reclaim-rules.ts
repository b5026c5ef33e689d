// What may be freed before its hold has passed, because its process is said to have ended (guarantee L11 Crashed
// processes). A cheat can say that of a running process, so these rules bound what it gains.
import type { Holding } from '@lic/core/internal/ledger';
import type { PoolBudgets } from './pool-budgets.ts';
import type { Expense, FreedSeats } from './reclaim-budget.ts';

/** The longest lease that is freed, without the lease extension, ms. */
const leaseMsMax = 300_000;

export interface EarlyReclaim {
  /** The holdings with at most this hold end. */
  readonly holdMs: number;
  /** What it frees in each counted pool. */
  readonly expenses: ReadonlyMap<number, Expense>;
}

/**
 * Decides what to reclaim of a session whose process has ended; undefined if nothing that is in the way may end.
 * A request needs the end of the holdings with a hold of at most `neededHoldMs`.
 */
export function decideEarlyReclaim(
  holdings: readonly Holding[],
  neededHoldMs: number,
  budgets: Pick<PoolBudgets, 'allows'>,
): EarlyReclaim | undefined {
  const expenses = expensesOf(holdings);
  const exceedsBudget = ({ taken, holdMs }: Holding): boolean => {
    if (taken === undefined) return false;
    const expense = expenses.get(taken.pool);
    return expense !== undefined && !budgets.allows(taken.pool, expense, { isNeeded: holdMs <= neededHoldMs });
  };
  // A reclaim can't choose: it ends all holdings up to one hold. So a holding that must stay protects all longer ones.
  const mustStay = holdings.filter((holding) => !mayEnd(holding) || exceedsBudget(holding));
  const protectedFromMs = Math.min(...mustStay.map(({ holdMs }) => holdMs));
  const ending = holdings.filter(({ holdMs }) => holdMs < protectedFromMs);
  if (!ending.some(({ isInTheWay }) => isInTheWay)) return undefined;
  return { holdMs: Math.max(...ending.map(({ holdMs }) => holdMs)), expenses: expensesOf(ending) };
}

/** The jobs of a booking outlive the process that has made it. */
function mayEnd({ leaseMs, awaitsLease, isBooking }: Holding): boolean {
  return leaseMs <= leaseMsMax && !awaitsLease && !isBooking;
}

function expensesOf(holdings: readonly Holding[]): ReadonlyMap<number, Expense> {
  const expenses = new Map<number, { freed: FreedSeats[]; poolSeats: number }>();
  for (const { taken, holdMs } of holdings) {
    if (taken === undefined || !Number.isFinite(taken.poolSeats)) continue;
    const expense = expenses.get(taken.pool) ?? { freed: [], poolSeats: taken.poolSeats };
    expense.freed.push({ seats: taken.seats, holdMs });
    expenses.set(taken.pool, expense);
  }
  return expenses;
}
