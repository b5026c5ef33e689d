import { partsOf } from '../bookings/joint-bookings.ts';
import { endGrant, makeEnding } from '../checkout/grants.ts';
import { leaveQueue } from '../checkout/queue.ts';
import type { Denial } from '../contract/denial.ts';
import { denyHopeless } from '../denials/hopeless-denials.ts';
import { denyStranded, denyTooLow } from '../denials/queue-denials.ts';
import { isServable } from '../policy/servable.ts';
import { endLinger } from '../pools/lingering.ts';
import { dropUnusedPool, entriesOf } from '../pools/pools.ts';
import { isUnlicensed } from '../pools/source-order.ts';
import { isSpared } from '../pools/spared-pools.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool, Queue, QueuedCheckout } from '../state/records.ts';

/** Ends grants and queued checkouts of pools that were removed from the license or have expired. */
export function sweep(state: LedgerState, budget: number): void {
  let left = budget;
  for (const pool of state.pools.walk()) {
    if (left === 0) break;
    if (pool.isRemoved || pool.isOver) left = sweepLingers(state, pool, left);
    left = pool.isOver ? sweepExpired(state, pool, left) : sweepUnlicensed(state, pool, left);
  }
  for (const queue of byName(state)) {
    if (left === 0) break;
    left = sweepQueue(state, queue, left);
  }
  state.isSweepDue = left === 0 && isSweepLeft(state);
}

/** Whether a sweep has something to end. Derived from records only, so that a restored server has the same answer. */
export function isSweepLeft(state: LedgerState): boolean {
  for (const pool of state.pools.walk()) {
    if (pool.sweepFrom !== undefined && nextActive(pool) !== undefined) return true;
    if (pool.lingers > 0 && (pool.isRemoved || pool.isOver)) return true;
    if (pool.isOver && pool.firstGrant !== undefined) return true;
  }
  return [...state.queued].some((queue) => [...entriesOf(queue)].some((entry) => isStranded(state, entry)));
}

/** Ends the lingering seats of a pool immediately, since no client holds them. Returns the remaining budget. */
function sweepLingers(state: LedgerState, pool: Pool, budget: number): number {
  if (pool.lingers === 0) return budget;
  const lingers = [...pool.holders.values()].flatMap((holder) => holder.lingers).sort((a, b) => a.serial - b.serial);
  for (const linger of lingers.slice(0, budget)) endLinger(state, linger);
  dropUnusedPool(state, pool);
  return budget - Math.min(budget, lingers.length);
}

function sweepExpired(state: LedgerState, pool: Pool, budget: number): number {
  let left = budget;
  for (; left > 0 && pool.firstGrant !== undefined; left--)
    endGrant(state, pool.firstGrant, { reason: 'expired', isUnreported: true });
  return left;
}

function sweepUnlicensed(state: LedgerState, pool: Pool, budget: number): number {
  let left = budget;
  for (let grant = nextActive(pool); left > 0 && grant !== undefined; grant = nextActive(pool)) {
    makeEnding(state, grant, 'removed', '');
    left--;
  }
  return left;
}

/** The pool's oldest unlicensed grant that is not *ending* yet. Older grants are not examined again. */
function nextActive(pool: Pool) {
  while (pool.sweepFrom !== undefined && (pool.sweepFrom.endingReason !== undefined || !isUnlicensed(pool.sweepFrom)))
    pool.sweepFrom = pool.sweepFrom.next;
  return pool.sweepFrom;
}

function sweepQueue(state: LedgerState, queue: Queue, budget: number): number {
  if (!queue.mayHaveStranded) return budget;
  const stranded = [...entriesOf(queue)].filter((entry) => isStranded(state, entry));
  queue.mayHaveStranded = stranded.length > budget;
  for (const found of stranded.slice(0, budget)) {
    // The parts of a booking end together, with the denial of the first one that is stranded.
    const parts = partsOf(found);
    const entry = parts.find((part) => !isServable(state, part));
    if (entry === undefined) {
      if (parts.length > 0) leaveQueue(state, found, { why: 'removed', denial: denyInVain(state, parts)! });
      continue;
    }
    const { sources } = entry.feature;
    const why =
      sources.some(({ pool }) => pool.parts.some(({ endsAtMs }) => endsAtMs > state.timeMs)) || sources.length === 0
        ? 'removed'
        : 'expired';
    leaveQueue(state, entry, { why, denial: denyStranded(state, entry) });
  }
  return budget - Math.min(budget, stranded.length);
}

/** The queues that are not empty, in the same order on all servers. */
function byName(state: LedgerState): readonly Queue[] {
  return [...state.queued].sort((a, b) => (a.name < b.name ? -1 : 1));
}

function isStranded(state: LedgerState, entry: QueuedCheckout): boolean {
  const parts = partsOf(entry);
  if (parts.some(({ feature }) => feature.sources.some(({ pool }) => isSpared(state, pool)))) return false;
  return !isServable(state, entry) || denyInVain(state, parts) !== undefined;
}

function denyInVain(state: LedgerState, parts: readonly QueuedCheckout[]): Denial | undefined {
  return denyHopeless(state, parts) ?? (parts[0]?.limitAt === undefined ? undefined : denyTooLow(state, parts));
}
