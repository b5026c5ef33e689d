import { periodEndMs, periodStartMs } from '../../license/period.ts';
import type { Rejection } from '../contract/replies.ts';
import { rejected } from '../contract/replies.ts';
import type { PoolView } from '../contract/views.ts';
import { addToMeter, type MeterId, readMeters } from '../pools/meter-records.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { ReturnLimit } from '../state/pool-terms.ts';
import { viewBorrow } from '../state/record-views.ts';
import type { Borrow, Pool } from '../state/records.ts';

// Servers can't verify that a returned borrow is out of use: its file may have been copied. So the license decides how
// many seats may be returned before they expire (guarantee L8 Early returns).

/**
 * Counts the return of a borrow against its limit. Returns the rejection if the limit does not allow it, and then
 * counts nothing.
 */
export function countReturn(state: LedgerState, borrow: Borrow): Rejection | undefined {
  const { pool, count } = borrow;
  const limit = limitOn(state, borrow);
  if (limit === undefined) return undefined;
  const left = seatsLeftAfter(state, borrow, limit);
  if (typeof left !== 'number') return left;
  addToMeter(state, meterIdOf(state, pool, limit), count);
  return undefined;
}

/** The early returns that would be left after this one. Undefined if it counts against no limit. */
export function returnsLeftAfter(state: LedgerState, borrow: Borrow): number | Rejection | undefined {
  const limit = limitOn(state, borrow);
  return limit && seatsLeftAfter(state, borrow, limit);
}

function limitOn({ timeMs }: LedgerState, { pool, returnLimit, untilMs }: Borrow): ReturnLimit | undefined {
  return timeMs < untilMs ? (pool.returnLimit ?? returnLimit) : undefined;
}

function seatsLeftAfter(state: LedgerState, borrow: Borrow, limit: ReturnLimit): number | Rejection {
  const left = seatsLeft(state, borrow.pool, limit) - borrow.count;
  return left < 0 ? rejectReturn(state, borrow, limit) : left;
}

/** Whether a return is free of the license's limit only because license time has reached the borrow's expiry. */
export function isExpiredReturn({ timeMs }: LedgerState, { pool, returnLimit, untilMs }: Borrow): boolean {
  return (pool.returnLimit ?? returnLimit) !== undefined && timeMs >= untilMs;
}

/** The part of a pool's view that shows its limit on early returns. */
export function viewReturns(state: LedgerState, pool: Pool, timeMs: number): Pick<PoolView, 'earlyReturns'> {
  const { returnLimit: limit } = pool;
  if (limit === undefined) return {};
  const period = limit.seatsMax === 0 ? {} : { untilMs: periodEndMs(limit.per, timeMs) };
  return { earlyReturns: { left: seatsLeft(state, pool, limit), ...period } };
}

function seatsLeft(state: LedgerState, pool: Pool, limit: ReturnLimit): number {
  return Math.max(0, limit.seatsMax - readMeters(state, pool, meterIdOf(state, pool, limit)));
}

/** The id of the meter for a pool's early returns. */
function meterIdOf({ timeMs }: LedgerState, { featureName, version }: Pool, { per }: ReturnLimit): MeterId {
  return { featureName: `${featureName}/returns`, version, per, startMs: periodStartMs(per, timeMs) };
}

function rejectReturn(state: LedgerState, borrow: Borrow, limit: ReturnLimit): Rejection {
  const { seatsMax, per } = limit;
  const { pool, untilMs } = borrow;
  const { feature, count } = viewBorrow(borrow);
  const nextPeriodMs = periodEndMs(per, state.timeMs);
  const again = borrow.count <= seatsMax && nextPeriodMs < untilMs ? { returnableAtMs: nextPeriodMs } : undefined;
  const allowed = `${seatsMax} ${seatsMax === 1 ? 'seat' : 'seats'} of "${pool.featureName}" each ${per}`;
  const why =
    seatsMax === 0
      ? `The license allows no early return of "${feature}".`
      : `The license allows the early return of ${allowed}: ${seatsLeft(state, pool, limit)} left, ${borrow.count} needed.`;
  const when = again === undefined ? '' : `, and can be returned from ${new Date(nextPeriodMs).toISOString()}`;
  const message = `${why} The borrow stays valid until ${new Date(untilMs).toISOString()}${when}.`;
  return {
    ...rejected('BORROW_NOT_RETURNABLE', message),
    details: { feature, count, untilMs, atMs: state.timeMs, ...again },
  };
}
