import type { CountedRule } from '../../policy/reservations.ts';
import { evaluatePolicy } from '../policy/access.ts';
import { claimOn, type Part } from '../pools/claims.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool, QueuedCheckout } from '../state/records.ts';

/** Seats that an assignment will add to the use of a pool, or to the tally of a reservation. */
export interface SeatUse {
  readonly counter: Pool | CountedRule;
  readonly seats: number;
  /** Adds seats to the counter in the ledger's state. A negative number takes them back. */
  readonly count: (seats: number) => void;
}

/** What serving the entry with this part will change. `max` rules count an entry from when it is queued. */
export function usesOf(state: LedgerState, entry: QueuedCheckout, { source, count }: Part): readonly SeatUse[] {
  const { pool } = source;
  const seats = claimOn(source, { ...entry, count }).count;
  const countInPool = (more: number): void => {
    pool.inUse += more;
  };
  const uses: SeatUse[] = [{ counter: pool, seats, count: countInPool }];
  if (state.policy === undefined) return uses;
  const { reservations } = state.policy.of(pool.featureName);
  for (const { counted, subject } of evaluatePolicy(state, pool.featureName, entry)!.reserve) {
    const countInRule = (more: number): void =>
      reservations.change(counted, (tally) => tally.add(subject, more, undefined));
    uses.push({ counter: counted, seats, count: countInRule });
  }
  return uses;
}

/** The seats of all pending assignments, as one total for each pool and reservation. */
export class PendingSeats {
  readonly #totals = new Map<SeatUse['counter'], SeatUse>();

  /** Runs `search` on the state in which all these seats are taken, and then restores the state. */
  whileTaken<Result>(search: () => Result): Result {
    for (const { seats, count } of this.#totals.values()) count(seats);
    try {
      return search();
    } finally {
      for (const { seats, count } of this.#totals.values()) count(-seats);
    }
  }

  /** Only within {@link PendingSeats.whileTaken}. */
  add(use: SeatUse): void {
    use.count(use.seats);
    this.#change(use, use.seats);
  }

  /** Only outside {@link PendingSeats.whileTaken}. */
  remove(use: SeatUse): void {
    this.#change(use, -use.seats);
  }

  #change({ counter, count }: SeatUse, bySeats: number): void {
    const seats = (this.#totals.get(counter)?.seats ?? 0) + bySeats;
    if (seats === 0) this.#totals.delete(counter);
    else this.#totals.set(counter, { counter, seats, count });
  }
}
