// How many seats of a pool may be freed early (guarantee L11 Crashed processes). Honest crashes come in bursts, which
// the spare sessions cover. A cheat needs a steady supply, and gets only the regular share.

/** The regular share: within one hold, one in so many seats of a pool, or the seats of one session. */
const seatsPerFreedSeat = 10;
/** The sessions of any size that may be freed beyond the regular share. */
const sparesMax = 3;

/** The seats of one grant that is freed early. A cheat could go on using them for their hold. */
export interface FreedSeats {
  readonly seats: number;
  readonly holdMs: number;
}

/** What the reclaim of one session frees in a pool. */
export interface Expense {
  readonly freed: readonly FreedSeats[];
  readonly poolSeats: number;
}

/** The budget of one pool. All times are active time. */
export class ReclaimBudget {
  /** The seats that count against the regular share. */
  #regular: readonly { readonly seats: number; readonly untilMs: number }[] = [];
  /** The spares that were missing after the last reclaim. */
  #sparesSpent = 0;
  /**
   * When the holds of all freed seats have passed. Spares return only from then on. If they returned together with the
   * regular share, a cheat would gain two sessions in each hold.
   */
  #quietFromMs = -Infinity;
  /** The longest hold that was freed, which is the time in which one spare returns. */
  #holdMs = 0;

  /** When the regular share and all spares are back, unless more is freed. */
  get fullAtMs(): number {
    return this.#quietFromMs + this.#sparesSpent * this.#holdMs;
  }

  /** The last spare is kept for a reclaim that a request needs. */
  allows(expense: Expense, { isNeeded }: { readonly isNeeded: boolean }, nowMs: number): boolean {
    const sparesKept = isNeeded ? 0 : 1;
    return this.#isRegular(expense, nowMs) || sparesMax - this.#sparesMissing(nowMs) > sparesKept;
  }

  spend(expense: Expense, nowMs: number): void {
    this.#sparesSpent = this.#sparesMissing(nowMs);
    if (this.#isRegular(expense, nowMs)) {
      const added = expense.freed.map(({ seats, holdMs }) => ({ seats, untilMs: nowMs + holdMs }));
      this.#regular = this.#regular.filter(({ untilMs }) => untilMs > nowMs).concat(added);
    } else this.#sparesSpent++;
    for (const { holdMs } of expense.freed) {
      this.#holdMs = Math.max(this.#holdMs, holdMs);
      this.#quietFromMs = Math.max(this.#quietFromMs, nowMs + holdMs);
    }
  }

  #isRegular({ freed, poolSeats }: Expense, nowMs: number): boolean {
    const spent = seatsOf(this.#regular.filter(({ untilMs }) => untilMs > nowMs));
    return spent === 0 || (spent + seatsOf(freed)) * seatsPerFreedSeat <= poolSeats;
  }

  #sparesMissing(nowMs: number): number {
    if (nowMs >= this.fullAtMs) return 0;
    return Math.min(this.#sparesSpent, Math.ceil((this.fullAtMs - nowMs) / this.#holdMs));
  }
}

function seatsOf(list: readonly { readonly seats: number }[]): number {
  return list.reduce((sum, { seats }) => sum + seats, 0);
}
