import type { Pool, Source } from '../state/records.ts';
import { isNamed } from './named-users.ts';

/** Seats within the count that are free; negative while overdrawn. */
export function freeSeats(pool: Pool): number {
  return pool.count - pool.inUse;
}

/** Free seats, including the overdraft. */
export function roomIn(pool: Pool): number {
  return pool.count + pool.overdraft - pool.inUse;
}

/** Whether any seat is free. */
export function hasRoom(pools: readonly Pool[]): boolean {
  return pools.some((pool) => isFloating(pool) && roomIn(pool) > 0);
}

/** Whether the pool has usable floating seats. `ownSeat` handles those of named users. */
export function isFloating(pool: Pool): boolean {
  return pool.isUsable && !isNamed(pool);
}

/** The most seats or units that one checkout could get from this source if all were free. A named user has one seat. */
export function seatsAtMost({ pool, covered }: Source): number {
  return isNamed(pool) ? 1 : Math.floor(licensed(pool) / (covered?.price ?? 1));
}

/** Seats or units of the pool, overdraft included. */
function licensed(pool: Pool): number {
  const { count, overdraft } = pool.units ?? pool;
  return count + overdraft;
}

/** All floating seats of the pool at a license time, including the overdraft. */
export function floatingSeatsAt(pool: Pool, timeMs: number): number {
  if (isNamed(pool) || pool.units !== undefined) return 0;
  const parts = pool.parts.filter(({ startsAtMs, endsAtMs }) => startsAtMs <= timeMs && timeMs < endsAtMs);
  const overdraft = parts.reduce((sum, part) => sum + part.overdraft, 0);
  return parts.reduce((sum, part) => sum + part.count, 0) + Math.min(overdraft, pool.overdraftMax);
}

/** The free floating seats of all these pools, including the overdraft. */
export function floatingRoomIn(pools: readonly Pool[]): number {
  return pools.reduce((sum, pool) => sum + (isFloating(pool) ? Math.max(0, roomIn(pool)) : 0), 0);
}
