import { ownSeatBorrowsVersion } from '../contract/ledger-versions.ts';
import type { Claimant } from '../pools/claims.ts';
import { freeSeats, roomIn } from '../pools/free-seats.ts';
import { holderKey, isUserAndHostKey } from '../pools/holders.ts';
import { lingersFor, reuse } from '../pools/lingering.ts';
import { shareOf } from '../pools/shares.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Borrow, Pool, Share } from '../state/records.ts';

// A borrow works only on its host. So where the license gives a user one seat for all checkouts on a host, a borrow is
// one more sharer of that seat, and gives nobody a seat that was not bought (guarantee I2 Never oversold).

/** The seats of a pool that a borrower already has, and that a borrow uses instead of free ones. */
export interface OwnSeats {
  /** The share that the borrow joins. */
  readonly share: Share | undefined;
  /** The seats of that share, and the borrower's lingering seats. */
  readonly count: number;
}

/** Why a borrow can't join a share. */
export type Obstacle = 'borrowed' | 'ending' | 'aboveCount';

/** The key under which a borrow shares floating seats of the pool. Undefined if it shares them with nobody. */
export function borrowKey(state: LedgerState, pool: Pool, borrower: Claimant): string | undefined {
  const key = state.version < ownSeatBorrowsVersion ? undefined : holderKey(pool, borrower);
  return key !== undefined && isUserAndHostKey(key) ? key : undefined;
}

/** Finds the borrower's own seats for a borrow of `count` seats of the pool. */
export function ownSeatsIn(state: LedgerState, pool: Pool, borrower: Claimant, count: number): OwnSeats {
  const key = borrowKey(state, pool, borrower);
  const holder = key === undefined ? undefined : pool.holders.get(key);
  if (holder === undefined) return { share: undefined, count: 0 };
  const open = holder.open.first();
  const share = open !== undefined && obstacleIn(state, pool, open, count) === undefined ? open : undefined;
  // Lingering seats don't remember whether they were overdraft.
  const lingering = freeSeats(pool) < 0 ? 0 : holder.lingering;
  return { share, count: (share?.seats ?? 0) + lingering };
}

/**
 * Gives a new borrow of floating seats its share, and the borrower's lingering seats. A borrow that joins no share
 * begins one, so that the borrower's later checkouts need no second seat.
 */
export function takeOwnSeats(
  state: LedgerState,
  pool: Pool,
  borrower: Claimant,
  { serial, count }: Pick<Borrow, 'serial' | 'count'>,
): Pick<Borrow, 'share' | 'deferredLinger'> {
  const key = borrowKey(state, pool, borrower);
  if (key === undefined) return { share: undefined, deferredLinger: undefined };
  const own = ownSeatsIn(state, pool, borrower, count);
  const share = own.share ?? shareOf(state, pool, key, serial);
  const reused = Math.min(count, own.count) - share.seats;
  if (reused <= 0) return { share, deferredLinger: undefined };
  const untilMs = lingersFor(pool, borrower).reduce((latest, linger) => Math.max(latest, linger.untilMs), 0);
  reuse(state, pool, borrower, reused);
  return { share, deferredLinger: { count: reused, untilMs } };
}

/** What keeps a borrow of `count` seats from joining the share, if anything. */
export function obstacleIn(state: LedgerState, pool: Pool, share: Share, count: number): Obstacle | undefined {
  if (share.borrow !== undefined) return 'borrowed';
  if (share.endingGrants > 0) return 'ending';
  return isWithinCount(state, pool, share, count) ? undefined : 'aboveCount';
}

/**
 * Whether `count` seats of the share are within the licensed count. While the pool is overdrawn, only the share's first
 * grant can show that: a later one is not marked as overdraft, because it took no seat.
 */
function isWithinCount(state: LedgerState, pool: Pool, share: Share, count: number): boolean {
  if (freeSeats(pool) >= 0) return true;
  const hasShrunk = roomIn(pool) < 0 || pool.borrowed + count > pool.count;
  const first = state.grants.get(share.serial);
  return !hasShrunk && first !== undefined && first.isOverdraft !== true && count <= first.count;
}
