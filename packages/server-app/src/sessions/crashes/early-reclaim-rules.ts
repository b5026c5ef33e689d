// What may be freed before its hold has passed, because its process is said to have ended (guarantee L11 Crashed
// processes). A cheat can say that of a running process, so these rules bound what it gains.
import type { Holding } from '@lic/core/internal';

export const earlyReclaimLimits = {
  /** The longest lease that is freed, without the lease extension, ms. */
  leaseMsMax: 300_000,
  /** Within one hold, at most one in so many seats of a pool is freed, or the seats of one session. */
  seatsPerFreedSeat: 10,
} as const;

/** Seats that were freed early, and that a cheat could still be using. */
export interface FreedSeats {
  readonly pool: number;
  readonly seats: number;
  /** When they stop counting against the pool's budget, in active time. */
  readonly untilMs: number;
}

export interface EarlyReclaim {
  /** The holdings with at most this hold end. */
  readonly holdMs: number;
  readonly freed: readonly FreedSeats[];
}

/**
 * Decides what to reclaim of a session whose process has ended; undefined if nothing that is in the way may end.
 * `freedBefore` has the seats that count against the budgets at `nowMs`.
 */
export function decideEarlyReclaim(
  holdings: readonly Holding[],
  freedBefore: readonly FreedSeats[],
  nowMs: number,
): EarlyReclaim | undefined {
  // A reclaim can't choose: it ends all holdings up to one hold. So a holding that must stay protects all longer ones.
  const mustStay = holdings.filter((holding) => !mayEnd(holding) || exceedsBudget(holding, holdings, freedBefore));
  const protectedFromMs = Math.min(...mustStay.map(({ holdMs }) => holdMs));
  const ending = holdings.filter(({ holdMs }) => holdMs < protectedFromMs);
  if (!ending.some(({ isInTheWay }) => isInTheWay)) return undefined;
  const freed = ending.flatMap(({ taken, holdMs }) =>
    taken !== undefined && Number.isFinite(taken.poolSeats)
      ? [{ pool: taken.pool, seats: taken.seats, untilMs: nowMs + holdMs }]
      : [],
  );
  return { holdMs: Math.max(...ending.map(({ holdMs }) => holdMs)), freed };
}

/** The jobs of a booking outlive the process that has made it. */
function mayEnd({ leaseMs, awaitsLease, isBooking }: Holding): boolean {
  return leaseMs <= earlyReclaimLimits.leaseMsMax && !awaitsLease && !isBooking;
}

function exceedsBudget({ taken }: Holding, all: readonly Holding[], freedBefore: readonly FreedSeats[]): boolean {
  if (taken === undefined) return false;
  const inPool = (list: readonly (Omit<FreedSeats, 'untilMs'> | undefined)[]): number =>
    list.reduce((sum, one) => (one?.pool === taken.pool ? sum + one.seats : sum), 0);
  const spent = inPool(freedBefore);
  if (spent === 0) return false;
  const own = inPool(all.map((holding) => holding.taken));
  return (spent + own) * earlyReclaimLimits.seatsPerFreedSeat > taken.poolSeats;
}
