import { unkeptSeats } from '../bookings/joint-bookings.ts';
import { usableSeatsVersion } from '../contract/ledger-versions.ts';
import type { Requester } from '../policy/access.ts';
import { ownReserved, unreservedIn } from '../policy/reserve-rules.ts';
import { type Claim, claimOn, type Part } from '../pools/claims.ts';
import { freeSeats, isFloating, roomIn } from '../pools/free-seats.ts';
import { seatsHad, seatsNeeded } from '../pools/holders.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool, Source } from '../state/records.ts';

/**
 * The first source, in the order of use, that has enough free seats. Overdraft is used only if no source has enough
 * within its count.
 */
export function firstWithSeats(state: LedgerState, sources: readonly Source[], claim: Claim): Source | undefined {
  const unreserved = unreservedFor(state, claim);
  const has = (source: Source, seats: number) =>
    isFloating(source.pool) &&
    seatsNeeded(source.pool, claimOn(source, claim)) <= Math.min(seats, unreserved(source.pool));
  return (
    sources.find((source) => has(source, freeSeats(source.pool))) ??
    sources.find((source) => source.pool.overdraft > 0 && has(source, roomIn(source.pool)))
  );
}

/** Whether the sources have enough seats, but reservations keep them from the claim. */
export function isOnlyReserved(state: LedgerState, sources: readonly Source[], claim: Claim): boolean {
  return (
    state.policy !== undefined &&
    (firstWithSeats(state, sources, claim) ?? firstWithPart(state, sources, claim)) === undefined &&
    sources.some(
      (source) =>
        isFloating(source.pool) &&
        claimOn(source, claim).countMin - seatsHad(source.pool, claim) <= roomIn(source.pool),
    )
  );
}

/**
 * Returns a function that gives the free seats of a pool that are not kept for others, by reservations or by waiting
 * bookings. It gives Infinity if no seats are kept.
 */
export function unreservedFor(
  state: LedgerState,
  claim: Pick<Claim, 'session' | 'holder' | 'display' | 'address'>,
): (pool: Pool) => number {
  return (pool) => {
    const unreserved = unreservedIn(state, pool, claim);
    return pool.jointWaiting.size === 0 ? unreserved : Math.min(unreserved, unkeptSeats(state, pool, claim));
  };
}

/**
 * Whether all who wait for the pool came from a wait for a limit, and still find their seats if the claim takes `seats`.
 * Such entries pass through the queue even while the pool has plenty, so they must not close it to others.
 */
export function leavesEnough(state: LedgerState, pool: Pool, claim: Requester, seats: number): boolean {
  const { admittedSeats } = pool.awaitedBy;
  return (
    admittedSeats !== undefined && seats + admittedSeats <= Math.min(roomIn(pool), unreservedFor(state, claim)(pool))
  );
}

/** The first source in which the claim needs no free seat, because it shares a seat or reuses lingering seats. */
export function firstWithOffer(sources: readonly Source[], claim: Claim): Source | undefined {
  return sources.find(
    (source) =>
      isFloating(source.pool) && source.pool.holders.size > 0 && seatsNeeded(source.pool, claimOn(source, claim)) === 0,
  );
}

/**
 * The seats that the claim gets without taking a free seat: its full count or, if it accepts fewer, as many seats as
 * its holder has.
 */
export function firstOffered(sources: readonly Source[], claim: Claim): Part | undefined {
  const source = firstWithOffer(sources, claim);
  if (source !== undefined) return { source, count: claim.count };
  return claim.countMin === claim.count ? undefined : partOf(sources, claim, () => 0);
}

/**
 * For a claim that accepts fewer seats: the first source, in the order of use, that has the minimum, with as many seats
 * as it has. Overdraft is used only if no source has the minimum within its count.
 */
export function firstWithPart(state: LedgerState, sources: readonly Source[], claim: Claim): Part | undefined {
  if (claim.countMin === claim.count) return undefined;
  const unreserved = unreservedFor(state, claim);
  return (
    partOf(sources, claim, (pool) => Math.min(freeSeats(pool), unreserved(pool))) ??
    partOf(sources, claim, (pool) => Math.min(roomIn(pool), unreserved(pool)))
  );
}

/** For a claim that accepts fewer seats: as many as are reserved for it, which no queue keeps from it. */
export function firstOwnReserved(state: LedgerState, sources: readonly Source[], claim: Claim): Part | undefined {
  if (claim.countMin === claim.count || state.version < usableSeatsVersion) return undefined;
  return partOf(sources, claim, (pool) => ownReserved(state, pool, claim));
}

function partOf(sources: readonly Source[], claim: Claim, seatsIn: (pool: Pool) => number): Part | undefined {
  for (const source of sources) {
    const { pool, covered } = source;
    const seats = Math.max(0, seatsIn(pool)) + seatsHad(pool, claim);
    const count = Math.min(claim.count, Math.floor(seats / (covered?.price ?? 1)));
    if (isFloating(pool) && count >= claim.countMin) return { source, count };
  }
  return undefined;
}

/** Whether the seats that the claim takes from the pool are reserved for it. */
export function isOwnReserved(state: LedgerState, { source, count }: Part, claim: Claim): boolean {
  const { pool } = source;
  const taken = claimOn(source, { ...claim, count }).count - seatsHad(pool, claim);
  return taken <= ownReserved(state, pool, claim);
}
