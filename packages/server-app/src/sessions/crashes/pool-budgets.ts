import type { Runtime, Timer } from '@lic/interfaces';
import type { ActiveClock } from '../holds/active-clock.ts';
import { type Expense, ReclaimBudget } from './reclaim-budget.ts';

export interface PoolBudgetsParts {
  readonly runtime: Pick<Runtime, 'setTimer'>;
  readonly activeClock: Pick<ActiveClock, 'now'>;
  /** Keeps a server that could sleep awake, until the returned function is called. */
  readonly stayAwake: (() => () => void) | undefined;
}

/** The budgets that are not full. They are only in memory, so the server stays awake while there is one. */
export class PoolBudgets {
  readonly #parts: PoolBudgetsParts;
  readonly #byPool = new Map<number, ReclaimBudget>();
  #timer: Timer | undefined;
  #allowSleep: (() => void) | undefined;

  constructor(parts: PoolBudgetsParts) {
    this.#parts = parts;
  }

  allows(pool: number, expense: Expense, need: { readonly isNeeded: boolean }): boolean {
    return this.#byPool.get(pool)?.allows(expense, need, this.#parts.activeClock.now()) ?? true;
  }

  spend(expenses: ReadonlyMap<number, Expense>): void {
    for (const [pool, expense] of expenses) {
      const budget = this.#byPool.get(pool) ?? new ReclaimBudget();
      budget.spend(expense, this.#parts.activeClock.now());
      this.#byPool.set(pool, budget);
      this.#allowSleep ??= this.#parts.stayAwake?.();
    }
    this.#forgetFull();
  }

  /** The budgets end with the term, so they no longer keep the server awake. */
  stop(): void {
    this.#byPool.clear();
    this.#forgetFull();
  }

  /** Active time may pass more slowly than a timer's, so the timer only leads to another look. */
  #forgetFull(): void {
    const { runtime, activeClock } = this.#parts;
    const nowMs = activeClock.now();
    let nextMs = Infinity;
    for (const [pool, { fullAtMs }] of this.#byPool) {
      if (fullAtMs <= nowMs) this.#byPool.delete(pool);
      else nextMs = Math.min(nextMs, fullAtMs);
    }
    this.#timer?.cancel();
    if (this.#byPool.size > 0) {
      this.#timer = runtime.setTimer(Math.ceil(nextMs - nowMs), () => this.#forgetFull(), { keepAlive: false });
      return;
    }
    this.#allowSleep?.();
    this.#allowSleep = undefined;
  }
}
